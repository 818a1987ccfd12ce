//! Checks that the translation allows steps that TLC has found. A translation that lost a step would prove too much.

use tla_syntax::Expr;
use tla_syntax::token::Op;

use super::graph::Sample;
use crate::error::{Error, Result, fail};
use crate::logic::{Term, Variable, and, or};
use crate::model::{INDUCTIVE, Model, Typed};
use crate::solver::{Answer, Solver};
use crate::source::Site;
use crate::translate::{Scope, Step};
use crate::value::Value;

pub struct Action {
    pub name: String,
    pub site: Site,
    pub steps: Vec<Step>,
}

/// Returns the action of each sample for which z3 finds no model of the translation.
pub fn not_allowed(
    model: &mut Model,
    constants: &[String],
    actions: &[Action],
    samples: &[Sample],
    solver: &Solver,
) -> Result<Vec<String>> {
    let initial = model.initial_steps()?;
    let (mut names, mut queries) = (Vec::new(), Vec::new());
    for sample in samples {
        let (name, steps, before) = match sample.from {
            Some((action, state)) => (actions[action].name.as_str(), &actions[action].steps, state),
            None => ("Init", &initial, &[][..]),
        };
        let (mut definitions, mut formulas) = (Vec::new(), model.assumed.clone());
        for (name, value) in values(model, &[constants, before].concat())? {
            let typed = typed(model, &name)?;
            definitions.extend(typed.define(&value)?);
            // This also checks that the symbols can represent the value.
            formulas.extend([typed.is_well_typed()?, typed.value.equals(&value)?]);
        }
        let after = values(model, sample.to)?;
        let arrives = |step: &Step| {
            let equations = after.iter().map(|(name, value)| step.next[name].equals(value));
            Ok(and(step.facts.iter().copied().map(Ok).chain(equations).collect::<Result<Vec<Term>>>()?))
        };
        formulas.push(or(steps.iter().map(arrives).collect::<Result<Vec<_>>>()?));
        names.push(name);
        queries.push(solver.satisfiability(&formulas, &definitions));
    }
    let mut refused = Vec::new();
    for ((name, query), answer) in names.into_iter().zip(&queries).zip(solver.z3.answers(&queries)?) {
        if answer != Answer::Satisfiable {
            solver.save(&format!("{name} step {}", refused.len()), |_| query.clone())?;
            refused.push(format!("{name} (z3: {answer:?})"));
        }
    }
    Ok(refused)
}

fn typed<'a>(model: &'a Model, name: &str) -> Result<&'a Typed> {
    let typed = model.constants.iter().chain(&model.variables).find(|typed| typed.name == name);
    typed.map_or_else(|| fail(format!("an instance gives a value to `{name}`, which has no type")), Ok)
}

/// Translates equations `name = value`. History variables are left out, because TLC has only a part of each.
fn values(model: &mut Model, equations: &[String]) -> Result<Vec<(String, Value)>> {
    let (scope, mut values) = (Scope::of(model.site(INDUCTIVE)?.within), Vec::new());
    for (name, text) in equations.iter().filter_map(|equation| equation.split_once(" = ")) {
        if !model.history.iter().any(|history| history == name) {
            let in_value =
                |error: &dyn std::fmt::Display| Error::new(format!("in an instance's value of `{name}`: {error}"));
            let expression = tla_syntax::parse_expression(text).map_err(|error| in_value(&error))?;
            let expression = with_scalars(expression, &typed(model, name)?.value)?;
            let value = model.translator.value(Box::leak(Box::new(expression)), &scope).map_err(|e| in_value(&e))?;
            values.push((name.into(), value));
        }
    }
    Ok(values)
}

/// Replaces each compound value for which `shape` has a scalar by a string. It is an element of a constant set that the
/// proof treats as arbitrary.
fn with_scalars(value: Expr, shape: &Value) -> Result<Expr> {
    let at = |index: Term| Ok::<_, Error>(shape.function()?.at(index));
    Ok(match (value, shape) {
        (scalar @ (Expr::Num(_) | Expr::Str(_) | Expr::Bool(_) | Expr::Ident(_)), _) => scalar,
        (negative @ Expr::Unary(Op::Minus, _), _) => negative,
        (compound, Value::Scalar(_)) => Expr::Str(compound.to_string()),
        (Expr::Record(fields), Value::Record(shapes)) if fields.iter().all(|(name, _)| shapes.contains_key(name)) => {
            let each = fields.into_iter().map(|(name, field)| Ok((name.clone(), with_scalars(field, &shapes[&name])?)));
            Expr::Record(each.collect::<Result<_>>()?)
        }
        (Expr::Tuple(items), Value::Function(_)) => {
            let shape = at(Variable::fresh().term())?;
            Expr::Tuple(items.into_iter().map(|item| with_scalars(item, &shape)).collect::<Result<_>>()?)
        }
        (Expr::Binary(Op::AtAt, a, b), _) => {
            Expr::Binary(Op::AtAt, with_scalars(*a, shape)?.into(), with_scalars(*b, shape)?.into())
        }
        (Expr::Binary(Op::OneTo, argument, result), _) => {
            let x = Variable::fresh().term();
            let (argument, result) = (with_scalars(*argument, &Value::Scalar(x))?, with_scalars(*result, &at(x)?)?);
            Expr::Binary(Op::OneTo, argument.into(), result.into())
        }
        (Expr::SetEnum(elements), Value::Set(set)) => {
            let parts = set.parts()?;
            let each = |element| parts.iter().try_fold(element, |element, part| with_scalars(element, &part.element));
            Expr::SetEnum(elements.into_iter().map(each).collect::<Result<_>>()?)
        }
        (other, _) => other,
    })
}

//! Names and operator calls, including the operators that trusted facts replace.

use tla_syntax::token::Op;
use tla_syntax::{Def, Expr};

use super::scope::Local;
use super::{Scope, Translator};
use crate::error::{Result, fail};
use crate::logic::{Sort, Term};
use crate::source::{Declaration, Meaning, Site, check_operator};
use crate::value::integer::{is_natural, is_number};
use crate::value::{Set, Value};

/// `Name(x, y) == premise => Operator(x, y) \in results`, or `= result`. The premise is optional.
#[derive(Clone, Copy)]
pub struct Fact {
    within: &'static Declaration,
    def: &'static Def,
    premise: Option<&'static Expr>,
    relation: Op,
    right: &'static Expr,
}

impl Translator {
    /// Replaces an operator by what the fact `name` says about it. The premise is required at each call.
    pub fn trust(&mut self, name: &str) -> Result<()> {
        let site = self.source.body(name)?;
        site.within.check_not_instantiated()?;
        let (premise, conclusion) = match site.expression {
            Expr::Binary(Op::Implies, premise, conclusion) => (Some(&**premise), &**conclusion),
            conclusion => (None, conclusion),
        };
        if let Meaning::Operator(def) = &site.within.meaning
            && let Expr::Binary(relation @ (Op::Eq | Op::In), left, right) = conclusion
            && let Expr::Apply(operator, arguments) = &**left
            && let Expr::Ident(operator) = &**operator
            && arguments.iter().cloned().eq(def.params.iter().map(|parameter| Expr::Ident(parameter.name.clone())))
        {
            self.trusted
                .insert(operator.clone(), Fact { within: site.within, def, premise, relation: *relation, right });
            return Ok(());
        }
        site.fail(
            "a trusted fact must have the form `Name(x, y) == [premise =>] Operator(x, y) \\in set`, or `= value`",
        )
    }

    /// Returns the top-level declaration that a name refers to.
    pub(super) fn global(&self, name: &str, scope: &Scope) -> Option<&'static Declaration> {
        let found = self.source.resolve(name, scope.within).ok()??;
        (scope.get(name).is_none() && found.order < scope.within.order).then_some(found)
    }

    /// Returns whether a name has the meaning that it has in the plan. In an instantiated module it may have another.
    pub(super) fn is_as_in_plan(&self, name: &str, scope: &Scope) -> bool {
        let here = self.source.resolve(name, scope.within).ok().flatten();
        here.map(|found| found.order) == self.source.get(name).map(|found| found.order)
    }

    /// Returns the definition of a local or top-level operator, and the scope in which it is defined.
    pub(super) fn operator(&self, name: &str, scope: &Scope) -> Option<(&'static Def, Scope)> {
        match (scope.get(name), self.global(name, scope)) {
            (Some(Local::Operator(def, scope)), _) => Some((def, scope.clone())),
            (_, Some(within @ Declaration { meaning: Meaning::Operator(def), .. })) => Some((def, Scope::of(within))),
            _ => None,
        }
    }

    pub(super) fn call(&mut self, name: &str, arguments: &'static [Expr], site: Site, scope: &Scope) -> Result<Value> {
        let arguments = self.values(arguments, scope)?;
        self.call_with(name, &arguments, site, scope)
    }

    pub(super) fn call_with(&mut self, name: &str, arguments: &[Value], site: Site, scope: &Scope) -> Result<Value> {
        let declared = if scope.get(name).is_none() { self.source.resolve(name, scope.within)? } else { None };
        let global = self.global(name, scope);
        if scope.get(name).is_none() && self.is_as_in_plan(name, scope) {
            if let Some(&fact) = self.trusted.get(name) {
                return self.use_fact(fact, arguments, site);
            }
            if global.is_some() && self.opaque.iter().any(|opaque| opaque == name) {
                let arguments = arguments.iter().map(|a| a.scalar(Sort::Int)).collect::<Result<Vec<_>>>()?;
                return Ok(Value::Scalar(Term::symbol(&format!("operator.{name}"), &arguments, Sort::Int)));
            }
        }
        let key = global.map_or(name, |declaration| &declaration.name);
        if let Some((def, outer)) = self.operator(name, scope) {
            return match self.state.get(key).filter(|_| global.is_some() && arguments.is_empty()) {
                Some(outsider) => Ok(outsider.clone()),
                None => self.value(&def.body, &outer.with_arguments(def, arguments)?),
            };
        }
        let (known, problem) = match (scope.get(name), global.map(|declaration| &declaration.meaning)) {
            (None, None) if declared.is_none() => return self.standard(name, arguments, site),
            (None | Some(Local::Later), None) => (None, "is recursive or used before its definition"),
            _ if !arguments.is_empty() => {
                (None, "is an operator that is a parameter or constant, which is not supported")
            }
            (Some(Local::Bound(value) | Local::Evaluated(value)), _) => (Some(value), ""),
            (Some(_), _) => (None, "is an argument or a LET definition, and priming those is not supported"),
            (_, Some(Meaning::Variable)) if self.primed => (self.step.next.get(key), "is read before it is assigned"),
            (_, Some(Meaning::Variable)) => (self.state.get(key), "is a variable, but only constants are allowed here"),
            (_, Some(_)) => (self.state.get(key), "is used before ConstantTypes gives it a type"),
        };
        known.cloned().map_or_else(|| fail(format!("`{name}` {problem}")), Ok)
    }

    fn use_fact(&mut self, fact: Fact, arguments: &[Value], site: Site) -> Result<Value> {
        // The fact is about the operator itself, which it may mention.
        let trusted = std::mem::take(&mut self.trusted);
        let result = self.result_by(fact, arguments, site);
        self.trusted = trusted;
        result
    }

    fn result_by(&mut self, fact: Fact, arguments: &[Value], site: Site) -> Result<Value> {
        let scope = Scope::of(fact.within).with_arguments(fact.def, arguments)?;
        if let Some(premise) = fact.premise {
            let premise = self.formula(premise, &scope)?;
            self.require(site, premise);
        }
        let right = self.value(fact.right, &scope)?;
        if fact.relation == Op::Eq { Ok(right) } else { self.some_element(&right.set()?) }
    }

    /// Adds the definitions of a LET. Those without parameters are evaluated at once, so they must be defined even
    /// where they are not used.
    pub(super) fn with_definitions(&mut self, defs: &'static [Def], scope: &Scope) -> Result<Scope> {
        let scope = defs.iter().fold(scope.clone(), |scope, def| scope.with(&def.name, Local::Later));
        defs.iter().try_fold(scope, |scope, def| {
            check_operator(def)?;
            let local = match def.params[..] {
                [] => Local::Evaluated(self.value(&def.body, &scope)?),
                _ => Local::Operator(def, scope.clone()),
            };
            Ok(scope.with(&def.name, local))
        })
    }

    /// Applies an operator of a standard module.
    fn standard(&mut self, name: &str, arguments: &[Value], site: Site) -> Result<Value> {
        let one = Term::number(1);
        Ok(match (name, arguments) {
            ("Nat", []) => Value::Set(Set::of_integers(|x| Ok(is_natural(x)))?),
            ("Int", []) => Value::Set(Set::of_integers(|x| Ok(is_number(x)))?),
            ("BOOLEAN", []) => Value::Set(Set::of_elements([true, false].map(|b| Value::Scalar(Term::truth(b))))),
            ("Cardinality", [set]) => Value::Scalar(cardinality(&set.set()?)?),
            ("Seq", [elements]) => Value::Set(Set::functions(None, elements.set()?)),
            ("Len", [sequence]) => Value::Scalar(sequence.function()?.length()?),
            ("Head", [sequence]) => {
                sequence.function()?.length()?;
                self.apply(sequence, one, site)?
            }
            ("Tail", [sequence]) => {
                let length = sequence.function()?.length()?;
                self.require(site, one.at_most(length));
                self.subsequence(sequence, Term::number(2), length, site)?
            }
            ("Append", [sequence, last]) => Self::concatenation(sequence, &Value::Tuple(vec![last.clone()]))?,
            ("SubSeq", [sequence, first, last]) => {
                self.subsequence(sequence, first.scalar(Sort::Int)?, last.scalar(Sort::Int)?, site)?
            }
            _ => {
                return fail(format!("`{name}` is not defined, or is a standard operator that is not supported"));
            }
        })
    }
}

/// Counts the candidates that are in the set and differ from all earlier members.
fn cardinality(set: &Set) -> Result<Term> {
    if !set.is_explicit()? {
        return fail("Cardinality is supported only for subsets of a set like {a, b, c}; state a trusted fact instead");
    }
    let (parts, mut count) = (set.parts()?, Term::number(0));
    for (index, part) in parts.iter().enumerate() {
        let is_repeated = Set::of_parts(parts[..index].to_vec()).contains(&part.element)?;
        count = count.plus(part.guard.implies(is_repeated).select(Term::number(0), Term::number(1)));
    }
    Ok(count)
}

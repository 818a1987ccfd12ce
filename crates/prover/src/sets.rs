//! How far a model that z3 finds can be trusted about sets. A proof holds for all models, so it needs none of this.

use std::collections::HashSet;
use std::rc::Rc;

use crate::error::Result;
use crate::logic::{Head, Term, Variable};
use crate::model::Model;
use crate::value::{Part, Value, is_numbering};

/// Returns the parts of the sets in constants and variables whose members a model chooses. Each guard is a symbol.
pub fn free_parts(model: &Model) -> Result<Vec<Part>> {
    let mut pending: Vec<_> = model.constants.iter().chain(&model.variables).map(|typed| typed.value.clone()).collect();
    let mut parts = Vec::new();
    while let Some(value) = pending.pop() {
        match value {
            Value::Record(fields) => pending.extend(fields.into_values()),
            Value::Function(function) => pending.push(function.at(Variable::fresh().term())),
            Value::Set(set) => parts.extend(set.parts()?),
            _ => {}
        }
    }
    parts.retain(|part| matches!(&part.guard.head, Head::Symbol(name, _) if !is_numbering(name)));
    Ok(parts)
}

/// Returns whether a formula says something of all subsets or functions. A model may leave some of them out.
pub fn needs_all_subsets(model: &Model, formula: Term) -> Result<bool> {
    // The members of a constant or variable are whatever its numbering makes them.
    let mut exempt = HashSet::new();
    for part in free_parts(model)? {
        part.element.mapped(&mut |term| {
            exempt.extend(term.symbols());
            term
        });
    }
    // Each term with the truth value that it must have, if that is known, and its universally bound variables.
    let (mut pending, mut visited) = (vec![(formula, Some(true), Rc::<[Variable]>::default())], HashSet::new());
    while let Some((term, mut truth, mut universals)) = pending.pop() {
        match &term.head {
            Head::Symbol(name, _) if is_numbering(name) && !exempt.contains(name) => {
                if matches!(term.arguments[0].head, Head::Variable(number) if universals.contains(&number)) {
                    return Ok(true);
                }
                truth = None;
            }
            Head::Quantifier { universal, .. } => {
                let (bound, is_universal) = (term.binds(), truth != Some(!universal));
                let outer = universals.iter().filter(|variable| !bound.contains(variable));
                universals = outer.chain(bound.iter().filter(|_| is_universal)).copied().collect();
            }
            Head::Not => truth = truth.map(|truth| !truth),
            Head::And | Head::Or => {}
            _ => truth = None,
        }
        let arguments = term.arguments.iter().map(|argument| (*argument, truth, universals.clone()));
        pending.extend(arguments.filter(|argument| visited.insert(argument.clone())));
    }
    Ok(false)
}

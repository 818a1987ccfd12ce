//! Searches for a small counterexample to induction: a state that satisfies the invariant, and a step that breaks it.
//!
//! A proof may consider too many steps, but a counterexample may not. So the search uses the whole invariant and no
//! opaque operator, every expression must be defined, and each choice must have a single candidate.

mod grounding;
mod listing;

use std::collections::HashMap;

use tla_syntax::token::Op;

use self::grounding::Grounder;
use self::listing::{Lister, Reader};
use crate::error::Result;
use crate::logic::{Term, and};
use crate::model::{INDUCTIVE, Model};
use crate::sets::{free_parts, needs_all_subsets};
use crate::solver::{Answer, Solver};
use crate::source::{Meaning, Site};
use crate::translate::Scope;
use crate::value::Value;

/// The limits for the number of elements in a set or function, in the order in which they are tried.
const SIZES: [usize; 4] = [1, 2, 3, 5];

/// Each field has equations `name = value` in TLA+.
pub struct Counterexample {
    pub constants: Vec<String>,
    pub before: Vec<String>,
    pub after: Vec<String>,
}

/// A step that breaks the invariant, if the formula holds.
struct Candidate {
    formula: Term,
    next: HashMap<String, Value>,
}

/// Searches for a step of `action` after which `conjunct` is false. Afterwards the model is unfit for proofs.
pub fn find(model: &mut Model, action: Site, conjunct: Site, solver: &Solver) -> Result<Option<Counterexample>> {
    // The goals were translated, so an error here comes from a definition that they hide. It is not the user's.
    let Ok(mut candidates) = candidates(model, action, conjunct) else { return Ok(None) };
    for (size, is_plain) in SIZES.into_iter().flat_map(|size| [(size, true), (size, false)]) {
        for candidate in std::mem::take(&mut candidates) {
            match attempt(model, &candidate, size, is_plain, solver)? {
                Ok(counterexample) => return Ok(Some(counterexample)),
                Err(Answer::Unsatisfiable) => candidates.push(candidate),
                // A larger search would only be harder.
                Err(_) => {}
            }
        }
    }
    Ok(None)
}

fn candidates(model: &mut Model, action: Site, conjunct: Site) -> Result<Vec<Candidate>> {
    model.translator.opaque.clear();
    model.translator.chooses_uniquely = true;
    model.enter_state();
    model.take_requirements();
    let mut before = model.assumed.clone();
    for typed in &model.variables {
        before.push(typed.is_well_typed()?);
    }
    for invariant in model.site(INDUCTIVE)?.operands(Op::And) {
        before.push(has_value(model, invariant, true)?);
    }
    let steps = model.steps(action)?;
    before.push(is_defined(model));
    let each = steps.into_iter().map(|step| {
        model.translator.state.extend(step.next.clone());
        let is_broken = has_value(model, conjunct, false)?;
        Ok(Candidate { formula: and([and(before.clone()), and(step.facts), is_broken]), next: step.next })
    });
    each.collect()
}

/// Returns the claim that a state predicate is defined, and has this value.
fn has_value(model: &mut Model, site: Site, truth: bool) -> Result<Term> {
    let formula = model.translator.formula(site.expression, &Scope::of(site.within))?;
    let facts = and(std::mem::take(&mut model.translator.step.facts));
    Ok(and([facts, is_defined(model), if truth { formula } else { formula.negated() }]))
}

fn is_defined(model: &mut Model) -> Term {
    and(model.take_requirements().into_iter().map(|requirement| and(requirement.facts).implies(requirement.claim)))
}

/// In a plain counterexample, numbers are small and stand for the members of the sets that are only compared.
fn attempt(
    model: &Model,
    candidate: &Candidate,
    size: usize,
    is_plain: bool,
    solver: &Solver,
) -> Result<std::result::Result<Counterexample, Answer>> {
    let mut lister = Lister::new(&model.translator, is_plain.then_some(size as i64 + 1));
    let (mut listings, always) = ([Vec::new(), Vec::new(), Vec::new()], Term::truth(true));
    for typed in &model.constants {
        listings[0].push((&typed.name, lister.list(&typed.value, size, always)?));
    }
    // These are defined by `CHOOSE x : x \notin S`.
    for declaration in model.translator.source.declarations.iter().filter(|d| matches!(d.meaning, Meaning::Operator(_)))
    {
        if let Some(value) = model.translator.state.get(&declaration.name) {
            listings[0].push((&declaration.name, lister.list(value, size, always)?));
        }
    }
    for typed in &model.variables {
        listings[1].push((&typed.name, lister.list(&typed.value, size, always)?));
        listings[2].push((&typed.name, lister.list(&candidate.next[&typed.name], size + 1, always)?));
    }
    let plain = model.finite.iter().copied().filter(|_| is_plain);
    let formula = and([candidate.formula, and(lister.conditions), and(plain)]);
    let mut grounder = Grounder::new(size, &free_parts(model)?);
    let (grounded, terms) = (grounder.ground(formula), lister.terms.into_iter().map(|term| grounder.ground(term)));
    let terms: Vec<_> = terms.collect();
    if grounder.is_too_large() || needs_all_subsets(model, formula)? {
        return Ok(Err(Answer::Unknown));
    }
    let values = match solver.values(and([grounded, and(grounder.conditions)]), &terms)? {
        Ok(values) => values,
        Err(answer) => return Ok(Err(answer)),
    };
    let reader = Reader { translator: &model.translator, values };
    let equations = listings.map(|listings| {
        listings.iter().map(|(name, listing)| Some(format!("{name} = {}", reader.text(listing)?))).collect()
    });
    Ok(match equations {
        [Some(constants), Some(before), Some(after)] => Ok(Counterexample { constants, before, after }),
        _ => Err(Answer::Unknown),
    })
}

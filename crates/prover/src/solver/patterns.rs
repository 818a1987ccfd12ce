//! Chooses when z3 instantiates a quantifier. Patterns affect whether a proof is found, not what is true.

use super::query::HINT;
use crate::logic::{Head, Sort, Term, Variable};

const MOST_CANDIDATES: usize = 20;
const MOST_TERMS_IN_PATTERN: usize = 4;
const MOST_PATTERNS: usize = 16;

/// Returns the minimal sets of applications that contain all variables of a quantifier.
pub fn patterns(quantifier: Term) -> Vec<Vec<Term>> {
    let variables = quantifier.binds();
    let mut candidates = Vec::new();
    collect(quantifier.arguments[0], &variables, &[], &mut candidates);
    // With `P(x)` as a pattern, `\A x : P(x) => R(x, y)` would create `R(x, y)` for all pairs.
    let relations: Vec<_> =
        candidates.iter().copied().filter(|c| c.sort() == Sort::Bool && c.arguments.len() > 1).collect();
    let is_related = |x: &Term| relations.iter().any(|relation| relation.arguments.contains(x));
    candidates.retain(|c| !(c.sort() == Sort::Bool && matches!(&c.arguments[..], [x] if is_related(x))));
    candidates.truncate(MOST_CANDIDATES);

    let mut covers: Vec<Vec<Term>> = Vec::new();
    // Sets of one size that lack a variable, each with the index from which it can be extended.
    let mut partial = vec![(Vec::new(), 0)];
    for _ in 0..MOST_TERMS_IN_PATTERN {
        for (terms, from) in std::mem::take(&mut partial) {
            for (index, candidate) in candidates.iter().enumerate().skip(from) {
                let terms = [&terms[..], &[*candidate]].concat();
                if !variables.iter().all(|variable| terms.iter().any(|term| term.variables.contains(variable))) {
                    partial.push((terms, index + 1));
                } else if !covers.iter().any(|cover| cover.iter().all(|term| terms.contains(term))) {
                    covers.push(terms);
                }
            }
        }
    }
    covers.truncate(MOST_PATTERNS);
    if let ([], [only]) = (&covers[..], &variables[..]) {
        covers.push(vec![Term::symbol(HINT, &[only.term()], Sort::Bool)]);
    }
    covers
}

/// Collects the smallest applications for each set of variables. Returns whether `term` may occur in a pattern.
fn collect(term: Term, variables: &[Variable], inner: &[Variable], found: &mut Vec<Term>) -> bool {
    if term.head == Head::IfThenElse && term.is_closed() {
        return true;
    }
    if let Head::Quantifier { .. } = term.head {
        let inner = [inner, &term.binds()].concat();
        collect(term.arguments[0], variables, &inner, found);
        return false;
    }
    let own = |term: Term| variables.iter().filter(|v| term.variables.contains(v) && !inner.contains(v)).count();
    let usable: Vec<_> = term.arguments.iter().map(|argument| collect(*argument, variables, inner, found)).collect();
    let is_usable = !usable.contains(&false);
    match term.head {
        Head::Number(_) => true,
        Head::Variable(variable) => !inner.contains(&variable),
        Head::Plus => is_usable && own(term) == 0,
        Head::Symbol(..) => {
            let is_smallest =
                term.arguments.iter().all(|argument| !found.contains(argument) || own(*argument) < own(term));
            if is_usable && own(term) > 0 && is_smallest && !found.contains(&term) {
                found.push(term);
            }
            is_usable
        }
        _ => false,
    }
}

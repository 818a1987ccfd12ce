//! Expands quantifiers over small sets and intervals, because z3 rarely finds a model of many quantified formulas.
//!
//! This only restricts the models: under `conditions`, each term keeps its value.

use std::collections::HashMap;
use std::rc::Rc;

use crate::logic::{Head, Sort, Substitution, Term, Variable, and, exists, or};
use crate::value::Part;

/// An interval with constant bounds is expanded if it has at most this many elements.
const LONGEST_INTERVAL: u64 = 16;

/// The limit for the instances of all quantifiers. Beyond it, z3 would not find a model either.
const MOST_INSTANCES: usize = 20_000;

#[derive(Default)]
pub struct Grounder {
    size: usize,
    /// For each predicate that represents a set, how many of its last arguments make up an element.
    sets: HashMap<Rc<str>, usize>,
    with_members: HashMap<Term, Term>,
    expanded: HashMap<Term, Term>,
    instances: usize,
    pub conditions: Vec<Term>,
}

impl Grounder {
    /// Limits each of these parts of sets to `size` elements, and intervals to one more.
    pub fn new(size: usize, parts: &[Part]) -> Self {
        let sets = parts.iter().filter(|part| !part.variables.is_empty()).filter_map(|part| match &part.guard.head {
            Head::Symbol(name, _) => Some((name.clone(), part.variables.len().min(part.guard.arguments.len()))),
            _ => None,
        });
        Self { size, sets: sets.collect(), ..Self::default() }
    }

    pub fn ground(&mut self, term: Term) -> Term {
        let term = self.with_members(term);
        self.expanded(term)
    }

    pub fn is_too_large(&self) -> bool {
        self.instances > MOST_INSTANCES
    }

    /// Replaces each set's predicate by a comparison with a few new symbols.
    fn with_members(&mut self, term: Term) -> Term {
        if let Some(&known) = self.with_members.get(&term) {
            return known;
        }
        let arguments: Vec<_> = term.arguments.iter().map(|argument| self.with_members(*argument)).collect();
        let result = match &term.head {
            Head::Symbol(name, _) if self.sets.contains_key(name) => {
                let (owner, element) = arguments.split_at(arguments.len() - self.sets[name]);
                or((0..self.size).map(|slot| {
                    let member = |index| Term::symbol(&format!("{name}$slot{slot}${index}"), owner, Sort::Int);
                    let is_same = element.iter().enumerate().map(|(index, x)| x.equals(member(index)));
                    and(is_same.chain([Term::symbol(&format!("{name}$slot{slot}"), owner, Sort::Bool)]))
                }))
            }
            _ => term.with_arguments(arguments),
        };
        *self.with_members.entry(term).or_insert(result)
    }

    fn expanded(&mut self, term: Term) -> Term {
        if term.level == 0 || self.is_too_large() {
            return term;
        }
        if let Some(&known) = self.expanded.get(&term) {
            return known;
        }
        let result = if let Head::Quantifier { universal, .. } = term.head {
            let (variables, mut renaming) = Substitution::renaming(&term.binds());
            let body = renaming.apply(term.arguments[0]);
            if universal { self.some(&variables, body.negated()).negated() } else { self.some(&variables, body) }
        } else {
            term.with_arguments(term.arguments.iter().map(|argument| self.expanded(*argument)).collect())
        };
        *self.expanded.entry(term).or_insert(result)
    }

    /// Returns `\E variables : body`.
    fn some(&mut self, variables: &[Variable], body: Term) -> Term {
        let variables: Vec<_> = variables.iter().copied().filter(|x| body.variables.contains(x)).collect();
        if variables.is_empty() || self.is_too_large() {
            return self.expanded(body);
        }
        self.instances += 1;
        let mut operands = conjuncts(body);
        let with = |x, value| Substitution::new([(x, value)]).apply(body);
        let cases: Vec<_> = if let Some((x, value)) = equation(&variables, &operands) {
            vec![with(x, value)]
        } else if let Some(position) = operands.iter().position(|operand| is_split(&variables, *operand)) {
            let alternatives = disjuncts(operands.remove(position));
            alternatives.into_iter().map(|alternative| and([alternative, and(operands.clone())])).collect()
        } else if let Some((x, first, last)) = interval(&variables, &operands) {
            let most = first.as_number().zip(last.as_number()).map_or(self.size as i64, |(first, last)| last - first);
            self.conditions.push(last.at_most(first.plus(Term::number(most))));
            (0..=most).map(|offset| with(x, first.plus(Term::number(offset)))).collect()
        } else {
            return exists(&variables, body);
        };
        or(cases.into_iter().map(|case| self.some(&variables, case)).collect::<Vec<_>>())
    }
}

fn conjuncts(term: Term) -> Vec<Term> {
    match term.head {
        Head::And => term.arguments.iter().copied().flat_map(conjuncts).collect(),
        Head::Not if term.negated().head == Head::Or => {
            term.negated().arguments.iter().flat_map(|disjunct| conjuncts(disjunct.negated())).collect()
        }
        _ => vec![term],
    }
}

fn disjuncts(term: Term) -> Vec<Term> {
    conjuncts(term.negated()).into_iter().map(Term::negated).collect()
}

/// Returns a variable that one of the formulas equates with another term, and that term.
fn equation(variables: &[Variable], formulas: &[Term]) -> Option<(Variable, Term)> {
    let equations = formulas.iter().filter(|formula| formula.head == Head::Equal);
    let mut sides = equations.flat_map(|e| [(e.arguments[0], e.arguments[1]), (e.arguments[1], e.arguments[0])]);
    sides.find_map(|(left, right)| match left.head {
        Head::Variable(x) if variables.contains(&x) && !right.variables.contains(&x) => Some((x, right)),
        _ => None,
    })
}

/// Returns a variable that the formulas bound on both sides, and its bounds.
fn interval(variables: &[Variable], formulas: &[Term]) -> Option<(Variable, Term, Term)> {
    variables.iter().find_map(|&x| {
        let bound = |side: usize| {
            let comparisons = formulas.iter().filter(|f| f.head == Head::AtMost && f.arguments[1 - side] == x.term());
            let mut bounds = comparisons.map(|comparison| comparison.arguments[side]);
            bounds.find(|bound| bound.level == 0 && variables.iter().all(|y| !bound.variables.contains(y)))
        };
        let (first, last) = (bound(0)?, bound(1)?);
        let span = first.as_number().zip(last.as_number()).map(|(first, last)| last.saturating_sub(first));
        span.is_none_or(|span| span.unsigned_abs() < LONGEST_INTERVAL).then_some((x, first, last))
    })
}

/// Returns whether a formula is a disjunction in which each alternative leaves few values for some variable.
fn is_split(variables: &[Variable], formula: Term) -> bool {
    let alternatives = disjuncts(formula);
    alternatives.len() > 1
        && alternatives.into_iter().map(conjuncts).all(|formulas| {
            equation(variables, &formulas).is_some()
                || interval(variables, &formulas).is_some()
                || formulas.iter().any(|formula| is_split(variables, *formula))
        })
}

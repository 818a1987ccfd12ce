//! Integers as scalars. A natural number is itself. The scalars just below zero are not numbers, and the negative
//! numbers follow below those, so scalars that are numbers have the order of the numbers.

use crate::logic::{Head, Term, or};

/// How many scalars are left for strings, model values and the other members of constant sets.
const OTHERS: i64 = 1 << 48;

pub fn encode(number: Term) -> Term {
    is_natural(number).select(number, number.minus(Term::number(OTHERS)))
}

/// Returns the number that a scalar stands for. It is meaningless unless `is_number` holds.
pub fn decode(scalar: Term) -> Term {
    encoded(scalar).unwrap_or_else(|| is_natural(scalar).select(scalar, scalar.plus(Term::number(OTHERS))))
}

pub fn is_number(scalar: Term) -> Term {
    or([Term::truth(encoded(scalar).is_some()), is_natural(scalar), scalar.at_most(Term::number(-1 - OTHERS))])
}

pub fn is_natural(scalar: Term) -> Term {
    Term::number(0).at_most(scalar)
}

/// Returns the number of which `scalar` is literally the encoding.
fn encoded(scalar: Term) -> Option<Term> {
    scalar.arguments.get(1).copied().filter(|number| scalar.head == Head::IfThenElse && encode(*number) == scalar)
}

//! Conformance of atomic commit to the problem specification `tla/commit/Commit.tla`.

use super::{Committing, Outcomes};
use crate::conformance::Conformance;
use crate::conformance::value::*;
use std::fmt::Debug;
use synod::system::System;
use tla_eval::{State, Value};

/// Creates a conformance check for a system that runs one transaction with these participants.
pub fn held<A: Committing>(participants: &[usize], system: System<A, Outcomes>) -> Conformance {
    let processes = system.process_count();
    Conformance::new("Commit", "MCCommit", system, move |view| state(view.history, processes))
        .constant("N", number(processes))
        .constant("Participants", set(participants.iter().copied().map(number)))
}

/// Maps `outcomes` to the variables of the specification.
pub fn state(outcomes: &Outcomes, processes: usize) -> State {
    let word = |what: &dyn Debug| string(&format!("{what:?}").to_lowercase());
    let (mut votes, mut decided) = (vec![set([]); processes], vec![set([]); processes]);
    for ((_, process), vote) in &outcomes.votes {
        votes[usize::from(*process)] = set([word(vote)]);
    }
    for ((_, process), decisions) in &outcomes.decided {
        decided[usize::from(*process)] = set(decisions.iter().map(|decision| word(decision)));
    }
    variables([
        ("asked", Value::Bool(!outcomes.asked.is_empty())),
        ("votes", by_process(votes)),
        ("decided", by_process(decided)),
    ])
}

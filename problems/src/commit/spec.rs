//! Conformance to `Commit.tla`, the abstract specification of atomic commit.

use super::{CommitActor, Outcomes};
use std::fmt::Debug;
use synod::system::System;
use synod_testkit::conformance::Conformance;
use synod_testkit::conformance::value::*;
use tla_eval::{State, Value};

/// The source of `Commit.tla`.
pub const SOURCE: &str = include_str!("../../tla/Commit.tla");

/// Creates a conformance check for a system that runs one transaction with these participants, such as one from
/// [`voting`](super::workloads::voting). The specification describes a single transaction.
pub fn conformance<A: CommitActor>(participants: &[usize], system: System<A, Outcomes>) -> Conformance {
    let processes = system.process_count();
    Conformance::from_modules("Commit", &[("Commit", SOURCE)], system, move |view| state(view.history, processes))
        .named("MCCommit")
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

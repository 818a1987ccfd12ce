//! Models of consensus. The properties and workloads are those of [`synod_problems::consensus`].

#[macro_use]
extern crate synod_testkit;

use synod::event::Data;
use synod::system::System;

pub mod arbiter;
pub mod ben_or;
pub mod first_delivered;
pub mod multi_paxos;
pub mod paxos;
pub mod pbft;
#[doc(hidden)]
pub mod pictures;
pub mod runs;
pub mod spec;

pub use synod_models_raft::raft;
pub use synod_problems::consensus::{ConsensusActor as Deciding, Decisions, Value, system};

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<synod_testkit::Algorithm> {
    vec![
        arbiter::algorithm(),
        first_delivered::algorithm(),
        paxos::algorithm().view(pictures::paxos),
        multi_paxos::algorithm().view(synod_models_common::pictures::replicated_log),
        raft::algorithm().view(synod_models_common::pictures::replicated_log),
        ben_or::algorithm(),
        pbft::algorithm(),
    ]
}

/// Adds termination as a liveness property, and requires that a decision is reachable.
pub fn terminating_fairly<A: Deciding>(system: System<A, Decisions>) -> System<A, Decisions> {
    system
        .eventually("every correct process decides")
        .everything(|view| view.processes.states().all(|(id, _)| view.history.by.contains(id)))
        .sometimes("a decision")
        .history(|decisions| !decisions.decided.is_empty())
}

/// A value that has a name in the specifications.
pub trait Word: Data {
    /// Returns the value's name.
    fn word(&self) -> String;
}

impl Word for Value {
    fn word(&self) -> String {
        ["x", "y", "z"][usize::from(*self) - 1].to_string()
    }
}

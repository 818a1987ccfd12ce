//! Models of consensus: its properties, and the history that all consensus algorithms share.

use std::collections::BTreeSet;
use synod::consensus::{Decide, Propose};
use synod::event::{Data, Module};
use synod::quorum::ProcessSet;
use synod::rename::Rename;
use synod::system::{Observation, ObservationOf, System};

pub mod arbiter;
pub mod ben_or;
pub mod first_delivered;
pub mod multi_paxos;
pub mod paxos;
pub mod raft;
pub mod runs;
pub mod spec;

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<crate::Algorithm> {
    vec![
        arbiter::algorithm(),
        first_delivered::algorithm(),
        paxos::algorithm(),
        multi_paxos::algorithm(),
        raft::algorithm(),
        ben_or::algorithm(),
    ]
}

/// The values that the systems propose: small numbers.
pub type Value = u8;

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

/// An actor that implements consensus: one of the library's, or a mutant of it.
pub trait Deciding: Module<Request = Propose<Value>, Indication = Decide<Value>> {}
impl<A: Module<Request = Propose<Value>, Indication = Decide<Value>>> Deciding for A {}

/// The history of a run, as the consensus properties need it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
pub struct Decisions {
    /// Values that were proposed.
    pub proposed: BTreeSet<Value>,
    /// Values that were decided.
    pub decided: BTreeSet<Value>,
    /// The processes that have decided since they last started.
    pub by: ProcessSet,
    /// Whether a process has decided twice without a crash in between.
    pub twice: bool,
}

impl Decisions {
    /// Records an observation.
    pub fn observe<A: Deciding>(&mut self, seen: &ObservationOf<A>) {
        match seen {
            Observation::Request { request: Propose(value), .. } => {
                self.proposed.insert(*value);
            }
            Observation::Indication { process, indication: Decide(value) } => {
                self.twice |= !self.by.insert(*process);
                self.decided.insert(*value);
            }
            Observation::Crash { process } => {
                self.by.remove(*process);
            }
            Observation::Recovery { .. } | Observation::Corruption { .. } => {}
        }
    }
}

/// Creates a system of `actors` with the safety properties of consensus.
pub fn system<A: Deciding>(actors: impl IntoIterator<Item = A>) -> System<A, Decisions> {
    System::new(actors)
        .observing(Decisions::default(), |decisions: &mut Decisions, seen| decisions.observe::<A>(seen))
        .always("agreement")
        .history(|d: &Decisions| d.decided.len() <= 1)
        .always("validity")
        .history(|d: &Decisions| d.decided.is_subset(&d.proposed))
        .always("integrity")
        .history(|d: &Decisions| !d.twice)
}

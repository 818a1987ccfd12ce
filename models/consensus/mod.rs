//! The properties of consensus, over a history that all algorithms of the family share.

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

/// The algorithms of the family.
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

/// The values of the systems: small numbers.
pub type Value = u8;

/// A value that has a name in the specifications.
pub trait Word: Data {
    /// Its name.
    fn word(&self) -> String;
}

impl Word for Value {
    fn word(&self) -> String {
        ["x", "y", "z"][usize::from(*self) - 1].to_string()
    }
}

/// An actor that decides: one of the library's, or a mutant of it.
pub trait Deciding: Module<Request = Propose<Value>, Indication = Decide<Value>> {}
impl<A: Module<Request = Propose<Value>, Indication = Decide<Value>>> Deciding for A {}

/// What the properties of consensus read of a run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Rename)]
pub struct Decisions {
    /// Values that were proposed.
    pub proposed: BTreeSet<Value>,
    /// Values that were decided.
    pub decided: BTreeSet<Value>,
    /// Who has decided since it last started.
    pub by: ProcessSet,
    /// Whether a process has decided twice without a crash in between.
    pub twice: bool,
}

impl Decisions {
    /// Adds what an observer sees.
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

/// Closes actors off and states what consensus promises always.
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

//! Consensus on a single value.
//!
//! An actor implements this problem if its request is [`Propose`] and its indication is [`Decide`]. The examples use
//! the library's single-arbiter consensus in place of your actor.
//!
//! ```
//! use synod::check::check;
//! use synod::consensus::Propose;
//! use synod::system::{Script, System};
//! use synod_problems::consensus::{spec, workloads};
//! # let my_consensus = |n| synod::consensus::arbiter::Arbiter::new(n);
//!
//! // Agreement, validity, integrity and termination, with two competing proposals.
//! check(&workloads::two_proposals(workloads::terminating(vec![my_consensus(3); 3]))).verified();
//! // Every step is allowed by Consensus.tla.
//! let system = System::new(vec![my_consensus(3); 3]).script(1, Script::at_any_time([Propose(7)])).crash_stop(1);
//! spec::conformance(system).explore().is_not_refused();
//! ```
//!
//! On [nodes](crate::nodes), run [`NodeWorkload`] and check the recordings with [`Oracle`]:
//!
//! ```no_run
//! # let my_consensus = |n| synod::consensus::arbiter::Arbiter::<u64>::new(n);
//! use synod_testkit::replay::Replayer;
//!
//! let replayer = Replayer::new("my_consensus", my_consensus).with_oracle(synod_problems::consensus::Oracle);
//! replayer.replay(["recordings"]).unwrap().assert_passed();
//! ```

use std::collections::BTreeSet;
use synod::consensus::{Decide, Propose};
use synod::event::Module;
use synod::quorum::ProcessSet;
use synod::rename::Rename;
use synod::system::{Observation, ObservationOf, System};

mod nodes;
mod oracle;
pub mod spec;
pub mod workloads;

pub use nodes::NodeWorkload;
pub use oracle::Oracle;

/// The values that the systems propose: small numbers.
pub type Value = u8;

/// An actor that implements consensus on a [`Value`].
pub trait ConsensusActor: Module<Request = Propose<Value>, Indication = Decide<Value>> {}
impl<A: Module<Request = Propose<Value>, Indication = Decide<Value>>> ConsensusActor for A {}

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
    pub fn observe<A: ConsensusActor>(&mut self, seen: &ObservationOf<A>) {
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

/// Creates a system of `actors` with the safety properties of consensus: agreement, validity, and integrity (an
/// incarnation of a process decides at most once).
pub fn system<A: ConsensusActor>(actors: impl IntoIterator<Item = A>) -> System<A, Decisions> {
    System::new(actors)
        .observing(Decisions::default(), |decisions: &mut Decisions, seen| decisions.observe::<A>(seen))
        .always("agreement")
        .history(|d: &Decisions| d.decided.len() <= 1)
        .always("validity")
        .history(|d: &Decisions| d.decided.is_subset(&d.proposed))
        .always("integrity")
        .history(|d: &Decisions| !d.twice)
}

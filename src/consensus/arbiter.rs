//! Centralized consensus: one process, the arbiter, decides the first proposal that it receives and notifies the
//! others. It is the simplest consensus module, so layers are model-checked on it and deployed on
//! [Paxos](super::paxos).
//!
//! ```
//! use synod::by_hand::Cluster;
//! use synod::consensus::{Decide, Propose, arbiter::Arbiter};
//!
//! let mut cluster = Cluster::new(vec![Arbiter::new(3); 3]);
//! cluster.request(1, Propose("tea"));
//! cluster.request(2, Propose("coffee"));
//! cluster.settle();
//! assert!((0..3).all(|id| cluster.indications(id) == [Decide("tea")]));
//! ```
//!
//! **Guarantees**:
//!
//! - `agreement`: no two processes decide different values.
//! - `validity`: a decided value was proposed.
//! - `integrity`: a process decides at most once.
//! - `termination`: while the arbiter is up, every process decides once a correct process has proposed.
//!
//! **Model**: asynchronous crash-stop processes; links that may duplicate and reorder messages, but do not lose them.
//!
//! **Faults**: crash, duplication, reordering.
//!
//! **Source** of the problem: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §8.4.
//!
//! **Cost** with n processes: one message per proposal and n-1 for the decision, in two message delays. No storage
//! writes.
//!
//! **Checked by** systems of two and three processes, with crashes; conformance of every step to
//! `tla/consensus/CentralConsensus.tla`, which refines `tla/consensus/Consensus.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::arbiter) show what it does not guarantee.

use crate::consensus::{Decide, Propose};
use crate::crash_stop;
use crate::event::{Data, Emit, Event, others};
use crate::link_model::{self, Links};
use crate::stack::Instance;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::marker::PhantomData;

/// A process that decides a value `V`. Process 0 is the arbiter.
#[derive(Clone, Debug)]
pub struct Arbiter<V> {
    processes: usize,
    values: PhantomData<fn() -> V>,
}

impl<V> Arbiter<V> {
    /// Creates a process for a group of size `processes`. Panics if `processes` is 0.
    pub fn new(processes: usize) -> Self {
        assert!(processes > 0, "the number of processes must be at least 1, but is 0");
        Arbiter { processes, values: PhantomData }
    }
}

impl<V: Data> Actor for Arbiter<V> {
    /// A value sent to the arbiter is a proposal. A value sent by the arbiter is the decision.
    type Msg = Event<Propose<V>, Decide<V>, V>;
    /// Whether the process has decided.
    type State = bool;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> bool {
        crash_stop::assume("arbiter", out);
        link_model::assume("arbiter", Links::LOSSLESS, out);
        false
    }

    fn on_msg(&self, id: Id, has_decided: &mut Cow<bool>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        // Without this: mutant decides_every_proposal.
        if **has_decided {
            return;
        }
        let arbiter = Id::from(0);
        match event {
            Event::Request(Propose(value)) => out.wire(arbiter, value),
            Event::Wire(value) => {
                *has_decided.to_mut() = true;
                if id == arbiter {
                    out.wire_all(others(self.processes, id), &value);
                }
                out.indicate(id, Decide(value));
            }
            Event::Indication(_) => {}
        }
    }

    fn name(&self) -> String {
        "Arbiter".to_string()
    }
}

impl<V: Data> Instance for Arbiter<V> {}

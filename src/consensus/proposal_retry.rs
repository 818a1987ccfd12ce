//! Proposal retries: a layer over any consensus module that repeats a proposal until a value is decided.
//!
//! [Paxos](super::paxos) starts one ballot per proposal. That ballot fails if its messages are lost, or if another
//! proposer preempts it and then crashes. With this layer, the application needs to propose only once.
//!
//! **Guarantees** the same as the underlying consensus. Two proposers can still preempt each other forever (`synod
//! check paxos/dueling_proposers_livelock`); drawing the timeout from a wide range makes that unlikely. A proposal does
//! not survive a crash.

#![doc(alias("retry"))]

use crate::consensus::{Decide, Propose};
use crate::event::Data;
use crate::stack::{InstanceLayer, Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::marker::PhantomData;
use std::ops::Range;
use std::time::Duration;

/// A layer that retries the proposal of a value `V`.
#[derive(Clone, Debug)]
pub struct ProposalRetry<V> {
    timeout: Range<Duration>,
    values: PhantomData<fn() -> V>,
}

impl<V> ProposalRetry<V> {
    /// Creates a layer that retries after a delay drawn from `timeout`. Paxos needs two round trips, with a storage
    /// write in each.
    pub fn new(timeout: Range<Duration>) -> Self {
        ProposalRetry { timeout, values: PhantomData }
    }
}

/// The retry timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Again;

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum State<V> {
    /// The application has not proposed.
    Idle,
    /// The process proposes this value.
    Proposing(V),
    /// A value is decided, so further proposals are ignored.
    Decided,
}

impl<V: Data> Layer for ProposalRetry<V> {
    type Request = Propose<V>;
    type Indication = Decide<V>;
    type RequestBelow = Propose<V>;
    type IndicationBelow = Decide<V>;
    type State = State<V>;
    type Storage = ();
    type Timer = Again;
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, _out: &mut Outputs<Self>) -> State<V> {
        State::Idle
    }

    fn on_request(&self, me: Id, state: &mut State<V>, Propose(value): Propose<V>, out: &mut Outputs<Self>) {
        if *state == State::Idle {
            *state = State::Proposing(value);
            self.on_timeout(me, state, &Again, out);
        }
    }

    fn on_indication(&self, _me: Id, state: &mut State<V>, decided: Decide<V>, out: &mut Outputs<Self>) {
        *state = State::Decided;
        out.cancel_timer(Again);
        out.indicate(decided);
    }

    fn on_timeout(&self, _me: Id, state: &mut State<V>, _timer: &Again, out: &mut Outputs<Self>) {
        if let State::Proposing(value) = state {
            out.request(Propose(value.clone()));
            out.set_timer(Again, self.timeout.clone());
        }
    }
}

impl<V: Data> InstanceLayer for ProposalRetry<V> {}

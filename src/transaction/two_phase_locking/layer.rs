//! A process as shard and as coordinator, on links and two-phase commit.
//!
//! A transaction runs within the voting phase of its commit: a shard that is asked to prepare fetches its part, reads,
//! and votes. It therefore grants a part only once, and the decision releases all its state for the transaction.

use super::queue::Queue;
use super::{Control, Coordinated, Name, Shard};
use crate::commit::{self, Vote};
use crate::event::Data;
use crate::link::{Deliver, Send};
use crate::stack::{Either, Layer, Outputs};
use crate::transaction::{Abort, Ended, Placement, Submit, Transaction, Values};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;

/// A sharded transactional store with keys `K`, values `V` and concurrency control `C`. This layer runs on
/// `Both::new(links, TwoPhase::new(timeout, interval))`.
#[derive(Clone, Debug)]
pub struct Sharded<K, V, C> {
    placement: Placement<K>,
    control: C,
    values: PhantomData<fn() -> V>,
}

impl<K, V, C> Sharded<K, V, C> {
    /// Creates the layer for one process. The store is initially empty.
    pub fn new(placement: Placement<K>, control: C) -> Self {
        Sharded { placement, control, values: PhantomData }
    }
}

/// A message between coordinator and shard. Two-phase commit has its own messages.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message<K: Ord, V> {
    /// From a shard: requests its part of the transaction.
    Fetch(Name),
    /// From the coordinator: the shard's part of the transaction.
    Part(Name, Transaction<K, V>),
    /// From a shard: the values read once the part acquired its keys, or the reason for an abort.
    Found(Name, Result<Values<K, V>, Abort>),
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<K: Ord + Clone, V: Clone, C> {
    /// The durable part, always equal to what is saved.
    pub shard: Shard<K, V>,
    /// The concurrency control.
    pub control: C,
    /// The transactions whose parts are being fetched.
    pub fetching: BTreeSet<Name>,
    /// The parts that wait for their keys, in the order of arrival.
    pub waiting: Vec<(Name, Transaction<K, V>)>,
    /// The transactions that this process coordinates.
    pub coordinated: BTreeMap<Name, Coordinated<K, V>>,
}

impl<K: Data, V: Data, C: Control> Layer for Sharded<K, V, C> {
    type Request = Submit<K, V>;
    type Indication = Ended<K, V>;
    type RequestBelow = Either<Send<Message<K, V>>, commit::Request>;
    type IndicationBelow = Either<Deliver<Message<K, V>>, commit::Indication>;
    type State = State<K, V, C>;
    type Storage = Shard<K, V>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, stored: Option<&Shard<K, V>>, _out: &mut Outputs<Self>) -> Self::State {
        self.start(stored)
    }

    fn on_request(&self, me: Id, state: &mut Self::State, submit: Submit<K, V>, out: &mut Outputs<Self>) {
        self.submit(me, state, submit, out);
    }

    fn on_indication(&self, me: Id, state: &mut Self::State, below: Below<K, V>, out: &mut Outputs<Self>) {
        let mut waiting = std::mem::take(&mut state.waiting);
        state.handle(me, &mut waiting, below, out);
        state.waiting = waiting;
    }

    fn name(&self) -> String {
        C::NAME.to_string()
    }
}

pub(super) type Below<K, V> = Either<Deliver<Message<K, V>>, commit::Indication>;
pub(super) type ToBelow<K, V> = Either<Send<Message<K, V>>, commit::Request>;

/// A layer that runs the handlers, whatever its queue is.
pub(super) trait Host<K: Data, V: Data>:
    Layer<Indication = Ended<K, V>, RequestBelow = ToBelow<K, V>, Storage = Shard<K, V>>
{
}

impl<K: Data, V: Data, C: Control> Host<K, V> for Sharded<K, V, C> {}

impl<K: Data, V: Data, C: Control> Sharded<K, V, C> {
    pub(super) fn start(&self, stored: Option<&Shard<K, V>>) -> State<K, V, C> {
        let (begun, values, prepared, fetching, waiting, coordinated) = Default::default();
        let shard = stored.cloned().unwrap_or(Shard { begun, values, prepared });
        State { shard, control: self.control.clone(), fetching, waiting, coordinated }
    }

    pub(super) fn submit(
        &self,
        me: Id,
        state: &mut State<K, V, C>,
        Submit { number, transaction }: Submit<K, V>,
        out: &mut Outputs<impl Host<K, V>>,
    ) {
        match self.placement.split(transaction) {
            Ok(parts) => state.begin(me, number, parts, out),
            Err(abort) => out.indicate(Ended { number, outcome: Err(abort) }),
        }
    }
}

impl<K: Data, V: Data, C: Control> State<K, V, C> {
    pub(super) fn handle(
        &mut self,
        me: Id,
        queue: &mut impl Queue<K, V>,
        below: Below<K, V>,
        out: &mut Outputs<impl Host<K, V>>,
    ) {
        match below {
            Either::Second(commit::Indication::Prepare { transaction: name }) => self.on_prepare(name, out),
            Either::First(Deliver { from, message: Message::Fetch(name) }) => self.on_fetch(from, name, out),
            Either::First(Deliver { message: Message::Part(name, part), .. }) => {
                self.on_part(me, queue, name, part, out)
            }
            Either::First(Deliver { from, message: Message::Found(name, found) }) => {
                self.on_found(from, name, found, out)
            }
            // The shard saves its count of transactions in the step that begins one, so it uses no number twice.
            Either::Second(commit::Indication::Refused { .. }) => {}
            Either::Second(commit::Indication::Decided { transaction: name, decision }) => {
                self.carry_out(me, queue, name, decision, out);
                self.answer(name, decision, out);
            }
        }
    }
}

pub(super) fn send<K: Data, V: Data>(to: Id, message: Message<K, V>, out: &mut Outputs<impl Host<K, V>>) {
    out.request(Either::First(Send { to, message }));
}

pub(super) fn vote<K: Data, V: Data>(transaction: Name, vote: Vote, out: &mut Outputs<impl Host<K, V>>) {
    out.request(Either::Second(commit::Request::Vote { transaction, vote }));
}

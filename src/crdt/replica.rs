//! Operation-based CRDT replication: each edit is broadcast as an update, and each delivered update is applied.
//!
//! **Guarantees** those of the type, on a broadcast with the order that the type requires. On [`durable_causal`], edits
//! survive crashes.

use super::{Crdt, Dot, Indication, Mergeable, Refusal, Request, Versioned};
use crate::broadcast::durable_causal::{self, Snapshot};
use crate::broadcast::{Broadcast, Deliver};
use crate::stack::{Layer, Outputs};
use stateright::actor::Id;
use std::collections::VecDeque;
use std::marker::PhantomData;

/// The layer that replicates a CRDT `T` by broadcasting its updates: `Stack::new(Replica::on_log(first),
/// DurableCausal::new(n))`. All processes must start from the same value.
#[derive(Clone, Debug)]
pub struct Replica<T, Below = OnLog> {
    first: T,
    keeps_edit_ids: bool,
    below: PhantomData<Below>,
}

/// Marks a replica that runs on [`durable_causal`].
#[derive(Clone, Debug)]
pub struct OnLog;

/// Marks a replica that runs on a plain broadcast, without a log.
#[derive(Clone, Debug)]
pub struct OnBroadcast;

impl<T> Replica<T, OnLog> {
    /// Creates the layer for a crash-recovery process, with the initial value `first`.
    pub fn on_log(first: T) -> Self {
        Replica { first, keeps_edit_ids: false, below: PhantomData }
    }

    /// Skips [`Crdt::into_initial`], to read a log that release 5302dc45 or earlier has begun from a value built by
    /// edits. Replicas of such a value can diverge, so move their content to a new cluster.
    pub fn keep_initial_edit_ids(self) -> Self {
        Replica { keeps_edit_ids: true, ..self }
    }
}

impl<T> Replica<T, OnBroadcast> {
    /// Creates the layer for a crash-stop process, with the initial value `first`.
    pub fn on_broadcast(first: T) -> Self {
        Replica { first, keeps_edit_ids: false, below: PhantomData }
    }
}

/// The state of a replica.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<T, E> {
    /// The local value and its version.
    pub copy: Versioned<T>,
    /// The request ID of the edit that has been broadcast but not yet applied locally.
    pub editing: Option<u64>,
    /// The requests queued behind that edit, if the broadcast delays delivery to the sender.
    pub waiting: VecDeque<Request<E>>,
    /// The number of local edits that have been applied but not yet delivered.
    pub anticipated: u64,
}

/// Either form of the layer.
trait Replicating<T: Crdt>: Layer<Indication = Indication<T, T::Change>> {
    fn broadcast(update: T::Update) -> Self::RequestBelow;
}

impl<T: Crdt> Replicating<T> for Replica<T, OnBroadcast> {
    fn broadcast(update: T::Update) -> Self::RequestBelow {
        Broadcast(update)
    }
}

impl<T: Mergeable> Replicating<T> for Replica<T, OnLog> {
    fn broadcast(update: T::Update) -> Self::RequestBelow {
        durable_causal::Request::Broadcast(update)
    }
}

impl<T: Crdt> State<T, T::Edit> {
    fn new(first: &T, keeps_edit_ids: bool) -> Self {
        let value = if keeps_edit_ids { first.clone() } else { first.clone().into_initial() };
        let copy = Versioned { version: Default::default(), value };
        State { copy, editing: None, waiting: VecDeque::new(), anticipated: 0 }
    }

    fn serve<L: Replicating<T>>(&mut self, me: Id, out: &mut Outputs<L>) {
        while self.editing.is_none()
            && let Some(request) = self.waiting.pop_front()
        {
            match request {
                Request::Read { number } => out.indicate(Indication::Value(number, self.copy.value.clone())),
                Request::Edit { number, edit } => match self.copy.value.prepare(self.copy.next_of(me), edit) {
                    Ok(update) => self.issue(me, number, update, out),
                    Err(refusal) => out.indicate(Indication::Refused(number, refusal)),
                },
            }
        }
    }

    fn issue<L: Replicating<T>>(&mut self, me: Id, number: u64, update: T::Update, out: &mut Outputs<L>) {
        match self.copy.value.anticipate(&update) {
            Some(changes) => {
                self.anticipated += 1;
                self.copy.version.tick(me);
                out.indicate_all([self.copy.changed(changes), Indication::Edited(number)]);
            }
            None => self.editing = Some(number),
        }
        out.request(L::broadcast(update));
    }

    fn deliver<L: Replicating<T>>(
        &mut self,
        me: Id,
        updates: impl IntoIterator<Item = Deliver<T::Update>>,
        out: &mut Outputs<L>,
    ) {
        let (mut changes, mut edited) = (Vec::new(), None);
        for Deliver { sender, payload } in updates {
            if sender == me && self.anticipated > 0 {
                self.anticipated -= 1;
                let dot = Dot { author: me, number: self.copy.version.get(me) - self.anticipated };
                changes.extend(self.copy.value.apply(dot, payload));
            } else {
                changes.extend(self.copy.apply(sender, payload));
                edited = edited.or(self.editing.take_if(|_| sender == me));
            }
        }
        out.indicate(self.copy.changed(changes));
        out.indicate_all(edited.map(Indication::Edited));
        self.serve(me, out);
    }
}

impl<T: Crdt> Layer for Replica<T, OnBroadcast> {
    type Request = Request<T::Edit>;
    type Indication = Indication<T, T::Change>;
    type RequestBelow = Broadcast<T::Update>;
    type IndicationBelow = Deliver<T::Update>;
    type State = State<T, T::Edit>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, _out: &mut Outputs<Self>) -> Self::State {
        State::new(&self.first, self.keeps_edit_ids)
    }

    fn on_request(&self, me: Id, state: &mut Self::State, request: Self::Request, out: &mut Outputs<Self>) {
        state.waiting.push_back(request);
        state.serve(me, out);
    }

    fn on_indication(&self, me: Id, state: &mut Self::State, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        state.deliver(me, [below], out);
    }
}

impl<T: Mergeable> Layer for Replica<T, OnLog> {
    type Request = Request<T::Edit>;
    type Indication = Indication<T, T::Change>;
    type RequestBelow = durable_causal::Request<T::Update, T::Part>;
    type IndicationBelow = durable_causal::Indication<T::Update, T::Part>;
    type State = State<T, T::Edit>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, _out: &mut Outputs<Self>) -> Self::State {
        State::new(&self.first, self.keeps_edit_ids)
    }

    fn on_request(&self, me: Id, state: &mut Self::State, request: Self::Request, out: &mut Outputs<Self>) {
        state.waiting.push_back(request);
        state.serve(me, out);
    }

    fn on_indication(&self, me: Id, state: &mut Self::State, below: Self::IndicationBelow, out: &mut Outputs<Self>) {
        match below {
            durable_causal::Indication::Deliver(updates) => state.deliver(me, updates, out),
            durable_causal::Indication::Merge(Snapshot { version, parts }) => {
                let changes = state.copy.merge(&Versioned { version, value: T::from_parts(&parts) });
                out.indicate(state.copy.changed(changes));
            }
            durable_causal::Indication::SnapshotWanted(version) => {
                out.request(durable_causal::Request::Snapshot(Snapshot {
                    version,
                    parts: state.copy.value.parts().into(),
                }));
            }
            durable_causal::Indication::Lacking(updates) => out.indicate(Indication::Lacking(updates)),
            // The log responds to a broadcast within the same step, so an error during an edit belongs to that edit.
            durable_causal::Indication::Error(error) => {
                out.indicate(match state.editing.take() {
                    Some(number) => Indication::Refused(number, Refusal::Log(error)),
                    None => Indication::Error(error),
                });
                state.serve(me, out);
            }
        }
    }
}

//! A shard: the deterministic state machine that a group replicates.

mod commit;
mod locking;
mod locks;
mod upkeep;

use super::message::Subject;
use super::{Address, Config, Error, Message, Name, Outcome, Part};
use crate::event::{Data, Emit, Event};
use crate::shared_map::SharedMap;
use crate::time::clock::Reading;
use crate::time::lease::Lease;
use crate::transaction::versions::Versions;
use locks::{Locks, Mode, Rank};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;
use std::time::Duration;

/// The identity under which a server holds a lease. It changes whenever the server may have lost track of its promises
/// or of its inputs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) struct Holder {
    pub(super) server: Id,
    pub(super) incarnation: u64,
    pub(super) epoch: u64,
}

/// An entry of a shard's log.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Input<K: Ord, V> {
    pub(super) holder: Holder,
    /// The largest timestamp at which the server has accepted a read.
    pub(super) promised: Duration,
    pub(super) body: Body<K, V>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(super) enum Body<K: Ord, V> {
    /// Renews the lease, or takes it over from the given holder.
    Tick(Reading, Option<Holder>),
    Message(Address, Message<K, V>),
}

impl<K: Ord + Clone, V> Input<K, V> {
    /// Returns the result of an input that has no effect.
    pub(super) fn empty_output(&self) -> Output<K, V> {
        let subject = match &self.body {
            Body::Tick(..) => None,
            Body::Message(from, message) => message.subject(*from),
        };
        Output { holder: self.holder, subject, messages: Vec::new(), ended: Vec::new() }
    }
}

/// The result of an [`Input`]: the messages that its server must send.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Output<K: Ord, V> {
    pub(super) holder: Holder,
    pub(super) subject: Option<Subject<K>>,
    pub(super) messages: Vec<(Address, Message<K, V>)>,
    /// The transactions that the input has committed or aborted.
    pub(super) ended: Vec<Name>,
}

/// An undecided transaction at one shard.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Active<K: Ord, V> {
    /// The keys that it has locked for reading.
    reads: BTreeSet<K>,
    /// The key that it waits to read.
    awaited: Option<K>,
    /// Its commit request. Until it is prepared, it waits for the locks on these writes.
    part: Option<Part<K, V>>,
    prepared: Option<Duration>,
    /// At the coordinator, the prepare timestamp of each participant that has voted.
    votes: BTreeMap<usize, Duration>,
}

/// The replicated state of a shard.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct State<K: Ord + Clone, V: Clone> {
    pub(super) holder: Option<Holder>,
    /// The holder may serve reads at timestamps up to the expiry.
    pub(super) lease: Lease,
    /// Every transaction that is not yet prepared will get a larger timestamp.
    pub(super) closed: Duration,
    /// Versions and outcomes before this time may have been discarded.
    pub(super) horizon: Duration,
    data: SharedMap<K, Versions<Duration, Option<V>>>,
    /// The writes after the horizon. Each makes older versions garbage once the horizon reaches it.
    writes: SharedMap<(Duration, K), ()>,
    held: Locks<K>,
    awaited: Locks<K>,
    active: SharedMap<Name, Active<K, V>>,
    /// The active transactions that this shard may abort: all except those that have voted for another coordinator.
    abortable: SharedMap<Name, ()>,
    outcomes: SharedMap<Name, Outcome>,
    /// The votes and commit decisions that are retransmitted until they are answered, by receiver.
    outbox: SharedMap<(usize, Name), Message<K, V>>,
}

impl<K: Data, V: Data> Default for State<K, V> {
    fn default() -> Self {
        let (holder, lease, closed, horizon, data, writes) = Default::default();
        let (held, awaited, active, abortable, outcomes, outbox) = Default::default();
        State { holder, lease, closed, horizon, data, writes, held, awaited, active, abortable, outcomes, outbox }
    }
}

impl<K: Data, V: Data> State<K, V> {
    /// Returns the newest version of `key` at or before `timestamp`. Its value is `None` if it is a deletion.
    pub fn version(&self, key: &K, timestamp: Duration) -> Option<(Duration, &Option<V>)> {
        self.data.get(key)?.at(timestamp)
    }

    /// Returns the number of stored versions, in time linear in the number of keys.
    pub fn versions(&self) -> usize {
        self.data.values().map(Versions::count).sum()
    }

    /// Returns the prepare timestamp of a transaction that is prepared and undecided.
    pub fn prepared(&self, name: &Name) -> Option<Duration> {
        self.active.get(name)?.prepared
    }

    /// Returns the undecided transactions.
    pub fn active(&self) -> impl Iterator<Item = &Name> {
        self.active.keys()
    }

    /// Returns the keys that a transaction has locked for reading.
    pub fn read_locks(&self, name: &Name) -> impl Iterator<Item = &K> {
        self.active.get(name).into_iter().flat_map(|active| &active.reads)
    }

    /// Returns the retained outcomes.
    pub fn outcomes(&self) -> impl Iterator<Item = (&Name, &Outcome)> {
        self.outcomes.iter()
    }

    /// Returns `true` if no transaction is undecided, no lock is held or awaited, and no message needs a response.
    pub fn is_idle(&self) -> bool {
        let has_no_locks = self.held.is_empty() && self.awaited.is_empty();
        has_no_locks && self.active.is_empty() && self.abortable.is_empty() && self.outbox.is_empty()
    }

    /// Returns the prepared transaction, if any, that may yet commit a version of `key` at or before `timestamp`.
    pub(super) fn undecided_writer(&self, key: &K, timestamp: Duration) -> Option<Name> {
        self.held.on(key, Mode::Exclusive).find(|name| self.prepared(name).is_some_and(|since| since <= timestamp))
    }
}

/// One shard, as a single process that never forgets. Its requests are the entries of the log.
#[derive(Clone, Debug)]
pub struct Shard<K, V> {
    config: Config<K>,
    index: usize,
    values: PhantomData<fn() -> V>,
}

impl<K: Data, V: Data> Shard<K, V> {
    pub(super) fn new(config: Config<K>, index: usize) -> Self {
        Shard { config, index, values: PhantomData }
    }

    /// Applies the next entry of the log.
    pub fn apply(&self, state: &mut State<K, V>, input: Input<K, V>) -> Output<K, V> {
        let (output, Input { holder, promised, body }) = (input.empty_output(), input);
        if matches!(body, Body::Tick(_, former) if former == state.holder) && state.holder != Some(holder) {
            // The former holder may have served reads anywhere in its lease.
            state.closed = state.closed.max(state.lease.expires());
            state.holder = Some(holder);
        }
        let mut step = Step { shard: self, state, messages: Vec::new(), ended: Vec::new(), woken: BTreeSet::new() };
        // Without this: mutant accepts_a_former_leader.
        if step.state.holder == Some(holder) {
            step.state.closed = step.state.closed.max(promised);
            match body {
                Body::Tick(now, _) => step.on_tick(now),
                Body::Message(from, message) => step.on_message(from, message),
            }
            step.resume_woken();
        }
        Output { messages: step.messages, ended: step.ended, ..output }
    }
}

impl<K: Data, V: Data> Actor for Shard<K, V> {
    type Msg = Event<Input<K, V>, Output<K, V>, ()>;
    type State = State<K, V>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, _out: &mut Out<Self>) -> State<K, V> {
        State::default()
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<K, V>>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        if let Event::Request(input) = event {
            out.indicate(id, self.apply(state.to_mut(), input));
        }
    }

    fn name(&self) -> String {
        "Spanner shard".to_string()
    }
}

/// A shard within one step. Each file of this module adds the handlers of one mechanism.
struct Step<'a, K: Data, V: Data> {
    shard: &'a Shard<K, V>,
    state: &'a mut State<K, V>,
    messages: Vec<(Address, Message<K, V>)>,
    ended: Vec<Name>,
    /// The waiting transactions whose locks may have become available.
    woken: BTreeSet<Rank>,
}

impl<K: Data, V: Data> Step<'_, K, V> {
    fn on_message(&mut self, from: Address, message: Message<K, V>) {
        match (from, message) {
            (_, Message::Read(name, key)) if self.admit(from, name) => self.on_read(name, key, Mode::Shared),
            (_, Message::ReadForUpdate(name, key)) if self.admit(from, name) => self.on_read(name, key, Mode::Update),
            (_, Message::Prepare(name, part)) if self.admit(from, name) => self.on_prepare(name, part),
            (Address::Shard(voter), Message::Vote(name, vote)) if self.admit(from, name) => {
                self.on_vote(name, voter, vote);
            }
            (_, Message::Abort(name)) if self.admit(from, name) => self.wound(name),
            (Address::Shard(coordinator), Message::Decision(name, outcome)) => {
                self.on_decision(name, coordinator, outcome);
            }
            (Address::Shard(participant), Message::Ack(name)) => _ = self.state.outbox.remove(&(participant, name)),
            _ => {}
        }
    }

    /// Returns `true` if the transaction is active, activating it if it is new. Otherwise sends its outcome to `from`.
    fn admit(&mut self, from: Address, name: Name) -> bool {
        if self.state.active.contains_key(&name) {
            return true;
        }
        let outcome = match (self.state.outcomes.get(&name), from) {
            (Some(outcome), _) => *outcome,
            // Without this: mutant late_duplicate_reexecuted.
            (None, _) if name.begun >= self.state.horizon => {
                let (reads, awaited, part, prepared, votes) = Default::default();
                self.state.active.insert(name, Active { reads, awaited, part, prepared, votes });
                self.state.abortable.insert(name, ());
                return true;
            }
            (None, Address::Client(_)) => Err(Error::Unknown),
            // Presumed abort: a commit stays in the outbox until the participant has applied it.
            (None, Address::Shard(participant)) => match self.state.outbox.get(&(participant, name)) {
                Some(Message::Decision(_, outcome)) => *outcome,
                _ => Err(Error::Expired),
            },
        };
        self.messages.push((from, Message::Decision(name, outcome)));
        false
    }

    fn active(&mut self, name: Name) -> &mut Active<K, V> {
        self.state.active.get_mut(&name).expect("the transaction was admitted")
    }

    fn send_to_client(&mut self, name: Name, message: Message<K, V>) {
        self.messages.push((Address::Client(name.client), message));
    }

    fn send_until_answered(&mut self, shard: usize, name: Name, message: Message<K, V>) {
        self.state.outbox.insert((shard, name), message.clone());
        self.messages.push((Address::Shard(shard), message));
    }
}

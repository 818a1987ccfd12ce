//! A client: it buffers writes, starts two-phase commit, retransmits, and performs the commit wait.

mod interface;
mod read_only;
mod read_write;

pub use interface::{Indication, Request};

use super::message::Leaders;
use super::{Address, Config, Error, Message, timestamp};
use crate::event::{Data, Emit, Event};
use crate::stack::Either;
use crate::time::clock::Reading;
use read_only::ReadOnly;
use read_write::ReadWrite;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::marker::PhantomData;
use std::time::Duration;

/// A client of a database with keys `K` and values `V`. It runs any number of transactions at once, and saves nothing.
/// `W` is the message type of the servers' log, which the client only needs to share their wire type.
#[derive(Clone, Debug)]
pub struct Client<K, V, W> {
    config: Config<K>,
    messages: PhantomData<fn() -> (V, W)>,
}

impl<K, V, W> Client<K, V, W> {
    /// Creates a client. Its process ID must be at least [`Config::servers`].
    pub fn new(config: Config<K>) -> Self {
        Client { config, messages: PhantomData }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Transaction<K: Ord, V> {
    ReadWrite(ReadWrite<K, V>),
    /// A shard has aborted it between two operations. The next one fails.
    Aborted(Error),
    ReadOnly(ReadOnly<K, V>),
    /// Its response is held until the timestamp has passed.
    CommitWait(Duration, Indication<K, V>),
}

/// The state of a client.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<K: Ord, V> {
    /// A lower bound on the true time.
    earliest: Duration,
    open: BTreeMap<u64, Transaction<K, V>>,
    /// The time that each pending operation has waited.
    pending: BTreeMap<u64, Duration>,
    /// The timestamps and numbers of the transactions in commit wait.
    waits: BTreeSet<(Duration, u64)>,
    leaders: Leaders,
}

impl<K: Ord, V> State<K, V> {
    /// Returns `true` if the client holds nothing of any transaction.
    pub fn is_idle(&self) -> bool {
        self.open.is_empty() && self.pending.is_empty() && self.waits.is_empty()
    }
}

impl<K: Data, V: Data, W: Data> Actor for Client<K, V, W> {
    type Msg = Event<Request<K, V>, Indication<K, V>, Either<Message<K, V>, W>>;
    type State = State<K, V>;
    type Storage = ();
    /// The number of the transaction whose messages are retransmitted.
    type Timer = u64;
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, _out: &mut Out<Self>) -> State<K, V> {
        let (earliest, open, pending, waits, leaders) = Default::default();
        State { earliest, open, pending, waits, leaders }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<K, V>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let mut step = Step { config: &self.config, id, state: state.to_mut(), out };
        match (event, self.config.address(from)) {
            (Event::Request(request), _) => step.on_request(request),
            (Event::Wire(Either::First(message)), Address::Shard(shard)) => step.on_message(from, shard, message),
            _ => {}
        }
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State<K, V>>, number: &u64, out: &mut Out<Self>) {
        Step { config: &self.config, id, state: state.to_mut(), out }.on_timeout(*number);
    }

    fn name(&self) -> String {
        "Spanner client".to_string()
    }
}

/// A client within one step. The other files of this module add the handlers for each kind of transaction.
struct Step<'a, K: Data, V: Data, W: Data> {
    config: &'a Config<K>,
    id: Id,
    state: &'a mut State<K, V>,
    out: &'a mut Out<Client<K, V, W>>,
}

impl<K: Data, V: Data, W: Data> Step<'_, K, V, W> {
    fn on_request(&mut self, request: Request<K, V>) {
        let (number, result) = match request {
            Request::Begin { number, now, first_begun } => (number, self.begin(number, now, first_begun)),
            Request::Read(number, key) => (number, self.read(number, key, false)),
            Request::ReadForUpdate(number, key) => (number, self.read(number, key, true)),
            Request::Write(number, key, value) => (number, self.write(number, key, value)),
            Request::Commit(number) => (number, self.commit(number)),
            Request::ReadOnly { number, now, keys, at, replica } => {
                (number, self.read_only(number, now, keys, at, replica))
            }
            Request::Abort(number) => return self.abort(number),
            Request::Time(now) => {
                self.on_reading(now);
                return self.demand_reading();
            }
        };
        match result {
            Ok(()) => {}
            Err(Error::InUse) => self.out.indicate(self.id, Indication::Failed(number, Error::InUse)),
            Err(error) => self.fail(number, error),
        }
    }

    fn on_message(&mut self, from: Id, shard: usize, message: Message<K, V>) {
        if !matches!(message, Message::Snapshot { is_leader: false, .. }) {
            self.state.leaders.learn(self.config, from);
        }
        match message {
            Message::Value(name, key, value) => self.on_value(name, key, value),
            Message::Decision(name, outcome) => self.on_decision(name, outcome),
            Message::Snapshot { number, timestamp, result, .. } => self.on_snapshot(number, shard, timestamp, result),
            _ => {}
        }
    }

    fn on_timeout(&mut self, number: u64) {
        let Some(waited) = self.state.pending.get_mut(&number) else { return };
        let delay = |waited: Duration| self.config.retransmission.max(waited / 4);
        if let Some(timeout) = self.config.timeout {
            *waited = waited.saturating_add(delay(*waited));
            if *waited >= timeout {
                let error = if self.may_have_committed(number) { Error::Unknown } else { Error::Unavailable };
                return self.fail(number, error);
            }
        }
        self.out.set_timer(number, delay(*waited)..delay(*waited));
        for (shard, message) in self.unanswered(number) {
            self.state.leaders.forget(shard);
            self.send(shard, message);
        }
    }

    fn may_have_committed(&self, number: u64) -> bool {
        match &self.state.open[&number] {
            Transaction::ReadWrite(transaction) => transaction.is_committing(),
            transaction => matches!(transaction, Transaction::CommitWait(_, Indication::Committed(..))),
        }
    }

    /// Returns the messages of a pending operation that still need a response, each with its shard.
    fn unanswered(&self, number: u64) -> Vec<(usize, Message<K, V>)> {
        match &self.state.open[&number] {
            Transaction::ReadWrite(transaction) => transaction.unanswered(),
            Transaction::ReadOnly(transaction) => transaction.unanswered(number),
            _ => Vec::new(),
        }
    }

    /// Sends the messages of an operation, to the given replica or else to the leader, and starts its timer.
    fn start_operation(&mut self, number: u64, replica: Option<usize>) {
        self.state.pending.insert(number, Duration::ZERO);
        self.out.set_timer(number, self.config.retransmission..self.config.retransmission);
        for (shard, message) in self.unanswered(number) {
            match replica {
                Some(replica) => self.out.wire(self.config.server(shard, replica), Either::First(message)),
                None => self.send(shard, message),
            }
        }
    }

    fn send(&mut self, shard: usize, message: Message<K, V>) {
        self.out.wire_all(self.state.leaders.receivers(self.config, shard), &Either::First(message));
    }

    fn respond(&mut self, number: u64, response: Indication<K, V>) {
        if self.state.pending.remove(&number).is_some() {
            self.out.cancel_timer(number);
        }
        self.out.indicate(self.id, response);
    }

    fn fail(&mut self, number: u64, error: Error) {
        self.close(number);
        self.respond(number, Indication::Failed(number, error));
    }

    /// Removes a transaction, and asks its shards to release its locks. If that message is lost, the locks expire.
    fn close(&mut self, number: u64) {
        match self.state.open.remove(&number) {
            Some(Transaction::ReadWrite(ReadWrite { name, shards, .. })) => {
                shards.into_keys().for_each(|shard| self.send(shard, Message::Abort(name)));
            }
            Some(Transaction::CommitWait(timestamp, _)) => _ = self.state.waits.remove(&(timestamp, number)),
            _ => {}
        }
    }

    /// Checks the number and the reading of a new transaction, and returns an upper bound on the true time.
    fn admit(&mut self, number: u64, now: Reading) -> Result<Duration, Error> {
        if self.state.open.contains_key(&number) {
            return Err(Error::InUse);
        }
        if now.latest < now.earliest || now.error() > self.config.max_clock_error {
            return Err(Error::NoTime);
        }
        self.on_reading(now);
        Ok(now.latest)
    }

    /// Commit wait: ends a transaction, but holds its response until `timestamp` has certainly passed.
    fn respond_after(&mut self, timestamp: Option<Duration>, number: u64, response: Indication<K, V>) {
        match timestamp {
            Some(timestamp) if !timestamp::has_passed(timestamp, self.state.earliest) => {
                self.state.open.insert(number, Transaction::CommitWait(timestamp, response));
                self.state.waits.insert((timestamp, number));
                if self.state.waits.first() == Some(&(timestamp, number)) {
                    self.demand_reading();
                }
            }
            _ => {
                self.state.open.remove(&number);
                self.respond(number, response);
            }
        }
    }

    fn on_reading(&mut self, now: Reading) {
        if now.earliest <= now.latest {
            self.state.earliest = self.state.earliest.max(now.earliest);
        }
        while let Some(&(timestamp, number)) = self.state.waits.first()
            && timestamp::has_passed(timestamp, self.state.earliest)
        {
            self.state.waits.pop_first();
            if let Some(Transaction::CommitWait(_, response)) = self.state.open.remove(&number) {
                self.respond(number, response);
            }
        }
    }

    fn demand_reading(&mut self) {
        if let Some((timestamp, _)) = self.state.waits.first() {
            self.out.indicate(self.id, Indication::WakeAfter(*timestamp));
        }
    }
}

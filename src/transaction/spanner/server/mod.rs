//! A server: one replica of a shard. With the leader lease it feeds the log, and it serves snapshot reads in any case.

mod clocks;
mod log;
mod reads;
mod storage;

pub use log::Log;
pub use storage::Storage;

use super::message::{Leaders, Subject};
use super::shard::{self, Body, Holder, Input, Output, Shard};
use super::{Address, Config, ConfigError, Error, Message};
use crate::event::{Data, Emit, Event};
use crate::replication::group::CodecOf;
use crate::replication::group::{Group, Layout};
use crate::stack::{Either, inner};
use crate::time::clock::Reading;
use clocks::Clocks;
use reads::Reads;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::marker::PhantomData;
use std::time::Duration;

/// A replica of a shard with keys `K` and values `V`, on the replicated log `L`.
///
/// Its requests are clock readings, and it needs about ten per [lease](Config::lease). It has no timers of its own:
/// each reading at the leader renews the lease, advances the safe time, and drives retransmission and expiry. A leader
/// whose readings are unknown, or are contradicted by the majority of its group, steps down.
#[derive(Clone, Debug)]
pub struct Server<K, V, L> {
    config: Config<K>,
    shard: usize,
    replica: usize,
    log: L,
    values: PhantomData<fn() -> V>,
}

/// Indication: this server has begun (`true`) or ceased (`false`) to lead its shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Leading {
    /// Whether the server holds the lease and leads the log, as far as it knows.
    pub is_leader: bool,
}

/// The state of a server, whose log has the state `S`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<K, S> {
    log: S,
    holder: Holder,
    is_leader: bool,
    /// The largest timestamp of any read. It goes into each input, so that later writes get larger timestamps.
    promised: Duration,
    /// The number of inputs of `holder` that are not applied yet.
    in_flight: u64,
    /// The messages among those inputs.
    submitted: BTreeSet<Subject<K>>,
    reads: Reads<K>,
    leaders: Leaders,
    clocks: Clocks,
}

impl<K, S> State<K, S> {
    /// Returns the state of the log.
    pub fn log(&self) -> &S {
        &self.log
    }

    /// Returns the number of times that the server has started.
    pub fn incarnation(&self) -> u64 {
        self.holder.incarnation
    }
}

impl<K, V> Server<K, V, Group<Shard<K, V>>>
where
    K: Data + Serialize + DeserializeOwned,
    V: Data + Serialize + DeserializeOwned,
{
    /// Creates the server with process ID `id`, in a Raft group.
    ///
    /// # Errors
    ///
    /// Returns an error if `id` is that of a client.
    pub fn new(config: Config<K>, id: usize) -> Result<Self, ConfigError> {
        Self::with_codec(config, id, None)
    }

    pub(crate) fn with_codec(
        config: Config<K>,
        id: usize,
        codec: Option<CodecOf<Shard<K, V>>>,
    ) -> Result<Self, ConfigError> {
        let layout = Layout::new().group(config.replicas);
        Self::with_log(config, id, |shard, replica| {
            Group::raft_with_codec(shard, &layout, replica.into(), codec).configure(|raft| raft.check_quorum())
        })
    }
}

impl<K: Data, V: Data, L: Log<K, V>> Server<K, V, L> {
    /// Creates the server with process ID `id`. `log` makes its log from the shard and the index of the replica.
    ///
    /// # Errors
    ///
    /// Returns an error if `id` is that of a client.
    pub fn with_log(
        config: Config<K>,
        id: usize,
        log: impl FnOnce(Shard<K, V>, usize) -> L,
    ) -> Result<Self, ConfigError> {
        if id >= config.servers() {
            return Err(ConfigError::Role { id, servers: config.servers() });
        }
        let (shard, replica) = (id / config.replicas, id % config.replicas);
        Ok(Server { log: log(Shard::new(config.clone(), shard), replica), config, shard, replica, values: PhantomData })
    }
}

impl<K: Data, V: Data, L: Log<K, V>> Actor for Server<K, V, L> {
    type Msg = Event<Reading, Leading, Either<Message<K, V>, L::Wire>>;
    type State = State<K, L::State>;
    type Storage = Storage<L::Storage>;
    type Timer = L::Timer;
    type Random = L::Random;

    fn on_start(&self, id: Id, saved: &Option<Self::Storage>, out: &mut Out<Self>) -> Self::State {
        let Storage { incarnation, log } = saved.clone().unwrap_or(Storage { incarnation: 0, log: None });
        // The promises of the last incarnation are lost, so its lease must not be used.
        let incarnation = incarnation + 1;
        let mut commands = Out::new();
        let mut state = State {
            log: self.log.on_start(self.replica.into(), &log, &mut commands),
            holder: Holder { server: id, incarnation, epoch: 0 },
            is_leader: false,
            promised: Duration::ZERO,
            in_flight: 0,
            submitted: BTreeSet::new(),
            reads: Reads::new(),
            leaders: Leaders::default(),
            clocks: Clocks::default(),
        };
        out.save(Storage { incarnation, log });
        self.step(&mut state, out, |step| step.perform(commands));
        state
    }

    fn on_msg(&self, _id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        self.step(state.to_mut(), out, |step| match event {
            Event::Request(now) => step.on_reading(now),
            Event::Wire(Either::First(message)) => step.on_message(from, message),
            Event::Wire(Either::Second(message)) if self.config.address(from) == Address::Shard(self.shard) => {
                let from = Id::from(usize::from(from) % self.config.replicas);
                step.run_log(|me, state, out| self.log.on_msg(me, state, from, Event::Wire(message), out));
            }
            _ => {}
        });
    }

    fn on_timeout(&self, _id: Id, state: &mut Cow<Self::State>, timer: &L::Timer, out: &mut Out<Self>) {
        self.step(state.to_mut(), out, |step| step.run_log(|me, log, out| self.log.on_timeout(me, log, timer, out)));
    }

    fn on_random(&self, _id: Id, state: &mut Cow<Self::State>, value: &L::Random, out: &mut Out<Self>) {
        self.step(state.to_mut(), out, |step| step.run_log(|me, log, out| self.log.on_random(me, log, value, out)));
    }

    fn name(&self) -> String {
        "Spanner server".to_string()
    }
}

/// A server within one step.
struct Step<'a, K: Data, V: Data, L: Log<K, V>> {
    server: &'a Server<K, V, L>,
    state: &'a mut State<K, L::State>,
    out: &'a mut Out<Server<K, V, L>>,
}

impl<K: Data, V: Data, L: Log<K, V>> Server<K, V, L> {
    /// Returns the response to a client whose configuration has another layout. Every replica gives the same.
    fn refusal(&self, message: &Message<K, V>) -> Option<Message<K, V>> {
        let is_foreign = |key: &K| self.config.shard_of(key) != Ok(self.shard);
        match message {
            Message::Read(name, key) | Message::ReadForUpdate(name, key) if is_foreign(key) => {
                Some(Message::Decision(*name, Err(Error::NoShard)))
            }
            Message::Prepare(name, part)
                if part.coordinator >= self.config.shards || part.writes.keys().any(is_foreign) =>
            {
                Some(Message::Decision(*name, Err(Error::NoShard)))
            }
            &Message::ReadAt { number, timestamp, ref keys } if keys.iter().any(is_foreign) => {
                Some(Message::Snapshot { number, timestamp, result: Err(Error::NoShard), is_leader: false })
            }
            _ => None,
        }
    }

    fn step(&self, state: &mut State<K, L::State>, out: &mut Out<Self>, handler: impl FnOnce(&mut Step<K, V, L>)) {
        let mut step = Step { server: self, state, out };
        handler(&mut step);
        let is_leader = step.has_lease() && L::is_leader(&step.state.log);
        if std::mem::replace(&mut step.state.is_leader, is_leader) != is_leader {
            step.out.indicate(step.state.holder.server, Leading { is_leader });
        }
        step.serve_reads();
    }
}

impl<K: Data, V: Data, L: Log<K, V>> Step<'_, K, V, L> {
    fn shard(&self) -> &shard::State<K, V> {
        L::shard(&self.state.log)
    }

    fn has_lease(&self) -> bool {
        self.shard().holder == Some(self.state.holder)
    }

    fn on_reading(&mut self, now: Reading) {
        let horizon = self.shard().horizon;
        // A transaction that stays prepared must not keep reads forever.
        self.state.reads.unblock_while(|name| name.begun < horizon);
        // Retransmissions must reach a new leader.
        self.state.leaders = Leaders::default();
        self.use_reading(now);
    }

    fn on_message(&mut self, from: Id, message: Message<K, V>) {
        if let Some(refusal) = self.server.refusal(&message) {
            return self.out.wire(from, Either::First(refusal));
        }
        let config = &self.server.config;
        // A client whose clock is far ahead must not make all later commits wait.
        let limit = self.shard().lease.expires().saturating_add(config.lease);
        match message {
            Message::ReadAt { timestamp, .. } if timestamp > limit => {}
            Message::Read(name, _)
            | Message::ReadForUpdate(name, _)
            | Message::Prepare(name, _)
            | Message::Abort(name)
                if name.begun > limit => {}
            Message::Snapshot { result: Ok((_, time)), .. }
                if config.address(from) == Address::Shard(self.server.shard) =>
            {
                self.on_clock_report(from, time);
            }
            Message::ReadAt { number, timestamp, keys } => {
                self.state.promised = self.state.promised.max(timestamp);
                self.state.reads.insert((timestamp, from, number), keys, self.server.config.waiting_reads.get());
            }
            message if self.state.is_leader => {
                self.state.leaders.learn(config, from);
                let from = config.address(from);
                // Retransmissions would otherwise fill a slow log, and delay the responses that end them.
                if message.subject(from).is_some_and(|subject| self.state.submitted.insert(subject)) {
                    self.submit(Body::Message(from, message));
                }
            }
            _ => {}
        }
    }

    /// Returns the time up to which no transaction will be prepared.
    fn safe_time(&self) -> Duration {
        // An input in flight may lack the latest promise. Any later input has it, and closes that time.
        // Without this: mutant lease_read_skips_pending_writes.
        if self.has_lease() && self.state.in_flight == 0 {
            self.shard().closed.max(self.shard().lease.expires())
        } else {
            self.shard().closed
        }
    }

    fn serve_reads(&mut self) {
        let (safe, is_leader) = (self.safe_time(), self.state.is_leader);
        let responses = self.state.reads.serve(L::shard(&self.state.log), safe, self.server.config.read_bytes);
        for ((timestamp, client, number), result) in responses {
            self.out.wire(client, Either::First(Message::Snapshot { number, timestamp, result, is_leader }));
        }
    }

    fn submit(&mut self, body: Body<K, V>) {
        let (log, input) = (&self.server.log, Input { holder: self.state.holder, promised: self.state.promised, body });
        self.state.in_flight += 1;
        self.run_log(|me, state, out| log.on_msg(me, state, me, Event::Request(input), out));
    }

    fn on_output(&mut self, output: Option<Output<K, V>>) {
        let Some(Output { holder, subject, messages, ended }) = output else { return self.on_missed_outputs() };
        ended.iter().for_each(|name| self.state.reads.unblock(name));
        if holder == self.state.holder {
            self.state.in_flight -= 1;
            if let Some(subject) = subject {
                self.state.submitted.remove(&subject);
            }
            messages.into_iter().for_each(|(to, message)| self.send(to, message));
        }
    }

    fn on_missed_outputs(&mut self) {
        self.state.reads.unblock_while(|_| true);
        // The count of inputs in flight would never reach zero again.
        if self.state.in_flight > 0 {
            self.state.holder.epoch += 1;
            self.state.in_flight = 0;
            self.state.submitted.clear();
        }
    }

    fn send(&mut self, to: Address, message: Message<K, V>) {
        match to {
            Address::Client(client) => self.out.wire(client, Either::First(message)),
            Address::Shard(shard) => {
                self.out.wire_all(self.state.leaders.receivers(&self.server.config, shard), &Either::First(message));
            }
        }
    }

    fn run_log(&mut self, handler: impl FnOnce(Id, &mut Cow<L::State>, &mut Out<L>)) {
        let me = self.server.replica.into();
        let commands = inner::handle::<L>(&mut self.state.log, |state, out| handler(me, state, out));
        self.perform(commands);
    }

    fn perform(&mut self, commands: Out<L>) {
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(message)) => {
                    self.out.wire(self.server.config.server(self.server.shard, to.into()), Either::Second(message));
                }
                Command::Send(_, Event::Indication(indication)) => self.on_output(L::output(indication)),
                Command::Send(_, Event::Request(_)) => panic!("the log of a server must not send requests"),
                Command::Save(log) => {
                    self.out.save(Storage { incarnation: self.state.holder.incarnation, log: Some(log) });
                }
                Command::SetTimer(timer, duration) => self.out.set_timer(timer, duration),
                Command::CancelTimer(timer) => self.out.cancel_timer(timer),
                Command::ChooseRandom(key, values) => self.out.choose_random(key, values),
            }
        }
    }
}

//! The actor of the systems: a server that is used as a register, in an environment that each system can restrict.

use stateright::actor::{Actor, Command, Id, Out};
use std::borrow::Cow;
use synod::consensus::multi_paxos::{MultiPaxos, State, Timer};
use synod::consensus::replicated_log as log;
use synod::event::{Data, Emit, Event, Module};
use synod::quorum::{Configuration, ProcessSet, Quorums};
use synod::register::{Indication, Refusal, Request};
use synod::system::System;
use synod_models_common::register::Value;
use synod_models_common::register::journal::Journal;

pub(super) type Paxos = MultiPaxos<Journal, Configuration>;

/// The durable state of a server.
pub(super) type Disk = <Paxos as Actor>::Storage;

#[derive(Clone)]
pub(super) struct Server {
    pub paxos: Paxos,
    pub quorums: Configuration,
    /// The timers that can fire in a [`restricted`] system.
    pub timers: &'static [Timer],
    /// Whether the election timer is set only at startup, so that each incarnation starts at most one ballot.
    pub campaigns_once: bool,
    /// The durable state from which the server first starts.
    pub disk: Disk,
    /// The servers that no message reaches in such a system.
    pub unreachable: ProcessSet,
    /// The number of commands that the limits of `paxos` allow in a message.
    pub batch: usize,
    /// The number of commands that precede the first write in its request. Their responses are dropped.
    pub preceding: u64,
    /// Returns the request for a write, given its ID.
    pub write: fn(u64, Value) -> log::Request<Option<Value>>,
}

impl Server {
    /// Creates a server with the default settings and an empty disk.
    pub fn new(quorums: Configuration, timers: &'static [Timer]) -> Self {
        Server {
            paxos: MultiPaxos::new(quorums.clone(), Journal::default()),
            quorums,
            timers,
            campaigns_once: false,
            disk: Disk::default(),
            unreachable: ProcessSet::new(),
            batch: usize::MAX,
            preceding: 0,
            write: |number, value| log::Request::Propose { number, command: Some(value) },
        }
    }

    /// Limits messages to one command, by weight.
    pub fn one_by_one(self) -> Self {
        Server { paxos: self.paxos.max_message_weight(1), batch: 1, ..self }
    }

    /// Makes every command exceed the size of a message, and allows two commands in flight.
    pub fn oversized(self) -> Self {
        Server { paxos: self.paxos.max_message_bytes(1).max_inflight_bytes(60), batch: 1, ..self }
    }

    /// Takes a snapshot after every `after` slots, and retains `keep` slots in the log.
    pub fn compacting(self, after: u64, keep: u64) -> Self {
        Server { paxos: self.paxos.snapshots(log::compaction::Compaction { after, keep, ahead: 0 }), ..self }
    }

    fn pass_on<T>(&self, is_start: bool, out: &mut Out<Self>, handler: impl FnOnce(&mut Out<Paxos>) -> T) -> T {
        let mut commands = Out::new();
        let result = handler(&mut commands);
        for command in commands {
            match command {
                Command::Send(to, Event::Wire(message)) => out.wire(to, message),
                Command::Send(_, Event::Indication(response)) if response.number() <= self.preceding => {}
                Command::Send(to, Event::Indication(response)) => {
                    out.indicate(to, of_a_register(response.number() - self.preceding, response))
                }
                Command::Save(acceptor) => out.save(acceptor),
                Command::SetTimer(Timer::Election, _) if self.campaigns_once && !is_start => {}
                Command::SetTimer(timer, duration) => out.set_timer(timer, duration),
                Command::CancelTimer(timer) => out.cancel_timer(timer),
                other => panic!("a register has no use for {other:?}"),
            }
        }
        result
    }
}

fn of_a_register(number: u64, response: log::Indication<Option<Value>>) -> Indication<Value> {
    use log::Indication::{Answered, Applied, Covered, Opened, Refused};
    match response {
        Answered { output, .. } => Indication::Value { number, value: output },
        Applied { .. } | Covered { .. } | Opened { .. } => Indication::Written { number },
        Refused { .. } => Indication::Refused { number, reason: Refusal::Busy },
        other => panic!("a register has no use for {other:?}"),
    }
}

impl Actor for Server {
    type Msg = Event<Request<Value>, Indication<Value>, <Paxos as Module>::Wire>;
    type State = State<Journal>;
    type Storage = Disk;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Disk>, out: &mut Out<Self>) -> Self::State {
        let storage = storage.clone().or_else(|| (self.disk != Disk::default()).then(|| self.disk.clone()));
        self.pass_on(true, out, |out| self.paxos.on_start(id, &storage, out))
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Self::State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let event = match event {
            Event::Request(Request::Read { number }) => {
                Event::Request(log::Request::Read { number: number + self.preceding, query: None })
            }
            Event::Request(Request::Write { number, value }) => {
                Event::Request((self.write)(number + self.preceding, value))
            }
            Event::Wire(message) => Event::Wire(message),
            Event::Indication(_) => return,
        };
        self.pass_on(false, out, |out| self.paxos.on_msg(id, state, from, event, out));
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<Self::State>, timer: &Timer, out: &mut Out<Self>) {
        self.pass_on(false, out, |out| self.paxos.on_timeout(id, state, timer, out));
    }
}

/// Adds the restrictions of `servers` to their system.
pub(super) fn restricted<A: Module<Timer = Timer>, H: Data>(
    mut system: System<A, H>,
    servers: &[Server],
) -> System<A, H> {
    for (id, &Server { timers, unreachable, campaigns_once, .. }) in servers.iter().enumerate() {
        for never in [Timer::Election, Timer::Heartbeat].into_iter().filter(|timer| !timers.contains(timer)) {
            let description = format!("the {never:?} timer of p{id} never fires");
            system = system.filter_timers(&description, move |process, timer| (process, timer) != (id, &never));
        }
        for peer in unreachable.iter().map(usize::from) {
            let description = format!("no message of p{id} reaches p{peer}");
            system = system.filter_messages(&description, move |from, to, _| (from, to) != (id, peer));
        }
        if campaigns_once && timers.contains(&Timer::Election) {
            system = system.restriction(&format!("p{id} starts at most one ballot between restarts"));
        }
    }
    system
}

/// Returns servers that never retransmit. The first `candidates` of them start ballots.
pub(super) fn servers(quorums: Configuration, candidates: usize) -> Vec<Server> {
    let server = |id| Server::new(quorums.clone(), if id < candidates { &[Timer::Election] } else { &[] });
    (0..quorums.processes()).map(server).collect()
}

/// Changes every server in the same way.
pub(super) fn each(servers: Vec<Server>, change: impl Fn(Server) -> Server) -> Vec<Server> {
    servers.into_iter().map(change).collect()
}

//! Synod's Raft and Multi-Paxos, with each server in a [`Core`]. Effects are applied in the order that its contract
//! requires: a step's saved value replaces the stored one, and then its messages are sent.
//!
//! Entries are immutable, so logs and messages share them. Here the three servers share them too, because they are in
//! one process. Over a network, each server would decode its own copy and not copy it again.

use super::{Cluster, LEADER, SERVERS, command};
use std::collections::VecDeque;
use std::ops::Range;
use synod::consensus::multi_paxos::{self, MultiPaxos};
use synod::consensus::raft::{
    Configuration, DurableOf, Entry, Indication, Operation, Payload, Proposal, Raft, Request, StateMachine, Timer,
};
use synod::event::Module;
use synod::quorum::{Majority, ProcessSet};
use synod::runtime::Core;
use synod::stateright::actor::Id;
use synod::step::{Effects, Input, InputOf};

/// A state machine that only counts commands, to match implementations that have only a log.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Count(u64);

impl StateMachine for Count {
    type Command = [u8; 16];
    type Output = ();
    type Part = u64;

    fn apply(&mut self, _: &[u8; 16]) {
        self.0 += 1;
    }

    fn snapshot(&self) -> Vec<u64> {
        vec![self.0]
    }

    fn restore<'p>(&mut self, mut parts: impl Iterator<Item = &'p u64>) {
        self.0 = parts.next().copied().unwrap_or_default();
    }
}

/// An algorithm of this library that replicates a [`Count`].
pub trait Consensus: Module<Request = Request<[u8; 16]>, Indication = Indication<()>, Storage: Default> {
    /// The timer that makes a server a candidate.
    const ELECTION: Self::Timer;
    /// The index of the first command.
    const FIRST: u64;

    /// Creates a server. Commands proposed while a message is in flight are batched into the next one.
    fn server() -> Self;
    /// Returns the part of the storage that holds the log.
    fn durable(stored: &Self::Storage) -> &DurableOf<Count>;
}

impl Consensus for Raft<Count> {
    const ELECTION: Timer = Timer::Election;
    /// The leader begins its term with a no-op entry.
    const FIRST: u64 = 2;

    fn server() -> Self {
        let configuration = Configuration::new(ProcessSet::all(SERVERS)).expect("there are voters");
        Raft::new(configuration, Count::default())
            .max_inflight_messages(1)
            .max_message_entries(1 << 13)
            .max_pending_requests(1 << 13)
    }

    fn durable(stored: &Self::Storage) -> &DurableOf<Count> {
        stored
    }
}

impl Consensus for MultiPaxos<Count, Majority> {
    const ELECTION: multi_paxos::Timer = multi_paxos::Timer::Election;
    const FIRST: u64 = 1;

    fn server() -> Self {
        MultiPaxos::new(Majority::new(SERVERS), Count::default())
            .max_message_weight(1 << 13)
            .max_pending_requests(1 << 13)
    }

    fn durable(stored: &Self::Storage) -> &DurableOf<Count> {
        &stored.durable
    }
}

/// A three-server Raft cluster.
pub type RaftServers = Servers<Raft<Count>>;
/// A three-server Multi-Paxos cluster.
pub type PaxosServers = Servers<MultiPaxos<Count, Majority>>;

/// A three-server cluster.
pub struct Servers<A: Consensus> {
    servers: Vec<Core<A>>,
    stored: Vec<A::Storage>,
    flying: VecDeque<(usize, usize, A::Wire)>,
    /// The effects of the last step. The next step reuses the buffers.
    effects: Effects<A>,
    /// The number of proposals that the leader has reported as applied.
    told: u64,
}

impl<A: Consensus> Servers<A> {
    fn step(&mut self, server: usize, input: InputOf<A>) {
        self.servers[server].react_into(input, &mut self.effects).expect("servers keep to the contract");
        self.put_out(server);
    }

    fn put_out(&mut self, server: usize) {
        if let Some(saved) = self.effects.saved.take() {
            self.stored[server] = saved;
        }
        for (to, message) in self.effects.sent.drain(..) {
            self.flying.push_back((server, usize::from(to), message));
        }
        for indication in self.effects.indications.drain(..) {
            assert!(matches!(indication, Indication::Applied { .. }), "{indication:?}");
            self.told += u64::from(server == LEADER);
        }
    }

    fn deliver(&mut self) {
        while let Some((from, to, message)) = self.flying.pop_front() {
            self.step(to, Input::Wire { from: Id::from(from), message });
        }
    }
}

impl<A: Consensus> Cluster for Servers<A> {
    fn new() -> Self {
        let mut cluster = Servers {
            servers: Vec::new(),
            stored: vec![A::Storage::default(); SERVERS],
            flying: VecDeque::new(),
            effects: Effects::none(),
            told: 0,
        };
        for server in 0..SERVERS {
            let started = Core::start(A::server(), Id::from(server), SERVERS, None);
            let (core, effects) = started.expect("servers keep to the contract");
            cluster.servers.push(core);
            cluster.effects = effects;
            cluster.put_out(server);
        }
        cluster.step(LEADER, Input::Timeout(A::ELECTION));
        cluster.deliver();
        cluster
    }

    fn commit(&mut self, commands: Range<u64>) {
        let (number, end) = (commands.start, commands.end);
        let request = if end - number == 1 {
            Request::Propose { number, command: command(number) }
        } else {
            Request::ProposeAll { number, commands: commands.map(command).collect() }
        };
        self.step(LEADER, Input::Request(request));
        self.deliver();
        assert_eq!(self.told, end, "the leader has not committed everything");
    }

    fn compare(&self, from: u64) {
        let log = |server: usize| {
            let entries = A::durable(&self.stored[server]).log.entries(from + A::FIRST..=u64::MAX);
            entries.filter_map(told).copied().collect::<Vec<_>>()
        };
        let expected: Vec<_> = (from..self.told).map(command).collect();
        for server in 0..SERVERS {
            assert!(log(server) == expected, "server {server} has another log");
        }
    }
}

fn told(entry: &Entry<Payload<[u8; 16]>>) -> Option<&[u8; 16]> {
    match &entry.payload {
        Payload::Command(Proposal { operation: Operation::Apply(command), .. }) => Some(command),
        _ => None,
    }
}

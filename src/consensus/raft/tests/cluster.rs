//! Raft servers on [`Cluster`], with their timers tracked and their durability checked after every step.

use super::*;
use crate::by_hand::{Cluster, Process};
use crate::quorum::ProcessSet;
use crate::step::{Change as TimerChange, Effects, Input};
use std::collections::BTreeSet;
use std::ops::{Deref, DerefMut};

/// A state machine that records its commands and returns their count. Commands from 200 on weigh 10.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Journal(pub Vec<u8>);

impl StateMachine for Journal {
    type Command = u8;
    type Output = usize;
    type Part = u8;

    fn apply(&mut self, command: &u8) -> usize {
        self.0.push(*command);
        self.0.len()
    }

    fn weight(command: &u8) -> u64 {
        if *command < 200 { 1 } else { 10 }
    }

    fn snapshot(&self) -> Vec<u8> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u8>) {
        self.0 = parts.copied().collect();
    }
}

/// A step limit far above what any test needs, so that a test that never converges fails instead of hanging.
const MOVES: usize = 10_000;

pub struct Servers {
    cluster: Cluster<Raft<Journal>>,
    down: BTreeSet<usize>,
    pub timers: Vec<BTreeSet<Timer>>,
    /// Every setting or resetting of a timer, in order.
    pub armed: Vec<(usize, Timer)>,
    /// The indications of all servers, in order.
    pub told: Vec<(usize, Indication<usize>)>,
    /// The number of steps and attempted deliveries.
    moves: usize,
}

impl Deref for Servers {
    type Target = Cluster<Raft<Journal>>;

    fn deref(&self) -> &Self::Target {
        &self.cluster
    }
}

impl DerefMut for Servers {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.cluster
    }
}

impl Servers {
    /// Creates `servers` voters with empty logs.
    pub fn new(servers: usize) -> Self {
        Servers::of(servers, |server| server, &vec![None; servers])
    }

    /// Creates `servers` voters, configured by `make`, that recover from `stored`.
    pub fn of(servers: usize, make: fn(Raft<Journal>) -> Raft<Journal>, stored: &[Option<DurableOf<Journal>>]) -> Self {
        let configuration = Configuration::new(ProcessSet::all(servers)).expect("there are voters");
        Servers::with(servers, make(Raft::new(configuration, Journal::default())), stored)
    }

    /// Creates `servers` clones of `server` that recover from `stored`.
    pub fn with(servers: usize, server: Raft<Journal>, stored: &[Option<DurableOf<Journal>>]) -> Self {
        let (cluster, timers) = (Cluster::new(vec![server; servers]), vec![BTreeSet::new(); servers]);
        let (down, armed, told, moves) = Default::default();
        let mut all = Servers { cluster, down, timers, armed, told, moves };
        for (server, stored) in stored[..servers].iter().enumerate() {
            all.processes[server].storage = stored.clone();
            all.recover(server);
        }
        all
    }

    /// Elects server 0 with the votes of all others.
    pub fn led(mut self) -> Self {
        self.elect(0, &Vec::from_iter(1..self.processes.len()));
        self
    }

    pub fn state(&self, server: usize) -> &StateOf<Journal> {
        assert!(!self.down.contains(&server), "server {server} is down");
        &self.processes[server].state
    }

    pub fn crash(&mut self, server: usize) {
        self.down.insert(server);
        self.timers[server].clear();
    }

    pub fn recover(&mut self, server: usize) {
        self.down.remove(&server);
        self.step(server, Process::restart);
    }

    /// Crashes a server and recovers it at once.
    pub fn restart(&mut self, server: usize) {
        self.crash(server);
        self.recover(server);
    }

    /// Fires the leader's heartbeat timer, and delivers all messages.
    pub fn heartbeat(&mut self, leader: usize) {
        self.timeout(leader, Timer::Heartbeat);
        self.deliver_all();
    }

    /// Delivers the messages from one server to another, and then those in the opposite direction.
    pub fn round_trip(&mut self, from: usize, to: usize) {
        self.deliver(from, to);
        self.deliver(to, from);
    }

    /// Fires a timer, which must be armed.
    pub fn timeout(&mut self, server: usize, timer: Timer) {
        assert!(self.timers[server].remove(&timer), "{timer:?} of {server} is not armed");
        self.step(server, |process| process.step(Input::Timeout(timer)));
    }

    /// Fires a server's election timer, and drops the messages that it sends.
    pub fn give_up(&mut self, server: usize) {
        let before = self.in_flight.len();
        self.timeout(server, Timer::Election);
        self.in_flight.truncate(before);
    }

    pub fn propose(&mut self, server: usize, number: u64, command: u8) {
        self.request(server, Request::Propose { number, command });
    }

    /// Proposes a command, and delivers all messages.
    pub fn replicate(&mut self, server: usize, number: u64, command: u8) {
        self.propose(server, number, command);
        self.deliver_all();
    }

    /// Proposes several commands at once. `number` is the request ID of the first.
    pub fn propose_all(&mut self, server: usize, number: u64, commands: &[u8]) {
        self.request(server, Request::ProposeAll { number, commands: commands.to_vec() });
    }

    /// Delivers the messages among `servers`, oldest first, until none is left. Other messages stay in flight.
    pub fn deliver_among(&mut self, servers: &[usize]) {
        while let Some(place) =
            self.in_flight.iter().position(|(from, to, _)| servers.contains(from) && servers.contains(to))
        {
            let (from, to, message) = self.in_flight.remove(place).unwrap();
            self.receive(from, to, message);
        }
    }

    pub fn deliver_all(&mut self) {
        self.deliver_among(&Vec::from_iter(0..self.processes.len()));
    }

    /// Delivers the messages currently in flight from one server to another, and returns their bodies.
    pub fn deliver(&mut self, from: usize, to: usize) -> Vec<BodyOf<Journal>> {
        self.count_move();
        let (arriving, rest) = self.in_flight.drain(..).partition(|(f, t, _)| (*f, *t) == (from, to));
        self.in_flight = rest;
        let bodies = arriving.iter().map(|(_, _, message)| message.body.clone()).collect();
        arriving.into_iter().for_each(|(from, to, message)| self.receive(from, to, message));
        bodies
    }

    /// Drops all messages in flight.
    pub fn lose_all(&mut self) {
        self.in_flight.clear();
    }

    /// Delivers `message` without removing it from those in flight. A crashed server drops it.
    pub fn receive(&mut self, from: usize, to: usize, message: MessageOf<Journal>) {
        if !self.down.contains(&to) {
            self.step(to, |process| process.receive(from, message));
        }
    }

    /// Elects `server` with the votes of `by`, after timing out those of them that still follow a leader.
    pub fn elect(&mut self, server: usize, by: &[usize]) {
        for voter in by.iter().filter(|voter| self.state(**voter).leader.is_some()).copied().collect::<Vec<_>>() {
            self.give_up(voter);
        }
        self.timeout(server, Timer::Election);
        let group: Vec<usize> = by.iter().copied().chain([server]).collect();
        self.deliver_among(&group);
        assert!(self.state(server).is_leader(), "{server} was not elected");
    }

    pub fn read(&mut self, server: usize, number: u64) {
        self.request(server, Request::Read { number, query: 0 });
    }

    pub fn request(&mut self, server: usize, request: Request<u8>) {
        self.step(server, |process| process.request(request));
    }

    fn count_move(&mut self) {
        self.moves += 1;
        assert!(self.moves < MOVES, "the servers never come to rest, or to what the test waits for");
    }

    fn step(&mut self, server: usize, step: impl FnOnce(&mut Process<Raft<Journal>>) -> Effects<Raft<Journal>>) {
        self.count_move();
        assert!(!self.down.contains(&server), "server {server} is down");
        self.cluster.act(server, |process| {
            let mut effects = step(process);
            assert_eq!(process.storage.as_ref(), Some(&process.state.durable), "what is durable is saved");
            for change in effects.changes.drain(..) {
                match change {
                    TimerChange::SetTimer(timer, _) => {
                        self.timers[server].insert(timer);
                        self.armed.push((server, timer));
                    }
                    TimerChange::CancelTimer(timer) => _ = self.timers[server].remove(&timer),
                    TimerChange::Choose(..) => unreachable!("Raft chooses nothing"),
                }
            }
            self.told.extend(effects.indications.drain(..).map(|indication| (server, indication)));
            effects
        });
    }
}

/// Returns the durable state of a server in `term` whose log has entries of `terms`. Each entry's command is its index.
pub fn crashed_log(term: u64, terms: &[u64]) -> Option<DurableOf<Journal>> {
    let turn = |serial| Turn { incarnation: 1, serial };
    let operation = |index: u64| Operation::Apply(index as u8);
    let proposal = |index| Proposal { process: Id::from(9), turn: turn(index), operation: operation(index) };
    let entry = |(index, term): (u64, &u64)| Entry { term: *term, payload: Payload::Command(proposal(index)) };
    let mut log = Log::default();
    log.append((1..).zip(terms).map(entry).collect());
    Some(Durable { incarnation: 1, ballot: Ballot { term, vote: None }, snapshot: None, log })
}

pub fn applied(number: u64, index: u64, output: usize) -> Indication<usize> {
    Indication::Applied { number, index, output }
}

pub fn refused(number: u64, reason: Refusal) -> Indication<usize> {
    Indication::Refused { number, reason }
}

/// The terms of the entries of a server's log.
pub fn log_of(cluster: &Servers, server: usize) -> Vec<u64> {
    cluster.state(server).durable.log.iter().map(|entry| entry.term).collect()
}

/// Returns `true` if `server` is the leader of `term` and all of `followers` follow it.
pub fn leads(cluster: &Servers, server: usize, term: u64, followers: &[usize]) -> bool {
    let leader = cluster.state(server);
    let follows = |follower: &usize| cluster.state(*follower).leader == Some(Id::from(server));
    leader.is_leader() && leader.term() == term && followers.iter().all(follows)
}

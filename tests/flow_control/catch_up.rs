//! Server 2 is behind the compacted log, and its link carries only a few times what clients write.

use std::collections::{BTreeSet, VecDeque};
use synod::by_hand::Cluster;
use synod::consensus::multi_paxos::{self, MultiPaxos};
use synod::consensus::raft::{self, Raft};
use synod::consensus::replicated_log::compaction::Compaction;
use synod::consensus::replicated_log::snapshot::Part;
use synod::consensus::replicated_log::{Configuration, Request, StateMachine};
use synod::event::Module;
use synod::quorum::{Majority, ProcessSet};

const SIZE: u64 = 200;

/// A machine whose snapshot has [`SIZE`] parts, each as heavy as a command.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Count(u64);

impl StateMachine for Count {
    type Command = String;
    type Output = ();
    type Part = u64;

    fn apply(&mut self, _: &String) {
        self.0 += 1;
    }

    fn size(&self) -> u64 {
        SIZE
    }

    fn snapshot(&self) -> Vec<u64> {
        vec![self.0; SIZE as usize]
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u64>) {
        self.0 = parts.last().copied().unwrap_or_default();
    }
}

/// What the test needs of an algorithm.
struct Subject<A: Module> {
    server: A,
    /// The election timer and the heartbeat timer.
    timers: [A::Timer; 2],
    /// The number of applied commands, and the length of the log.
    progress: fn(&A::State) -> (u64, u64),
    /// The number of entries or parts in a message, and the index of the snapshot that it completes.
    load: fn(&A::Wire) -> (usize, Option<u64>),
}

struct Run<A: Module> {
    subject: Subject<A>,
    cluster: Cluster<A>,
    /// The messages in flight to server 2.
    link: VecDeque<(usize, usize, A::Wire)>,
    written: u64,
    /// The snapshots that server 2 has received.
    snapshots: BTreeSet<u64>,
}

impl<A: Module<Request = Request<String>> + Clone> Run<A> {
    /// Writes one command and carries `rate` entries or parts to server 2, which is down if that is 0. Returns the
    /// length of the leader's log.
    fn tick(&mut self, rate: usize) -> u64 {
        self.written += 1;
        self.cluster.request(0, Request::Propose { number: self.written, command: "x".repeat(2000) });
        if self.written.is_multiple_of(8) {
            self.cluster.timeout(0, self.subject.timers[1].clone());
        }
        let mut room = rate;
        loop {
            while let Some((_, to, _)) = self.cluster.in_flight.front() {
                match to {
                    2 => self.link.extend(self.cluster.in_flight.pop_front().filter(|_| rate > 0)),
                    _ => self.cluster.deliver(0),
                }
            }
            if room == 0 || self.link.is_empty() {
                return (self.subject.progress)(&self.cluster.processes[0].state).1;
            }
            let (load, completed) = (self.subject.load)(&self.link[0].2);
            room = room.saturating_sub(load);
            self.snapshots.extend(completed);
            self.cluster.in_flight.extend(self.link.pop_front());
            self.cluster.deliver(0);
        }
    }

    fn longest_log(&mut self, ticks: u64, rate: usize) -> u64 {
        (0..ticks).map(|_| self.tick(rate)).max().unwrap_or(0)
    }
}

fn last_part_of<P>(part: &Part<P>) -> Option<u64> {
    (part.number + 1 == part.of).then_some(part.header.last.index)
}

fn check<A: Module<Request = Request<String>> + Clone>(subject: Subject<A>) {
    let mut cluster = Cluster::new(vec![subject.server.clone(); 3]);
    cluster.timeout(0, subject.timers[0].clone());
    cluster.settle();
    let mut run = Run { subject, cluster, link: VecDeque::new(), written: 0, snapshots: BTreeSet::new() };
    let usual = run.longest_log(SIZE, 100);
    assert!(run.longest_log(SIZE, 0) <= usual, "a follower that is down holds nothing back");

    run.longest_log(2 * SIZE, 3);
    let (applied, _) = (run.subject.progress)(&run.cluster.processes[2].state);
    assert!(applied + 8 >= run.written, "it has applied {applied} of {} commands", run.written);
    assert_eq!(run.snapshots.len(), 1);
    assert!(run.longest_log(SIZE, 3) <= usual);

    // The follower stops in the middle of a transfer.
    run.longest_log(SIZE, 0);
    run.longest_log(SIZE / 6, 3);
    let longest = run.longest_log(2 * SIZE, 0);
    assert!(SIZE < longest && longest <= SIZE + usual, "{longest}");
    assert!(run.longest_log(SIZE, 0) <= usual);
}

#[test]
fn raft_sends_one_snapshot_and_bounds_its_log() {
    let voters = Configuration::new(ProcessSet::all(3)).expect("there are voters");
    check(Subject {
        server: Raft::new(voters, Count(0)).max_message_weight(1).snapshots(16, 16).snapshots_ahead(16),
        timers: [raft::Timer::Election, raft::Timer::Heartbeat],
        progress: |state| (state.machine.0, state.durable.log.len() as u64),
        load: |message| match &message.body {
            raft::Body::AppendEntries { entries, .. } => (entries.len(), None),
            raft::Body::InstallSnapshot(part) => (1, last_part_of(part)),
            _ => (0, None),
        },
    });
}

#[test]
fn multi_paxos_sends_one_snapshot_and_bounds_its_log() {
    let compaction = Compaction { after: 16, keep: 16, ahead: 16 };
    check(Subject {
        server: MultiPaxos::new(Majority::new(3), Count(0)).max_message_weight(1).snapshots(compaction),
        timers: [multi_paxos::Timer::Election, multi_paxos::Timer::Heartbeat],
        progress: |state| (state.machine.0, state.acceptor.durable.log.len() as u64),
        load: |message| match &message.body {
            multi_paxos::Body::Accept { entries, .. } => (entries.len(), None),
            multi_paxos::Body::Part(part) => (1, last_part_of(part)),
            _ => (0, None),
        },
    });
}

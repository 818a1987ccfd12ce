//! Flow control of Raft, Multi-Paxos and total order broadcast with default settings, by the bytes on each link.

mod catch_up;
mod network;
mod state_transfer;

use network::{Network, SLOW, time_for};
use serde::Serialize;
use std::sync::Arc;
use std::time::Duration;
use synod::broadcast::{Broadcast, raft_broadcast::RaftBroadcast};
use synod::consensus::multi_paxos::{self, MultiPaxos};
use synod::consensus::raft::compaction::Compaction;
use synod::consensus::raft::{BATCH_BYTES, Configuration, Raft, Request, StateMachine, Timer};
use synod::event::Module;
use synod::quorum::{Majority, ProcessSet};
use synod::step::Input;

/// Keeps its commands, each of which is a part of its snapshot and its own output. It has the default weights.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Blobs(Vec<Blob>);

/// Shared, so that hundreds of megabytes take no memory.
type Blob = Arc<str>;

impl StateMachine for Blobs {
    type Command = Blob;
    type Output = Blob;
    type Part = Blob;

    fn apply(&mut self, command: &Blob) -> Blob {
        self.0.push(command.clone());
        command.clone()
    }

    fn snapshot(&self) -> Vec<Blob> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Blob>) {
        self.0 = parts.cloned().collect();
    }
}

trait Protocol: Module<Wire: Serialize> + Clone {
    const ELECTION: Self::Timer;

    fn propose(command: Blob) -> Self::Request;
    fn applied(state: &Self::State) -> usize;
}

impl Protocol for Raft<Blobs> {
    const ELECTION: Timer = Timer::Election;

    fn propose(command: Blob) -> Request<Blob> {
        Request::Propose { number: 0, command }
    }

    fn applied(state: &Self::State) -> usize {
        state.machine.0.len()
    }
}

impl Protocol for Paxos {
    const ELECTION: multi_paxos::Timer = multi_paxos::Timer::Election;

    fn propose(command: Blob) -> Request<Blob> {
        Request::Propose { number: 0, command }
    }

    fn applied(state: &Self::State) -> usize {
        state.machine.0.len()
    }
}

impl Protocol for RaftBroadcast<Blob> {
    const ELECTION: Timer = Timer::Election;

    fn propose(command: Blob) -> Broadcast<Blob> {
        Broadcast(command)
    }

    fn applied(state: &Self::State) -> usize {
        state.machine.committed as usize
    }
}

type Paxos = MultiPaxos<Blobs, Majority>;

fn raft() -> Raft<Blobs> {
    Raft::new(Configuration::new(ProcessSet::all(3)).unwrap(), Blobs::default())
}

fn paxos() -> Paxos {
    MultiPaxos::new(Majority::new(3), Blobs::default())
}

fn compacting_raft(after: usize) -> Raft<Blobs> {
    raft().snapshots(after as u64, 0)
}

fn compacting_paxos(after: usize) -> Paxos {
    paxos().snapshots(Compaction { after: after as u64, keep: 0, ahead: 0 })
}

const SECOND: Duration = Duration::from_secs(1);

fn blob(bytes: usize) -> Blob {
    "x".repeat(bytes).into()
}

fn propose<A: Protocol>(network: &mut Network<A>, server: usize, count: usize, bytes: usize) {
    let command = blob(bytes);
    (0..count).for_each(|_| network.step(server, Input::Request(A::propose(command.clone()))));
}

/// Commits commands at the first server, at most 1,000 at a time.
fn commit<A: Protocol>(network: &mut Network<A>, count: usize, bytes: usize) {
    let goal = network.applied(0) + count;
    while network.applied(0) < goal {
        let next = goal.min(network.applied(0) + 1000);
        propose(network, 0, next - network.applied(0), bytes);
        network.run_until(|network| network.applied(0) == next);
    }
}

/// Returns the bytes that one server addresses to another in this time.
fn traffic<A: Protocol>(network: &mut Network<A>, from: usize, to: usize, time: Duration) -> u64 {
    let before = network.links[from][to].bytes;
    network.run_for(time);
    network.links[from][to].bytes - before
}

/// Returns a cluster whose last server is stopped and has missed these commands.
fn behind<A: Protocol>(actor: A, count: usize, bytes: usize) -> Network<A> {
    let mut network = Network::new(actor);
    network.stop(2);
    commit(&mut network, count, bytes);
    network.run_for(4 * SECOND);
    network
}

/// Checks that a stopped follower gets only probes, and then catches up at the speed of its link.
fn catches_up<A: Protocol>(actor: A, count: usize, bytes: usize) {
    let mut network = behind(actor, count, bytes);
    let probes = traffic(&mut network, 0, 2, SECOND);
    assert!((1..2000).contains(&probes), "{probes} bytes per second to a stopped follower");
    // The window has to cover a round trip of 40 ms.
    network.latency = Duration::from_millis(20);
    let (before, payload) = (network.links[0][2].bytes, (count * bytes) as u64);
    network.restart(2);
    let time = network.run_until(|network| network.applied(2) == count);
    let sent = network.links[0][2].bytes - before;
    assert!(time <= 2 * time_for(payload, SLOW), "{time:?} for {count} commands of {bytes} bytes");
    assert!(sent <= payload * 12 / 10, "{sent} bytes for {count} commands of {bytes} bytes");
    assert!(network.largest <= BATCH_BYTES.max(bytes as u64 + 100), "a message of {} bytes", network.largest);
    assert_eq!(network.timeouts, [0; 3]);
}

/// Numbers of commands and their sizes.
const BACKLOGS: [(usize, usize); 3] = [(200, 1 << 20), (3200, 64_000), (20_000, 1000)];

#[test]
fn a_follower_catches_up_by_the_log() {
    for (count, bytes) in BACKLOGS {
        catches_up(raft(), count, bytes);
        catches_up(paxos(), count, bytes);
    }
    catches_up(RaftBroadcast::new(3), 3200, 64_000);
}

#[test]
fn a_follower_catches_up_by_a_snapshot() {
    for (count, bytes) in BACKLOGS {
        catches_up(compacting_raft(count), count, bytes);
        catches_up(compacting_paxos(count), count, bytes);
    }
}

/// The leader starts a transfer of the first snapshot while the follower is stopped, and then takes further snapshots.
#[test]
fn a_restarted_follower_is_not_sent_an_outdated_snapshot() {
    catches_up(compacting_raft(1000), 4000, 64_000);
    catches_up(compacting_paxos(1000), 4000, 64_000);
}

#[test]
fn commands_larger_than_the_window_do_not_overflow_the_queue() {
    fn run<A: Protocol>(actor: A) {
        let mut network = behind(actor, 20, 3 << 20);
        network.restart(2);
        network.run_until(|network| network.applied(2) == 20);
    }
    run(raft().election_timeout(SECOND / 2..SECOND));
    run(paxos().election_timeout(SECOND / 2..SECOND));
}

/// Every heartbeat behind a lost message reports the loss, and only the first report may cause a retransmission.
#[test]
fn a_loss_costs_one_window() {
    fn run<A: Protocol>(actor: A) {
        let mut network = behind(actor, 1000, 64_000);
        network.latency = Duration::from_millis(40);
        let before = network.links[0][2].bytes;
        network.restart(2);
        network.run_for(2 * SECOND);
        network.links[0][2].is_down = true;
        network.run_for(SECOND / 20);
        network.links[0][2].is_down = false;
        network.run_until(|network| network.applied(2) == 1000);
        let sent = network.links[0][2].bytes - before;
        assert!((64_100_000..74_000_000).contains(&sent), "{sent} bytes");
        assert_eq!(network.timeouts, [0; 3]);
    }
    run(raft());
    run(paxos());
    run(compacting_raft(1000));
    run(compacting_paxos(1000));
}

#[test]
fn everything_arrives_despite_loss_reordering_and_a_restart() {
    fn run<A: Protocol>(actor: A, jitter: Duration) {
        let mut network = behind(actor, 300, 20_000);
        (network.loss, network.jitter) = (20, jitter);
        network.restart(2);
        network.run_for(SECOND / 3);
        network.restart(2);
        network.run_until(|network| network.applied(2) == 300);
        propose(&mut network, 2, 300, 20_000);
        network.run_until(|network| (0..3).all(|id| network.applied(id) == 600));
    }
    for jitter in [Duration::ZERO, Duration::from_millis(10)] {
        run(raft(), jitter);
        run(paxos(), jitter);
        run(compacting_raft(300), jitter);
        run(compacting_paxos(300), jitter);
    }
}

#[test]
fn a_follower_forwards_at_the_speed_of_its_link() {
    fn run<A: Protocol>(actor: A, count: usize, bytes: usize) {
        let mut network = Network::new(actor);
        propose(&mut network, 2, count, bytes);
        let time = network.run_until(|network| network.applied(2) == count);
        let (sent, payload) = (network.links[2][0].bytes, (count * bytes) as u64);
        assert!(time <= 2 * time_for(payload, SLOW), "{time:?}");
        assert!(sent <= payload * 12 / 10, "{sent} bytes");
        assert!(network.largest <= BATCH_BYTES);
        assert_eq!(network.timeouts, [0; 3]);
    }
    run(raft(), 1000, 64_000);
    run(paxos(), 1000, 64_000);
    run(RaftBroadcast::new(3), 1000, 64_000);
    run(RaftBroadcast::new(3), 20_000, 900);
}

#[test]
fn a_follower_backs_off_from_a_leader_that_does_not_hear_it() {
    fn run<A: Protocol>(actor: A) {
        let mut network = Network::new(actor);
        network.links[2][0].is_down = true;
        propose(&mut network, 2, 1000, 64_000);
        network.run_for(2 * SECOND);
        let sent = traffic(&mut network, 2, 0, 10 * SECOND);
        assert!((BATCH_BYTES..10 * BATCH_BYTES).contains(&sent), "{sent} bytes");
        network.links[2][0].is_down = false;
        network.run_until(|network| network.applied(2) == 1000);
    }
    run(raft());
    run(paxos());
}

/// The server that lacks everything times out first, and fetches the log or the snapshot of the only other one.
#[test]
fn a_paxos_candidate_fetches_at_the_speed_of_its_link() {
    for actor in [paxos(), compacting_paxos(1000)] {
        let mut network = behind(actor, 1000, 64_000);
        network.restart(2);
        network.stop(0);
        network.step(2, Input::Timeout(Paxos::ELECTION));
        network.run_for(2 * SECOND);
        network.links[1][2].is_down = true;
        network.run_for(SECOND / 20);
        network.links[1][2].is_down = false;
        let time = network.run_until(|network| network.state(2).leader == Some(2.into()));
        let sent = network.links[1][2].bytes;
        assert!(time <= time_for(64_000_000, SLOW), "{time:?}");
        assert!((64_000_000..74_000_000).contains(&sent), "{sent} bytes");
        assert_eq!(network.timeouts, [0; 3]);
    }
}

#[test]
fn sessions_with_large_outputs_are_split_into_parts() {
    let mut network = Network::new(compacting_raft(200));
    network.stop(2);
    let command = blob(64_000);
    for session in (2..).step_by(2).take(100) {
        network.step(0, Input::Request(Request::Open { number: 0 }));
        network
            .step(0, Input::Request(Request::ProposeOnce { number: 0, session, serial: 1, command: command.clone() }));
    }
    network.run_for(SECOND);
    network.restart(2);
    network.run_until(|network| network.applied(2) == 100);
    assert!(network.state(2).durable.log.base().index > 0 && network.state(2).clients == network.state(0).clients);
    assert!(network.largest <= BATCH_BYTES);
}

/// A process delivers everything again after a restart, and one that was stopped all the time catches up.
#[test]
fn total_order_recovers_from_a_long_backlog() {
    let mut network = behind(RaftBroadcast::new(3), 100_000, 8);
    for id in [1, 2, 0] {
        network.restart(id);
        assert_eq!(network.applied(id), 0);
        let time = network.run_until(|network| network.applied(id) == 100_000);
        assert!(time < SECOND, "{time:?}");
    }
}

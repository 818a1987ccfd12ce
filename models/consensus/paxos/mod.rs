//! The systems of [`synod::consensus::paxos`].

mod cluster;
mod duel;
mod interchangeable;
mod invariants;
pub mod properties;
mod retries;
pub mod spec;

use self::properties::Synod;
use super::{Decisions, Value};
use synod::consensus::Propose;
use synod::consensus::paxos::Paxos;
use synod::link::perfect::PerfectLinks;
use synod::quorum::{Grid, Majority, Quorums, ReadWrite};
use synod::stack::{self, Linked};
use synod::system::{Faults, Network, Parameter, Script, System};
use synod_testkit::live::any_network;
use synod_testkit::{Algorithm, live};

/// Returns the registry entry for Paxos.
pub fn algorithm() -> Algorithm {
    Algorithm::new("paxos")
        .family("consensus")
        .summary("single-decree Paxos: consensus that tolerates crashes, restarts and every network fault")
        .cases(Systems::all())
        .cases(interchangeable::Systems::all())
        .cases(cluster::Systems::all())
        .conformance("Paxos.tla", spec::suite)
        .known_as("single-decree Paxos", &["single-decree-paxos", "basic-paxos", "synod"])
}

/// The state count of [`spent`] with one ballot: not proposed; each of its five messages in turn, in flight or lost;
/// and decided by both.
const SPENT_BY_ONE: u64 = 1 + 2 * 5 + 1;

/// Every process is an acceptor; the first ones also propose.
const ACCEPTORS: Parameter = Parameter::new("acceptors", 3, 3..=7);

systems! {
    /// a single process decides on its own
    one_process: verified(18, one_process());
    /// two proposers with different values, crash-recovery and every network fault
    two_ballots: resizable(68_856, [ACCEPTORS], |[n]| two_ballots(group(n)));
    /// as `two_ballots`, but one proposer starts two ballots
    three_ballots: resizable(2_572_237, [ACCEPTORS], |[n]| three_ballots(group(n))).slow();
    /// three ballots without crashes: votes for an abandoned ballot arrive during the proposer's next ballot
    late_votes: resizable(139_887, [ACCEPTORS], |[n]| late_votes(group(n)));
    /// two proposers start two ballots each, without crashes
    four_ballots: resizable(6_590_639, [ACCEPTORS], |[n]| four_ballots(group(n))).slow();
    /// three proposers start one ballot each, with two restarts and every network fault
    three_proposers: resizable(7_992_724, [ACCEPTORS], |[n]| three_proposers(group(n))).slow();
    /// read quorums are rows and write quorums are columns of a 2×2 grid; a process may crash permanently
    grid_quorums: verified(393_573, grid(vec![Paxos::new(two_by_two()); 4]));
    /// any one of three processes is a write quorum, so a read quorum needs all three
    read_all_write_one: verified(4_749, thresholds(vec![Paxos::new(read_all_write_one()); 3]));
    /// loss and duplication are explicit steps
    message_loss: resizable(1_673_028, [ACCEPTORS], |[n]| lossy(group(n)));
    /// the network partitions and heals
    partition: verified(375, partition(three()));
    /// a single proposer, and a minority crashes: every correct process decides
    single_proposer: resizable(255, [ACCEPTORS], |[n]| leader(group(n)));
    /// two proposers on perfect links: the highest ballot is not preempted, so every process decides
    competing_proposers: resizable(15_314, [ACCEPTORS], |[n]| rivals(group(n)));
    /// liveness of `single_proposer`: every correct process eventually decides
    single_proposer_liveness: resizable(255, [ACCEPTORS], |[n]| leader_eventually(group(n)));
    /// liveness with two proposers of one ballot each, on perfect links: every process eventually decides
    competing_proposers_liveness: resizable(50_645, [ACCEPTORS], |[n]| rivals_eventually(group(n)));
    /// two processes, three ballots and two restarts, with every network fault
    restarts: verified(12_302, restarts());
    /// two timely proposers retry with different timeouts, and two messages are lost: both eventually decide
    retries_after_message_loss: verified(1_866, retries::after_losses());
    /// a proposer retries without limit, with unlimited loss and two restarts: a decision always remains possible
    retries_after_restarts: verified(2_095, retries::after_restarts());
    /// two proposers keep retrying on perfect links: expects a livelock (dueling proposers)
    dueling_proposers_livelock: violated(3_025, "some process decides (liveness)", 15, duel::duel());
    /// dueling proposers, limited to one ballot
    undecided_after_one_ballot: violated(SPENT_BY_ONE, "some process decides (liveness)", 2, spent(two(), &[1], &[]));
    /// dueling proposers, limited to two ballots
    undecided_after_two_ballots: violated(255, "some process decides (liveness)", 4, spent(two(), &[1], &[2]));
    /// dueling proposers, limited to three ballots
    undecided_after_three_ballots: violated(3_368, "some process decides (liveness)", 6, spent(two(), &[1, 3], &[2]));
    /// dueling proposers with message loss: expects that four ballots end without a decision
    undecided_after_four_ballots: violated(
        52_922, "some process decides (liveness)", 8, spent(two(), &[1, 3], &[2, 4]),
    );
    /// links may lose every retransmission: expects that a ballot never finishes
    messages_lost_forever: violated(113_088, "some process decides (liveness)", 3, lost_for_ever());
    /// the only proposer may crash: expects that some process never decides
    proposer_crash_blocks: violated(133, "every live process learns the decision", 6, leader_stops());
    /// five processes propose and retry, with all faults
    soak: soak(retries::soaked());
}

fn group(n: usize) -> Vec<Paxos<Value, Majority>> {
    vec![Paxos::new(Majority::new(n)); n]
}

fn three() -> Vec<Paxos<Value, Majority>> {
    group(3)
}

fn two() -> Vec<Paxos<Value, Majority>> {
    group(2)
}

/// Returns a grid quorum system of four processes, in two rows and two columns.
pub fn two_by_two() -> Grid {
    Grid::new(2, 2).expect("a grid of two rows and two columns")
}

/// Returns a quorum system of three processes in which any one is a write quorum, so a read quorum needs all three.
pub fn read_all_write_one() -> ReadWrite {
    ReadWrite::read_all_write_one(3).expect("three processes")
}

/// Creates a system with all invariants.
fn checked<A: Synod>(actors: Vec<A>, quorums: impl Quorums) -> System<A, Decisions> {
    invariants::of_states(properties::key_invariant(super::system(actors), quorums.clone()), quorums)
}

/// Like [`checked`], with majority quorums.
fn majorities<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    let quorums = Majority::new(actors.len());
    checked(actors, quorums)
}

/// The process proposes these values, in this order, each at any time.
fn proposing<A: Synod>(
    system: System<A, Decisions>,
    process: usize,
    values: impl IntoIterator<Item = Value>,
) -> System<A, Decisions> {
    system.script(process, Script::at_any_time(values.into_iter().map(Propose)))
}

/// Proposers compete, with two restarts of any processes and every network fault.
fn contested<A: Synod>(actors: Vec<A>, proposals: &[(usize, &[Value])]) -> System<A, Decisions> {
    let closed = majorities(actors).network(any_network()).crash_recovery(2);
    let system =
        proposals.iter().fold(closed, |system, (process, values)| proposing(system, *process, values.iter().copied()));
    properties::crash_between_phases(properties::recoveries(properties::contention(system)))
}

/// Two proposers, with a ballot each.
pub fn two_ballots<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    contested(actors, &[(0, &[1]), (1, &[2])])
}

/// Two proposers, of which one has two ballots.
pub fn three_ballots<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    contested(actors, &[(0, &[1, 3]), (1, &[2])])
}

/// A proposer cannot vote for its own first ballot because of its promise to the other proposer, and starts a second
/// ballot.
pub fn late_votes<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    let system = majorities(actors).network(any_network());
    let system = proposing(proposing(system, 0, [1, 3]), 1, [2]);
    properties::contention(system)
}

/// Two proposers, with two ballots each. A ballot that succeeds prematurely can be contradicted only by a later one.
pub fn four_ballots<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    let system = majorities(actors).network(any_network());
    let system = proposing(proposing(system, 0, [1, 3]), 1, [2, 4]);
    properties::contention(system)
}

fn three_proposers<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    contested(actors, &[(0, &[1]), (1, &[2]), (2, &[3])])
}

/// Grid quorums, with the proposers in opposite corners: the row of one and the column of the other share one process.
pub fn grid<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    let system = checked(actors, two_by_two()).network(any_network()).crash_stop(1);
    let system = proposing(proposing(system, 0, [1]), 3, [2]);
    properties::stops(properties::contention(system))
}

/// Read-all, write-one quorums. A proposer needs promises from all processes before its ballot has a value, so there
/// are never votes for different values.
pub fn thresholds<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    let system = checked(actors, read_all_write_one()).network(any_network()).crash_recovery(1);
    let system = proposing(proposing(system, 0, [1]), 1, [2]);
    properties::recoveries(properties::takeover(system))
}

/// The 18 states, derived by hand. The process votes and decides in the step of the request.
///
/// - No crash: before, between and after the two requests: 3.
/// - Down: crashed at one of these three points; in the first request, before the save or after it but before the
///   indication; or in the second before the save (after it there is nothing left to indicate): 6.
/// - Restarted: after a crash before the first request, 3 as above; after a crash with that request lost, or with its
///   indication lost, 2 each; with no request left, 1 each for a crash after and during the second request: 11. Three
///   of these coincide: once both requests are answered and the second ballot has adopted the vote of the first, the
///   state no longer shows when the crash occurred. That leaves 9.
fn one_process() -> System<Paxos<Value, Majority>, Decisions> {
    let system = majorities(group(1));
    let system = proposing(system.network(any_network()).crash_recovery(1), 0, [1, 2]);
    properties::recoveries(properties::decides(system))
}

/// With two processes, a search can afford a third ballot together with restarts.
fn restarts() -> System<Paxos<Value, Majority>, Decisions> {
    let system = majorities(two()).network(any_network()).crash_recovery(2);
    properties::recoveries(properties::takeover(proposing(proposing(system, 0, [1, 3]), 1, [2])))
}

/// One loss and one duplication, as steps.
fn lossy<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    let network = Network::unordered().loss(1).duplication(1);
    let system = majorities(actors).network(network);
    let system = proposing(proposing(system, 0, [1]), 1, [2]);
    properties::network_faults(properties::contention(system))
}

/// The leader is cut off from both others for a while, and decides after the heal.
fn partition<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    let network = Network::unordered().partition([0], [1, 2]);
    let system = proposing(majorities(actors).network(network), 0, [1]);
    properties::cuts(properties::everyone_decides(system))
}

/// Checks termination when only one process starts a ballot and a minority of the others crashes.
pub fn leader<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    properties::stops(properties::everyone_decides(led(actors)))
}

/// Only one process starts a ballot, and a minority of the others crashes.
pub fn led<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    let (processes, minority) = (actors.len(), (actors.len() - 1) / 2);
    let stops = Faults::at_most(minority as u8).among(1..processes);
    proposing(majorities(actors).crash_stop(stops), 0, [1])
}

/// Checks termination: among finitely many ballots, the highest is never preempted.
///
/// The benchmarks compare this system with other checkers, so it leaves the invariants of the internal state to
/// [`late_votes`], which has the same ballots.
fn rivals<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    let system = proposing(proposing(invariants::durable(super::system(actors)), 0, [1, 3]), 1, [2]);
    properties::contention(properties::finally_everyone_decides(system))
}

/// Checks termination as liveness: under fairness, the messages of the leader and of correct processes arrive.
fn leader_eventually<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    properties::everyone_decides_eventually(leader(actors).without_property("termination"))
}

/// Checks liveness with two proposers and finitely many ballots: the owner of the highest ends up as the leader.
fn rivals_eventually<A: Synod>(actors: Vec<A>) -> System<A, Decisions> {
    let system = proposing(proposing(majorities(actors), 0, [1]), 1, [2]);
    properties::everyone_decides_eventually(properties::contention(properties::finally_everyone_decides(system)))
}

/// Without a leader, no number of ballots guarantees termination. Fairness makes the proposers use them all, but in
/// each a message is lost or arrives after the rival's next ballot. (Fair-loss links may lose a message that is sent
/// once. On perfect links, a duel of finitely many ballots ends, because the highest is never preempted.)
fn spent<A: Synod>(actors: Vec<A>, ones: &[Value], others: &[Value]) -> System<A, Decisions> {
    let system = majorities(actors).network(Network::unordered().fair_loss());
    let system = proposing(proposing(system, 0, ones.iter().copied()), 1, others.iter().copied());
    properties::a_decision_eventually(properties::decides(system))
}

/// Violates the fault model of the perfect links that carry the ballot: every retransmission may be lost.
fn lost_for_ever() -> System<Linked<Paxos<Value, Majority>>, Decisions> {
    let actors = two().into_iter().map(|process| stack::linked(process, PerfectLinks::new()));
    let system = live::over_unfair_links(super::system(actors)).script(0, Script::at_any_time([Propose(1)]));
    system.eventually("some process decides (liveness)").history(|d: &Decisions| !d.decided.is_empty())
}

/// If the only proposer crashes, no process takes over, not even to forward a decision, so Paxos does not terminate.
fn leader_stops() -> System<Paxos<Value, Majority>, Decisions> {
    let system = majorities(three()).crash_stop(Faults::at_most(1).among([0]));
    properties::decision_reaches_everyone(proposing(system, 0, [1]))
}

//! The systems of [`synod::commit::two_phase`].

mod concurrent;
#[cfg(test)]
mod cost;
mod interchangeable;
pub mod properties;
pub mod spec;
mod steps;
mod variant;

use super::{Committing, Outcomes};
use stateright::actor::Id;
use std::time::Duration;
use synod::commit::two_phase::scalable::Scalable;
use synod::commit::two_phase::{Joined, State, TwoPhase};
use synod::commit::{Decision, Indication, Request, Transaction, Vote};
use synod::system::{Faults, Limit, Network, Observation, Parameter, Script, System, Timing};
use synod_testkit::Algorithm;
use synod_testkit::live::any_network;
use variant::Variant;

/// Returns the registry entry for two-phase commit.
pub fn algorithm() -> Algorithm {
    Algorithm::new("two_phase")
        .family("commit")
        .summary("two-phase commit (2PC): all participants commit or all abort, across crashes and restarts")
        .cases(Systems::all())
        .cases(concurrent::Systems::all())
        .cases(interchangeable::Systems::all())
        .conformance("TwoPhase.tla", spec::suite)
        .known_as("two-phase commit (2PC)", &["2pc", "two-phase-commit"])
}

/// The coordinator and its participants.
const PROCESSES: Parameter = Parameter::new("processes", 3, 3..=7);

systems! {
    /// a transaction without participants commits immediately; the state count is derived by hand
    no_participants: verified(EMPTY_TRANSACTION, empty_transaction(group(1)));
    /// no faults and no timeouts; the state count is derived by hand
    one_participant: verified(ONE_PARTICIPANT, one_participant(group(2)));
    /// as `one_participant`, on a FIFO network
    fifo_network: verified(IN_ORDER, in_order(group(2)));
    /// arbitrary votes, unlimited timeouts, two restarts and every network fault
    restarts_and_network_faults: resizable(13_311, [PROCESSES], |[n]| commit(group(n)));
    /// as `restarts_and_network_faults`, with three participants
    three_participants: verified(392_929, four_processes(group(4)));
    /// as `restarts_and_network_faults`, but the coordinator is also a participant
    coordinator_participates: resizable(73_961, [PROCESSES], |[n]| itself(group(n)));
    /// two concurrent transactions in which the same processes have different roles
    two_coordinators: verified(216_429, two_coordinators(three()));
    /// two concurrent transactions with one coordinator
    concurrent_transactions: verified(428, two_at_once(group(2)));
    /// a transaction follows one that is applied and garbage-collected everywhere, but whose messages still arrive
    sequential_transactions: verified(33_200, two_in_sequence(group(2)));
    /// a transaction waits for one participant's vote: another participant still garbage-collects later transactions
    garbage_collection_with_straggler: verified(20, one_waits(three()));
    /// as `restarts_and_network_faults`, in the reference version: the state count is equal
    faults_reference: verified(13_311, commit(reference(3)));
    /// as `concurrent_transactions`, in the reference version
    concurrent_reference: verified(428, two_at_once(reference(2)));
    /// as `garbage_collection_with_straggler`, in the reference version
    straggler_reference: verified(20, one_waits(reference(3)));
    /// two transactions on fair-loss links, and only the older is retransmitted: every process decides both
    retransmission_window: verified(7_881, window());
    /// the coordinator's application requests the same commit twice, and another application votes twice
    repeated_requests: resizable(14_009, [PROCESSES], |[n]| asked_again(group(n)));
    /// an application votes only when asked; the vote request may be unsent, in flight or delivered
    application_asked_to_vote: verified(3, asked(group(2)));
    /// non-triviality: all vote yes and none times out, so the transaction commits; the state count is derived by hand
    all_vote_yes: resizable(UNANIMOUS, [PROCESSES], |[n]| unanimous(group(n), &others(n)));
    /// timeouts but no faults: every process decides
    timeouts_only: resizable(16_646, [PROCESSES], |[n]| faultless(group(n)));
    /// the coordinator's application votes on a transaction in which it is not a participant
    vote_by_non_participant: verified(306, no_vote(group(2)));
    /// applications report an undecided transaction as applied: it is still decided
    applied_before_decision: verified(838, applied_too_soon(group(2)));
    /// every process has applied the decision: no state remains
    garbage_collection: verified(28, applied(group(2)));
    /// loss and duplication are explicit steps: every process decides
    message_loss: resizable(148_554, [PROCESSES], |[n]| lossy(group(n)));
    /// the network partitions and heals: every process decides
    partition: verified(49_938, partition(three()));
    /// a synchronous system with enough losses that a participant learns the decision only by asking
    participant_queries_decision: verified(183, questions(group(2)));
    /// a participant may crash permanently: every other process decides
    participant_crashes: verified(36_060, participant_stops(three()));
    /// every crashed process recovers, and links are fair: every process decides
    recovers: resizable(105_776, [PROCESSES], |[n]| recovers(group(n)));
    /// as `recovers`, without timeouts: a restarted coordinator aborts undecided transactions
    coordinator_recovers: verified(293, coordinator_recovers(three(), &[1, 2]));
    /// liveness of `recovers`: every process eventually decides and stays decided
    recovers_liveness: verified(198_415, recovers_eventually(three()));
    /// liveness of `coordinator_crash_blocks`: expects that a participant asks for the decision forever
    coordinator_crash_blocks_liveness: violated(9_188, "termination (liveness)", 8, blocked_for_ever(three()));
    /// the coordinator may crash permanently: expects that an in-doubt participant blocks forever
    coordinator_crash_blocks: violated(1_479, "termination", 5, blocked(three()));
}

/// The state count of [`empty_transaction`]. Before and after the request: 2. Down, after a crash before the request,
/// during it (before or after the save) or after it: 4. Restarted, before the request, after it, or with the request
/// lost: 3. (A restart reports the decision again, so it makes no difference whether it was reported before.)
const EMPTY_TRANSACTION: u64 = 2 + 4 + 3;

/// The state count of [`one_participant`].
///
/// - Before the commit request, the participant has not voted, is ready, or has aborted (its no in flight or
///   ignored): 4.
/// - While the coordinator waits, the vote request is in flight in any of these cases: 4. Or it has arrived, and the
///   participant has not voted, or has voted yes, no, or no for the second time: 4.
/// - After a yes, the decision, its acknowledgment or nothing is in flight: 3. After a no the same, with the vote
///   request still in flight or not: 2·3. A redundant no is dead.
const ONE_PARTICIPANT: u64 = 4 + 4 + 4 + 3 + 2 * 3;

/// The state count of [`in_order`], where a message is in flight until it arrives, even if it is dead.
///
/// - Before the commit request, the participant has not voted, is ready, or has aborted (its no in flight or
///   dropped): 4.
/// - While the coordinator waits, the vote request is in flight in any of these cases: 4. Or it has arrived, and the
///   participant has not voted, or has voted yes, no, or no twice (once redundantly): 4.
/// - After a yes, the decision, its acknowledgment or nothing is in flight: 3. After a no the same: 3; with the
///   redundant no, before and after the decision arrives: 2; and with the vote request ahead of the decision: 1.
const IN_ORDER: u64 = 4 + 4 + 4 + 3 + 3 + 2 + 1;

/// The state count of [`unanimous`] with two participants. Before the request, each is ready or not: 2·2. While the
/// coordinator waits, each participant's vote request is in flight (ready or not) or has arrived, or its yes is in
/// flight or has arrived, but not both yeses have: 5·5 - 1. Afterwards, each one's decision, acknowledgment or neither
/// is in flight: 3·3.
const UNANIMOUS: u64 = 2 * 2 + (5 * 5 - 1) + 3 * 3;

fn group(n: usize) -> Vec<Scalable> {
    vec![TwoPhase::new(TIMEOUT, INTERVAL).scalable(); n]
}

fn reference(n: usize) -> Vec<TwoPhase> {
    vec![TwoPhase::new(TIMEOUT, INTERVAL); n]
}

fn three() -> Vec<Scalable> {
    group(3)
}

/// Returns all of `n` processes but the coordinator.
fn others(n: usize) -> Vec<usize> {
    (1..n).collect()
}

/// The timeout of a coordinator that waits for votes, and of a participant that waits for the prepare message.
pub const TIMEOUT: Duration = Duration::from_secs(10);
/// The retransmission interval.
pub const INTERVAL: Duration = Duration::from_secs(3);
const DELAY: Duration = Duration::from_secs(1);

fn transaction(coordinator: usize, number: u64) -> Transaction {
    Transaction { coordinator: Id::from(coordinator), number }
}

/// The first transaction of process 0.
fn first() -> Transaction {
    transaction(0, 0)
}

/// The coordinator's application asks to commit a transaction.
fn commit_of(number: u64, participants: impl IntoIterator<Item = usize>) -> Request {
    Request::Commit { number, participants: participants.into_iter().map(Id::from).collect() }
}

fn vote(transaction: Transaction, vote: Vote) -> Request {
    Request::Vote { transaction, vote }
}

/// Returns both votes, for the application to choose from.
fn votes_on(transaction: Transaction) -> [Request; 2] {
    [vote(transaction, Vote::Yes), vote(transaction, Vote::No)]
}

/// A network without loss, except that it drops a retransmission while the original is in flight.
fn perfect_links() -> Network {
    Network::unordered().copies(1)
}

/// Builds a system with the invariants that every system has.
fn closed<A: Variant>(actors: Vec<A>) -> System<A, Outcomes> {
    properties::whoever_waits_has_a_timer(checked(super::system(actors)))
}

/// Adds the invariants that also hold beyond the retransmission window, where a decision has no timer.
fn checked<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    let system = properties::decisions_are_reported(properties::counts_are_true(properties::logs_agree(system)));
    properties::what_is_believed_is_saved(system)
}

/// Process 0 commits a transaction of these participants, each of which casts either vote at any time.
fn one_transaction<A: Committing>(system: System<A, Outcomes>, participants: &[usize]) -> System<A, Outcomes> {
    with_votes(system, participants, &votes_on(first()))
}

/// Like [`one_transaction`], but all participants vote yes.
fn willing(system: System<Scalable, Outcomes>, participants: &[usize]) -> System<Scalable, Outcomes> {
    with_votes(system, participants, &[vote(first(), Vote::Yes)])
}

fn with_votes<A: Committing>(
    system: System<A, Outcomes>,
    participants: &[usize],
    votes: &[Request],
) -> System<A, Outcomes> {
    (0..system.process_count()).fold(system, |system, process| {
        let asks = (process == 0).then(|| vec![commit_of(0, participants.iter().copied())]);
        let votes = participants.contains(&process).then(|| votes.to_vec());
        system.script(process, Script::choosing(asks.into_iter().chain(votes)))
    })
}

/// A transaction without participants.
fn empty_transaction(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let closed = closed(actors).without_property("atomicity").network(any_network());
    let system = one_transaction(closed.crash_recovery(1), &[]);
    properties::crashes(properties::commits(system))
}

/// Without faults or timeouts, every process decides.
fn one_participant(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    properties::both_ends(properties::everyone_decides(one_transaction(closed(actors).firings(0), &[1])))
}

/// One participant on FIFO links. A message that arrives too early is ignored, and this network does not redeliver it.
pub fn in_order(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let system = one_transaction(closed(actors).network(Network::fifo()).firings(0), &[1]);
    properties::both_ends(properties::everyone_decides(system))
}

/// Allows two restarts of any processes, timeouts at any time, and every network fault.
fn contested<A: Variant>(actors: Vec<A>, participants: &[usize]) -> System<A, Outcomes> {
    let system = closed(actors).network(any_network()).crash_recovery(2);
    let system = one_transaction(system, participants);
    properties::recoveries(properties::both_ends(system))
}

/// A coordinator, and all other processes as participants.
pub fn commit<A: Variant>(actors: Vec<A>) -> System<A, Outcomes> {
    let participants = others(actors.len());
    properties::time_outs(contested(actors, &participants))
}

/// A coordinator and three participants.
fn four_processes(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    contested(actors, &[1, 2, 3])
}

/// The coordinator is also a participant.
pub fn itself(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let participants = Vec::from_iter(0..actors.len());
    contested(actors, &participants)
}

/// Two transactions at the same time, of which each process coordinates one and takes part in the other, or takes part
/// in both.
fn two_coordinators(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let (one, other) = (transaction(0, 0), transaction(1, 0));
    let system = closed(actors)
        .network(any_network())
        .script(0, Script::choosing([vec![commit_of(0, [1, 2])], votes_on(other).to_vec()]))
        .script(1, Script::choosing([vec![commit_of(0, [0, 2])], votes_on(one).to_vec()]))
        .script(2, Script::choosing([vec![vote(one, Vote::Yes)], votes_on(other).to_vec()]));
    properties::either_end(properties::both_ends(system))
}

/// Two concurrent transactions of one coordinator, without faults or timeouts.
pub fn two_at_once<A: Variant>(actors: Vec<A>) -> System<A, Outcomes> {
    let votes = [votes_on(transaction(0, 0)), votes_on(transaction(0, 1))];
    let system = closed(actors)
        .firings(0)
        .script(0, Script::at_any_time([commit_of(0, [1]), commit_of(1, [1])]))
        .script(1, Script::choosing(votes));
    properties::either_end(properties::both_ends(properties::everyone_decides(system)))
}

/// A second transaction starts after the first is applied. Messages of the first, and a vote on it, arrive late.
pub fn two_in_sequence(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let (one, other) = (transaction(0, 0), transaction(0, 1));
    let applied = vec![Request::Applied { transaction: one }];
    let late_votes = vec![vote(one, Vote::Yes), vote(other, Vote::Yes), vote(other, Vote::No)];
    let system = closed(actors)
        .network(any_network())
        .crash_recovery(1)
        .script(0, Script::choosing([vec![commit_of(0, [1])], applied.clone(), vec![commit_of(1, [1])]]))
        .script(1, Script::choosing([votes_on(one).to_vec(), applied, late_votes]));
    properties::crashes(properties::either_end(properties::both_ends(system)))
}

/// Process 2 never answers in the first transaction. Process 1 takes part only in a later one.
pub fn one_waits<A: Variant>(actors: Vec<A>) -> System<A, Outcomes> {
    let later = transaction(0, 2);
    closed(actors)
        .firings(0)
        .script(0, Script::at_any_time([commit_of(0, [2]), commit_of(2, [1])]))
        .script(1, Script::at_any_time([vote(later, Vote::Yes)]))
        .always("no state is kept for other participants' transactions")
        .processes(move |processes| {
            let log = processes.get(Id::from(1)).storage.as_ref().map(A::log);
            log.is_none_or(|log| {
                let has_committed = log.joined.iter().eq([(&later, &Joined::Decided(Decision::Commit))]);
                !has_committed || log.over.get(&later.coordinator).is_some_and(|over| over.first_gap() == 2)
            })
        })
        .sometimes("the later transaction commits")
        .history(move |outcomes| outcomes.has(Id::from(1), later, Decision::Commit))
}

/// A decision beyond the window has no timer, so it depends on the acknowledgement of the earlier one.
fn window() -> System<Scalable, Outcomes> {
    let system = checked(super::system(vec![TwoPhase::new(TIMEOUT, INTERVAL).scalable().max_inflight_decisions(1); 2]))
        .network(Network::unordered().fair_loss().copies(1))
        .script(0, Script::at_any_time([commit_of(0, [1]), commit_of(1, [1])]))
        .script(1, Script::at_any_time([vote(first(), Vote::Yes)]));
    properties::aborts(properties::everyone_decides(system))
}

/// The coordinator's application requests the commit twice, and a participant's application votes twice.
pub fn asked_again(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let participants = others(actors.len());
    let twice = Script::at_any_time(vec![commit_of(0, participants.clone()); 2]);
    let system = closed(actors).network(any_network()).crash_recovery(1);
    let votes = Script::choosing([votes_on(first()), votes_on(first())]);
    let system = one_transaction(system, &participants).replace_script(0, twice).replace_script(1, votes);
    properties::crashes(properties::both_ends(system))
}

/// The participant's application votes only when asked, and no process times out waiting for it.
fn asked(actors: Vec<Scalable>) -> System<Scalable, bool> {
    System::new(actors)
        .firings(0)
        .script(0, Script::at_any_time([commit_of(0, [1])]))
        .observing(false, |asked, seen| {
            *asked |= matches!(seen,
                Observation::Indication { process, indication: Indication::Prepare { transaction } }
                if (*process, *transaction) == (Id::from(1), first()));
        })
        .durable(|state, saved| *state.log() == saved.cloned().unwrap_or_default())
        .finally("an application is asked for its vote")
        .history(|asked| *asked)
        .sometimes("the application is asked")
        .history(|asked| *asked)
}

/// The coordinator's application votes on its own transaction, although it is not a participant.
pub fn no_vote(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let asks = vec![commit_of(0, [1])];
    let system = closed(actors).network(perfect_links());
    let script = Script::choosing([votes_on(first()).to_vec(), asks]);
    let system = one_transaction(system, &[1]).replace_script(0, script);
    properties::both_ends(properties::everyone_decides(system))
}

/// Applications report that they have applied a decision, whether or not there is one.
pub fn applied_too_soon(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let applied = || vec![Request::Applied { transaction: first() }];
    let system = closed(actors)
        .network(perfect_links())
        .script(0, Script::choosing([vec![commit_of(0, [1])], applied()]))
        .script(1, Script::choosing([votes_on(first()).to_vec(), applied()]));
    properties::both_ends(properties::everyone_decides(system))
}

/// Every process eventually applies the decision and forgets the transaction.
pub fn applied(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let decided = |_: &Request, indication: &Indication| matches!(indication, Indication::Decided { .. });
    let applied = vec![Request::Applied { transaction: first() }];
    let system = closed(actors)
        .firings(0)
        // The coordinator ignores a vote that arrives before the transaction begins, and would need its timeout.
        .filter_requests("an application votes only when it is asked", |_, state, request| match request {
            Request::Vote { transaction, .. } => State::from(state).unvoted.contains_key(transaction),
            _ => true,
        })
        .script(0, Script::choosing([vec![commit_of(0, [1])], applied.clone()]).waiting_for(decided))
        .script(1, Script::choosing([votes_on(first()).to_vec(), applied]).waiting_for(decided));
    properties::both_ends(properties::everything_is_forgotten(system))
}

/// A synchronous network that loses up to two messages. Without loss, no participant is in doubt for longer than one
/// message delay; with loss, the protocol recovers.
pub fn questions(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let network = Network::unordered().loss(2);
    let system = closed(actors).network(network).timing(Timing::Synchronous { unit: DELAY }).firings(1);
    properties::losses(properties::both_ends(properties::everyone_decides(willing(system, &[1]))))
}

/// No timeouts, so only a crash of the coordinator causes an abort.
fn coordinator_recovers(actors: Vec<Scalable>, participants: &[usize]) -> System<Scalable, Outcomes> {
    let network = Network::unordered().loss(Limit::Unlimited).copies(1);
    let crashes = Faults::at_most(1).among([0]);
    let system = closed(actors).network(network).crash_recovery(crashes).fair_recovery().firings(0);
    properties::crashes(properties::both_ends(willing(system, participants)))
}

fn faultless(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let participants = others(actors.len());
    let system = one_transaction(closed(actors).network(perfect_links()), &participants);
    let system = properties::everyone_acknowledges(properties::everyone_decides(system));
    properties::time_outs(properties::both_ends(system))
}

/// All participants vote yes, without faults or timeouts.
pub fn unanimous(actors: Vec<Scalable>, participants: &[usize]) -> System<Scalable, Outcomes> {
    let system = closed(actors).firings(0);
    properties::everyone_commits(properties::commits(willing(system, participants)))
}

/// Checks termination and recovery on fair-loss links. When a timer fires, its process retransmits the messages that
/// are no longer in flight.
pub fn recovers(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let system = properties::everyone_decides(on_fair_links(actors));
    properties::recoveries(properties::everyone_acknowledges(system))
}

/// One transaction on fair-loss links, with at most one crash, from which the process eventually recovers.
pub fn on_fair_links(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let network = Network::unordered().fair_loss().copies(1);
    let participants = others(actors.len());
    one_transaction(closed(actors).network(network).crash_recovery(1).fair_recovery(), &participants)
}

/// Checks termination as a liveness property, under timeouts, a crash and message loss.
fn recovers_eventually(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let system = recovers(actors)
        .without_property("termination")
        .without_property("no coordinator has an unfinished transaction");
    properties::everyone_decides_eventually(system)
}

/// Links are perfect, and one participant crashes.
fn participant_stops(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let system = closed(actors).network(perfect_links()).crash_stop(Faults::at_most(1).among([1, 2]));
    properties::stops(properties::both_ends(properties::everyone_decides(one_transaction(system, &[1, 2]))))
}

/// Two-phase commit may block: links are perfect, and the coordinator crashes.
fn blocked(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let system = closed(actors).network(perfect_links()).crash_stop(Faults::at_most(1).among([0]));
    properties::everyone_decides(one_transaction(system, &[1, 2]))
}

/// The in-doubt participant keeps querying the others forever, but they do not know the decision either.
fn blocked_for_ever(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let system = closed(actors).network(perfect_links()).crash_stop(Faults::at_most(1).among([0]));
    properties::everyone_decides_eventually(willing(system, &[1, 2]))
}

/// At most one loss and one duplication, each as an explicit step.
pub fn lossy(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let network = Network::unordered().loss(1).duplication(1).copies(1);
    let participants = others(actors.len());
    let system = one_transaction(closed(actors).network(network), &participants);
    let system = properties::everyone_acknowledges(properties::everyone_decides(system));
    properties::duplications(properties::losses(system))
}

/// A participant is cut off for a while.
fn partition(actors: Vec<Scalable>) -> System<Scalable, Outcomes> {
    let network = perfect_links().partition([0, 1], [2]);
    let system = one_transaction(closed(actors).network(network), &[1, 2]);
    properties::cuts(properties::everyone_acknowledges(properties::everyone_decides(system)))
}

//! Conformance of Raft to `tla/consensus/Raft.tla`.
//!
//! | instance | system | candidates |
//! | --- | --- | --- |
//! | `MCRaftElections` | two servers | the first twice, the second once |
//! | `MCRaft` | two servers and a command | each server once |
//! | `MCRaftSnapshots` | two voters and a learner; the first voter takes snapshots | the first once |
//! | `MCRaftMembership` | two voters; a third server replaces the leader | the first once, and its transfer target |
//! | `MCRaftEarly` | two servers and a command, with check-quorum and early sends | the first twice |
//! | `MCRaftFollowerReads` | two servers; the follower receives two reads | the first once |
//! | `MCRaftSuccessorReads` | two servers; the second receives a read | the first, then the second |
//! | `MCRaftDeposedReads` | three voters; the first receives a read | the first, then the second |
//! | `MCRaftFigure8` | three voters, and one entry per message | the first two, in turn, in four terms |
//!
//! In all but the last two instances, one server may crash. Larger systems are sampled: elections together with
//! replication, snapshots, membership changes, and reads with check-quorum and early sends.

mod between;
#[cfg(test)]
mod larger;
mod reads;
mod scenarios;
mod words;

use super::*;
use synod::system::{AnySystem, Processes, SmallMap};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::Value;

/// Returns the suite that checks Raft's conformance to its specification.
pub fn suite() -> Suite {
    let unseen = "what a leader knows of the way to a follower";
    Suite {
        instances: vec![
            replication_of_two(servers(2)).taking(4_943).besides(unseen),
            elections_of_two(servers(2)).taking(4_602).besides(unseen),
            a_learner_is_sent_a_snapshot().taking(1_900).besides(unseen),
            the_leader_is_replaced().taking(1_112).besides(unseen),
            scenarios::early_sends().taking(817).besides(unseen),
            scenarios::follower_reads().taking(1_055).besides(unseen),
            scenarios::deposed_reads().taking(1_726).besides(unseen),
            scenarios::successor_reads().taking(1_052).besides(unseen),
            scenarios::figure_8().taking(5_231).besides(unseen),
        ],
        walks: 800,
        sampled: vec![replication_of_three(), snapshots_of_three(), one_of_three_is_replaced(), reads_of_three()],
        mutants: Vec::new(),
    }
}

fn elections_of_two(servers: Vec<Server>) -> Conformance {
    in_the_words_of("MCRaftElections", voters(0..2), patient(System::new(servers).crash_recovery(1), &[2, 1]))
}

fn replication_of_two(servers: Vec<Server>) -> Conformance {
    let system = System::new(servers).script(0, propose(1)).crash_recovery(1);
    in_the_words_of("MCRaft", voters(0..2), patient(system, &[1, 1]))
}

fn a_learner_is_sent_a_snapshot() -> Conformance {
    let initial = Configuration::with_learners(ProcessSet::all(2), [Id::from(2)].into_iter().collect());
    let initial = initial.expect("the third does not vote");
    let system = |servers| {
        let system = System::new(servers).script(0, propose(1)).crash_recovery(1);
        patient(system, &[1, 0, 0])
    };
    compacting("MCRaftSnapshots", initial, [0], system)
}

fn the_leader_is_replaced() -> Conformance {
    let servers = beginning_with(voters(0..2), 3);
    let system = System::new(servers).script(0, exchange(voters(1..3))).crash_recovery(1);
    in_the_words_of("MCRaftMembership", voters(0..2), patient(system, &[1, 0, 0]))
}

fn replication_of_three() -> Conformance {
    let timeouts = &[2; 3];
    let system = System::new(servers(3)).script(0, propose(1)).script(1, propose(2)).crash_recovery(2);
    let conformance = in_the_words_of("MCRaft", voters(0..3), patient(system, timeouts));
    larger(conformance, voters(0..3), timeouts, 2).constant("Script", words::scripts([Some(1), Some(2), None]))
}

fn snapshots_of_three() -> Conformance {
    let timeouts = &[2; 3];
    let system = |servers| {
        let system = System::new(servers).script(0, propose(1)).script(1, propose(2)).crash_recovery(2);
        patient(system, timeouts)
    };
    larger(compacting("MCRaftSnapshots", voters(0..3), 0..3, system), voters(0..3), timeouts, 2)
        .constant("Compacting", set((0..3).map(number)))
        .constant("Script", words::scripts([Some(1), Some(2), None]))
}

fn one_of_three_is_replaced() -> Conformance {
    let timeouts = &[2, 2, 2, 0];
    let system = System::new(beginning_with(voters(0..3), 4)).script(0, exchange(voters(1..4))).crash_recovery(1);
    let conformance = in_the_words_of("MCRaftMembership", voters(0..3), patient(system, timeouts));
    larger(conformance, voters(0..3), timeouts, 1).constant("Script", words::exchange(voters(1..4), 4))
}

fn reads_of_three() -> Conformance {
    let timeouts = &[2; 3];
    let [first, second] = [1, 2].map(|number| Request::Read { number, query: 1 });
    let requests = [vec![Request::Propose { number: 3, command: 1 }, first.clone()], vec![first, second], Vec::new()];
    let system = System::new(checking_quorum(3)).sending_early(Server::may_precede_save);
    let system = patient(requesting(system, &requests).crash_recovery(1), timeouts);
    larger(with_readers("MCRaftEarly", voters(0..3), ProcessSet::all(2), system), voters(0..3), timeouts, 1)
        .constant("Readers", words::voters(ProcessSet::all(2)))
        .constant("Script", words::requests(&requests))
}

/// Each server receives its `requests` in order, at any time.
fn requesting(system: System<Server>, requests: &[Vec<Request<u8>>]) -> System<Server> {
    let scripts = requests.iter().map(|requests| Script::at_any_time(requests.iter().cloned()));
    scripts.enumerate().fold(system, |system, (process, script)| system.script(process, script))
}

fn voters(voters: std::ops::Range<usize>) -> Configuration {
    Configuration::new(voters.map(Id::from).collect()).expect("there are voters")
}

fn beginning_with(initial: Configuration, count: usize) -> Vec<Server> {
    vec![Raft::new(initial, Journal::default()).max_message_entries(2).max_inflight_messages(1); count]
}

fn checking_quorum(count: usize) -> Vec<Server> {
    servers(count).into_iter().map(Raft::check_quorum).collect()
}

fn propose(command: u8) -> Script<Request<u8>, Indication<usize>> {
    Script::at_any_time([Request::Propose { number: 1, command }])
}

fn exchange(configuration: Configuration) -> Script<Request<u8>, Indication<usize>> {
    Script::at_any_time([Request::Reconfigure { number: 1, configuration }])
}

/// Returns the number of election timeouts among the timers that have fired.
fn election_timeouts(fired: &SmallMap<Timer, u8>) -> u8 {
    fired.get(&Timer::Election).copied().unwrap_or(0)
}

/// On any network, server `i` has at most `timeouts[i]` election timeouts. The largest bound applies to other timers.
fn patient(system: System<Server>, timeouts: &'static [u8]) -> System<Server> {
    system
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .firings(timeouts.iter().copied().max().unwrap_or(0))
        .explore_while("fixed number of timeouts per server")
        .processes(move |p: Processes<'_, Server>| {
            p.iter().all(|(id, p)| election_timeouts(&p.fired) <= timeouts[usize::from(id)])
        })
}

/// Creates a conformance check for servers that start in this configuration.
fn in_the_words_of(config: &'static str, initial: Configuration, system: System<Server>) -> Conformance {
    with_readers(config, initial, ProcessSet::new(), system)
}

/// Like [`in_the_words_of`], for a run whose constant `Readers` is `readers`.
fn with_readers(
    config: &'static str,
    initial: Configuration,
    readers: ProcessSet,
    system: System<Server>,
) -> Conformance {
    let same = AnySystem::from(system.clone());
    Conformance::new("Raft", config, system, move |view| words::state(initial, readers, view))
        .constant("Piecemeal", Value::Bool(true))
        .between(move |transition| between::states(transition, &same, None))
}

/// Returns three servers, some of which take a snapshot after every applied entry and discard all entries that it
/// covers.
fn compacting(
    config: &'static str,
    initial: Configuration,
    who: impl IntoIterator<Item = usize>,
    system: impl Fn(Vec<Server>) -> System<Server>,
) -> Conformance {
    let mut servers = beginning_with(initial, 3);
    let remembering = AnySystem::from(system(servers.clone()));
    who.into_iter().for_each(|id| servers[id] = servers[id].clone().snapshots(1, 0));
    let same = AnySystem::from(system(servers.clone()));
    in_the_words_of(config, initial, system(servers))
        .between(move |transition| between::states(transition, &same, Some(&remembering)))
}

/// Returns a conformance check for `servers`, all voters, that receive `requests`. Each election timer may fire up to
/// `u8::MAX` times.
pub fn replicating(servers: Vec<Server>, requests: &[Vec<Request<u8>>], crashes: u8) -> Conformance {
    let voters = voters(0..servers.len());
    let timeouts = vec![u8::MAX; servers.len()];
    let network = Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited);
    let system = System::new(servers).network(network).crash_recovery(crashes).firings(u8::MAX);
    let conformance = in_the_words_of("MCRaft", voters, requesting(system, requests));
    larger(conformance, voters, &timeouts, crashes).constant("Script", words::requests(requests))
}

/// Uses more servers, election timeouts and crashes than the TLC configuration.
fn larger(conformance: Conformance, initial: Configuration, timeouts: &[u8], crashes: u8) -> Conformance {
    conformance
        .constant("N", number(timeouts.len()))
        .constant("Voters", words::voters(initial.voters()))
        .constant("Patience", by_process(timeouts.iter().map(|times| number(*times))))
        .constant("MaxCrashes", number(crashes))
}

//! The systems of [`synod::consensus::multi_paxos`].

mod invariants;
mod liveness;
mod recovery;
mod server;
mod soak;
pub mod spec;

use liveness::{lost_fetch, probed, timely};
use server::{Server, each, servers};
use synod::consensus::multi_paxos::{Body, Timer};
use synod::consensus::replicated_log::{Entry, Payload, Request};
use synod::consistency::HistoryChecker;
use synod::consistency::Operation::{Read, Write};
use synod::quorum::{Configuration, ProcessSet};
use synod::system::{Faults, Network, Parameter, System};
use synod_models_common::register::runs::{Scripts, doing};
use synod_models_common::register::{Atomic, atomic, impatient};
use synod_testkit::Algorithm;
use synod_testkit::live::any_network;

/// Returns the registry entry for Multi-Paxos.
pub fn algorithm() -> Algorithm {
    Algorithm::new("multi_paxos")
        .family("consensus")
        .summary("Multi-Paxos: a replicated state machine over any quorum system, one Paxos instance per log slot")
        .cases(Systems::all())
        .conformance("MultiPaxos.tla", spec::suite)
        .known_as("Multi-Paxos", &["multipaxos"])
}

const ONE: Scripts = &[&[Write(1)]];
const RIVALS: Scripts = &[&[Write(1)], &[Write(2)]];
const READS: Scripts = &[&[Write(1)], &[Read]];

const SERVERS: Parameter = Parameter::new("servers", 3, 3..=7);

systems! {
    /// three servers, one ballot and two commands from a follower, with loss and duplication
    one_leader: resizable(3_034, [SERVERS], |[n]| {
        safe(servers(majorities(n), 1), &[&[], &[Write(1), Write(2)]]).network(any_network())
    });
    /// two of three servers each start a ballot and have a command, on FIFO links
    competing_leaders: resizable(391_891, [SERVERS], |[n]| safe(servers(majorities(n), 2), RIVALS));
    /// two servers, each a write quorum, start two ballots each
    write_quorum_of_one: verified(16_679, settles(safe(servers(decided_by_either(), 2), RIVALS)).firings(2));
    /// two servers, each a read quorum; one writes and the other reads
    read_quorum_of_one: verified(
        32_509, safe(servers(quorums(2, &[0b01, 0b10], &[0b11]), 2), READS).network(Network::unordered()),
    );
    /// three servers, so that a leader can be deposed without knowing it; it reads while its rival writes
    read_at_deposed_leader: resizable(
        342_264, [SERVERS], |[n]| safe(servers(majorities(n), 2), &[&[Read], &[Write(1)]]),
    );
    /// one command per message, so that a log holds votes from two ballots
    log_spans_two_ballots: verified(7_597, two_ballots());
    /// four servers in a grid: a leader needs a row, and a command needs a column
    grid_quorums: verified(913, safe(servers(quorums(4, &[0b0011, 0b1100], &[0b0101, 0b1010]), 1), ONE));
    /// two competing leaders, with one restart, loss and duplication
    competing_leaders_with_restart: resizable(3_335, [Parameter::new("servers", 2, 2..=7)], |[n]| {
        safe(servers(majorities(n), 2), ONE).network(any_network()).crash_recovery(1)
    });
    /// each command is compacted into a snapshot immediately, so that a follower or candidate needs the snapshot
    snapshots: verified(6_105, snapshots());
    /// messages are timely, and the first leader may crash at any time: a command gets a response
    leader_crashes: verified(3_165, timely(majorities(3)));
    /// a command fills a message, so that only probes and backoff retransmit it; two messages are lost
    retransmission_by_probe: verified(1_037, probed(false));
    /// as `retransmission_by_probe`, but each command is compacted into a snapshot immediately
    snapshot_retransmission_by_probe: verified(1_053, probed(true));
    /// a lagging server starts a ballot and must fetch a command; four messages are lost
    fetch_with_message_loss: verified(8_485, lost_fetch());
    /// a single server writes twice and reads, with one restart
    one_server: verified(93, one_server());
    /// all three servers must vote, and a follower has two commands and a read pending at once
    pipelined_requests: verified(1_735, pipelined());
    /// a follower has more commands and reads than its window allows
    full_window: verified(225, full_window());
    /// one request has three commands, each larger than a message, and the follower must hold the third back
    oversized_commands: verified(59, held_back(|server| server));
    /// as `oversized_commands`, but the follower learns from a snapshot that its commands are applied
    oversized_commands_with_snapshots: verified(82, held_back(|server| server.compacting(1, 0)));
    /// retransmitted commands overlap with those of earlier messages
    overlapping_retransmissions: verified(4_726, overlaps());
    /// a deposed leader has two reads pending at once, and asks twice for a confirmation
    two_reads_at_deposed_leader: verified(37_727, two_reads());
    /// a follower reads before and after a restart, with snapshots, loss and duplication
    restarted_reader: verified(3_760, restarted_reader());
    /// a follower writes before and after a restart, and may learn the result from a snapshot
    restarted_writer: verified(4_530, restarted_writer());
    /// a leader restarts, and promises and votes for its first ballot arrive during its second
    late_votes: verified(261, leading_twice(majorities(2), ONE));
    /// as `late_votes`, but with a read before and after the restart, and a read quorum of one server
    late_confirmations: verified(812, leading_twice(quorums(2, &[0b01, 0b10], &[0b11]), &[&[Read, Read]]));
    /// a leader needs the promises of all three servers, and a command only its own vote
    read_all_write_one: verified(747, settles(safe(servers(quorums(3, &[0b111], &[0b001, 0b010, 0b100]), 1), READS)));
    /// a client retries a command of its session at the other server, with snapshots and one restart
    client_sessions: verified(24_814, sessions());
    /// after three ballots, the highest votes for consecutive slots are at different servers; both start a ballot
    conflicting_votes: verified(1_842, recovery::conflicting_votes());
    /// a candidate fetches two chosen commands one by one, with loss and duplication
    duplicated_fetch: verified(880, recovery::duplicated_fetch());
    /// as `duplicated_fetch`, but with loss and one restart
    restart_during_fetch: verified(644, recovery::interrupted_recovery());
    /// a server has voted for other commands than the decided ones, and receives those one by one
    stale_votes: verified(7_504, recovery::stale_votes());
    /// as `stale_votes`, but the server receives a snapshot, which a newer one may overtake
    stale_votes_and_snapshots: verified(7_817, recovery::stale_votes_and_snapshots());
    /// a follower lacks four commands, each larger than a message, and two may be in flight
    lagging_follower: verified(903, recovery::backlog());
    /// fair-loss links and one restart: a follower's write and read get responses
    restarts_liveness: verified(6_222, liveness::restarts());
    /// fair-loss links and a change of leader: a write and a read get responses
    leader_change_with_message_loss: verified(6_124, liveness::lossy_handover());
    /// fair-loss links and one restart: a candidate that needs a snapshot becomes leader
    restart_during_snapshot_transfer: verified(4_868, liveness::restarts_in_a_transfer());
    /// fair-loss links: a follower that needs a snapshot catches up, and its write gets a response
    snapshot_transfer_with_loss: verified(2_316, liveness::lossy_transfer());
    /// half of the servers crash: expects that a command gets no response
    blocks_without_quorum: violated(23, "termination", 3, no_quorum());
    /// a deposed leader leads again: expects that its second proposal is applied after a rival has replaced its first
    no_primary_order: violated(64_066, "primary order", 27, primary_order());
    /// three servers with different limits read and write at random, with snapshots and all faults
    soak: soak(soak::register());
    /// five servers get every kind of request, many at a time, with snapshots and all faults
    soak_all_requests: soak(soak::all_requests(5));
    /// as `soak_all_requests`, on four servers with a write quorum of two and a read quorum of three
    soak_flexible_quorums: soak(soak::all_requests(4));
}

fn quorums(n: usize, read: &[u64], write: &[u64]) -> Configuration {
    let sets = |bits: &[u64]| bits.iter().copied().map(ProcessSet::from_bits).collect::<Vec<_>>();
    Configuration::new(n, sets(read), sets(write)).expect("the quorums meet")
}

fn majorities(n: usize) -> Configuration {
    let least: Vec<u64> = (0..1_u64 << n).filter(|bits| bits.count_ones() as usize == n / 2 + 1).collect();
    quorums(n, &least, &least)
}

/// Two servers, each of which is a write quorum.
fn decided_by_either() -> Configuration {
    quorums(2, &[0b11], &[0b01, 0b10])
}

/// Two servers, of which only the second counts. This is the smallest system in which a leader can be deposed without
/// knowing it, and keep votes that are never chosen.
fn decided_by_the_second() -> Configuration {
    quorums(2, &[0b10], &[0b10])
}

/// Creates a system with all invariants, on FIFO links. Each server runs its script in sequence.
fn guarantees(servers: Vec<Server>, scripts: Scripts) -> System<Server, Atomic> {
    let system = doing(atomic(servers.clone()), scripts).without_property("termination").network(Network::fifo());
    invariants::in_order(invariants::invariants(server::restricted(system, &servers), &servers), scripts)
}

/// Like [`guarantees`], but each timer fires at most once.
fn safe(servers: Vec<Server>, scripts: Scripts) -> System<Server, Atomic> {
    guarantees(servers, scripts).firings(1)
}

/// Like [`safe`], but the last server with a script does not wait for responses.
fn overlapping(servers: Vec<Server>, scripts: Scripts) -> System<Server, Atomic> {
    let (last, others) = scripts.split_last().expect("a server has a script");
    let system = safe(servers, others).without_property("a server's commands are applied in order");
    invariants::in_order(impatient(system, others.len(), last), scripts)
}

/// Adds the property that requests need no retransmission if nothing fails.
fn settles(system: System<Server, Atomic>) -> System<Server, Atomic> {
    system.finally("termination").history(|seen| seen.judge.is_idle())
}

/// Requires a run in which each server completes its number of `operations`, also those that overlap.
fn ending(system: System<Server, Atomic>, operations: &'static [u16]) -> System<Server, Atomic> {
    system.sometimes("all operations complete").everything(move |view| {
        view.history.judge.is_idle() && view.processes.iter().zip(operations).all(|((_, it), all)| it.asked == *all)
    })
}

fn no_quorum() -> System<Server, Atomic> {
    settles(safe(servers(majorities(2), 1), ONE)).network(Network::unordered()).crash_stop(1)
}

/// Server 0 proposes the command of server 2 and then its own. Server 1 leads in between, and reaches only server 2.
fn primary_order() -> System<Server, Atomic> {
    // A leader then sends its second proposal without waiting for a response to the first.
    let mut servers = each(servers(majorities(3), 2), Server::oversized);
    servers[0].timers = &[Timer::Election, Timer::Heartbeat];
    servers[0].unreachable.insert(1.into());
    servers[1].unreachable.insert(0.into());
    servers[1].campaigns_once = true;
    guarantees(servers, &[&[Write(2)], &[Write(3)], &[Write(1)]])
        .network(any_network())
        .firings(2)
        .explore_while("server 2 casts no vote in ballot 3, and server 1 campaigns after both proposals")
        .processes(|p| {
            let [first, rival, third] = [0, 1, 2].map(|id| &p.get(id.into()).state().expect("none crashes").acceptor);
            (third.promised() > 3 || third.reached() == 0)
                && (rival.promised() == 0 || first.durable.log.len() >= 2)
                && p.get(0.into()).fired.get(&Timer::Heartbeat) <= Some(&1)
        })
        .explore_while("the other servers get their commands first, and server 1 proposes only one")
        .processes(|p| {
            let length = |id: usize| p.get(id.into()).state().map_or(0, |state| state.acceptor.durable.log.len());
            let [first, rival, third] = [0, 1, 2].map(|id| p.get(id.into()));
            usize::from(first.asked) * 2 <= length(0)
                && length(1) <= 1
                && (first.fired.is_empty() || rival.asked + third.asked == 2)
        })
        .always("primary order")
        .everything(|view| {
            // In ballot 3, server 0 has only the commands 1 and 2.
            let is_own = |entry: &Entry<_>| matches!(&entry.payload, Payload::Command(it) if it.process == 0.into());
            let was_second = view.messages.iter().any(|sent| match &sent.message.body {
                Body::Accept { after: 1, entries, .. } => sent.message.ballot == 3 && entries.iter().any(is_own),
                _ => false,
            });
            !(was_second && view.processes.states().any(|(_, state)| state.machine.0 == [3, 2]))
        })
}

fn two_ballots() -> System<Server, Atomic> {
    let servers = each(servers(majorities(2), 2), Server::one_by_one);
    let system = settles(safe(servers, &[&[], &[Write(3)]])).without_property("all operations complete");
    ending(impatient(system, 0, &[Write(1), Write(2)]), &[2, 1])
        .sometimes("adjacent slots have votes of different ballots")
        .processes(|p| p.stored().any(|(_, saved)| saved.votes.spans().count() == 2))
}

fn snapshots() -> System<Server, Atomic> {
    let servers = each(servers(decided_by_either(), 2), |server| server.compacting(1, 0));
    settles(safe(servers, &[&[Write(1), Write(2)], &[Write(3)]]))
        .sometimes("a candidate gets a snapshot in parts")
        .processes(|p| p.states().any(|(_, state)| state.leader.is_none() && state.arrival != Default::default()))
}

fn one_server() -> System<Server, Atomic> {
    let servers = each(servers(majorities(1), 1), |server| Server { campaigns_once: true, ..server.compacting(2, 1) });
    let system = guarantees(servers, &[&[Write(1), Write(2), Write(3), Read]]);
    settles(system.network(any_network()).crash_recovery(1).fair_recovery())
}

fn pipelined() -> System<Server, Atomic> {
    let servers = servers(quorums(3, &[0b001, 0b010, 0b100], &[0b111]), 1);
    ending(settles(overlapping(servers, &[&[], &[Write(1), Write(2), Read]])), &[0, 3])
}

fn full_window() -> System<Server, Atomic> {
    let servers =
        each(servers(majorities(2), 1), |server| Server { paxos: server.paxos.max_pending_requests(1), ..server });
    settles(overlapping(servers, &[&[], &[Write(1), Write(2), Read, Read]]))
        .without_property("no request is refused")
        .always("pending requests stay within the limit")
        .processes(|p| p.states().all(|(_, state)| state.proposals.len().max(state.reads.len()) <= 1))
        .sometimes("a request is refused")
        .history(|seen| seen.refused)
        .sometimes("the window is full")
        .processes(|p| p.states().any(|(_, state)| (state.proposals.len(), state.reads.len()) == (1, 1)))
}

fn held_back(change: fn(Server) -> Server) -> System<Server, Atomic> {
    let write = |_, value| Request::ProposeAll { number: 1, commands: vec![Some(8), Some(9), Some(value)] };
    let servers = servers(decided_by_either(), 1);
    let servers = each(servers, |server| change(Server { write, preceding: 2, ..server.oversized() }));
    settles(safe(servers, &[&[], &[Write(1), Read]]))
        .always("the commands of a request are applied in order")
        .processes(|p| p.states().all(|(_, state)| [8, 9, 1].starts_with(&state.machine.0)))
}

fn overlaps() -> System<Server, Atomic> {
    let mut servers = servers(majorities(2), 1);
    (servers[0].timers, servers[1].timers) = (&[Timer::Election, Timer::Heartbeat], &[Timer::Heartbeat]);
    overlapping(servers, &[&[], &[Write(1), Write(2)]])
        .network(Network::unordered())
        .sometimes("a follower has some of the entries of a message")
        .everything(|view| {
            view.messages.iter().any(|sent| match (&sent.message.body, view.processes.get(sent.to).state()) {
                (Body::Accept { after: 0, entries, .. }, Some(to)) => (to.acceptor.reached(), entries.len()) == (1, 2),
                _ => false,
            })
        })
}

fn two_reads() -> System<Server, Atomic> {
    let mut servers = servers(decided_by_the_second(), 2);
    servers[0].timers = &[Timer::Election, Timer::Heartbeat];
    ending(impatient(impatient(settles(safe(servers, &[])), 0, &[Read, Read]), 1, &[Write(1)]), &[2, 1])
}

fn restarted_reader() -> System<Server, Atomic> {
    let servers = each(servers(decided_by_either(), 1), |server| server.compacting(1, 0));
    let system = safe(servers, &[&[Write(1)], &[Read, Read]]);
    system.network(any_network()).crash_recovery(Faults::at_most(1).among([1]))
}

fn restarted_writer() -> System<Server, Atomic> {
    let servers = each(servers(decided_by_either(), 1), |server| server.compacting(1, 0));
    safe(servers, &[&[], &[Write(1), Write(2)]]).network(any_network()).crash_recovery(Faults::at_most(1).among([1]))
}

fn leading_twice(quorums: Configuration, scripts: Scripts) -> System<Server, Atomic> {
    guarantees(each(servers(quorums, 1), |server| Server { campaigns_once: true, ..server }), scripts)
        .network(any_network())
        .crash_recovery(Faults::at_most(1).among([0]))
}

/// The value 0 opens a session. Any other is the first command of the session that slot 1 opens.
fn sessions() -> System<Server, Atomic> {
    let write = |number, value| match value {
        0 => Request::Open { number },
        _ => Request::ProposeOnce { number, session: 1, serial: 1, command: Some(value) },
    };
    let servers = each(servers(decided_by_either(), 1), |server| Server { write, ..server.compacting(2, 0) });
    safe(servers, &[&[Write(0), Write(1)], &[Write(1)]])
        .network(any_network())
        .crash_recovery(1)
        .without_property("no request is refused")
        .sometimes("the retried command is decided twice and applied once")
        .everything(|view| {
            let mut states = view.processes.states();
            !view.history.refused && states.all(|(_, state)| state.decided() == 3 && state.machine.0 == [1])
        })
}

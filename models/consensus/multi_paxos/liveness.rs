//! Systems with timers and retransmissions, in which requests must get responses.

use super::server::{Server, each, servers};
use super::{ONE, decided_by_either, guarantees, majorities, recovery};
use std::time::Duration;
use synod::consensus::multi_paxos::{Body, Timer};
use synod::consistency::HistoryChecker;
use synod::consistency::Operation::{Read, Write};
use synod::quorum::Configuration;
use synod::system::{Faults, Network, System, Timing};
use synod_models_common::register::Atomic;
use synod_models_common::register::runs::Scripts;

const UNIT: Duration = Duration::from_millis(10);

/// Runs both timers of a server, with these durations in units.
fn timed(server: Server, heartbeat: u32, election: u32) -> Server {
    let paxos = server.paxos.heartbeat_interval(heartbeat * UNIT).election_timeout(election * UNIT..election * UNIT);
    Server { paxos, timers: &[Timer::Election, Timer::Heartbeat], ..server }
}

/// Creates a synchronous system whose faults explain at most `rounds` ballots of each server. Without that invariant,
/// endless elections would make the search infinite instead of violating a property.
fn synchronous(servers: Vec<Server>, scripts: Scripts, rounds: u64) -> System<Server, Atomic> {
    guarantees(servers, scripts)
        .timing(Timing::Synchronous { unit: UNIT })
        .always("only a fault causes an election")
        .processes(move |p| p.stored().all(|(_, disk)| disk.promised() / p.count() as u64 <= rounds))
}

/// A server with a lower ID has a shorter election timeout.
pub(super) fn timely(quorums: Configuration) -> System<Server, Atomic> {
    let servers = servers(quorums, 0).into_iter().zip(2..).map(|(server, election)| timed(server, 1, election));
    synchronous(servers.collect(), &[&[], &[], &[Write(1)]], 2)
        .crash_stop(Faults::at_most(1).among([0]))
        .eventually("the command gets a response")
        .history(|seen| !seen.writes.is_empty() && seen.judge.is_idle())
}

/// Two timely servers, each of which is a write quorum. Each message has one command, and one is in flight at a time.
/// `timeouts` has the number of heartbeats that each server waits for a leader.
fn limited(timeouts: [u32; 2], compacts: bool, scripts: Scripts, rounds: u64) -> System<Server, Atomic> {
    let servers = servers(decided_by_either(), 0).into_iter().zip(timeouts).map(|(server, heartbeats)| {
        let server = timed(if compacts { server.compacting(1, 0) } else { server }, 2, 2 * heartbeats);
        Server { paxos: server.paxos.max_message_bytes(40).max_inflight_bytes(1), batch: 1, ..server }
    });
    synchronous(servers.collect(), scripts, rounds)
        .eventually("both servers apply the command")
        .processes(|p| p.states().all(|(_, state)| state.machine.0.len() == 1))
}

pub(super) fn probed(compacts: bool) -> System<Server, Atomic> {
    let system = limited([3, 5], compacts, &[&[], &[Write(1)]], 1).omission(Faults::at_most(2).among([1]));
    system.sometimes("a probe detects a lost message").messages(move |messages| {
        messages.iter().any(|sent| match sent.message.body {
            Body::Gap(_) => !compacts,
            Body::Confirmed(_) => compacts,
            _ => false,
        })
    })
}

/// The second server misses the command and the heartbeats after it, and then the answer to its fetch.
pub(super) fn lost_fetch() -> System<Server, Atomic> {
    limited([3, 3], false, ONE, 3)
        .omission(Faults::at_most(4).among([1]))
        .sometimes("a fetch is repeated")
        .processes(|p| p.states().any(|(_, state)| state.arrival != Default::default()))
}

/// Creates a system on fair-loss links, with unlimited retransmissions. Such links can outlast any election timeout, so
/// a candidate starts only one ballot in each incarnation.
fn retransmitting(servers: Vec<Server>, scripts: Scripts) -> System<Server, Atomic> {
    let servers = each(servers, |server| {
        let is_candidate = server.timers.contains(&Timer::Election);
        let server = Server { campaigns_once: true, ..timed(server, 1, 1) };
        if is_candidate { server } else { Server { timers: &[Timer::Heartbeat], ..server } }
    });
    guarantees(servers, scripts)
        .timing(Timing::Synchronous { unit: UNIT })
        .network(Network::unordered().fair_loss().copies(1))
        .eventually_always("every request gets a response")
        .history(|seen| seen.judge.is_idle())
        .eventually_always("all servers apply all slots, and transfers finish")
        .processes(|p| {
            let last = p.stored().map(|(_, disk)| disk.durable.log.last().index).max();
            p.states().all(|(_, state)| Some(state.decided()) == last && state.transfers.is_empty())
        })
}

fn restarting(system: System<Server, Atomic>) -> System<Server, Atomic> {
    system.crash_recovery(1).fair_recovery()
}

pub(super) fn restarts() -> System<Server, Atomic> {
    restarting(retransmitting(servers(majorities(2), 1), &[&[], &[Write(1), Read]]))
}

pub(super) fn lossy_handover() -> System<Server, Atomic> {
    retransmitting(servers(majorities(2), 2), &[&[Write(1), Read]])
}

pub(super) fn restarts_in_a_transfer() -> System<Server, Atomic> {
    let servers = each(recovery::diverged(1), |server| server.oversized().compacting(2, 0));
    restarting(retransmitting(servers, &[]))
}

/// Only server 1 starts a ballot, so that server 0 receives its snapshots as a follower.
pub(super) fn lossy_transfer() -> System<Server, Atomic> {
    let mut servers = each(recovery::diverged(2), |server| server.compacting(2, 0));
    servers[0].timers = &[];
    retransmitting(servers, ONE)
}

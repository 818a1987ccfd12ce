//! Systems that restart from the disks that earlier ballots have left.
//!
//! A new leader must choose between votes only from the third ballot on, and a search from empty disks does not get
//! there with three servers. Each function says which run leaves its disks.

use super::server::{Disk, Server, each, servers};
use super::{decided_by_the_second, guarantees, majorities, safe, settles};
use stateright::actor::Id;
use synod::consensus::multi_paxos::{Role, Span, Votes};
use synod::consensus::replicated_log::{Entry, Operation, Payload, Proposal, Turn};
use synod::consistency::Operation::Write;
use synod::quorum::ProcessSet;
use synod::system::{Faults, Limit, Network, System};
use synod_models_common::register::{Atomic, Value};
use synod_testkit::live::any_network;

/// Returns the disk of a server that has promised `promised` in its first incarnation.
///
/// `spans` has the ballot and the last slot of its votes. A command's digits are its proposer, counted from 1, and its
/// sequence number: 21 is the first proposal of server 1.
fn disk(promised: u64, commands: &[Value], decided: u64, spans: &[(u64, u64)]) -> Disk {
    let entry = |command: &Value| {
        let (process, serial) = (Id::from(usize::from(command / 10 - 1)), u64::from(command % 10));
        let (turn, operation) = (Turn { incarnation: 1, serial }, Operation::Apply(Some(*command)));
        Entry { term: 1, payload: Payload::Command(Proposal { process, turn, operation }) }
    };
    let spans = spans.iter().map(|&(ballot, last)| Span { ballot, last });
    let mut disk = Disk { votes: Votes::from((decided, spans.collect())), ..Disk::default() };
    (disk.durable.incarnation, disk.durable.ballot.term) = (1, promised);
    disk.durable.log.append(commands.iter().map(entry).collect());
    disk
}

fn from_disks<const N: usize>(servers: Vec<Server>, disks: [Disk; N]) -> Vec<Server> {
    servers.into_iter().zip(disks).map(|(server, disk)| Server { disk, ..server }).collect()
}

fn without_the_third(server: Server) -> Server {
    Server { unreachable: ProcessSet::from_bits(0b100), ..server }
}

fn recovering(system: System<Server, Atomic>) -> System<Server, Atomic> {
    system.sometimes("a higher ballot preempts a recovering leader").processes(|p| {
        let highest = p.stored().map(|(_, disk)| disk.promised()).max();
        p.states().any(|(_, it)| matches!(it.role, Role::Recovering(_)) && Some(it.acceptor.promised()) < highest)
    })
}

/// `server` must be one that starts without some of the `commands`.
fn applying(system: System<Server, Atomic>, server: usize, commands: &'static [Value]) -> System<Server, Atomic> {
    system
        .sometimes("a server applies the recovered commands")
        .processes(move |p| p.get(Id::from(server)).state().is_some_and(|state| state.machine.0 == commands))
}

/// Server 1 alone has voted for three commands in ballot 4. In ballot 6 the others have chosen two of server 0, but
/// neither knows. In ballot 7, server 1 has fetched the first of these.
///
/// The highest vote for slot 1 is thus at server 1, for slot 2 at server 0, and for slot 3 at server 1 again. That last
/// command must be skipped, because its predecessors are lost.
pub(super) fn conflicting_votes() -> System<Server, Atomic> {
    let disks = [
        disk(6, &[11, 12], 0, &[(6, 2)]),
        disk(7, &[11, 22, 23], 0, &[(7, 1), (4, 3)]),
        disk(7, &[11, 12], 0, &[(6, 2)]),
    ];
    let servers = each(from_disks(servers(majorities(3), 2), disks), without_the_third);
    applying(recovering(safe(servers, &[&[], &[Write(1)]])), 1, &[11, 12, 1]).network(any_network())
}

/// Server 0 alone has voted for three commands in ballot 3. In ballot 4 the others have chosen two of server 1, but
/// neither knows. Server 0 must fetch them in two messages.
fn fetching_twice() -> System<Server, Atomic> {
    let chosen = || disk(4, &[21, 22], 0, &[(4, 2)]);
    let disks = [disk(3, &[11, 12, 13], 0, &[(3, 3)]), chosen(), chosen()];
    let servers = each(from_disks(servers(majorities(3), 1), disks), |server| without_the_third(server.one_by_one()));
    let system = guarantees(each(servers, |server| Server { campaigns_once: true, ..server }), &[]);
    applying(system, 0, &[21, 22])
}

pub(super) fn duplicated_fetch() -> System<Server, Atomic> {
    fetching_twice().network(any_network())
}

pub(super) fn interrupted_recovery() -> System<Server, Atomic> {
    fetching_twice().network(Network::fifo().loss(Limit::Unlimited)).crash_recovery(Faults::at_most(1).among([0, 1]))
}

/// Server 0 has led ballot 2 and voted for three commands, which server 1 has not received. Server 1 has decided two
/// others in ballot 3.
pub(super) fn diverged(candidates: usize) -> Vec<Server> {
    let disks = [disk(2, &[11, 12, 13], 0, &[(2, 3)]), disk(3, &[21, 22], 2, &[])];
    from_disks(servers(decided_by_the_second(), candidates), disks)
}

/// Server 0 learns how many slots are decided before it has their values, as a follower or as a candidate.
pub(super) fn stale_votes() -> System<Server, Atomic> {
    let system = safe(each(diverged(2), Server::one_by_one), &[&[Write(1)]]).network(Network::unordered());
    applying(recovering(system), 0, &[21, 22, 1])
}

/// A snapshot replaces the first two votes of server 0, which must keep the third. The transfer may be overtaken by a
/// newer snapshot or a higher ballot.
pub(super) fn stale_votes_and_snapshots() -> System<Server, Atomic> {
    let servers = each(diverged(2), |server| server.compacting(1, 0));
    applying(recovering(safe(servers, &[&[], &[Write(1)]])), 0, &[21, 22, 1]).network(any_network())
}

/// Server 0 has decided four commands in ballot 3, with server 1. Server 2 has missed them.
pub(super) fn backlog() -> System<Server, Atomic> {
    let commands = [11, 12, 13, 14];
    let disks = [disk(3, &commands, 4, &[]), disk(3, &commands, 3, &[(3, 4)]), disk(3, &[], 0, &[])];
    let servers = each(from_disks(servers(majorities(3), 1), disks), Server::oversized);
    settles(safe(servers, &[&[], &[], &[Write(1)]])).sometimes("two commands are in flight to a follower").processes(
        |p| {
            p.states().any(|(_, state)| match &state.role {
                Role::Leader(leader) => (leader.followers[2].voted, leader.followers[2].sent) == (1, 3),
                _ => false,
            })
        },
    )
}

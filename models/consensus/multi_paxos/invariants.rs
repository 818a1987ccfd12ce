//! The invariants of every system of Multi-Paxos.
//!
//! Servers diverge only after several ballots, which few systems can afford. Most invariants are therefore about the
//! internal state, and are violated by the step that prepares a divergence.

use super::server::{Disk, Server};
use stateright::actor::Id;
use synod::consensus::multi_paxos::{Body, Role, State, Timer, Votes};
use synod::consensus::replicated_log::compaction::restore;
use synod::consensus::replicated_log::operations::carry_out;
use synod::consensus::replicated_log::{Clients, Payload, Sessions};
use synod::consistency::{HistoryChecker, Operation};
use synod::quorum::{Configuration, ProcessSet, Quorums};
use synod::system::{EnvelopeOf, Process, Processes, System};
use synod_models_common::register::journal::Journal;
use synod_models_common::register::runs::Scripts;
use synod_models_common::register::{Atomic, Value};

type Servers<'a> = Processes<'a, Server>;

/// Adds all invariants to a system of `servers`.
pub(super) fn invariants(system: System<Server, Atomic>, servers: &[Server]) -> System<Server, Atomic> {
    let (quorums, batch) = (servers[0].quorums.clone(), servers[0].batch);
    let with_quorums = |test: fn(Servers<'_>, &Configuration) -> bool| {
        let quorums = quorums.clone();
        move |p: Servers<'_>| test(p, &quorums)
    };
    let with_servers = |test: fn(Servers<'_>, &[Server]) -> bool| {
        let servers = servers.to_vec();
        move |p: Servers<'_>| test(p, &servers)
    };
    system
        .always("state machine safety, and no duplicate commands")
        .processes(machines_agree)
        .always("no message's ballot exceeds its sender's saved promise")
        .each_message(|sent, sender| saved(sender).promised() >= sent.message.ballot)
        .always("every read quorum has the decided values")
        .processes(with_quorums(is_recoverable))
        .durable(|state, saved| saved.is_some_and(|saved| is_saved(state, saved)))
        .always("an acceptor's votes match its log")
        .each_process(|_, server| server.state().is_none_or(|state| is_well_formed(&state.acceptor)))
        .always("a ballot has one value for each slot")
        .processes(ballots_have_one_value)
        .always("later ballots keep a chosen value")
        .processes(with_servers(chosen_values_are_kept))
        .always("a vote is replaced only by a higher one")
        .processes(with_servers(initial_votes_are_kept))
        .always("a server leads only its own ballot, with a read quorum")
        .processes(with_quorums(roles_are_justified))
        .always("a leader's view of its followers is accurate")
        .processes(|p| p.states().all(|(_, state)| beliefs_are_true(p, state)))
        .always("a message is consistent with its sender's state")
        .each_message(is_true)
        .always("a message is within the batch limit")
        .each_message(move |sent, _| commands_in(sent) <= batch)
        .always("the state machine equals a replay of the log")
        .each_process(|_, server| server.state().is_none_or(is_replay))
        .always("a request is pending only until it can be answered")
        .each_process(|id, server| server.state().is_none_or(|state| pending_requests_must_wait(id, state)))
        .always("a request without a response is pending")
        .everything(|view| {
            let is_idle = |state: &State<Journal>| state.proposals.is_empty() && state.reads.is_empty();
            view.history.judge.is_idle() == view.processes.states().all(|(_, state)| is_idle(state))
        })
        .always("every server but the leader has an election timer")
        .processes(with_servers(timers_are_set))
}

/// Adds the invariant that the writes of each script are applied in its order.
pub(super) fn in_order(system: System<Server, Atomic>, scripts: Scripts) -> System<Server, Atomic> {
    let follows = |journal: &[Value], script: &[Operation<Value>]| {
        let place = |value: &Value| script.iter().position(|operation| *operation == Operation::Write(*value));
        journal.iter().filter_map(place).is_sorted()
    };
    system
        .always("a server's commands are applied in order")
        .processes(move |p| p.states().all(|(_, state)| scripts.iter().all(|script| follows(&state.machine.0, script))))
}

fn saved(server: &Process<Server>) -> &Disk {
    server.storage.as_ref().expect("a server saves its incarnation when it starts")
}

/// Returns each server's acceptor, with the decisions that it has not saved yet.
fn acceptors(servers: Servers<'_>) -> Vec<&Disk> {
    servers.iter().map(|(_, server)| server.state().map_or_else(|| saved(server), |up| &up.acceptor)).collect()
}

/// Returns the ballot of the vote for a slot, which is `u64::MAX` for a decided slot.
fn ballot_at(votes: &Votes, slot: u64) -> Option<u64> {
    votes.span_of(slot).map(|span| span.ballot)
}

/// Returns whether a server has decided every slot up to `slot`, or voted for it in `ballot` or a later one.
fn has_reached(disk: &Disk, ballot: u64, slot: u64) -> bool {
    ballot_at(&disk.votes, slot) >= Some(ballot)
}

/// A value that a snapshot has replaced cannot be compared.
fn agree(one: &Disk, other: &Disk, slot: u64) -> bool {
    one.durable.log.get(slot).zip(other.durable.log.get(slot)).is_none_or(|(one, other)| one == other)
}

fn slots(disk: &Disk) -> impl Iterator<Item = u64> + use<> {
    1..=disk.durable.log.last().index
}

fn machines_agree(servers: Servers<'_>) -> bool {
    let states = || servers.states().map(|(_, state)| state);
    states().all(|state| {
        let journal = &state.machine.0;
        let is_extended_by = |other: &State<Journal>| match other.decided() == state.decided() {
            true => {
                (&other.machine, &other.clients, &other.applied) == (&state.machine, &state.clients, &state.applied)
            }
            false => other.machine.0.starts_with(journal),
        };
        states().filter(|other| other.decided() >= state.decided()).all(is_extended_by)
            && (0..journal.len()).all(|place| !journal[..place].contains(&journal[place]))
    })
}

/// Returns whether the highest saved vote of each read quorum has the value of each decided slot, so that any further
/// ballot would keep it.
fn is_recoverable(servers: Servers<'_>, quorums: &Configuration) -> bool {
    let sets = (0..=ProcessSet::all(servers.count()).bits()).map(ProcessSet::from_bits);
    sets.filter(|set| quorums.is_read_quorum(*set)).all(|quorum| {
        servers.states().all(|(_, state)| {
            (1..=state.decided()).all(|slot| {
                let members = quorum.iter().map(|id| saved(servers.get(id)));
                let votes = members.filter_map(|disk| Some((ballot_at(&disk.votes, slot)?, disk)));
                votes.max_by_key(|(ballot, _)| *ballot).is_some_and(|(_, disk)| agree(disk, &state.acceptor, slot))
            })
        })
    })
}

/// Only decisions may be unsaved, because they can be learned again.
fn is_saved(state: &State<Journal>, saved: &Disk) -> bool {
    let mut with_decisions = saved.clone();
    with_decisions.votes.decide(state.decided());
    saved.votes.decided <= state.decided() && with_decisions == state.acceptor && is_well_formed(saved)
}

/// The snapshot covers the compacted slots and only decided ones, and each slot of the log is decided or has a vote.
fn is_well_formed(disk: &Disk) -> bool {
    let (log, votes) = (&disk.durable.log, &disk.votes);
    let snapshot = disk.durable.snapshot.as_ref().map_or(0, |snapshot| snapshot.header.last.index);
    let before_all = (disk.promised() + 1, votes.decided);
    let last = votes.spans().try_fold(before_all, |(ballot, last), span| {
        (span.ballot < ballot && span.last > last).then_some((span.ballot, span.last))
    });
    (log.base().index..=votes.decided).contains(&snapshot) && last.is_some_and(|(_, last)| last == log.last().index)
}

fn ballots_have_one_value(servers: Servers<'_>) -> bool {
    let all = acceptors(servers);
    let pairs = all.iter().enumerate().flat_map(|(place, one)| all[..place].iter().map(move |other| (one, other)));
    pairs.into_iter().all(|(one, other)| {
        slots(one).all(|slot| ballot_at(&one.votes, slot) != ballot_at(&other.votes, slot) || agree(one, other, slot))
    })
}

/// A value is chosen once a write quorum has voted for it in one ballot, even if no server knows. The leaders and votes
/// of later ballots must have it. The initial disks count too, since a later vote erases the earlier one.
fn chosen_values_are_kept(servers: Servers<'_>, initial: &[Server]) -> bool {
    let (now, quorums) = (acceptors(servers), &initial[0].quorums);
    let leaders = || servers.states().filter(|(_, state)| matches!(state.role, Role::Leader(_)));
    let is_kept = |witness: &Disk, slot: u64, since: u64| {
        now.iter().all(|disk| !has_reached(disk, since, slot) || agree(disk, witness, slot))
            && leaders().all(|(_, leader)| leader.acceptor.promised() < since || leader.acceptor.reached() >= slot)
    };
    let are_kept = |disks: &[&Disk]| {
        disks.iter().all(|witness| {
            slots(witness).all(|slot| match ballot_at(&witness.votes, slot) {
                Some(u64::MAX) => is_kept(witness, slot, witness.promised()),
                Some(ballot) => {
                    let voters = (0..disks.len()).filter(|id| ballot_at(&disks[*id].votes, slot) == Some(ballot));
                    !quorums.is_write_quorum(voters.map(Id::from).collect()) || is_kept(witness, slot, ballot)
                }
                None => false,
            })
        })
    };
    are_kept(&now) && are_kept(&Vec::from_iter(initial.iter().map(|server| &server.disk)))
}

fn initial_votes_are_kept(servers: Servers<'_>, initial: &[Server]) -> bool {
    servers.stored().zip(initial).all(|((_, now), Server { disk, .. })| {
        let is_kept = |slot| match (ballot_at(&disk.votes, slot), ballot_at(&now.votes, slot)) {
            (before, after) if before == after => agree(disk, now, slot),
            (before, after) => before < after,
        };
        now.promised() >= disk.promised() && slots(disk).all(is_kept)
    })
}

fn roles_are_justified(servers: Servers<'_>, quorums: &Configuration) -> bool {
    servers.states().all(|(id, state)| {
        let ballot = state.acceptor.promised();
        let owner = Id::from(ballot as usize % servers.count());
        let promisers = servers.stored().filter(|(_, disk)| disk.promised() >= ballot).map(|(id, _)| id);
        let has_quorum = id == owner && quorums.is_read_quorum(promisers.collect());
        // Until the ballot's owner leads, it may need a snapshot from a follower.
        let receivers_are = |expected: Option<Id>| state.transfers.keys().all(|to| Some(*to) == expected);
        match (&state.role, state.leader) {
            (Role::Follower, None) => receivers_are(Some(owner)),
            (Role::Follower, Some(leader)) => leader == owner && leader != id && receivers_are(None),
            (Role::Candidate(_), leader) => id == owner && leader.is_none() && receivers_are(None),
            (Role::Recovering(_), leader) => has_quorum && leader.is_none() && receivers_are(None),
            (Role::Leader(_), leader) => has_quorum && leader == Some(id),
        }
    })
}

fn beliefs_are_true(servers: Servers<'_>, state: &State<Journal>) -> bool {
    let (ballot, reached) = (state.acceptor.promised(), state.acceptor.reached());
    match &state.role {
        Role::Follower => true,
        Role::Candidate(promises) | Role::Recovering(promises) => {
            promises.iter().all(|(id, votes)| is_promise_of(saved(servers.get(*id)), ballot, votes))
        }
        Role::Leader(leader) => {
            let mut followers = servers.stored().zip(&leader.followers);
            followers.all(|((_, disk), it)| has_reached(disk, ballot, it.voted) && it.voted.max(it.sent) <= reached)
                && leader.rounds.confirmed().iter().all(|id| saved(servers.get(id)).promised() >= ballot)
                && leader.recovered <= reached
                && reached == state.acceptor.durable.log.last().index
        }
    }
}

/// Returns whether a server has promised `ballot`, and `reported` has its votes in lower ballots and invents none.
fn is_promise_of(disk: &Disk, ballot: u64, reported: &Votes) -> bool {
    let is_reported = |slot| match (ballot_at(&disk.votes, slot), ballot_at(reported, slot)) {
        (actual, reported) if actual < Some(ballot) => actual == reported,
        (actual, reported) => actual >= reported,
    };
    disk.promised() >= ballot && (1..=disk.durable.log.last().index + 1).all(is_reported)
}

fn is_true(sent: &EnvelopeOf<Server>, sender: &Process<Server>) -> bool {
    let (ballot, disk) = (sent.message.ballot, saved(sender));
    match &sent.message.body {
        Body::Promise(votes) => is_promise_of(disk, ballot, votes),
        Body::Accepted(reached) | Body::Gap(reached) => has_reached(disk, ballot, *reached),
        Body::Accept { after, entries, decided } => {
            let leader = sender.state().filter(|state| state.leader == Some(sent.from));
            let leader = leader.filter(|_| disk.promised() == ballot);
            let is_own_vote = |(slot, entry)| {
                ballot_at(&disk.votes, slot) != Some(ballot) || disk.durable.log.get(slot) == Some(entry)
            };
            has_reached(disk, ballot, after + entries.len() as u64)
                && (after + 1..).zip(entries.iter()).all(is_own_vote)
                && leader.is_none_or(|leader| leader.decided() >= *decided)
        }
        _ => true,
    }
}

fn commands_in(sent: &EnvelopeOf<Server>) -> usize {
    match &sent.message.body {
        Body::Accept { entries, .. } | Body::Fetched(_, entries) => entries.len(),
        Body::Propose(_, operations) => operations.len(),
        _ => 0,
    }
}

/// Returns whether the volatile state is what a replay of the snapshot and the log yields.
fn is_replay(state: &State<Journal>) -> bool {
    let durable = &state.acceptor.durable;
    let (mut machine, mut clients, mut sessions, mut after) =
        (Journal::default(), Clients::default(), Sessions::default(), 0);
    if let Some(snapshot) = &durable.snapshot {
        clients = restore(&mut machine, snapshot);
        (sessions, after) = (snapshot.header.sessions.clone(), snapshot.header.last.index);
    }
    let proposal = |slot| match &durable.log.get(slot)?.payload {
        Payload::Command(proposal) => Some((slot, proposal)),
        _ => None,
    };
    for (slot, proposal) in (after + 1..=state.decided()).filter_map(proposal) {
        if sessions.admit(proposal.process, proposal.turn) {
            carry_out(&mut machine, &mut clients, slot, &proposal.operation, None);
        }
    }
    let is_applied = (&machine, &clients, &sessions) == (&state.machine, &state.clients, &state.applied);
    for (_, proposal) in (state.decided() + 1..=state.acceptor.reached()).filter_map(proposal) {
        sessions.admit(proposal.process, proposal.turn);
    }
    is_applied
        && after + state.uncompacted == state.decided()
        && !matches!(&state.role, Role::Leader(leader) if leader.sessions != sessions)
}

/// Exactly the applied proposals of this incarnation are no longer pending, and no read waits for an applied slot.
fn pending_requests_must_wait(id: Id, state: &State<Journal>) -> bool {
    let applied = state.applied.last(id).filter(|turn| turn.incarnation == state.acceptor.durable.incarnation);
    state.proposals.first() == applied.map_or(0, |turn| turn.serial) + 1
        && state.reads.clone().take(state.decided()).is_none()
}

fn timers_are_set(servers: Servers<'_>, settings: &[Server]) -> bool {
    servers.states().all(|(id, state)| {
        let server = &settings[usize::from(id)];
        server.timers.iter().all(|timer| {
            let is_set = servers.get(id).timers.get(timer).is_some();
            match (timer, &state.role) {
                (Timer::Heartbeat, _) => is_set,
                (Timer::Election, Role::Leader(_)) => !is_set || server.campaigns_once,
                (Timer::Election, _) => is_set || server.campaigns_once,
            }
        })
    })
}

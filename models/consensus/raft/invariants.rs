//! Invariants of a server's internal state. They fail in the step that goes wrong, which is often many steps, and
//! several faults, before one of the paper's [properties](super::properties) does.

use super::properties::{Member, both_have, is_quorum, servers_with};
use super::{Journal, Known, Server};
use synod::consensus::raft::compaction::restore;
use synod::consensus::raft::operations::{carry_out, weight_of_entry};
use synod::consensus::raft::{
    Ballot, Body, Configuration, DurableOf, Flow, MessageOf, Payload, Progress, Role, Sessions, StateMachine, Timer,
};
use synod::event::Data;
use synod::quorum::ProcessSet;
use synod::stateright::actor::Id;
use synod::system::{Process, Processes, System, View};

/// Adds the invariants that hold on every network.
pub fn consistent<H: Data>(system: System<Server, H>) -> System<Server, H> {
    let if_up = |holds: fn(Id, &Known) -> bool| {
        move |id, process: &Process<Server>| process.state().is_none_or(|state| holds(id, state))
    };
    let each_among = |holds: fn(Id, &Known, Processes<'_, Server>) -> bool| {
        move |p: Processes<'_, Server>| p.states().all(|(id, state)| holds(id, state, p))
    };
    system
        .durable(|state, saved| saved == Some(&state.durable))
        .always("snapshots match the applied commands")
        .each_process(if_up(snapshot_is_applied))
        .always("the volatile state follows from the log")
        .each_process(if_up(follows_from_the_log))
        .always("a server's state matches its role")
        .each_process(if_up(fits_its_role))
        .always("only the required timers are armed")
        .each_process(|_, process| has_its_timers(process))
        .always("votes are counted only if they were granted")
        .processes(each_among(votes_are_true))
        .always("votes go only to up-to-date logs")
        .processes(each_among(vote_is_deserved))
        .always("a leader's view of its followers is accurate")
        .each_pair(follower_is_known)
        .always("a ReadIndex round ends only with a quorum")
        .each_process(if_up(round_had_a_quorum))
}

/// Adds an invariant that requires a network in which every message of the current term stays.
pub fn backed_by_messages<H: Data>(system: System<Server, H>) -> System<Server, H> {
    system
        .always("confirmations and snapshot parts are from this term")
        .everything(|view| view.processes.states().all(|(id, state)| was_received(id, state, view)))
}

fn snapshot_index(state: &Known) -> u64 {
    state.durable.snapshot.as_ref().map_or(0, |snapshot| snapshot.header.last.index)
}

/// The log continues the snapshot without a gap, and the snapshot covers only applied entries.
fn snapshot_is_applied(_: Id, state: &Known) -> bool {
    let log = &state.durable.log;
    let last = state.durable.snapshot.as_ref().map(|snapshot| snapshot.header.last).unwrap_or_default();
    log.position_at(last.index) == Some(last) && last.index <= state.commit && state.commit <= log.last().index
}

/// Replays the snapshot and the log, and compares the result with what the server has computed step by step.
fn follows_from_the_log(id: Id, state: &Known) -> bool {
    let (first, snapshot) = (snapshot_index(state), state.durable.snapshot.as_ref());
    let mut machine = Journal::default();
    let mut clients = snapshot.map(|snapshot| restore(&mut machine, snapshot)).unwrap_or_default();
    let mut sessions = snapshot.map(|snapshot| snapshot.header.sessions.clone()).unwrap_or_default();
    let mut configuration = snapshot.map_or(state.configurations.at(0), |snapshot| snapshot.header.configuration);
    let (mut since, mut weight) = (first, 0);
    let mut holds =
        state.configurations.at(first) == configuration && (first < state.commit || sessions == state.applied);
    for (index, entry) in (first + 1..).zip(state.durable.log.entries(first + 1..=u64::MAX)) {
        match &entry.payload {
            Payload::Nothing => {}
            Payload::Configuration(next) => (configuration, since) = (*next, index),
            Payload::Command(proposal) => {
                holds &= sessions.admit(proposal.process, proposal.turn);
                if index <= state.commit {
                    carry_out(&mut machine, &mut clients, index, &proposal.operation, None);
                }
            }
        }
        weight += if index <= state.commit { weight_of_entry::<Journal>(&entry) } else { 0 };
        holds &=
            state.configurations.at(index) == configuration && (index != state.commit || sessions == state.applied);
    }
    holds
        && (&state.machine, &state.clients) == (&machine, &clients)
        && (state.configurations.current(), state.configurations.index().max(first)) == (configuration, since)
        // A snapshot that is being written in the background has reset the weight already.
        && (state.uncompacted == weight || state.uncompacted < weight && snapshot.is_some())
        && state.proposals.first() == last_serial(id, state, &state.applied) + 1
        && !matches!(&state.role, Role::Leader { sessions: known, .. } if *known != sessions)
}

/// Returns the number of the server's last proposal in `sessions` since it started.
fn last_serial(id: Id, state: &Known, sessions: &Sessions) -> u64 {
    sessions.last(id).filter(|turn| turn.incarnation == state.durable.incarnation).map_or(0, |turn| turn.serial)
}

/// Nothing is left over from an earlier role, and no work that the role can do is left undone.
fn fits_its_role(id: Id, state: &Known) -> bool {
    let waiting_change = state.reconfiguration.as_ref().filter(|change| change.joint.is_none());
    let does_not_lead = state.leader != Some(id) && state.transfers.is_empty() && waiting_change.is_none();
    // In `arrival`, a leader with a large state machine notes the followers that are catching up.
    let may_postpone = state.is_leader() && StateMachine::size(&state.machine) > 0;
    let campaigned = || state.durable.ballot.vote == Some(id) && (may_postpone || state.arrival == Default::default());
    let fits = match &state.role {
        Role::Follower => does_not_lead && (state.leader.is_none() || state.handover.is_none()),
        Role::PreCandidate { .. } => does_not_lead && state.leader.is_none(),
        Role::Candidate { .. } => does_not_lead && state.leader.is_none() && campaigned(),
        Role::Leader { followers, sessions, .. } => {
            let newcomers = waiting_change.map_or(ProcessSet::new(), |change| change.next.members());
            let mut others = state.configurations.current().members().union(newcomers);
            others.remove(id);
            let proposed = state.proposals.first() + state.proposals.len() as u64 - 1;
            state.leader == Some(id)
                && campaigned()
                && state.durable.log.last().term == state.term()
                && followers.ids().eq(others.iter())
                && state.transfers.keys().all(|follower| others.contains(*follower))
                && (state.handover.is_some() || last_serial(id, state, sessions) == proposed)
        }
    };
    fits && state.durable.log.last().term <= state.term()
        && (state.reads.is_empty() || state.reads.clone().take(state.commit).is_none())
}

fn has_its_timers(process: &Process<Server>) -> bool {
    let Some(state) = process.state() else { return true };
    let is_armed = |timer| process.timers.contains_key(&timer);
    let (leads, follows) = (state.is_leader(), !state.is_leader() && state.leader.is_some());
    // The timer must be armed if there is something to retransmit, and may be while a request is pending.
    let retries = |timer, is_pending: bool, is_due: bool| {
        if is_armed(timer) { is_pending && !leads } else { !(is_due && follows) }
    };
    is_armed(Timer::Heartbeat) == leads
        && (is_armed(Timer::Election) || leads && state.handover.is_none())
        && retries(Timer::Propose, !state.proposals.is_empty(), !state.proposals.is_empty())
        && retries(Timer::Read, !state.reads.is_empty(), state.reads.unconfirmed().is_some())
}

/// A server that has entered a later term has forgotten its vote, and counts as if it had granted it.
fn votes_are_true(id: Id, state: &Known, p: Processes<'_, Server>) -> bool {
    let term = state.term();
    let voters_of = |candidate| {
        servers_with(p, |voter| voter.ballot.term > term || voter.ballot == Ballot { term, vote: Some(candidate) })
    };
    match &state.role {
        Role::Follower => state.leader.is_none_or(|leader| voters_of(leader).contains(leader)),
        Role::PreCandidate { tally } => tally.granted().is_subset(servers_with(p, |voter| voter.ballot.term >= term)),
        Role::Candidate { tally } => tally.granted().is_subset(voters_of(id)),
        Role::Leader { .. } => elected_in(state).is_none_or(|configuration| is_quorum(configuration, voters_of(id))),
    }
}

/// Returns the configuration that a leader had at its election, unless a snapshot has replaced it.
fn elected_in(state: &Known) -> Option<Configuration> {
    let log = &state.durable.log;
    let last = log.base().index + log.iter().take_while(|entry| entry.term < state.term()).count() as u64;
    (snapshot_index(state) <= last && log.base().term < state.term()).then(|| state.configurations.at(last))
}

/// Until a term has a leader, the logs of a candidate and its voters are as they were at the vote.
fn vote_is_deserved(id: Id, state: &Known, p: Processes<'_, Server>) -> bool {
    let Role::Candidate { .. } = state.role else { return true };
    let (ballot, last) = (Ballot { term: state.term(), vote: Some(id) }, state.durable.log.last());
    // Positions are compared field by field, because the algorithm relies on their order.
    let is_ahead =
        |voter: &DurableOf<Journal>| (voter.log.last().term, voter.log.last().index) > (last.term, last.index);
    p.stored().any(|(_, durable)| durable.log.last().term >= ballot.term)
        || p.stored().all(|(_, voter)| voter.ballot != ballot || !is_ahead(voter))
}

/// Every server that the leader has heard from has entered its term, and has stored the entries that it acknowledged.
fn follower_is_known((_, leader): Member<'_>, (id, follower): Member<'_>) -> bool {
    let Some(state @ Known { role: Role::Leader { followers, heard, rounds, .. }, .. }) = leader.state() else {
        return true;
    };
    let (term, log) = (state.term(), &state.durable.log);
    let has_matched = |matched| {
        follower.storage.as_ref().is_some_and(|stored| {
            stored.ballot.term > term || stored.ballot.term == term && both_have(&stored.log, log, matched)
        })
    };
    let is_true = |Progress { matched, next, flow }: &Progress| {
        let in_order = match flow {
            Flow::Probe { .. } => true,
            Flow::Replicate { in_flight } => {
                [matched].into_iter().chain(in_flight).chain([next]).is_sorted_by(|a, b| a < b)
            }
            Flow::Snapshot { .. } => state.transfers.contains_key(&id),
        };
        in_order && matched < next && *next <= log.last().index + 1 && (*matched == 0 || has_matched(*matched))
    };
    let has_responded = heard.union(rounds.confirmed()).contains(id);
    followers.get(&id).is_none_or(is_true)
        && (!has_responded || follower.storage.as_ref().is_some_and(|stored| stored.ballot.term >= term))
}

/// The servers that confirmed the last round are a quorum of a configuration that the leader has used.
fn round_had_a_quorum(_: Id, state: &Known) -> bool {
    let Role::Leader { rounds, .. } = &state.role else { return true };
    let has_ended = rounds.current().is_none() && !rounds.confirmed().is_empty();
    let mut used = (0..=state.durable.log.last().index).map(|index| state.configurations.at(index));
    let may_be_forgotten = state.durable.snapshot.is_some() && state.configurations.index() > 0;
    !has_ended || may_be_forgotten || used.any(|configuration| is_quorum(configuration, rounds.confirmed()))
}

fn was_received<H>(id: Id, state: &Known, view: View<'_, Server, H>) -> bool {
    let senders = |is_it: &dyn Fn(&MessageOf<Journal>) -> bool| -> ProcessSet {
        let of_the_term = view.messages.iter().filter(|sent| sent.to == id && sent.message.term == state.term());
        of_the_term.filter(|sent| is_it(&sent.message)).map(|sent| sent.from).collect()
    };
    match &state.role {
        Role::Leader { rounds, .. } => rounds.current().is_none_or(|round| {
            let confirming = senders(&|message| message.body == Body::Confirmed { round });
            rounds.confirmed().difference(confirming).iter().all(|server| server == id)
        }),
        _ => {
            state.arrival == Default::default()
                || !senders(&|message| matches!(message.body, Body::InstallSnapshot(_))).is_empty()
        }
    }
}

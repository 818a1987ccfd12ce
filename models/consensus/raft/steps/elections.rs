//! Terms, votes, roles, and the election and heartbeat timers.

use super::{Content, Known, Step};
use synod::consensus::raft::{Body, ELECTION_TIMEOUT, HEARTBEAT_INTERVAL, Role, Tally, Timer};
use synod::stateright::actor::Id;

pub(super) fn check(step: &Step<'_>) {
    let Step { id, after, .. } = *step;
    assert_eq!(after.leader == Some(id), after.is_leader(), "exactly a leader must name itself");
    if let Role::PreCandidate { tally } | Role::Candidate { tally } = after.role {
        assert!(after.leader.is_none() && tally.granted().contains(id), "a candidate must follow only itself");
        assert!(!after.configurations.current().is_quorum(tally.granted()), "a winner must advance at once");
    }
    check_timers(step);
    check_campaign(step);
    check_votes(step);
    check_quorum(step);
    if let (Some((from, stale)), None) = (step.local.message(), step.received) {
        let is_needed = is_from_leader(&stale.body) && !may_campaign(after, id);
        let is_needed = is_needed && !matches!(stale.body, Body::Confirm { .. });
        let expected = Vec::from_iter(is_needed.then_some((from, &Body::Appended { matched: 0 })));
        assert!(step.before == after && step.sent == expected, "a stale message must at most reveal the term");
    }
}

fn is_from_leader(body: &Content) -> bool {
    matches!(body, Body::AppendEntries { .. } | Body::InstallSnapshot(_) | Body::Confirm { .. })
}

/// Returns `true` if the server is a voter in any configuration that is, or may become, the committed one.
fn may_campaign(state: &Known, id: Id) -> bool {
    (state.commit..=state.durable.log.last().index).any(|index| state.configurations.at(index).voters().contains(id))
}

fn check_timers(step: &Step<'_>) {
    let Step { local, before, after, .. } = *step;
    assert_eq!(local.is_timer_pending(&Timer::Heartbeat), after.is_leader(), "exactly a leader must send heartbeats");
    let is_due = after.is_leader() && (!before.is_leader() || step.handles(Timer::Heartbeat));
    let interval = HEARTBEAT_INTERVAL..HEARTBEAT_INTERVAL;
    assert_eq!(local.timer_set(&Timer::Heartbeat), is_due.then_some(&interval), "heartbeats must be periodic");

    let is_needed = !after.is_leader() || step.settings.check_quorum || after.handover.is_some();
    assert_eq!(local.is_timer_pending(&Timer::Election), is_needed, "the election timer must run while it is needed");
    let restarts = step.handles(Timer::Election)
        || before.is_leader() != after.is_leader()
        || (before.durable.ballot != after.durable.ballot && after.durable.ballot.vote.is_some())
        || (before.handover.is_none() && after.handover.is_some())
        || step.received.is_some_and(|(_, body)| is_from_leader(body));
    let expected = (restarts && is_needed).then_some(&ELECTION_TIMEOUT);
    assert_eq!(local.timer_set(&Timer::Election), expected, "only a sign of progress must postpone an election");
}

fn check_campaign(step: &Step<'_>) {
    let Step { id, before, after, .. } = *step;
    let (voters, last) = (after.configurations.current().voters(), after.durable.log.last());
    let others_if = |asks: bool| Vec::from_iter(voters.iter().filter(|voter| asks && *voter != id));
    let has_timed_out = step.handles(Timer::Election) && !before.is_leader();
    let polls = has_timed_out && may_campaign(before, id);
    assert_eq!(step.receivers(&|it| *it == Body::PreVote { last }), others_if(polls), "a timeout must poll the voters");
    assert!(!has_timed_out || after.leader.is_none(), "a silent leader must be forgotten");
    assert!(!polls || matches!(after.role, Role::PreCandidate { .. }), "a poll must make a pre-candidate");

    let term = step.local.message().map_or(0, |(_, message)| message.term).max(before.term());
    let has_won = |tally: Tally, voter: Id| {
        let granted = tally.granted().union([voter].into_iter().collect());
        term == before.term() && before.configurations.current().is_quorum(granted)
    };
    let (campaigns, wins) = match (step.received, &before.role) {
        (Some((from, Body::PreVoteGranted)), Role::PreCandidate { tally }) => (has_won(*tally, from), false),
        (Some((from, Body::VoteGranted)), Role::Candidate { tally }) => (false, has_won(*tally, from)),
        (Some((_, Body::TimeoutNow)), _) => (!step.was_leader && voters.contains(id), false),
        _ => (false, false),
    };
    assert_eq!(after.term(), term + u64::from(campaigns), "only a campaign must begin a term");
    let asked = step.receivers(&|it| *it == Body::RequestVote { last });
    assert_eq!(asked, others_if(campaigns), "a candidate must ask the voters");
    assert_eq!(wins, after.is_leader() && !before.is_leader(), "exactly a quorum of votes must make a leader");
    if after.term() > before.term() {
        let is_expected = if campaigns { after.durable.ballot.vote == Some(id) } else { after.role == Role::Follower };
        assert!(is_expected, "a new term must end the role of the old one");
    }
    if let (Some((from, Body::PreVoteGranted)), Role::PreCandidate { tally })
    | (Some((from, Body::VoteGranted)), Role::Candidate { tally }) = (step.received, &after.role)
    {
        assert!(tally.granted().contains(from), "a vote must be counted");
    }
}

fn check_votes(step: &Step<'_>) {
    let Step { before, after, .. } = *step;
    let (own, is_new_term) = (before.durable.log.last(), after.term() > before.term());
    match step.received {
        Some((from, Body::PreVote { last })) => {
            let grants = *last >= own && (is_new_term || before.leader.is_none());
            let expected = Vec::from_iter(grants.then_some((from, &Body::PreVoteGranted)));
            assert_eq!(step.sent, expected, "only a server without a leader must support a poll");
        }
        Some((from, Body::RequestVote { last })) => {
            let earlier = before.durable.ballot.vote.filter(|_| !is_new_term);
            let grants = *last >= own && earlier.is_none_or(|vote| vote == from);
            let expected = Vec::from_iter(grants.then_some((from, &Body::VoteGranted)));
            assert_eq!(step.sent, expected, "a free vote must go to a candidate that is up to date");
            assert_eq!(after.durable.ballot.vote, earlier.or(grants.then_some(from)), "a vote must be recorded");
            assert!(!grants || earlier.is_some() || after.role == Role::Follower, "a voter must end its own poll");
        }
        Some((from, body)) if is_from_leader(body) => {
            assert!(after.role == Role::Follower && after.leader == Some(from), "a leader's message must be followed");
        }
        _ => assert!(!is_new_term || after.leader.is_none(), "a new term must begin without a leader"),
    }
}

fn check_quorum(step: &Step<'_>) {
    let Role::Leader { heard, .. } = &step.before.role else { return };
    let (mut expected, is_enabled) = (*heard, step.settings.check_quorum);
    expected.extend(step.received.map(|(from, _)| from).filter(|_| is_enabled));
    if step.handles(Timer::Election) {
        let present = std::mem::take(&mut expected).union([step.id].into_iter().collect());
        let stays = !is_enabled || step.before.configurations.current().is_quorum(present);
        assert_eq!(step.after.is_leader(), stays, "a leader must step down exactly if it hears from no quorum");
    }
    if let Role::Leader { heard, .. } = &step.after.role {
        assert_eq!(*heard, expected, "a leader must note the servers that have responded since its last check");
    }
}

//! The rules that each step obeys, in the soak systems.

use super::Actor;
use crate::primary_log::{Private, SLOW_SENDER, check_responses, check_transfer};
use synod::broadcast::zab::{Body, Timer};
use synod::system::LocalStep;
use synod_models_common::restricted::Restricted;

type Step<'a> = LocalStep<'a, Restricted<Actor>>;

pub fn check(step: &Step<'_>, processes: usize) {
    let are_pending = step.is_timer_pending(&Timer::Heartbeat) && step.is_timer_pending(&Timer::Election);
    assert!(are_pending, "the heartbeat and election timers must always run");
    let (Some(old), new) = (step.before(), step.after()) else { return };
    let (before, after) = (Private::of(old, "role"), Private::of(new, "role"));
    let (epoch, last) = (new.durable.promised, new.durable.history.last());
    let is_new_epoch = old.durable.promised < epoch;
    let sends = |is_wanted: &dyn Fn(&Body<_>) -> bool| step.sent().filter(|(_, it)| is_wanted(&it.body)).count();
    let fetches = sends(&|body| matches!(body, Body::Fetch(_))) > 0;
    let is_current = new.durable.accepted == epoch;
    assert!(is_current || step.indications().next().is_none(), "only an accepted history may be delivered");
    check_transfer([&before, &after], is_new_epoch, fetches, step.is_timer_pending(&Timer::Transfer));

    let received = step.message().filter(|(_, message)| message.epoch >= old.durable.promised);
    let (from, body) = received.map(|(from, message)| (from, &message.body)).unzip();
    let is_same_epoch = received.is_some_and(|(_, message)| message.epoch == epoch);
    let is_from_leader = matches!(body, Some(Body::NewLeader(_) | Body::Propose { .. } | Body::Ping { .. }));
    assert!(!is_from_leader || is_same_epoch, "a follower must promise the epoch of its leader");
    let has_advanced = matches!(body, Some(Body::History(_))) && before.transfer != after.transfer;
    let restarts = step.timer_set(&Timer::Election).is_some();
    if is_from_leader || has_advanced || is_new_epoch || step.timeout() == Some(&Timer::Election) {
        assert!(restarts, "a leader's message, a new epoch and a transfer's progress must postpone the election");
    } else {
        let responder = from.filter(|_| matches!(body, Some(Body::Ack(_) | Body::Fetch(_))));
        check_responses([&before, &after], responder, processes, restarts);
    }
    if matches!(body, Some(Body::History(_))) && after.transfer.is_some() {
        assert!(step.timer_set(&Timer::Transfer).is_some(), "a piece must postpone the retransmission of its request");
    }

    if after.role == "Following" && after.transfer.is_none() && (is_from_leader || has_advanced) {
        assert!(sends(&|body| *body == Body::Ack(last.index)) > 0, "a follower must acknowledge its history");
    }
    if let Some(Body::Propose { previous, entries }) = body.filter(|_| before.transfer.is_none()) {
        let has_entries = is_current && last.index >= previous.index + entries.len() as u64;
        assert!(has_entries || fetches || old.durable.history.last() > *previous, "a proposal must be kept or fetched");
    }
    if let Some(Body::Commit(index) | Body::Ping { commit: index, .. }) = body.filter(|_| is_current && is_same_epoch) {
        assert!(new.delivered() >= last.index.min(*index), "a follower must deliver what is committed");
    }
    if after.role == "Leading" {
        let sends_to_all = |is_wanted: &dyn Fn(&Body<_>) -> bool| sends(is_wanted) >= processes - 1;
        let is_new_leader = before.role != after.role;
        assert!(
            !is_new_leader || sends_to_all(&|body| *body == Body::NewLeader(last)),
            "a leader must announce itself"
        );
        let is_heartbeat = |body: &Body<_>| matches!(body, Body::Ping { .. } | Body::NewLeader(_));
        assert!(step.timeout() != Some(&Timer::Heartbeat) || sends_to_all(&is_heartbeat), "a leader must send pings");
        let has_appended = !is_new_leader && old.durable.history.last() < last;
        assert_eq!(
            has_appended,
            sends_to_all(&|body| matches!(body, Body::Propose { .. })),
            "entries must be proposed"
        );
        let commits = sends_to_all(&|body| *body == Body::Commit(new.delivered()));
        assert!(commits || old.delivered() == new.delivered(), "a commit must be announced");
        assert!(!commits || old.delivered() < new.delivered() || !before.has_leader, "a commit must be announced once");
    }
    if step.request().is_some() && before.has_leader && before.pending == 0 && after.role != "Leading" {
        assert_eq!(sends(&|body| matches!(body, Body::Request(_))), 1, "a broadcast must be forwarded at once");
    }
    if after.has_leader && !before.has_leader && after.pending > 0 && after.role != "Leading" {
        assert!(sends(&|body| matches!(body, Body::Request(_))) > 0, "a new leader must get the pending broadcasts");
    }
    if step.timeout() == Some(&Timer::Heartbeat) && after.role != "Leading" && step.process() != SLOW_SENDER.into() {
        let forwards = sends(&|body| matches!(body, Body::Request(_))) > 0;
        assert_eq!(forwards, after.has_leader && after.pending > 0, "each heartbeat must retransmit small broadcasts");
    }
    if before.transfer.is_some() && !is_new_epoch && !has_advanced && step.timeout() != Some(&Timer::Election) {
        assert_eq!(before.transfer, after.transfer, "only a piece may change a transfer");
    }
    assert!(!after.has_leader || is_current, "a leader must belong to the current epoch");

    let Some((_, message)) = step.message() else { return };
    let reports_epoch = sends(&|body| *body == Body::CurrentEpoch) > 0;
    match message.body {
        Body::Elect => {
            let is_leaderless = ["Looking", "Electing"].contains(&&*before.role);
            assert_eq!(reports_epoch, is_leaderless, "exactly a process without a leader must support an election");
        }
        Body::CurrentEpoch if before.role == "Leading" => {
            assert_eq!(is_new_epoch, message.epoch > old.durable.promised, "only a later epoch may depose a leader");
        }
        Body::CurrentEpoch => {}
        _ if received.is_some() => {}
        _ => {
            assert!(old == new, "a message of an earlier epoch must have no effect");
            assert_eq!(reports_epoch, matches!(message.body, Body::Ping { .. }), "a former leader must be notified");
        }
    }
}

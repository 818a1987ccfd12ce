//! Configurations, membership changes and leadership transfers.

use super::{Known, Step, followers, progress};
use synod::consensus::raft::{Body, Flow, Payload, Request, Timer};
use synod::quorum::ProcessSet;
use synod::stateright::actor::Id;

pub(super) fn check(step: &Step<'_>) {
    let Step { before, after, .. } = *step;
    if before.configurations != after.configurations || step.local.saved().is_some() {
        check_configurations(after);
    }
    if let Some(change) = &after.reconfiguration {
        let is_open = |joint| after.commit < joint || after.configurations.at(after.commit).is_joint();
        assert!(change.joint.is_none_or(is_open), "a change must get its response when it completes or is overtaken");
        let entry = |state: &Known| change.joint.and_then(|joint| state.durable.log.get(joint).cloned());
        let is_replaced = entry(before).zip(entry(after)).is_some_and(|(old, new)| old != new);
        let is_truncated = change.joint.is_some_and(|joint| joint > after.durable.log.last().index);
        assert!(!is_replaced && !is_truncated, "a change must be withdrawn when its entry is overwritten");
        assert!(change.joint.is_some() || after.is_leader(), "a change that has not begun must end with its leader");
    }
    check_change(step);
    check_transfer(step);
}

/// Asserts that the configurations in use are those of the snapshot and the log.
pub(super) fn check_configurations(state: &Known) {
    let (log, all) = (&state.durable.log, &state.configurations);
    let header = state.durable.snapshot.as_ref().map(|snapshot| &snapshot.header);
    let (first, mut expected) = header.map_or((0, all.at(0)), |header| (header.last.index, header.configuration));
    assert_eq!(all.at(0), expected, "the configurations before a snapshot must be discarded");
    let mut latest = None;
    for (index, entry) in (first + 1..).zip(log.entries(first + 1..=u64::MAX)) {
        if let Payload::Configuration(configuration) = entry.payload {
            (expected, latest) = (configuration, Some(index));
        }
        assert_eq!(all.at(index), expected, "a configuration must take effect at its entry");
    }
    let is_latest = latest.map_or(all.index() <= first, |index| all.index() == index);
    assert!(is_latest && all.current() == expected, "a server must use its latest configuration");
}

fn check_change(step: &Step<'_>) {
    let Step { id, before, after, settings, .. } = *step;
    let Some(all) = followers(after) else { return };
    let (current, last) = (after.configurations.current(), after.durable.log.last().index);
    let is_committed = after.configurations.index() <= after.commit;
    assert!(!is_committed || (!current.is_joint() && current.voters().contains(id)), "a change must go on at once");
    let waiting = after.reconfiguration.as_ref().filter(|change| change.joint.is_none());
    let mut members = waiting.map_or(ProcessSet::new(), |change| change.next.members()).union(current.members());
    members.remove(id);
    assert_eq!(ProcessSet::from_iter(all.ids()), members, "a leader must serve exactly the present and future members");

    let Some(change) = &after.reconfiguration else { return };
    let has_caught_up = |last: u64, newcomer: Id| {
        let Some(progress) = progress(after, newcomer) else { return newcomer == id };
        matches!(progress.flow, Flow::Replicate { .. }) && progress.matched + settings.entries >= last
    };
    let newcomers = change.next.voters().difference(before.configurations.current().voters());
    let are_ready = |last: u64| newcomers.iter().all(|newcomer| has_caught_up(last, newcomer));
    match change.joint {
        None => assert!(!are_ready(last), "a change must begin when the new voters have caught up"),
        Some(joint) if joint > before.durable.log.last().index => {
            assert!(are_ready(joint - 1), "a change must wait until the new voters have caught up");
            assert_eq!(after.configurations.index(), joint, "a change must know its entry");
        }
        Some(_) => {}
    }
}

fn check_transfer(step: &Step<'_>) {
    let Step { before, after, .. } = *step;
    let (last, urged) = (after.durable.log.last().index, step.receivers(&|body| *body == Body::TimeoutNow));
    assert!(
        after.handover.is_none() || after.is_leader() || after.leader.is_none(),
        "a new leader must end a transfer"
    );
    if let (true, false, Some((from, &Body::Appended { matched }))) =
        (step.was_leader, after.is_leader(), step.received)
    {
        let configuration = after.configurations.current();
        let index_of =
            |server| progress(before, server).map(|it| it.matched.max(if server == from { matched } else { 0 }));
        let heir = configuration.voters().iter().find(|voter| index_of(*voter) == Some(last));
        assert_eq!(urged, Vec::from_iter(heir), "a removed leader must hand over to a voter with its whole log");
        let notified =
            step.receivers(&|body| matches!(body, Body::AppendEntries { commit, .. } if *commit == after.commit));
        let mut reachable =
            configuration.members().iter().filter(|it| index_of(*it) >= Some(after.durable.log.base().index));
        return assert!(
            reachable.all(|member| notified.contains(&member)),
            "a removed leader must announce the commit"
        );
    }
    let is_due = |to: &Id| {
        step.handles(Timer::Heartbeat)
            || before.handover.is_none()
            || matches!(step.received, Some((from, Body::Appended { .. })) if from == *to)
    };
    let target = after.handover.as_ref().map(|handover| handover.to).filter(is_due);
    let target = target.filter(|to| progress(after, *to).is_some_and(|progress| progress.matched == last));
    assert_eq!(urged, Vec::from_iter(target), "exactly a target with the whole log must be told to campaign");
    if step.handles(Timer::Election) && before.is_leader() {
        assert!(after.handover.is_none(), "a transfer must end after an election timeout");
    }
    if let (Some(Request::Transfer { to, .. }), None, Some(_)) =
        (step.local.request(), &before.handover, &after.handover)
    {
        assert!(
            *to != step.id && after.configurations.current().voters().contains(*to),
            "a target must be another voter"
        );
    }
}

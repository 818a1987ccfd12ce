//! The responses to membership changes and transfers, and all refusals.

use super::{Known, Step, WINDOW};
use synod::consensus::raft::{Body, Configuration, Indication, Payload, Refusal, Request};

pub(super) fn check(step: &Step<'_>) {
    for response in step.local.indications() {
        assert!(is_true(step, response), "the response {response:?} must be true");
    }
    let Some(request) = step.local.request() else { return };
    let Step { before, after, .. } = *step;
    let is_refusal =
        |it: &Indication<usize>| matches!(it, Indication::Refused { number, .. } if *number == request.number());
    let is_possible = match request {
        Request::Reconfigure { configuration, .. } => {
            before.is_leader() && before.configurations.index() <= before.commit && !configuration.is_joint()
        }
        Request::Transfer { to, .. } => {
            before.is_leader() && before.handover.is_none() && before.configurations.current().voters().contains(*to)
        }
        Request::ProposeAll { commands, .. } if commands.is_empty() => true,
        _ => before.leader.is_some(),
    };
    let is_refused = step.local.indications().any(is_refusal);
    assert!(is_possible || is_refused, "a request that cannot be served must be refused");
    assert!(!is_refused || (before == after && step.sent.is_empty()), "a refused request must have no effect");
    if let (Request::Reconfigure { configuration, .. }, false) = (request, is_refused) {
        let is_change = *configuration != before.configurations.current();
        assert_eq!(after.reconfiguration.is_some(), is_change, "only a different configuration must take time");
    }
}

fn is_true(step: &Step<'_>, response: &Indication<usize>) -> bool {
    let (before, after, number) = (step.before, step.after, response.number());
    let request = step.local.request().filter(|request| request.number() == number);
    let change = before.reconfiguration.as_ref().filter(|change| change.number == number);
    let configuration = match request {
        Some(Request::Reconfigure { configuration, .. }) => Some(*configuration),
        _ => change.map(|change| change.next),
    };
    let successor = match request {
        Some(Request::Transfer { to, .. }) => Some(*to),
        _ => before.handover.as_ref().filter(|handover| handover.number == number).map(|handover| handover.to),
    };
    let current = before.configurations.current();
    let reason = match response {
        Indication::Reconfigured { .. } => return configuration.is_some_and(|it| commits(step, it)),
        Indication::Transferred { .. } => return successor.is_some() && after.leader == successor,
        Indication::Refused { reason, .. } => reason,
        _ => return configuration.is_none() && successor.is_none(),
    };
    match *reason {
        Refusal::NoLeader => before.leader.is_none(),
        Refusal::NotLeader { leader } => before.leader == Some(leader) && leader != step.id,
        Refusal::Full => match step.local.request() {
            Some(Request::Read { .. }) => before.reads.len() == WINDOW,
            Some(Request::ProposeAll { commands, .. }) => before.proposals.len() + commands.len() > WINDOW,
            _ => before.proposals.len() == WINDOW,
        },
        Refusal::NoVoter => successor.is_some_and(|to| !current.voters().contains(to)),
        Refusal::InVain => successor.is_some() && after.leader != successor,
        Refusal::Changing if successor.is_some() => before.handover.is_some(),
        Refusal::Changing => {
            before.configurations.index() > before.commit || configuration.is_some_and(Configuration::is_joint)
        }
        // A change whose entry is still in the log is not superseded. Only a snapshot can hide its completion.
        Refusal::Withdrawn => change.is_some_and(|change| {
            let entry = |state: &Known| state.durable.log.get(change.joint?).cloned();
            let is_snapshot = matches!(step.received, Some((_, Body::InstallSnapshot(_))));
            entry(before).is_none() || entry(after) != entry(before) || is_snapshot && change.joint < Some(after.commit)
        }),
        Refusal::Unsupported => false,
        _ => true,
    }
}

/// Returns whether `configuration` is committed at some point of the step.
fn commits(step: &Step<'_>, configuration: Configuration) -> bool {
    let (before, after, payload) = (step.before, step.after, Payload::Configuration(configuration));
    let mut committed = (before.commit + 1..=after.commit).filter_map(|index| step.applied_entry(index));
    after.configurations.at(after.commit) == configuration || committed.any(|entry| entry.payload == payload)
}

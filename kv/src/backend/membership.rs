//! Checks a membership change against the nodes that are running.

use super::Replicated;
use crate::members::{in_words, present};
use synod::consensus::replicated_log::configuration::has_majority;
use synod::quorum::ProcessSet;
use synod::stateright::actor::Id;

/// Returns the nodes that have an address.
pub fn wanted(addresses: &[String]) -> ProcessSet {
    present(addresses).into_iter().filter(|id| *id < ProcessSet::LIMIT).map(Id::from).collect()
}

/// Returns why `node` must not be removed, which would leave the nodes with these `addresses`.
pub fn objection_to_removal(
    replicated: &Replicated,
    node: usize,
    addresses: &[String],
    reachable: ProcessSet,
) -> Option<String> {
    let voters = replicated.configuration.voters();
    let remaining = voters.intersection(wanted(addresses));
    if !voters.contains(Id::from(node)) || has_majority(remaining, reachable) {
        return None;
    }
    let down: Vec<usize> = remaining.difference(reachable).iter().map(usize::from).collect();
    let (cause, remedy) = match down.len() {
        0 => ("no other node votes yet".to_string(), "start the new node"),
        1 => (format!("{} is unreachable", in_words(&down)), "start or remove it"),
        _ => (format!("{} are unreachable", in_words(&down)), "start or remove them"),
    };
    Some(format!(
        "removing node {node} would leave no majority, because {cause}: {remedy} first, or use --force (?force=true)"
    ))
}

/// Returns why `node` must not get another address, at which it is unreachable until it has been restarted there.
pub fn objection_to_move(replicated: &Replicated, node: usize, reachable: ProcessSet) -> Option<String> {
    let (configuration, mut others) = (replicated.configuration, reachable);
    others.remove(Id::from(node));
    let is_alone = configuration.voters() == ProcessSet::from_iter([Id::from(node)]);
    if is_alone || configuration.is_quorum(others) || !reachable.contains(Id::from(node)) {
        return None;
    }
    let down = Vec::from_iter(configuration.voters().difference(reachable).iter().map(usize::from));
    let down = if down.is_empty() { String::new() } else { format!(" (unreachable: {})", in_words(&down)) };
    Some(format!(
        "node {node} is running at its current address, and the cluster has no majority without it{down}: check the \
         ID, or use --force (?force=true)"
    ))
}

/// Returns whether the removal of `node` is complete, so that it may be stopped.
pub fn is_gone(replicated: &Replicated, node: usize) -> bool {
    replicated.is_committed && !replicated.configuration.members().contains(Id::from(node))
}

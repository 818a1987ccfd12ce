//! Checks a mutex by counting. Under contention every operation overlaps another, so no short excerpt of the history
//! shows a violation, but the counts do.

use super::graph::Found;
use super::operation::{Action, History, Operation};
use super::value::Value;
use super::witness::{Anomaly, Witness};
use std::collections::{BTreeSet, HashMap};

/// Finds the first response at which the lock has two holders, or fewer than none, however the open operations end.
/// Returns `None` if there is no such response, which does not prove that the history is linearizable.
pub fn check(history: &History, group: &[usize]) -> Option<Found> {
    if !history.has_locks || history.initial != Value::Nil {
        return None;
    }
    let mut events = Vec::new();
    for index in group {
        let operation = &history.operations[*index];
        let is_acquire = is_acquire(operation)?;
        events.push((operation.called, false, is_acquire, *index));
        events.extend(operation.is_ok().then_some((operation.answered, true, is_acquire, *index)));
    }
    events.sort_unstable();
    // The operations that give the least possible number of holders, and the greatest possible number.
    let (mut acquired, mut releasing, mut most) = (Vec::new(), Vec::new(), 0);
    for (_, is_response, is_acquire, index) in events {
        match (is_response, is_acquire) {
            (false, true) => most += 1,
            (false, false) => releasing.push(index),
            (true, true) => acquired.push(index),
            (true, false) => most -= 1,
        }
        if acquired.len() > releasing.len() + 1 {
            let holders = unreleased(history, &acquired, &releasing);
            return Some(Found::Violation(Witness::new(Some(Anomaly::DoubleAcquire), holders)));
        }
        if most < 0 {
            return Some(Found::Violation(Witness::new(Some(Anomaly::ExcessRelease), [index])));
        }
    }
    None
}

/// Returns `None` if the operation is neither an acquire nor a release.
fn is_acquire(operation: &Operation) -> Option<bool> {
    let [access] = &operation.accesses[..] else { return None };
    let (Action::Swap(old, new) | Action::TrySwap(old, new)) = &access.action else { return None };
    ((*old == Value::Nil) != (*new == Value::Nil)).then_some(*old == Value::Nil)
}

/// Returns the acquires that are left if each release cancels one: its own client's if possible, or else the oldest.
fn unreleased(history: &History, acquired: &[usize], releasing: &[usize]) -> Vec<usize> {
    let mut own: HashMap<u32, BTreeSet<usize>> = HashMap::new();
    for acquire in acquired {
        own.entry(history.operations[*acquire].client).or_default().insert(*acquire);
    }
    let mut foreign = 0;
    for release in releasing {
        let acquires = own.entry(history.operations[*release].client).or_default();
        match acquires.range(..release).next_back().copied() {
            Some(acquire) => _ = acquires.remove(&acquire),
            None => foreign += 1,
        }
    }
    let is_left = |acquire: &usize| own[&history.operations[*acquire].client].contains(acquire);
    acquired.iter().copied().filter(is_left).skip(foreign).collect()
}

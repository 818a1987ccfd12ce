//! The state machine alone.

use super::*;
use crate::consensus::replicated_log::StateMachine;
use crate::size;
use std::collections::BTreeSet;
use std::sync::Arc;

fn machine() -> Machine<Archive> {
    Machine::new(Arc::new(Archive::default()), Id::from(0))
}

/// Later versions must read these bytes.
#[test]
fn the_format_of_snapshots_is_stable() {
    let mut machine = machine();
    machine.apply(&Command::Request(keep("a")));
    let state = [1, 0, 0, 1, b'a'];
    let (timers, choices, serial, steps, indications) = (0, 0, 0, 1, 1);
    let encoded = [&state[..], &[timers, choices, serial, steps, indications]].concat();
    assert_eq!(machine.snapshot(), [Bytes::from("group 1"), encoded.into()]);
}

#[test]
#[should_panic(expected = "the snapshot does not match the actor's state type (1 bytes are left over)")]
fn restoring_the_snapshot_of_another_actor_panics() {
    machine().restore(machine().snapshot().iter().chain([&Bytes::from("x")]));
}

#[test]
#[should_panic(expected = "the snapshot has an unknown format")]
fn restoring_a_snapshot_in_an_unknown_format_panics() {
    machine().restore([Bytes::from("group 2")].iter());
}

#[test]
fn a_value_counts_only_for_the_choice_that_it_answers() {
    let mut machine = machine();
    // Each of these requests takes two serial numbers, the second for its choice.
    [true, true].into_iter().for_each(|waits| machine.apply(&Command::Request(Request::Wait(waits))));
    [(2, 1), (4, 2), (4, 1)].into_iter().for_each(|(serial, byte)| machine.apply(&Command::Random(serial, byte)));
    assert_eq!(Vec::from_iter(machine.actor().values().map(|(_, value)| value[0])), [2]);
    [true, false].into_iter().for_each(|waits| machine.apply(&Command::Request(Request::Wait(waits))));
    assert!(machine.choices().is_empty());
}

/// Stored logs name timers by these serial numbers.
#[test]
fn a_timeout_counts_only_for_the_last_setting_of_its_timer() {
    let mut machine = machine();
    // Each of these requests takes two serial numbers, the first for its timer.
    [true, true].into_iter().for_each(|waits| machine.apply(&Command::Request(Request::Wait(waits))));
    let timeouts = [1, 2, 3, 3].map(|serial| {
        machine.apply(&Command::Timeout(serial, ()));
        machine.actor().len()
    });
    assert_eq!(timeouts, [0, 0, 1, 1]);
}

#[test]
fn the_state_is_measured_whenever_it_may_have_doubled_and_after_a_snapshot() {
    let (mut grown, mut restored, mut sizes) = (machine(), machine(), BTreeSet::new());
    for _ in 0..100 {
        grown.apply(&Command::Request(large()));
        sizes.insert(grown.size());
    }
    // The first measurement follows 4 values, and 100 are less than five doublings away.
    assert!((5..=6).contains(&sizes.len()), "{sizes:?}");
    restored.restore(grown.snapshot().iter());
    assert_eq!(restored.size() >> 20, 6);
}

#[test]
fn equality_and_size_follow_the_state() {
    let mut changed = machine();
    changed.apply(&Command::Request(large()));
    assert!(changed != machine() && changed == changed.clone() && size::of(&changed) > 64 << 10);
}

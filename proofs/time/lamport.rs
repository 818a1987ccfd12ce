//! Lamport clocks: causes have smaller times, and timestamps order all events totally.
//!
//! Each law takes the function under test as a parameter, so that `lamport/mutants.rs` can apply it to mutants.

use super::any_run;
use crate::choices::any_within;
use synod::stateright::actor::Id;
use synod::time::lamport::{Timestamp, receive, tick};

#[cfg(all(test, not(kani)))]
mod mutants;

const PROCESSES: usize = 3;
/// How many events a run has.
const RUN: usize = 5;

/// In any run, a cause has a smaller time than its effect, and no two events have the same timestamp.
fn causes_have_smaller_times(tick: fn(u64) -> u64, receive: fn(u64, u64) -> u64) {
    let mut clocks = [0; PROCESSES];
    let (mut stamps, mut events) = ([(0, 0); RUN], 0);
    let run = any_run(PROCESSES, RUN, |process, sent| {
        let clock = &mut clocks[process];
        *clock = sent.map_or_else(|| tick(*clock), |sent| receive(*clock, stamps[sent].0));
        stamps[events] = (*clock, process);
        events += 1;
    });
    for one in 0..RUN {
        for other in 0..RUN {
            let is_before = run.happened_before(one, other);
            assert!(!is_before || stamps[one].0 < stamps[other].0, "a cause has no smaller time");
            assert!(one == other || stamps[one] != stamps[other], "two events have one timestamp");
        }
    }
    kani::cover!(run.happened_before(0, 1) && stamps[0].1 != stamps[1].1, "a message orders events of two processes");
}

/// Packing time and process into one number preserves the order of timestamps.
fn numbers_have_the_order_of_timestamps(number: fn(Timestamp, usize) -> u64) {
    let processes = any_within("processes", 1..=PROCESSES);
    let any = || (any_within("time", 0..=RUN) as u64, any_within("process", 0..=processes - 1));
    let (one, other) = (any(), any());
    let number = |(time, process)| number(Timestamp { time, process: Id::from(process) }, processes);
    assert_eq!(number(one).cmp(&number(other)), one.cmp(&other), "numbers are in another order");
    kani::cover!(one.0 < other.0 && one.1 > other.1, "time and process are in opposite order");
}

#[kani::proof]
#[kani::unwind(6)]
fn what_happened_before_has_the_smaller_time() {
    causes_have_smaller_times(tick, receive);
}

#[kani::proof]
#[kani::unwind(2)]
fn one_number_does_for_time_and_process() {
    numbers_have_the_order_of_timestamps(Timestamp::number);
}

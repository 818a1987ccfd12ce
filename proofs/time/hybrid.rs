//! Hybrid logical clocks: causes have smaller timestamps, and a timestamp's time is one that a physical clock has
//! shown.
//!
//! Each law takes the function under test as a parameter, so that `hybrid/mutants.rs` can apply it to mutants.

use super::any_run;
use crate::choices::any_within;
use synod::time::hybrid::{Stamp, receive, tick};

#[cfg(all(test, not(kani)))]
mod mutants;

const PROCESSES: usize = 2;
/// How many events a run has.
const RUN: usize = 4;
/// The latest time that a clock shows.
const LATEST: usize = 2;

type Tick = fn(Stamp, u64) -> Stamp;
type Receive = fn(Stamp, Stamp, u64) -> Stamp;

fn receive_any(last: Stamp, sent: Stamp, reading: u64) -> Stamp {
    receive(last, sent, reading, u64::MAX).expect("everything is tolerated")
}

/// In any run, even if physical clocks jump back, a cause has a smaller timestamp than its effect. A timestamp's time
/// is at least the local reading, and at most the largest reading at the event or at one of its causes.
fn stamps_keep_the_order_and_about_the_time(tick: Tick, receive: Receive) {
    let mut last = [Stamp::default(); PROCESSES];
    let (mut stamps, mut readings, mut events) = ([Stamp::default(); RUN], [0; RUN], 0);
    let run = any_run(PROCESSES, RUN, |process, sent| {
        let reading = any_within("reading", 0..=LATEST) as u64;
        let last = &mut last[process];
        *last = sent.map_or_else(|| tick(*last, reading), |sent| receive(*last, stamps[sent], reading));
        (stamps[events], readings[events]) = (*last, reading);
        events += 1;
    });
    for event in 0..RUN {
        let before = || (0..RUN).filter(|other| run.happened_before(*other, event));
        assert!(before().all(|cause| stamps[cause] < stamps[event]), "a cause has no smaller timestamp");
        let latest = before().map(|cause| readings[cause]).fold(readings[event], u64::max);
        assert!(stamps[event].time >= readings[event], "a timestamp is behind the clock");
        assert!(stamps[event].time <= latest, "a timestamp is ahead of all clocks");
    }
    kani::cover!(stamps[RUN - 1].time > readings[RUN - 1], "a timestamp is ahead of its own clock");
}

/// A timestamp is rejected if and only if it is ahead of the local clock by more than the tolerance.
fn the_far_future_is_refused(is_refused: fn(Stamp, u64, u64) -> bool) {
    let any = |name| any_within(name, 0..=RUN) as u64;
    let (time, reading, tolerance) = (any("stamp"), any("reading"), any("tolerance"));
    let is_too_far = time > reading + tolerance;
    assert_eq!(is_refused(Stamp { time, count: 0 }, reading, tolerance), is_too_far, "the clock skew check is wrong");
    kani::cover!(tolerance > 0 && time == reading + tolerance + 1, "a timestamp is just beyond the tolerance");
}

#[kani::proof]
#[kani::unwind(5)]
fn what_happened_before_has_the_smaller_stamp() {
    stamps_keep_the_order_and_about_the_time(tick, receive_any);
}

#[kani::proof]
#[kani::unwind(2)]
fn only_the_far_future_is_refused() {
    the_far_future_is_refused(|sent, reading, tolerance| receive(sent, sent, reading, tolerance).is_err());
}

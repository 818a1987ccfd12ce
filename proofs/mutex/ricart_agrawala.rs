//! Ricart-Agrawala: the priority of requests excludes both a double entry and a deadlock.

use crate::choices::any_within;
use synod::mutex::Place;
use synod::mutex::ricart_agrawala::defers;
use synod::time::lamport::Timestamp;

fn priority_is_a_total_order(defers: fn(Place, Timestamp, Timestamp) -> bool) {
    let [a, b, c] = [(); 3].map(|()| {
        let time = [0, 1, 2, u64::MAX][any_within("time", 0..=3)];
        Timestamp { time, process: any_within("process", 0..=2).into() }
    });
    kani::assume(a.process != b.process && b.process != c.process && c.process != a.process);
    let blocks = |own, other| defers(Place::Waiting, own, other);
    assert!(blocks(a, b) != blocks(b, a), "of two requests, both or neither are granted");
    assert!(!(blocks(a, b) && blocks(b, c) && blocks(c, a)), "three requests wait for each other");
    assert!(a.time >= b.time || blocks(a, b) && defers(Place::Inside, a, b), "a later request overtakes");
    assert!(!defers(Place::Outside, a, b), "an idle process withholds its reply");
    kani::cover!(a.time == b.time && b.time < c.time, "two requests tie, and a third is later");
}

#[kani::proof]
#[kani::unwind(5)]
fn exactly_one_of_two_requests_goes_first() {
    priority_is_a_total_order(defers);
}

#[cfg(all(test, not(kani)))]
mod mutants {
    use super::*;
    use kani::stand_in::assert_refuted;

    #[test]
    fn ties_must_be_broken() {
        assert_refuted("of two requests, both or neither are granted", || {
            priority_is_a_total_order(|place, own, other| place != Place::Outside && own.time < other.time)
        });
    }
}

//! TCP: each operation on a full sliding window leaves it full, and skips no segment.

use crate::choices::any_within;
use synod::link::tcp::Window;

fn window_stays_full(acknowledge: fn(&mut Window, u64, usize, usize) -> usize) {
    let (limit, mut queued) = (any_within("limit", 1..=4), any_within("queued", 0..=6));
    let mut window = Window::new(any_within("size", 1..=limit));
    window.base = any_within("base", 0..=2) as u64;
    let (base, sent) = (window.base, window.base + window.fill(queued).end as u64);
    let first_unsent = match any_within("event", 0..=2) {
        0 => {
            queued += 1;
            sent
        }
        1 => {
            window.go_back();
            base
        }
        _ => {
            let (next, total) = (any_within("next", 0..=9) as u64, base + queued as u64);
            let count = acknowledge(&mut window, next, queued, limit);
            assert!([window.base, base + count as u64] == [next.clamp(base, total); 2], "the window slides wrongly");
            queued -= count;
            sent.max(window.base)
        }
    };
    let new = window.fill(queued);
    assert!(window.base + new.start as u64 == first_unsent, "a segment is skipped or repeated");
    assert!(new.start <= new.end && new.end <= limit.min(queued), "too many segments are in flight");
    assert!(queued == 0 || new.end > 0, "the sender stalls");
    kani::cover!(window.base > base && new.start < new.end, "the window slides, and new segments are sent");
}

#[kani::proof]
#[kani::unwind(18)]
fn the_window_slides_without_a_gap() {
    window_stays_full(Window::acknowledge);
}

#[cfg(all(test, not(kani)))]
mod mutants {
    use super::*;
    use kani::stand_in::assert_refuted;

    #[test]
    fn slow_start_must_end_at_the_limit() {
        assert_refuted("too many segments are in flight", || {
            window_stays_full(|window, next, queued, _| window.acknowledge(next, queued, usize::MAX))
        });
    }

    #[test]
    fn an_acknowledgement_must_not_pass_the_queue() {
        assert_refuted("the window slides wrongly", || {
            window_stays_full(|window, next, _, limit| window.acknowledge(next, usize::MAX, limit))
        });
    }
}

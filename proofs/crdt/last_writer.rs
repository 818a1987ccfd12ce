//! The last-writer-wins merge of one key is a join, so the order and repetition of writes do not matter.

use crate::choices::any_within;
use synod::crdt::last_writer::Write;
use synod::time::lamport::Timestamp;

fn merge_is_a_join(replaces: fn(&Write<bool>, &Write<bool>) -> bool) {
    let [a, b, c] = &[(); 3].map(|()| {
        let time = [1, 2, u64::MAX][any_within("time", 0..=2)];
        let timestamp = Timestamp { time, process: any_within("process", 0..=2).into() };
        Write { timestamp, value: [None, Some(false), Some(true)][any_within("value", 0..=2)] }
    });
    kani::assume([(a, b), (b, c), (a, c)].iter().all(|(one, other)| one.timestamp != other.timestamp || one == other));
    let merge = |kept, new| if replaces(new, kept) { new } else { kept };
    assert!(!replaces(a, a), "a duplicate counts as a change");
    assert!(merge(a, b) == merge(b, a), "merge is not commutative");
    assert!(merge(merge(a, b), c) == merge(a, merge(b, c)), "merge is not associative");
    assert!(a.timestamp.time >= b.timestamp.time || merge(a, b) == b, "an earlier write wins");
    kani::cover!(a.timestamp.time == b.timestamp.time && a.value != b.value, "two writes conflict at one time");
}

#[kani::proof]
#[kani::unwind(5)]
fn writes_to_one_key_merge_in_any_order() {
    merge_is_a_join(Write::replaces);
}

#[cfg(all(test, not(kani)))]
mod mutants {
    use super::*;
    use kani::stand_in::assert_refuted;

    #[test]
    fn ties_must_be_broken() {
        assert_refuted("merge is not commutative", || {
            merge_is_a_join(|new, kept| new.timestamp.time > kept.timestamp.time)
        });
    }
}

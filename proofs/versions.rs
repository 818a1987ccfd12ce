//! MVCC: a reader sees the last write up to its timestamp, even after earlier versions are garbage-collected.

use crate::choices::any_within;
use synod::transaction::versions::Versions;

fn a_reader_sees_the_last_write(forget: fn(&mut Versions<usize, usize>, usize)) {
    let (mut versions, mut written) = (Versions::default(), [None; 5]);
    for value in 0..3 {
        let time = any_within("written", 0..=4);
        versions.put(time, value);
        written[time] = Some(value);
    }
    let horizon = any_within("horizon", 0..=4);
    forget(&mut versions, horizon);
    let time = any_within("read", horizon..=4);
    assert!(
        versions.at(time).map(|(_, value)| value) == written[..=time].iter().flatten().next_back(),
        "another version is seen"
    );
    kani::cover!(written[..horizon].iter().flatten().count() > 1, "a version is obsolete at the horizon");
}

#[cfg(not(kani))]
#[kani::enumerate]
fn forgetting_changes_no_later_read() {
    a_reader_sees_the_last_write(Versions::forget_before);
}

#[cfg(all(test, not(kani)))]
#[test]
fn garbage_collection_beyond_the_horizon_changes_a_read() {
    kani::stand_in::assert_refuted("another version is seen", || {
        a_reader_sees_the_last_write(|versions, time| versions.forget_before(time + 1))
    });
}

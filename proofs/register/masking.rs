//! The masking register: the value that enough of a quorum vouches for is the last write, whatever Byzantine processes
//! report.

use crate::choices::any_within;
use synod::register::masking::vouched;

/// The size of a masking quorum of nine processes, of which two are Byzantine.
const ANSWERS: usize = 7;
/// The last version that was written. Only Byzantine processes report a later one.
const LAST: usize = 2;

fn the_last_write_is_found(vouched: fn(&[usize], usize) -> Option<&usize>) {
    let liars = any_within("liars", 0..=2);
    let answers = [(); ANSWERS].map(|()| any_within("version", 0..=LAST + 1));
    kani::assume(answers.iter().filter(|version| **version > LAST).count() <= liars);
    kani::assume(answers.iter().filter(|version| **version == LAST).count() > liars);
    assert!(vouched(&answers, liars) == Some(&LAST), "a version other than the last is accepted");
    kani::cover!(liars == 2 && answers[0] > LAST && answers[1] == answers[0], "two replicas forge the same version");
}

#[kani::proof]
#[kani::unwind(8)]
fn the_vouched_version_is_the_last_write() {
    the_last_write_is_found(vouched);
}

#[cfg(all(test, not(kani)))]
#[test]
fn choosing_the_latest_or_the_most_frequent_reply_is_unsafe() {
    let wrong = "a version other than the last is accepted";
    kani::stand_in::assert_refuted(wrong, || the_last_write_is_found(|answers, _| answers.iter().max()));
    kani::stand_in::assert_refuted(wrong, || {
        the_last_write_is_found(|answers, _| {
            answers.iter().max_by_key(|one| answers.iter().filter(|other| other == one).count())
        });
    });
}

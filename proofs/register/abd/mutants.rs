//! Mutants: deliberately wrong functions, each of which violates a law.

use kani::stand_in::assert_refuted;

use super::*;
use synod::quorum::ProcessSet;

#[test]
fn the_number_alone_does_not_order_timestamps() {
    assert_refuted("two timestamps are not ordered, or both ways", || {
        timestamps_are_totally_ordered(|a, b| a.number < b.number);
    });
}

#[test]
fn the_writer_id_must_not_take_precedence_over_the_number() {
    assert_refuted("the order of timestamps is not transitive", || {
        // Compares writers first, except between the lowest and the highest number.
        timestamps_are_totally_ordered(|a, b| {
            let order = (a.writer, a.number) < (b.writer, b.number);
            if a.number.abs_diff(b.number) == 2 { (a.number, a.writer) < (b.number, b.writer) } else { order }
        });
    });
}

#[test]
fn a_new_timestamp_must_not_reuse_the_latest_number() {
    assert_refuted("a new timestamp is not later than what is known", || {
        a_new_timestamp_is_new(|latest, writer| Timestamp { number: latest.map_or(1, |known| known.number), writer });
    });
}

#[test]
fn two_writers_must_not_use_the_same_timestamp() {
    assert_refuted("two writers used the same timestamp", || {
        a_new_timestamp_is_new(|latest, _| Timestamp::after(latest, Id::from(0)));
    });
}

#[test]
fn a_process_uses_only_its_own_timestamps() {
    assert_refuted("a process used another's timestamp", || {
        a_new_timestamp_is_new(|latest, writer| Timestamp::after(latest, Id::from((usize::from(writer) + 1) % 3)));
    });
}

#[test]
fn the_last_reply_must_not_override_a_later_version() {
    assert_refuted("somebody answered with a later version", || {
        answers_come_to_the_latest_version(|answers, process, version| {
            if answers.latest != version {
                (answers.latest, answers.holders) = (None, ProcessSet::new());
            }
            answers.add(process, version);
        });
    });
}

#[test]
fn a_replica_with_an_older_version_is_not_a_holder() {
    assert_refuted("the holders are not those who answered with the latest version", || {
        answers_come_to_the_latest_version(|answers, process, version| {
            let holders = answers.holders;
            answers.add(process, version);
            answers.holders = answers.holders.union(holders);
        });
    });
}

#[test]
fn every_replica_with_the_latest_version_is_a_holder() {
    assert_refuted("the holders are not those who answered with the latest version", || {
        answers_come_to_the_latest_version(|answers, process, version| {
            let holders = answers.holders;
            answers.add(process, version);
            if holders.is_subset(answers.holders) && !holders.is_empty() {
                answers.holders = holders;
            }
        });
    });
}

#[test]
fn an_empty_reply_counts_toward_the_quorum() {
    assert_refuted("who has answered is not who is counted", || {
        answers_come_to_the_latest_version(|answers, process, version| {
            if version.is_some() {
                answers.add(process, version);
            }
        });
    });
}

#[test]
fn a_writer_must_query_a_majority_for_its_timestamp() {
    assert_refuted("a write came before what had ended", || {
        a_write_comes_after_what_has_ended(|_, writer| Timestamp::after(None, writer), Answers::add);
    });
    assert_refuted("a write came before what had ended", || {
        a_write_comes_after_what_has_ended(Timestamp::after, |answers, process, version| {
            if answers.from.is_empty() {
                answers.add(process, version);
            }
        });
    });
}

#[test]
fn a_replica_must_not_adopt_an_older_version() {
    assert_refuted("a replica went back", || {
        a_replica_keeps_the_latest(|replica, version| {
            let changed = replica.timestamp() != Some(version.timestamp);
            replica.version = Some(version);
            changed
        });
    });
}

#[test]
fn a_replica_must_adopt_a_newer_version() {
    assert_refuted("a replica missed a later version", || {
        a_replica_keeps_the_latest(|replica, version| replica.version.is_none() && replica.adopt(version));
    });
}

#[test]
fn an_equal_version_is_not_reported_as_a_change() {
    assert_refuted("a replica does not know whether it has changed", || {
        a_replica_keeps_the_latest(|replica, version| {
            let newer = Some(version.timestamp) >= replica.timestamp();
            replica.adopt(version);
            newer
        });
    });
}

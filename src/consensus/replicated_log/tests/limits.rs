use super::*;
use crate::consensus::replicated_log::limits::{Load, bytes_between, is_probe, probe};

fn limits(batch_weight: u64, batch_bytes: u64) -> Limits {
    Limits { batch_weight, batch_bytes, flight_bytes: 1000 }
}

#[test]
fn small_data_fits_into_a_packet_and_is_negligible_beside_a_batch() {
    for (batch_bytes, largest) in [(u64::MAX, 1024), (BATCH_BYTES, 1024), (51_200, 100)] {
        let limits = limits(1, batch_bytes);
        assert!(limits.is_small(largest) && !limits.is_small(largest + 1));
    }
}

#[test]
fn the_end_of_a_log_is_small_if_all_of_its_entries_together_are() {
    let limits = limits(1, 512 * 200);
    let mut log = log(6);
    assert_eq!([3, 4, 6].map(|index| limits.is_small_after(&log, index)), [false, true, true]);
    log.compact(4);
    assert!(limits.is_small_after(&log, 0), "compacted entries do not count");
    let mut no_ops = Log::<Payload<Command>>::after(Position { term: 1, index: 100 });
    no_ops.append(vec![Entry { term: 1, payload: Payload::Nothing }; 33].into());
    assert_eq!([0, 100, 101].map(|index| Limits::default().is_small_after(&no_ops, index)), [false, false, true]);
}

#[test]
fn a_sender_pipelines_after_a_message_that_was_more_than_half_full() {
    let limits = limits(1, 100);
    assert!(limits.may_pipeline(51, 0) && limits.may_pipeline(51, 999));
    assert!(!limits.may_pipeline(50, 0) && !limits.may_pipeline(100, 1000));
}

#[test]
fn a_batch_ends_at_either_limit_and_is_never_empty() {
    let commands = [command(2, 100), command(3, 200), command(1, 50)];
    let batch = |weight, bytes| {
        let batch = limits(weight, bytes).batch::<Machine>(commands.iter().map(Some));
        (batch.count, batch.bytes)
    };
    assert_eq!([1, 4, 5, 6].map(|weight| batch(weight, 1000)), [(1, 100), (1, 100), (2, 300), (3, 350)]);
    assert_eq!([1, 299, 300, 350].map(|bytes| batch(100, bytes)), [(1, 100), (1, 100), (2, 300), (3, 350)]);
}

#[test]
fn a_message_has_the_same_entries_however_they_were_appended() {
    let commands = || (1..=4).map(|weight| command(weight, 100));
    let (mut together, mut singly) = (log(2), log(2));
    together.append(entries(commands()));
    entries(commands()).iter().for_each(|entry| singly.append([entry.clone()].into()));
    for log in [together, singly] {
        for (bytes, last, count) in [(1, 6, 1), (250, 6, 2), (1000, 6, 4), (1000, 5, 3)] {
            let expected = entries(commands().take(count));
            let limits = Limits { flight_bytes: 1, ..limits(100, bytes) };
            assert_eq!(limits.entries::<Machine>(&log, 2, last), (expected, 100 * count as u64));
        }
        assert_eq!(bytes_between(&log, 2, 5), 300);
    }
}

#[test]
fn the_entries_of_one_append_are_sent_without_a_copy() {
    let (mut log, run) = (log(2), entries([command(1, 100), command(1, 100)]));
    log.append(run.clone());
    assert!(Arc::ptr_eq(&Limits::default().entries::<Machine>(&log, 2, 4).0, &run));
    assert!(Arc::ptr_eq(&log.run(3, 4), &run));
}

#[test]
fn large_messages_count_as_in_flight_until_they_are_acknowledged() {
    let (limits, mut load) = (limits(1, 51_200), Load::default());
    load.add(1, 100, &limits);
    assert!(load.is_empty());
    load.add(3, 400, &limits);
    load.add(5, 599, &limits);
    assert!(!load.is_empty() && !load.is_full(&limits));
    load.add(6, 401, &limits);
    load.release(4);
    assert!(load.is_full(&limits));
    load.release(5);
    assert!(!load.is_empty() && !load.is_full(&limits));
    load.clear();
    assert_eq!(load, Load::default());
}

#[test]
fn probes_differ_from_each_other_and_from_rounds() {
    let probes = [probe(0, false), probe(0, true), probe(1, false), probe(1, true)];
    assert!(probes.is_sorted_by(|one, next| one < next) && probes.into_iter().all(is_probe));
    assert!(!is_probe(1) && !is_probe(probes[0] - 1));
}

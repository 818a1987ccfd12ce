use super::*;
use crate::consensus::replicated_log::sending::{Retry, STALLED};
use crate::consensus::replicated_log::snapshot::{Arrival, Arrived};

/// Three parts may be in flight, and one part is small.
const LIMITS: Limits = Limits { batch_weight: u64::MAX, batch_bytes: BATCH_BYTES, flight_bytes: 3000 };

fn transfer(parts: usize) -> Transfer<Vec<u8>> {
    Transfer { snapshot: snapshot(5, parts), number: 0 }
}

/// Returns the numbers of the parts that are sent in response to each acknowledgment.
fn advance(transfer: &mut Transfer<Vec<u8>>, needed: &[u64]) -> Vec<Vec<u64>> {
    let mut sent = |number| transfer.advance(number, &LIMITS).iter().map(|part| part.number).collect();
    needed.iter().map(|number| sent(*number)).collect()
}

fn probe(transfer: &mut Transfer<Vec<u8>>) -> u64 {
    let Retry::Probe(round) = transfer.retry(&LIMITS) else { panic!("a part was repeated") };
    round
}

#[test]
fn the_window_grows_up_to_the_byte_limit_and_each_part_is_sent_once() {
    let sent = advance(&mut transfer(9), &[0, 1, 1, 2, 3, 4, 7, 8]);
    assert_eq!(sent, [vec![], vec![1], vec![], vec![2, 3], vec![4, 5], vec![6], vec![7, 8], vec![]]);
}

/// The sender and the receiver must agree on that limit, or the receiver would drop parts that have overtaken others.
#[test]
fn the_window_stops_growing_at_4096_parts() {
    let sent = Arc::new(Snapshot::new(header(Position::default()), vec![(); 14_000]));
    let limits = Limits { flight_bytes: u64::MAX, ..LIMITS };
    let mut transfer = Transfer { snapshot: sent.clone(), number: 0 };
    let mut arrival = Arrival::default();
    let mut arrived = arrival.take(transfer.part(0));
    let mut windows = Vec::new();
    while let Arrived::Needs(number) = arrived {
        let parts = transfer.advance(number, &limits);
        windows.push(parts.len());
        arrived = parts.into_iter().rev().map(|part| arrival.take(part)).last().expect("the transfer continues");
    }
    assert_eq!(windows[10..], [1_024, 2_048, 4_096, 4_096, 1_712]);
    assert_eq!(arrived, Arrived::Whole((*sent).clone()));
}

#[test]
fn parts_that_the_receiver_already_has_are_skipped() {
    assert_eq!(advance(&mut transfer(20), &[10]), [[10, 11, 12]]);
}

#[test]
fn a_reordered_acknowledgment_resends_nothing_and_a_restart_resends_everything() {
    let mut transfer = transfer(20);
    assert_eq!(advance(&mut transfer, &[4, 2, 5]), [vec![4, 5, 6], vec![], vec![7]]);
    assert_eq!(advance(&mut transfer, &[0, 1, 2]), [vec![0], vec![1], vec![2, 3]]);
}

#[test]
fn a_request_beyond_the_end_of_a_smaller_snapshot_gets_its_first_part() {
    for number in [2, 3, 9] {
        let mut large = transfer(2);
        assert_eq!(advance(&mut large, &[number]), [[0]]);
        assert!(matches!(large.retry(&LIMITS), Retry::Probe(_)), "the whole snapshot is not small");
    }
}

#[test]
fn only_a_small_remainder_is_retransmitted_without_a_probe() {
    let mut transfer = transfer(4);
    advance(&mut transfer, &[2]);
    probe(&mut transfer);
    advance(&mut transfer, &[3]);
    assert!(matches!(transfer.retry(&LIMITS), Retry::Part(part) if part.number == 3));
}

#[test]
fn the_parts_after_a_retransmitted_one_follow_when_it_is_acknowledged() {
    let mut transfer = transfer(5);
    assert_eq!(advance(&mut transfer, &[3]), [[3, 4]]);
    let round = probe(&mut transfer);
    transfer.on_echo(round);
    assert_eq!(advance(&mut transfer, &[4]), [[4]]);

    let tiny = Snapshot::new(header(Position::default()), vec![vec![]; 5]);
    let mut transfer = Transfer { snapshot: Arc::new(tiny), number: 0 };
    assert_eq!(advance(&mut transfer, &[3]), [[3, 4]]);
    assert!(matches!(transfer.retry(&LIMITS), Retry::Part(part) if part.number == 3));
    assert_eq!(advance(&mut transfer, &[4]), [[4]]);
}

#[test]
fn a_probe_response_retransmits_a_part_once_and_only_without_progress() {
    let mut transfer = transfer(9);
    let early = probe(&mut transfer);
    advance(&mut transfer, &[2]);
    assert_eq!(transfer.on_echo(early), None);
    for _ in 0..2 {
        let round = probe(&mut transfer);
        assert_eq!(transfer.on_echo(round).map(|part| part.number), Some(2));
        assert_eq!(transfer.on_echo(round), None);
    }
}

/// Returns after how many heartbeats the transfer switches to the sender's snapshot up to `base`, if it does.
fn switches_after(transfer: &mut Transfer<Vec<u8>>, base: u64, heartbeats: usize) -> Option<usize> {
    let (durable, before) = (compacted(base, 10), transfer.snapshot.clone());
    (1..=heartbeats).find(|_| {
        transfer.count_heartbeat(&durable, &LIMITS, STALLED);
        transfer.snapshot.parts().len() != before.parts().len()
    })
}

#[test]
fn a_stalled_transfer_switches_only_from_an_outdated_snapshot() {
    assert_eq!(switches_after(&mut transfer(9), 5, 200), None);
    assert_eq!(switches_after(&mut transfer(1), 6, 200), None, "the rest is small");
    let mut stuck = transfer(9);
    assert_eq!(switches_after(&mut stuck, 6, 100), None);
    advance(&mut stuck, &[0]);
    assert_eq!(switches_after(&mut stuck, 6, 100), Some(1), "a repeated acknowledgment is no progress");
    let mut slow = transfer(9);
    assert_eq!(switches_after(&mut slow, 6, 100), None);
    advance(&mut slow, &[4]);
    assert_eq!(switches_after(&mut slow, 6, 200), Some(101));
    assert_eq!((slow.number, slow.snapshot.header.last.index), (0, 6));
}

#[test]
fn a_receiver_keeps_the_parts_that_overtake_others_within_the_window() {
    let (sent, mut arrival) = (snapshot(5, 8), Arrival::default());
    let mut take = |number| arrival.take(sent.part(number).expect("it has eight parts"));
    let needed = [0, 2, 1, 3, 4, 2, 4, 6, 7].map(&mut take);
    assert_eq!(needed, [1, 1, 2, 2, 2, 4, 5, 5, 5].map(Arrived::Needs));
    assert_eq!(take(5), Arrived::Whole((*sent).clone()));
}

#[test]
fn the_early_parts_of_a_replaced_snapshot_are_dropped() {
    let (large, small, mut arrival) = (snapshot(5, 8), snapshot(7, 4), Arrival::default());
    for (snapshot, number, needed) in [(&large, 0, 1), (&large, 1, 2), (&large, 3, 2), (&small, 0, 1), (&small, 1, 2)] {
        assert_eq!(arrival.take(snapshot.part(number).expect("it has the part")), Arrived::Needs(needed));
    }
    assert_eq!(arrival.take(small.part(0).expect("it has the part")), Arrived::Needs(2), "a duplicate");
    assert_eq!(arrival.take(small.part(2).expect("it has the part")), Arrived::Needs(3));
    let shorter = snapshot(3, 3).part(2).expect("it has the part");
    assert_eq!(arrival.take(shorter), Arrived::Needs(0), "three parts of another snapshot do not complete it");
}

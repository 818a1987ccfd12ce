//! Flow control in bytes. At `max_message_bytes(40)`, an entry fills a message and is too large for a heartbeat.

use super::snapshots::{part, snapshot_of};
use super::*;

/// Two servers, and room for two entries in flight.
fn two() -> Servers {
    Servers::of(2, |server| server.max_message_bytes(40).max_inflight_bytes(60), &[None, None]).led()
}

/// Delivers the leader's messages, and returns the previous index and the number of entries of each.
fn appends(cluster: &mut Servers, to: usize) -> Vec<(u64, usize)> {
    let append = |body| match body {
        Body::AppendEntries { previous, entries, .. } => (previous.index, entries.len()),
        other => panic!("{other:?} was sent"),
    };
    cluster.deliver(0, to).into_iter().map(append).collect()
}

#[test]
fn sending_pauses_at_the_byte_limit_and_resumes_with_each_acknowledgment() {
    let mut two = two();
    two.propose_all(0, 1, &[1, 2, 3, 4, 5]);
    assert_eq!(appends(&mut two, 1), [(1, 1), (2, 1)]);
    two.in_flight.truncate(1);
    two.deliver(1, 0);
    assert_eq!(appends(&mut two, 1), [(3, 1)]);
}

#[test]
fn a_heartbeat_probes_large_entries_and_a_rejection_retransmits_them() {
    let mut two = two();
    two.propose_all(0, 1, &[1, 2, 3, 4]);
    two.lose_all();
    two.timeout(0, Timer::Heartbeat);
    assert_eq!(appends(&mut two, 1), [(3, 0)]);
    two.deliver(1, 0);
    assert_eq!(appends(&mut two, 1), [(1, 1)], "one message at a time, until the logs match");
    two.deliver(1, 0);
    assert_eq!(appends(&mut two, 1), [(2, 1), (3, 1)], "the lost messages no longer count as in flight");
}

#[test]
fn a_heartbeat_retransmits_entries_only_while_their_total_size_is_small() {
    let mut two = Servers::of(2, |server| server.max_message_bytes(512 * 70), &[None, None]).led();
    for (command, repeated) in [(1, (1, 1)), (2, (1, 2)), (3, (4, 0))] {
        two.propose(0, command.into(), command);
        two.lose_all();
        two.timeout(0, Timer::Heartbeat);
        assert_eq!(two.in_flight.len(), 1);
        let Body::AppendEntries { previous, entries, .. } = &two.in_flight[0].2.body else { panic!("no heartbeat") };
        assert_eq!((previous.index, entries.len()), repeated);
    }
}

#[test]
fn a_small_first_message_of_a_term_is_retransmitted_however_long_the_log_is() {
    let stored = crashed_log(1, &[1; 5]);
    let mut two = Servers::of(2, |server| server.max_message_bytes(512 * 40), &[stored.clone(), stored]);
    two.timeout(0, Timer::Election);
    two.round_trip(0, 1);
    two.round_trip(0, 1);
    two.lose_all();
    two.timeout(0, Timer::Heartbeat);
    assert_eq!(appends(&mut two, 1), [(5, 1)]);
}

#[test]
fn a_lost_part_of_a_large_snapshot_is_retransmitted_after_a_probe() {
    let mut three = Servers::of(3, |server| server.max_message_bytes(40).snapshots(3, 0), &[None, None, None]).led();
    three.crash(2);
    three.propose_all(0, 1, &[1, 2]);
    three.deliver_all();
    three.recover(2);
    while three.state(0).transfers.is_empty() {
        three.timeout(0, Timer::Heartbeat);
        three.round_trip(0, 2);
    }
    three.lose_all();
    three.timeout(0, Timer::Heartbeat);
    assert!(matches!(three.deliver(0, 2)[..], [Body::AppendEntries { .. }, Body::Confirm { .. }]));
    three.deliver_all();
    assert_eq!(three.state(2).machine, Journal(vec![1, 2]));
}

#[test]
fn a_large_first_message_of_a_term_is_probed() {
    let mut two = Servers::of(2, |server| server.max_message_bytes(40), &[None, None]);
    two.timeout(0, Timer::Election);
    two.round_trip(0, 1);
    two.round_trip(0, 1);
    two.lose_all();
    two.timeout(0, Timer::Heartbeat);
    assert_eq!(appends(&mut two, 1), [(0, 0)]);
}

/// The leader has committed and compacted two commands, and the third server has received neither.
fn with_compacted_entries_in_flight(flight_bytes: u64) -> Servers {
    let voters = super::membership::voters(&[0, 1, 2]);
    let server =
        Raft::new(voters, Journal::default()).max_message_bytes(40).max_inflight_bytes(flight_bytes).snapshots(3, 0);
    let mut three = Servers::with(3, server, &[None, None, None]).led();
    three.crash(2);
    three.propose_all(0, 1, &[1, 2]);
    three.deliver_all();
    three.heartbeat(0);
    three
}

#[test]
fn compacted_entries_in_flight_are_probed_unless_later_ones_are_compacted_too() {
    assert!(with_compacted_entries_in_flight(100).state(0).transfers.is_empty());
    assert_eq!(with_compacted_entries_in_flight(1).state(0).transfers.len(), 1);
}

#[test]
fn a_follower_that_was_down_for_long_is_sent_the_latest_snapshot() {
    let mut three = with_compacted_entries_in_flight(1);
    three.propose_all(0, 3, &[3, 4, 5]);
    (0..110).for_each(|_| three.heartbeat(0));
    assert_eq!(three.state(0).transfers[&Id::from(2)].snapshot.header.last.index, 6);
}

#[test]
fn the_commands_of_others_do_not_delay_the_retransmission_of_a_proposal() {
    let by_entries = |two: &mut Servers, index| {
        two.replicate(0, index, index as u8);
        two.heartbeat(0);
    };
    let by_snapshots = |two: &mut Servers, index| two.receive(0, 1, part(1, &snapshot_of(1, index, &[1]), 0));
    for advance in [by_entries as fn(&mut Servers, u64), by_snapshots] {
        let mut two = two();
        two.propose(1, 1, 70);
        for index in 2..7 {
            two.lose_all();
            advance(&mut two, index);
            two.timeout(1, Timer::Propose);
        }
        assert!(two.in_flight.iter().any(|(_, _, message)| matches!(message.body, Body::Propose { .. })));
    }
}

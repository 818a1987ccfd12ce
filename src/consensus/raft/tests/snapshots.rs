//! Snapshots: taken, sent in parts, installed. A part of a [`Journal`] is one command.

use super::*;
use crate::consensus::raft::snapshot::Header;
use crate::patch::Patch;
use crate::quorum::ProcessSet;

/// Takes a snapshot after every second entry, and retains none of the entries that it covers.
fn compacting(server: Raft<Journal>) -> Raft<Journal> {
    server.snapshots(2, 0)
}

fn three() -> Servers {
    Servers::of(3, compacting, &[None, None, None])
}

fn base(cluster: &Servers, server: usize) -> u64 {
    cluster.state(server).durable.log.base().index
}

pub fn snapshot_of(term: u64, index: u64, commands: &[u8]) -> SnapshotOf<Journal> {
    let configuration = Configuration::new(ProcessSet::all(3)).expect("there are voters");
    let last = Position { term, index };
    let header = Header { last, configuration, sessions: Sessions::default() };
    Snapshot::new(header, commands.iter().map(|command| Piece::Machine(*command)))
}

pub fn part(term: u64, snapshot: &SnapshotOf<Journal>, number: u64) -> MessageOf<Journal> {
    Message { term, body: Body::InstallSnapshot(Box::new(snapshot.part(number).expect("it has that part"))) }
}

/// Returns three servers. The first is the leader, and the third was down while `commands` were applied.
fn with_one_behind(commands: &[u8]) -> Servers {
    let mut three = three().led();
    three.crash(2);
    for command in commands {
        three.replicate(0, (*command).into(), *command);
    }
    three.recover(2);
    three
}

/// Returns three servers. The third has received the first of three snapshot parts, and has requested the next.
fn with_a_part_sent() -> Servers {
    let mut three = with_one_behind(&[10, 20, 30]);
    three.timeout(0, Timer::Heartbeat);
    three.round_trip(0, 2);
    three
}

/// Rudder, figure 2.15: a snapshot replaces the committed entries, and uncommitted ones stay in the log.
#[test]
fn a_snapshot_replaces_only_committed_entries() {
    let mut three = three().led();
    for number in 1..=3 {
        three.propose(0, number, number as u8 * 10);
        three.deliver_among(&[0, 1]);
    }
    three.propose(0, 4, 40);
    let log = &three.state(0).durable.log;
    assert_eq!((log.base(), log.len()), (Position { term: 1, index: 4 }, 1));
    let snapshot = three.state(0).durable.snapshot.clone().expect("it was taken");
    assert_eq!(snapshot.header.last, log.base());
    assert!(snapshot.parts().eq(&[10, 20, 30].map(Piece::Machine)));
}

/// Definition 3.15: the leader has compacted entries that a follower needs, and sends the snapshot part by part.
#[test]
fn a_follower_that_needs_compacted_entries_gets_the_snapshot() {
    let mut three = with_one_behind(&[10, 20, 30]);
    assert_eq!(base(&three, 0), 4);
    three.timeout(0, Timer::Heartbeat);
    let mut parts = 0;
    while !three.in_flight.is_empty() {
        parts += three.deliver(0, 2).iter().filter(|body| matches!(body, Body::InstallSnapshot(_))).count();
        three.deliver(2, 0);
        three.deliver_among(&[0, 1]);
    }
    assert_eq!(parts, 3);
    assert_eq!(three.state(2).machine, Journal(vec![10, 20, 30]));
    three.replicate(0, 40, 40);
    three.heartbeat(0);
    assert_eq!(three.state(2).machine, Journal(vec![10, 20, 30, 40]));
    assert!(three.state(0).transfers.is_empty());
}

#[test]
fn a_lost_part_is_retransmitted() {
    let mut three = with_one_behind(&[10, 20, 30]);
    for _ in 0..20 {
        three.timeout(0, Timer::Heartbeat);
        three.round_trip(0, 2);
        three.lose_all();
    }
    assert_eq!(three.state(2).machine, Journal(vec![10, 20, 30]));
}

/// The request is a duplicate, or refers to another snapshot.
#[test]
fn a_stale_part_request_is_ignored() {
    let mut three = with_one_behind(&[10, 20, 30]);
    three.timeout(0, Timer::Heartbeat);
    while three.state(0).transfers.values().all(|transfer| transfer.number == 0) {
        three.round_trip(0, 2);
    }
    three.lose_all();
    let leader = three.state(0).clone();
    for (last, number) in [(4, 1), (3, 2)] {
        three.receive(2, 0, Message { term: 1, body: Body::Needs { last, number } });
        assert_eq!(three.state(0), &leader);
        assert!(three.in_flight.is_empty());
    }
}

/// A follower that crashes during a transfer loses its parts, and is sent all of them again.
#[test]
fn parts_are_collected_in_memory() {
    let mut three = with_one_behind(&[10, 20, 30]);
    three.timeout(0, Timer::Heartbeat);
    while three.state(2).arrival == snapshot::Arrival::default() {
        three.round_trip(0, 2);
    }
    three.restart(2);
    three.heartbeat(0);
    assert_eq!(three.state(2).machine, Journal(vec![10, 20, 30]));
}

#[test]
fn a_slightly_lagging_follower_needs_no_snapshot() {
    let mut three = Servers::of(3, |server| server.snapshots(2, 3), &[None, None, None]).led();
    for number in 1..=3 {
        three.propose(0, number, number as u8 * 10);
        three.deliver_among(&[0, 1]);
    }
    assert_eq!((base(&three, 0), three.state(0).durable.log.len()), (1, 3));
    three.lose_all();
    three.timeout(0, Timer::Heartbeat);
    let sent = three.deliver(0, 2);
    assert!(matches!(&sent[0], Body::AppendEntries { entries, .. } if entries.len() == 3), "{sent:?}");
}

/// A background snapshot ends at the third entry, and takes effect two entries later. Until then, the saved state
/// announces it through `coming`.
#[test]
fn a_background_snapshot_takes_effect_later() {
    let mut one = Servers::of(1, |server| server.snapshots(2, 0).snapshots_ahead(2), &[None]);
    one.timeout(0, Timer::Election);
    let mut seen = Vec::new();
    for number in 1..=7 {
        one.propose(0, number, number as u8 * 10);
        let stored = one.processes[0].storage.as_ref().expect("it has saved");
        assert_eq!(stored, &one.state(0).durable);
        let last = |durable: &DurableOf<Journal>| durable.snapshot.as_ref().map(|snapshot| snapshot.header.last.index);
        seen.push((stored.log.base().index, last(stored), stored.coming().as_ref().and_then(last)));
    }
    let (first, third, sixth) = (Some(1), Some(3), Some(6));
    let expected = [(1, first, None), (1, first, None), (1, first, third), (3, third, None), (3, third, None)];
    assert_eq!(seen[..5], expected);
    assert_eq!(seen[5..], [(3, third, sixth), (6, sixth, None)]);
    one.restart(0);
    assert_eq!(one.state(0).machine, Journal(vec![10, 20, 30, 40, 50]));
}

#[test]
fn a_crash_loses_a_pending_background_snapshot_but_no_entries() {
    let mut one = Servers::of(1, |server| server.snapshots(2, 0).snapshots_ahead(2), &[None]);
    one.timeout(0, Timer::Election);
    (1..=3).for_each(|number| one.propose(0, number, number as u8 * 10));
    one.restart(0);
    let state = one.state(0);
    assert_eq!((state.commit, log_of(&one, 0)), (1, vec![1, 1, 1]));
    assert!(state.durable.coming().is_none(), "it would take effect before its entries are applied again");
    one.timeout(0, Timer::Election);
    assert_eq!(one.state(0).machine, Journal(vec![10, 20, 30]));
}

#[test]
fn frequent_restarts_do_not_prevent_compaction() {
    let mut one = Servers::of(1, |server| server.snapshots(2, 0).snapshots_ahead(3), &[None]);
    let restart = |_| {
        one.restart(0);
        one.timeout(0, Timer::Election);
        log_of(&one, 0).len()
    };
    assert_eq!((0..30).map(restart).max(), Some(2 * (2 + 3) - 1));
}

/// The saved snapshot and the entries after it together restore the state.
#[test]
fn a_server_recovers_from_its_snapshot() {
    let mut three = three().led();
    three.replicate(0, 1, 10);
    three.replicate(0, 2, 20);
    three.restart(0);
    assert_eq!((three.state(0).commit, &three.state(0).machine), (2, &Journal(vec![10])));
    three.elect(1, &[0, 2]);
    three.heartbeat(1);
    assert_eq!(three.state(0).machine, Journal(vec![10, 20]));
}

/// Rule 1.
#[test]
fn a_snapshot_from_an_earlier_term_is_ignored() {
    let mut three = three().led();
    three.elect(1, &[2]);
    three.lose_all();
    three.receive(0, 2, part(1, &snapshot_of(1, 9, &[1]), 0));
    assert_eq!(three.state(2).leader, Some(Id::from(1)));
    assert!(three.in_flight.is_empty());
    assert_eq!(three.state(2).durable.snapshot, None);
}

/// Rules 2 to 5: parts arrive out of order, duplicated, and after a part of an older snapshot.
#[test]
fn parts_are_assembled_in_order() {
    let mut three = three();
    let (earlier, snapshot) = (snapshot_of(1, 5, &[1, 2]), snapshot_of(1, 9, &[1, 2, 3]));
    three.receive(0, 2, part(1, &earlier, 0));
    for number in [1, 0, 2, 0, 1, 0, 1] {
        three.receive(0, 2, part(1, &snapshot, number));
        assert_eq!(three.state(2).durable.snapshot, None);
    }
    three.receive(0, 2, part(1, &snapshot, 2));
    assert_eq!(three.state(2).machine, Journal(vec![1, 2, 3]));
    assert_eq!((three.state(2).commit, base(&three, 2)), (9, 9));
    let told = three.deliver(2, 0);
    let needs = |number| Body::Needs { last: 9, number };
    assert_eq!(told[0], Body::Needs { last: 5, number: 1 });
    assert_eq!(told[1..5], [needs(0), needs(1), needs(1), needs(1)]);
    assert_eq!(told[5..], [needs(2), needs(2), needs(2), Body::Appended { matched: 9 }]);
}

/// Rule 5: installing the snapshot would roll back applied entries.
#[test]
fn a_snapshot_of_only_applied_entries_is_ignored() {
    let mut three = three().led();
    for number in 1..=2 {
        three.replicate(0, number, number as u8 * 10);
    }
    three.heartbeat(0);
    let before = three.state(1).clone();
    assert_eq!(before.commit, 3);
    for index in 1..=3 {
        three.receive(0, 1, part(1, &snapshot_of(1, index, &[77]), 0));
        assert_eq!(three.state(1), &before);
    }
    assert!(three.deliver(1, 0).iter().all(|body| *body == Body::Appended { matched: 3 }));
}

/// Rules 6 and 8.
#[test]
fn entries_after_a_matching_snapshot_are_kept() {
    let mut three = Servers::of(3, compacting, &[None, None, crashed_log(2, &[1, 1, 2, 2])]);
    three.receive(0, 2, part(2, &snapshot_of(2, 3, &[1, 2, 3]), 0));
    for number in 1..3 {
        three.receive(0, 2, part(2, &snapshot_of(2, 3, &[1, 2, 3]), number));
    }
    let state = three.state(2);
    assert_eq!((log_of(&three, 2), state.commit, &state.machine), (vec![2], 3, &Journal(vec![1, 2, 3])));
}

/// Rules 7 and 8.
#[test]
fn a_log_that_conflicts_with_a_snapshot_is_discarded() {
    let mut three = Servers::of(3, compacting, &[None, None, crashed_log(3, &[1, 1, 1, 1])]);
    three.receive(0, 2, part(3, &snapshot_of(2, 3, &[1]), 0));
    let state = three.state(2);
    assert_eq!((log_of(&three, 2), state.durable.log.base()), (vec![], Position { term: 2, index: 3 }));
    assert_eq!(state.machine, Journal(vec![1]));
}

/// A partial snapshot from the previous term's leader does not block the new leader's snapshot.
#[test]
fn a_new_leaders_snapshot_replaces_a_partial_one() {
    let mut three = three();
    three.receive(0, 2, part(1, &snapshot_of(1, 9, &[1, 2]), 0));
    three.receive(1, 2, part(2, &snapshot_of(1, 5, &[1]), 0));
    assert_eq!(three.state(2).machine, Journal(vec![1]));
}

/// Two leaders may divide the same state into different parts. This server enters the next term as a candidate.
#[test]
fn a_candidate_discards_the_parts_from_the_previous_leader() {
    let mut three = three();
    three.receive(0, 2, part(1, &snapshot_of(1, 9, &[1, 2]), 0));
    three.receive(0, 2, Message { term: 1, body: Body::TimeoutNow });
    for number in 0..2 {
        three.receive(1, 2, part(2, &snapshot_of(1, 9, &[2, 1]), number));
    }
    assert_eq!(three.state(2).machine, Journal(vec![2, 1]));
}

/// Without the sessions, a retried command would be applied twice.
#[test]
fn sessions_are_part_of_a_snapshot() {
    let once = |number| Request::ProposeOnce { number, session: 2, serial: 1, command: 70 };
    let mut three = three().led();
    three.crash(2);
    three.request(0, Request::Open { number: 1 });
    three.request(0, once(2));
    three.deliver_all();
    three.replicate(0, 3, 30);
    three.recover(2);
    for _ in 0..2 {
        three.heartbeat(0);
    }
    three.crash(0);
    three.elect(2, &[1]);
    three.request(2, once(9));
    three.deliver_all();
    assert_eq!(three.told.last(), Some(&(2, Indication::Applied { number: 9, index: 3, output: 1 })));
    assert_eq!(three.state(2).machine, Journal(vec![70, 30]));
}

/// A follower receives its own proposals only as part of a snapshot. It learns that they were applied, and for a
/// session command also the output.
#[test]
fn a_proposer_is_notified_of_proposals_that_a_snapshot_covers() {
    let mut three = three().led();
    three.request(0, Request::Open { number: 1 });
    three.deliver_all();
    three.propose(2, 5, 50);
    three.request(2, Request::ProposeOnce { number: 6, session: 2, serial: 1, command: 60 });
    three.deliver(2, 0);
    three.deliver_among(&[0, 1]);
    three.lose_all();
    for _ in 0..3 {
        three.heartbeat(0);
    }
    let told: Vec<_> = three.told.iter().filter(|(server, _)| *server == 2).map(|(_, told)| told.clone()).collect();
    assert_eq!(told, [Indication::Covered { number: 5 }, Indication::Applied { number: 6, index: 4, output: 2 }]);
    assert!(three.state(2).proposals.is_empty() && !three.timers[2].contains(&Timer::Propose));
}

/// The proposal after the snapshot is still pending.
#[test]
fn a_proposal_that_a_snapshot_does_not_cover_is_retransmitted() {
    let mut three = three().led();
    three.propose(2, 5, 50);
    three.deliver(2, 0);
    three.deliver_among(&[0, 1]);
    three.propose(2, 6, 60);
    three.lose_all();
    for _ in 0..3 {
        three.heartbeat(0);
    }
    assert_eq!(three.told, [(2, Indication::Covered { number: 5 })]);
    three.timeout(2, Timer::Propose);
    three.deliver_all();
    assert_eq!(three.told[1..], [(2, Indication::Applied { number: 6, index: 3, output: 2 })]);
}

#[test]
#[should_panic(expected = "the log begins after entry 2, but no snapshot covers the earlier entries")]
fn a_compacted_log_without_a_snapshot_panics_on_start() {
    let mut stored = crashed_log(1, &[1, 1, 1]);
    stored.as_mut().expect("it is there").log.compact(2);
    Servers::of(1, compacting, &[stored]);
}

/// The follower restarts during a transfer, and then receives a delayed part of an earlier snapshot.
#[test]
fn a_part_of_an_earlier_snapshot_does_not_stop_a_later_one() {
    let mut three = with_a_part_sent();
    three.restart(2);
    three.receive(0, 2, part(1, &snapshot_of(1, 2, &[10, 20]), 0));
    three.deliver_all();
    assert_eq!(three.state(2).machine, Journal(vec![10, 20, 30]));
}

/// The leader has just been elected, and its log starts after the entry that it assumes to be the follower's last.
#[test]
fn a_follower_that_lacks_the_last_compacted_entry_gets_the_snapshot() {
    let mut three = with_one_behind(&[10, 20, 30]);
    three.restart(0);
    three.elect(0, &[1]);
    assert_eq!((base(&three, 0), log_of(&three, 0).len()), (4, 1));
    three.heartbeat(0);
    assert_eq!(three.state(2).machine, Journal(vec![10, 20, 30]));
}

#[test]
fn a_deposed_leader_cancels_its_snapshot_transfers() {
    let mut three = with_one_behind(&[10, 20, 30]);
    three.timeout(0, Timer::Heartbeat);
    assert_eq!(three.state(0).transfers.len(), 1);
    three.receive(1, 0, Message { term: 2, body: Body::PreVote { last: Position::default() } });
    assert!(three.state(0).transfers.is_empty());
}

/// The acknowledgement predates the crash, and covers two entries; the snapshot covers four.
#[test]
fn a_late_acknowledgement_does_not_restart_a_transfer() {
    let mut three = with_a_part_sent();
    let number = |cluster: &Servers| cluster.state(0).transfers.get(&Id::from(2)).map(|transfer| transfer.number);
    assert_eq!(number(&three), Some(1));
    three.receive(2, 0, Message { term: 1, body: Body::Appended { matched: 2 } });
    assert_eq!(number(&three), Some(1));
}

/// The entries arrive before the snapshot is complete.
#[test]
fn parts_that_are_not_needed_any_more_are_dropped() {
    let mut three = three();
    let snapshot = snapshot_of(1, 2, &[1, 2]);
    three.receive(0, 2, part(1, &snapshot, 0));
    assert_ne!(three.state(2).arrival, snapshot::Arrival::default());
    let entries = [1; 2].map(|term| Entry { term, payload: Payload::Nothing }).into();
    let body = Body::AppendEntries { previous: Position::default(), entries, commit: 2 };
    three.receive(0, 2, Message { term: 1, body });
    three.receive(0, 2, part(1, &snapshot, 1));
    assert_eq!(three.state(2).arrival, snapshot::Arrival::default());
}

#[test]
fn installing_a_snapshot_serves_a_pending_read() {
    let mut three = with_one_behind(&[10, 20, 30]);
    three.timeout(0, Timer::Heartbeat);
    three.deliver(0, 2);
    three.read(2, 9);
    // The read index arrives before the last part.
    three.deliver(2, 0);
    three.deliver_among(&[0, 1]);
    three.deliver_all();
    assert_eq!(three.told.last(), Some(&(2, Indication::Answered { number: 9, output: 4 })));
}

/// The snapshot covers the first proposal of the previous incarnation, not that of the current one.
#[test]
fn a_snapshot_does_not_cover_a_proposal_of_a_later_incarnation() {
    let mut three = three().led();
    three.propose(2, 5, 50);
    three.deliver(2, 0);
    three.deliver_among(&[0, 1]);
    three.crash(2);
    for number in 1..=2 {
        three.replicate(0, number, number as u8);
    }
    three.recover(2);
    three.timeout(0, Timer::Heartbeat);
    three.deliver(0, 2);
    three.propose(2, 6, 60);
    three.in_flight.retain(|(_, _, message)| !matches!(message.body, Body::Propose { .. }));
    three.deliver_all();
    assert_eq!(three.state(2).machine, Journal(vec![50, 1, 2]));
    assert!(three.told.iter().all(|(server, _)| *server == 0), "{:?}", three.told);
    three.timeout(2, Timer::Propose);
    three.deliver_all();
    assert_eq!(three.told.last(), Some(&(2, Indication::Applied { number: 6, index: 5, output: 4 })));
}

#[test]
#[should_panic = "max_stalled_heartbeats must be at least 1"]
fn a_limit_of_zero_stalled_heartbeats_is_refused() {
    _ = Raft::new(Configuration::new(ProcessSet::all(3)).unwrap(), Journal::default()).max_stalled_heartbeats(0);
}

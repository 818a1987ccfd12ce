//! The messages, timers and saves of each step. The systems check the guarantees.

use super::*;
use crate::by_hand::{Process, transcript::Transcript};
use crate::recovery::Report;
use crate::step::{self, Change, Effects, Input};

fn cluster(n: usize) -> Transcript<Viewstamped<u8>> {
    Transcript::new(vec![Viewstamped::new(n).max_message_bytes(60); n], Broadcast, |message| {
        format!("{:?}", message.body)
    })
}

#[test]
fn a_broadcast_takes_one_round_trip_and_saves_nothing() {
    cluster(3).run(&[
        "1 request 1 => Request>0",
        "1>0 Request => Prepare>12",
        "1>0 Request =>",
        "0>2 Prepare => PrepareOk>0 +View",
        "2>0 PrepareOk => +View !",
        "0 Heartbeat => Commit>12 +Heartbeat",
        "0>2 Commit => PrepareOk>0 +View !",
        "2 Heartbeat => +Heartbeat",
    ]);
    cluster(1).run(&["0 Heartbeat => +Heartbeat +View"]);
}

#[test]
fn a_backup_fetches_what_it_has_missed_one_piece_at_a_time() {
    cluster(3).run(&[
        "0 request 1",
        "0 request 2",
        "0 request 3",
        "2 request 4",
        "0>2 Prepare => GetState>0 PrepareOk>0 +Transfer +View",
        "0>2 Prepare => PrepareOk>0 +View",
        "0>2 Prepare@1",
        "2>0 PrepareOk => +View",
        "2 Transfer => GetState>0 +Transfer",
        "2>0 GetState => NewState>2 +View",
        "0>2 NewState => GetState>0 +Transfer +View",
        "0>2 NewState => +Transfer",
        "2>0 GetState",
        "0>2 NewState => PrepareOk>0 +View -Transfer",
        "2>0 PrepareOk => +View !!",
    ]);
}

#[test]
fn a_view_change_needs_a_majority_to_start_and_to_be_abandoned() {
    cluster(3).run(&[
        "0 request 1",
        "0>2 Prepare",
        "2 View => save StartViewChange>01 +View",
        "2 request 2 =>",
        "2 View => StartViewChange>01 +View",
        "2>1 StartViewChange => save StartViewChange>02 +View",
        "1>2 StartViewChange => DoViewChange>1",
        "1>2 StartViewChange =>",
        "2>1 DoViewChange => GetState>2 +Transfer",
        "2>1 DoViewChange =>",
        "1>2 GetState => NewState>1",
        "2>1 NewState => StartView>02 +View -Transfer",
        "1>2 StartView => PrepareOk>1 Request>1 PrepareOk>1 +View",
        "2>1 PrepareOk => +View !",
        "2>0 StartViewChange => save StartViewChange>12 DoViewChange>1 +View",
        "0 View => save StartViewChange>12 +View",
    ]);
}

#[test]
fn recovery_needs_fresh_responses_from_a_majority_with_the_primary() {
    cluster(3).run(&[
        "0 request 1",
        "settle 012",
        "2 restart => save Recovery>01 +Heartbeat +View",
        "2>0 Recovery => RecoveryResponse>2",
        "2>1 Recovery => RecoveryResponse>2",
        "2 restart",
        "0>2 RecoveryResponse =>",
        "1>2 RecoveryResponse =>",
        "0>2 Prepare =>",
        "2 View => Recovery>01 +View",
        "2>0 Recovery",
        "2>1 Recovery",
        "0>2 RecoveryResponse =>",
        "1>2 RecoveryResponse => GetState>0 +Transfer",
        "1>2 RecoveryResponse =>",
        // A view change invalidates the primary's response.
        "1 View",
        "2>1 Recovery =>",
        "1>2 StartViewChange => save -Transfer",
        "settle 01",
        "2>0 Recovery",
        "0>2 RecoveryResponse =>",
        "2>1 Recovery",
        "1>2 RecoveryResponse => GetState>1 +Transfer",
    ]);
}

#[test]
fn requests_are_retransmitted_and_resume_only_after_a_delivery_of_their_own() {
    let mut cluster = cluster(3);
    cluster.run(&["1 request 1", "1 request 2", "settle 02"]).run(&["1 Heartbeat => +Heartbeat"; 19]).run(&[
        "0 request 3",
        "settle 012",
        "0 Heartbeat",
        "0>1 Commit => PrepareOk>0 +View !",
        "1 Heartbeat => Request>0 +Heartbeat",
        "settle 012",
        "0 Heartbeat",
        "0>1 Commit => PrepareOk>0 Request>0 +View !",
    ]);
}

#[test]
#[should_panic = "the heartbeat interval (1s) must be positive, and below an ascending timeout (1s..2s)"]
fn a_timeout_must_exceed_the_heartbeat_interval() {
    let second = Duration::from_secs(1);
    Viewstamped::<u8>::new(3).timeouts(second, second..2 * second);
}

#[test]
fn a_live_primary_is_replaced_only_for_a_replica_that_it_reaches() {
    cluster(3).run(&[
        "0 Heartbeat",
        "0>1 Commit",
        "2 View",
        "2>0 StartViewChange =>",
        "2>1 StartViewChange =>",
        "0>2 Commit => LaterView>0",
        "2>0 LaterView => save StartViewChange>12 DoViewChange>1 +View",
        "0>1 StartViewChange => save StartViewChange>02 +View",
        "2>1 StartViewChange",
        "0>2 StartViewChange",
        "2 View",
        "2>1 StartViewChange => save StartViewChange>02 DoViewChange>2 +View",
    ]);
}

#[test]
fn a_silent_primary_counts_as_live_until_just_before_the_shortest_timeout() {
    cluster(3).run(&["0 Heartbeat", "0>1 Commit", "2 View"]).run(&["1 Heartbeat"; 8]).run(&[
        "2>1 StartViewChange =>",
        "1 Heartbeat",
        "2>1 StartViewChange => save StartViewChange>02 +View",
    ]);
}

fn reports(effects: &Effects<Viewstamped<u8>>) -> Vec<Report> {
    let report = |change: &_| if let Change::Choose(key, _) = change { Some(Report::parse(key)?.1) } else { None };
    effects.changes.iter().filter_map(report).collect()
}

#[test]
fn a_recovery_reports_its_start_and_its_end() {
    let (_, first) = step::start(&Viewstamped::new(3), 2.into(), 3, &None).unwrap();
    let mut process = Process::new(Viewstamped::new(3), 2, 3);
    assert_eq!((reports(&first), reports(&process.restart())), (vec![], vec![Report::Started]));
    assert!((0..20).all(|_| reports(&process.step(Input::Timeout(Timer::View))).is_empty()));
    let response = |last| Message { view: 0, body: Body::RecoveryResponse { nonce: 1, last } };
    process.receive(1, response(None));
    let last = process.state.log.last();
    assert_eq!(reports(&process.receive(0, response(Some(last)))), [Report::Ended]);
    for is_stalled in [false, true] {
        process.step(Input::Timeout(Timer::View));
        assert_eq!(process.state.outage.is_some(), is_stalled);
    }
    assert_eq!(reports(&process.receive(1, Message { view: 1, body: Body::StartView(last) })), []);
}

#[test]
fn the_first_broadcast_after_a_recovery_is_no_duplicate() {
    let mut cluster = cluster(3);
    cluster.run(&["2 request 1", "settle 012", "2 restart", "settle 012", "2 request 2", "settle 012"]);
    assert_eq!(cluster.indications[0].len(), 2);
}

#[test]
fn a_restarted_majority_is_reported_once_after_ten_rounds_of_requests() {
    for restarted in [[0, 1], [1, 2]] {
        let mut process = Process::new(Viewstamped::new(3), 2, 3);
        if restarted.contains(&2) {
            process.restart();
        }
        let mut failures = Vec::new();
        for round in 1..30 {
            for _ in 0..2 {
                failures.extend(reports(&process.step(Input::Timeout(Timer::View))).into_iter().map(|it| (round, it)));
            }
            for from in restarted.into_iter().filter(|from| *from != 2) {
                process.receive(from, Message { view: 0, body: Body::Recovery(1) });
            }
        }
        assert!(matches!(&failures[..], [(11, Report::Failed(text))] if text.starts_with("2 of 3")), "{failures:?}");
        let start = Message { view: 1, body: Body::StartView(process.state.log.last()) };
        assert_eq!(reports(&process.receive(1, start)) == [Report::Ended], restarted == [0, 1]);
    }
}

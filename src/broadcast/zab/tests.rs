//! The messages, timers and saves of each step. The systems check the guarantees.

use super::*;
use crate::by_hand::transcript::Transcript;
use crate::by_hand::without_loopback;
use crate::patch::Patch;
use crate::step::Input;

/// Returns a cluster that process 0 leads.
fn cluster(n: usize) -> Transcript<Zab<u8>> {
    let mut cluster =
        Transcript::new(vec![Zab::new(n).max_message_bytes(60); n], Broadcast, |message| format!("{:?}", message.body));
    cluster.run(&["0 Election", "settle 012"]);
    cluster
}

#[test]
fn a_broadcast_takes_one_round_trip_and_one_save_at_each_process() {
    cluster(3).run(&[
        "1 request 1 => Request>0",
        "1>0 Request => save Propose>12",
        "1>0 Request =>",
        "0>2 Propose => save Ack>0 +Election",
        "2>0 Ack => Commit>12 +Election !",
        "2>0 Ack => +Election",
        "0>2 Commit => !",
        "0 Heartbeat => Ping>12 +Heartbeat",
        "0>2 Ping => Ack>0 +Election",
        "0 request 2",
        "settle 02",
        "0>1 Propose@1",
        "0>1 Propose",
        "0 Heartbeat",
        "0>1 Ping => Ack>0 +Election !!",
        "2 Heartbeat => +Heartbeat",
    ]);
    cluster(1).run(&["0 Heartbeat => +Election +Heartbeat"]);
}

#[test]
fn a_follower_fetches_what_it_has_missed_one_piece_at_a_time() {
    cluster(3).run(&[
        "0 request 1",
        "0 request 2",
        "0 request 3",
        "0>2 Propose => Fetch>0 +Election +Transfer",
        "0>2 Propose => +Election",
        "2 Transfer => Fetch>0 +Transfer",
        "2>0 Fetch => History>2 +Election",
        "0>2 History => Fetch>0 +Election +Transfer",
        "0>2 History => +Transfer",
        "2>0 Fetch",
        "0>2 History => save Ack>0 +Election -Transfer",
        "0>1 Propose",
        "1 Election => Elect>02 +Election -Transfer",
    ]);
}

#[test]
fn a_new_leader_discovers_synchronizes_and_only_then_proposes() {
    cluster(3).run(&[
        "0 request 1",
        "0>2 Propose",
        "2 Election => Elect>01 +Election",
        "2>1 Elect =>",
        "1 Election",
        "1 request 2 =>",
        "1>2 Elect => CurrentEpoch>1",
        "2>1 CurrentEpoch => save NewEpoch>02 +Election",
        "1>2 NewEpoch => save AckEpoch>1 +Election",
        "1>2 NewEpoch =>",
        "2>1 AckEpoch => Fetch>2 +Transfer",
        "2>1 AckEpoch =>",
        "1>2 Fetch => History>1",
        "2>1 History => save NewLeader>02 +Election -Transfer",
        "1 Heartbeat => NewLeader>02 +Heartbeat",
        "1>2 NewLeader => save Ack>11 +Election",
        "2>1 Ack => save Commit>02 Propose>02 +Election !",
        "2>1 CurrentEpoch =>",
        "1>0 Commit =>",
        "1>0 NewLeader => save Ack>11 +Election",
        "0>1 Ack => +Election",
    ]);
}

#[test]
fn a_new_epoch_exceeds_all_that_a_majority_reports() {
    let mut cluster = cluster(3);
    cluster.run(&["1 Election", "2 Election", "2>1 Elect", "1>2 CurrentEpoch", "2 Election", "1>2 CurrentEpoch"]);
    assert_eq!(cluster.processes[2].state.durable.promised, 3);
}

#[test]
fn each_restart_within_an_epoch_numbers_its_broadcasts_anew() {
    let mut cluster = cluster(3);
    for _ in 0..3 {
        cluster.run(&["1 restart", "1 request 7", "0 Heartbeat", "settle 012"]);
    }
    assert_eq!(cluster.indications[0].len(), 3);
}

#[test]
fn an_isolated_follower_deposes_no_leader() {
    cluster(3).run(&[
        "2 Election",
        "2>0 Elect =>",
        "0 Heartbeat",
        "0>2 Ping => Ack>0 +Election",
        "1 Election",
        "1>2 Elect =>",
    ]);
}

#[test]
fn a_leader_outbids_the_epoch_of_a_failed_election() {
    cluster(3).run(&[
        "1 Election",
        "2 Election",
        "2>1 Elect",
        "1>2 CurrentEpoch",
        "0>1 Elect",
        "1>0 CurrentEpoch =>",
        "0 Heartbeat",
        "0>2 Ping => CurrentEpoch>0",
        "2>0 CurrentEpoch => save NewEpoch>12 +Election",
        "0>2 NewEpoch => save AckEpoch>0 +Election",
    ]);
}

#[test]
fn requests_are_retransmitted_and_resume_only_after_a_delivery_of_their_own() {
    let mut cluster = cluster(3);
    cluster.run(&["1 request 1", "1 request 2", "settle 02"]).run(&["1 Heartbeat => +Heartbeat"; 19]).run(&[
        "0 request 3",
        "settle 012",
        "1 Heartbeat => Request>0 +Heartbeat",
        "1>0 Request",
        "0>1 Propose",
        "1>0 Ack",
        "0>1 Commit => Request>0 !",
    ]);
}

#[test]
fn a_change_of_another_value_does_not_panic() {
    let saved = |lines| cluster(1).run(lines).processes[0].state.durable.clone();
    let change = saved(&["0 request 1", "0 request 2"]).change_since(&saved(&["0 request 1"])).unwrap();
    assert_eq!((change.1, change.2.len()), (1, 1));
    let mut later = saved(&["0 Election", "0 request 1"]);
    later.apply(change);
    assert_eq!(later.history.len(), 1);
}

#[test]
fn a_process_handles_its_own_messages() {
    let actor = Zab::new(1);
    let inputs = [Input::Timeout(Timer::Election), Input::Request(Broadcast(7))];
    assert!(matches!(without_loopback(&actor, 1, &inputs)[..], [Deliver { payload: 7, .. }]));
}

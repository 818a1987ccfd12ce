//! CheckQuorum: a leader steps down unless it hears from a quorum.

use super::*;

fn careful(servers: usize) -> Servers {
    Servers::of(servers, Raft::check_quorum, &vec![None; servers])
}

#[test]
fn a_leader_that_hears_from_a_quorum_remains_leader() {
    let mut three = careful(3).led();
    three.timeout(0, Timer::Election);
    for _ in 0..2 {
        three.timeout(0, Timer::Heartbeat);
        three.deliver_among(&[0, 2]);
        three.lose_all();
        three.timeout(0, Timer::Election);
        assert!(leads(&three, 0, 1, &[2]));
    }
}

/// The first check passes on messages from before the partition. The second fails.
#[test]
fn a_partitioned_leader_steps_down() {
    let mut three = careful(3).led();
    three.timeout(0, Timer::Election);
    three.timeout(0, Timer::Heartbeat);
    three.lose_all();
    three.timeout(0, Timer::Election);
    assert!(!three.state(0).is_leader());
    assert_eq!(three.state(0).term(), 1);
    assert_eq!(three.timers[0], [Timer::Election].into());
    three.propose(0, 1, 10);
    assert_eq!(three.told, [(0, Indication::Refused { number: 1, reason: Refusal::NoLeader })]);
}

/// The proposal stays pending, and is forwarded to the next leader.
#[test]
fn a_pending_proposal_survives_its_leader_stepping_down() {
    let mut three = careful(3).led();
    three.timeout(0, Timer::Election);
    three.propose(0, 1, 10);
    three.lose_all();
    three.timeout(0, Timer::Election);
    three.elect(1, &[2]);
    three.heartbeat(1);
    assert_eq!(three.told, [(0, Indication::Applied { number: 1, index: 3, output: 1 })]);
}

/// A message from an earlier term does not show that its sender follows the current leader.
#[test]
fn only_messages_of_the_current_term_count() {
    let mut three = careful(3).led();
    three.elect(1, &[0, 2]);
    three.timeout(1, Timer::Election);
    three.receive(0, 1, Message { term: 1, body: Body::Appended { matched: 1 } });
    three.timeout(1, Timer::Election);
    assert!(!three.state(1).is_leader());
}

#[test]
fn a_single_server_is_its_own_quorum() {
    let mut one = careful(1);
    one.timeout(0, Timer::Election);
    one.timeout(0, Timer::Election);
    assert!(leads(&one, 0, 1, &[]));
}

#[test]
fn the_first_check_runs_one_election_timeout_after_the_election() {
    let mut three = careful(3);
    three.timeout(0, Timer::Election);
    three.round_trip(0, 1);
    three.deliver(0, 1);
    let armed = three.armed.len();
    three.deliver(1, 0);
    assert!(three.state(0).is_leader());
    assert_eq!(three.armed[armed..], [(0, Timer::Election), (0, Timer::Heartbeat)]);
}

//! The configurations that a server derives from its log and its snapshot.

use super::membership::{ask, done, learning, led, voters};
use super::*;

/// The first snapshot ends at the joint configuration.
#[test]
fn membership_changes_continue_across_snapshots() {
    let mut three = Servers::of(3, |server| server.snapshots(2, 0), &[None, None, None]).led();
    ask(&mut three, 0, 1, voters(&[1, 2]));
    three.deliver_all();
    three.timeout(0, Timer::Election);
    assert!(three.in_flight.is_empty(), "the removed server does not campaign");
    assert_eq!(three.state(1).configurations, Configurations::new(3, voters(&[1, 2])));
    ask(&mut three, 1, 2, voters(&[1]));
    three.deliver_all();
    assert_eq!(three.told, [(0, done(1)), (1, done(2))]);
}

#[test]
fn a_restart_ignores_the_configurations_that_a_snapshot_covers() {
    let mut two = Servers::with(2, Raft::new(voters(&[0]), Journal::default()).snapshots(4, 4), &[None, None]);
    two.timeout(0, Timer::Election);
    ask(&mut two, 0, 1, learning(&[0], &[1]));
    two.propose(0, 2, 20);
    two.restart(0);
    assert_eq!(two.state(0).configurations, Configurations::new(4, learning(&[0], &[1])));
}

#[test]
fn a_configuration_that_arrives_twice_is_recorded_once() {
    let mut three = led(3, &[0, 1, 2]);
    ask(&mut three, 0, 1, voters(&[0, 1]));
    three.deliver(0, 1);
    three.propose(0, 2, 20);
    three.lose_all();
    three.timeout(0, Timer::Heartbeat);
    three.deliver(0, 1);
    let recorded = three.state(1).configurations.clone();
    three.restart(1);
    assert_eq!(recorded, three.state(1).configurations);
}

#[test]
fn a_new_member_is_probed_at_the_end_of_the_log() {
    let mut four = led(4, &[0, 1, 2]);
    four.replicate(0, 1, 10);
    four.replicate(0, 2, 20);
    ask(&mut four, 0, 3, voters(&[0, 1, 2, 3]));
    assert!(matches!(four.deliver(0, 3)[..], [Body::AppendEntries { previous: Position { index: 2, .. }, .. }]));
}

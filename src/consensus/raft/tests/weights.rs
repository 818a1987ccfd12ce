//! How command weights limit messages and trigger snapshots. In a [`Journal`], commands from 200 on weigh 10, and all
//! others 1.

use super::*;

/// With a maximum message weight of 12, these split into messages of three, one and two commands.
const COMMANDS: [u8; 6] = [200, 1, 2, 201, 202, 3];

fn three() -> Servers {
    let mut three = Servers::of(3, |server| server.max_message_weight(12), &[None, None, None]).led();
    three.heartbeat(0);
    three
}

fn operations(bodies: &[BodyOf<Journal>]) -> Vec<usize> {
    let operations = |body: &BodyOf<Journal>| match body {
        Body::Propose { operations, .. } => Some(operations.len()),
        _ => None,
    };
    bodies.iter().filter_map(operations).collect()
}

#[test]
fn a_message_has_as_many_entries_as_their_weight_allows() {
    let mut three = three();
    three.propose_all(0, 1, &COMMANDS);
    let entries = |body: &BodyOf<Journal>| match body {
        Body::AppendEntries { entries, .. } => entries.len(),
        _ => 0,
    };
    assert_eq!(three.deliver(0, 1).iter().map(entries).collect::<Vec<_>>(), [3, 1, 2]);
    three.deliver_all();
    assert_eq!(three.state(0).machine, Journal(COMMANDS.to_vec()));
}

/// Only one message is retransmitted at a time, so that a slow leader is not flooded with duplicates.
#[test]
fn a_message_has_as_many_proposals_as_their_weight_allows() {
    let mut three = three();
    three.propose_all(1, 1, &COMMANDS);
    assert_eq!(
        operations(&three.in_flight.iter().map(|(_, _, message)| message.body.clone()).collect::<Vec<_>>()),
        [3, 1, 2]
    );
    three.lose_all();
    for expected in [3, 1, 2] {
        three.timeout(1, Timer::Propose);
        assert_eq!(operations(&three.deliver(1, 0)), [expected]);
        three.deliver_all();
    }
    assert_eq!(three.state(0).machine, Journal(COMMANDS.to_vec()));
    assert!(three.state(1).proposals.is_empty());
}

#[test]
fn snapshots_and_compaction_follow_entry_weights() {
    let mut one = Servers::of(1, |server| server.snapshots(12, 11), &[None]);
    one.timeout(0, Timer::Election);
    let mut bases = Vec::new();
    for (number, command) in (1..).zip(COMMANDS) {
        one.propose(0, number, command);
        bases.push((one.state(0).durable.log.base().index, one.state(0).uncompacted));
    }
    // The no-op entry weighs 1. A snapshot is taken at weight 12, and covered entries of at least weight 11 are kept.
    assert_eq!(bases, [(0, 11), (1, 0), (1, 1), (1, 11), (4, 0), (4, 1)]);
}

#[test]
fn a_new_leader_finds_its_pending_proposal_after_a_heavy_command() {
    let mut three = three();
    three.replicate(0, 1, 200);
    three.propose(1, 2, 7);
    three.round_trip(1, 0);
    three.lose_all();
    three.crash(0);
    three.elect(1, &[2]);
    assert_eq!(three.state(1).machine, Journal(vec![200, 7]));
}

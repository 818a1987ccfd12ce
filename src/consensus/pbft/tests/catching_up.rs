use super::*;
use crate::{by_hand::Process, step::Input};
use std::collections::BTreeMap;

#[test]
fn status_is_answered_with_what_the_sender_lacks() {
    cluster().run(&[
        "4 request 1",
        "settle 014",
        "3 Status => Status>012 +Status",
        "3>0 Status => Prepare>3 +Throttle",
        "3>1 Status => Prepare>3 +Throttle",
        "0>3 Prepare => Fetch>0 +Fetch",
        "1>3 Prepare =>",
        "3 Fetch => Fetch>1 +Fetch",
        "3 Fetch => Fetch>2 +Fetch",
        "3>2 Fetch =>",
        "3 Fetch => Fetch>0 +Fetch",
        "3>0 Fetch => Content>3",
        "0>3 Content => Prepare>012 Commit>012 +View -Fetch",
        "settle 0134",
        "0 Throttle",
        "3 Status",
        "3>0 Status =>",
        "2 Status",
        "2>0 Status => Proof>2 +Throttle",
        "0>2 Proof => Fetch>0 +Fetch",
        "0 Throttle",
        "2 Status",
        "2>0 Status =>",
        "2>0 Fetch",
        "0>2 Content => Reply>4 +Status -Fetch",
    ]);
}

#[test]
fn state_transfer_fetches_only_the_parts_that_differ() {
    let mut cluster = cluster();
    cluster.run(&[
        "4 request 1",
        "4 request 2",
        "settle 01234",
        "4 request 3",
        "4 request 4",
        "settle 0124",
        "3 Status",
        "3>0 Status => Proof>3 +Throttle",
        "0>3 Proof => Fetch>0 +Fetch",
        "3>0 Fetch",
        "0>3 Content => Fetch>0",
        "0>3 Content =>",
        "3>0 Fetch",
        "0>3 Content => Fetch>0",
        "3>0 Fetch",
        "0>3 Content => +Status -Fetch",
        "0 Throttle",
        "3 Status",
        "3>0 Status =>",
    ]);
    assert_eq!(cluster.receive(4, 3, request(4, 4)), "Reply>4");
    for state in cluster.processes[..4].iter().map(|process| &process.state) {
        assert_eq!((state.executed, &state.machine.0[..]), (4, &[1, 2, 3, 4][..]));
        assert!(
            state.log.is_empty() && state.fetch.is_none() && state.contents.keys().all(|key| key.0 == 4 || key.0 == 0)
        );
    }
}

#[test]
fn the_primary_waits_at_the_high_watermark_for_lost_checkpoints() {
    let mut cluster = configured(|node| node.checkpoint_interval(1));
    for sequence in 1..=2 {
        assert_eq!(cluster.receive(4, 0, request(4, sequence)), "PrePrepare>123");
        cluster.run(&["0>1 PrePrepare", "0>2 PrePrepare"]);
        for id in 0..3 {
            cluster.receive(3, id, Message::Proof(certificate(Phase::Commit(0), sequence, &batch(4, sequence))));
        }
    }
    assert_eq!(cluster.receive(4, 0, request(4, 3)), "");
    assert_eq!(cluster.receive(0, 2, request(4, 3)), "Request>0 +View");
    cluster.run(&[
        "2 View",
        "0 Status",
        "0>1 Status => Checkpoint>0 Checkpoint>0 +Throttle",
        "0>2 Status => ViewChange>0 Checkpoint>0 Checkpoint>0 +Throttle",
        "1>0 Checkpoint =>",
        "2>0 Checkpoint => PrePrepare>123",
    ]);
}

#[test]
fn invalid_and_redundant_proofs_are_ignored() {
    let (mut cluster, batch) = (cluster(), batch(4, 1));
    let commit = |by| vote(by, Phase::Commit(0), 1, &batch);
    let thirds = [commit(1), commit(4), commit(64), attributed(commit(2), 3), vote(2, Phase::Commit(1), 1, &batch)];
    let mut invalid = thirds.map(|third| vec![commit(0), commit(1), third]).to_vec();
    invalid.extend([Vec::new(), vec![commit(0), commit(1)], vec![commit(0), commit(1), commit(2), commit(2)]]);
    invalid.extend([certificate(Phase::Prepare(0), 1, &batch), certificate(Phase::Commit(0), 5, &batch)]);
    invalid.push(certificate(Phase::Checkpoint, 0, &batch));
    for proof in invalid {
        assert_ignored(&mut cluster, 0, 3, Message::Proof(proof));
    }
    assert_eq!(cluster.receive(0, 3, Message::Proof(certificate(Phase::Commit(7), 1, &batch))), "Fetch>0 +Fetch");
    assert_ignored(&mut cluster, 0, 3, Message::Proof(certificate(Phase::Commit(0), 1, &batch)));
}

#[test]
#[should_panic = "the state at sequence number 1 differs from that of 2 other replicas"]
fn a_replica_with_another_state_stops() {
    let mut cluster = configured(|node| node.checkpoint_interval(1));
    cluster.processes[3].state.machine.0.push(9);
    cluster.run(&["4 request 1", "settle 01234"]);
}

#[test]
fn a_replica_that_hears_no_quorum_or_lacks_the_state_does_not_suspect_the_primary() {
    let mut cluster = cluster();
    cluster.run(&["4 request 1", "4 Request", "4>3 Request", "0 Status", "1 Status"]);
    let (waits, postpones) = ("3 Status => Status>012 +Status", "3 Status => Status>012 +Status +View");
    cluster.run(&[waits; 4]).run(&[postpones, "0>3 Status", "4>3 Request", postpones, "1>3 Status", waits]);
    cluster.receive(0, 3, Message::Proof(certificate(Phase::Checkpoint, 2, &Vec::new())));
    cluster.run(&[postpones]);
}

/// Makes replica 3 fetch `state`, and returns the number of fetches in each round trip.
fn windows<M: Machine>(node: Pbft<M, Ideal>, state: M, timeout_in_round: usize) -> Vec<usize> {
    let mut replica = Process::new(node, 3, 4);
    let keys = Ideal(0.into());
    let parts = Vec::from_iter(state.parts().map(Content::Part));
    let checkpoint =
        Content::Checkpoint { replies: Vec::new(), parts: parts.iter().map(|it| keys.digest(it)).collect() };
    let vote = Vote::new(Phase::Checkpoint, 128, keys.digest(&checkpoint));
    let contents = BTreeMap::from_iter(parts.into_iter().chain([checkpoint]).map(|it| (keys.digest(&it), it)));
    let proof = Message::Proof((0..3).map(|by| Signed::new(&Ideal(by.into()), by.into(), vote)).collect());
    let (mut fetches, mut windows) = (replica.receive(0, proof).sent, Vec::new());
    while !fetches.is_empty() {
        if windows.len() == timeout_in_round {
            fetches = replica.step(Input::Timeout(Timer::Fetch)).sent;
        }
        windows.push(fetches.len());
        for (peer, fetch) in std::mem::take(&mut fetches) {
            let Message::Fetch(128, digest) = fetch else { panic!("{fetch:?}") };
            fetches.extend(replica.receive(peer.into(), Message::Content(contents[&digest].clone())).sent);
        }
    }
    assert_eq!(replica.state.machine, state);
    windows
}

#[test]
fn the_fetch_window_doubles_up_to_its_size_limit_and_shrinks_for_the_next_peer() {
    let state = List((0..200).collect());
    assert_eq!(windows(node(3), state.clone(), usize::MAX), [1, 1, 2, 4, 8, 16, 32, 64, 73]);
    // A part counts as nine bytes, so 32 of them fill the window.
    assert_eq!(windows(node(3).max_message_bytes(9), state, 7), [1, 1, 2, 4, 8, 16, 32, 16, 32, 32, 32, 25]);
}

/// A counter whose snapshot has a distinct part for each increment. A `List` has at most 256 distinct parts.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Tally(u16);

impl StateMachine for Tally {
    type Command = ();
    type Output = ();
    type Part = u16;

    fn apply(&mut self, (): &()) {
        self.0 += 1;
    }

    fn snapshot(&self) -> Vec<u16> {
        (0..self.0).collect()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u16>) {
        self.0 = parts.count() as u16;
    }
}

#[test]
fn the_fetch_window_stops_growing_at_512_parts() {
    let node = Pbft::new(Byzantine::new(4, 1).unwrap(), Tally(0), Ideal(3.into()));
    assert_eq!(windows(node, Tally(1_600), usize::MAX)[9..], [256, 512, 512, 65]);
}

#[test]
fn missing_batches_are_fetched_together() {
    configured(|node| node).run(&["4 request 1", "5 request 2", "6 request 3", "settle 012456"]).run(&[
        "3 Status",
        "3>1 Status",
        "1>3 Proof@1 => Fetch>0 +Fetch",
        "1>3 Proof@2 =>",
        "1>3 Proof@3 =>",
        "3>0 Fetch",
        "0>3 Content => Reply>4 Fetch>0 Fetch>0 +Status",
    ]);
}

#[test]
fn a_stable_checkpoint_discards_the_parts_that_it_lacks() {
    let mut cluster = configured(|node| node.checkpoint_interval(1));
    cluster.run(&["4 request 1", "settle 01234"]);
    cluster.processes[..3].iter_mut().for_each(|process| process.state.machine.0.clear());
    cluster.run(&["4 request 2", "settle 0124", "3 Status", "settle 0123"]);
    for process in &cluster.processes[..4] {
        assert_eq!((process.state.executed, process.state.contents.keys().filter(|key| key.0 == 0).count()), (2, 1));
    }
}

#[test]
fn a_vote_for_a_later_checkpoint_survives_a_stable_checkpoint_and_a_view_change() {
    let (mut cluster, later) = (cluster(), vote(1, Phase::Checkpoint, 4, &Vec::new()));
    cluster.receive(1, 0, Message::Vote(later.clone()));
    assert_eq!(cluster.receive(1, 0, Message::Proof(certificate(Phase::Checkpoint, 2, &Vec::new()))), "Fetch>1 +Fetch");
    assert_eq!(cluster.receive(4, 0, request(4, 1)), "PrePrepare>123");
    cluster.processes[0].step(Input::Timeout(Timer::View));
    let state = &cluster.processes[0].state;
    assert_eq!((state.votes(), state.log.len()), (vec![&later], 0));
}

#[test]
fn a_proposal_with_the_digest_of_a_checkpoint_is_ignored() {
    let (mut cluster, keys) = (cluster(), Ideal(0.into()));
    let content = Content::Checkpoint { replies: Vec::new(), parts: Vec::new() };
    let proposal = Signed::new(&keys, 0.into(), Vote::new(Phase::Prepare(0), 1, keys.digest(&content)));
    assert_eq!(cluster.receive(0, 1, Message::Vote(proposal)), "Fetch>0 +Fetch");
    assert_ignored(&mut cluster, 0, 1, Message::Content(content));
}

use super::*;

#[test]
fn status_is_answered_with_what_the_sender_lacks() {
    cluster().run(&[
        "4 request 1",
        "settle 014",
        "3 Status => Status>012 +Status",
        "3>0 Status => Prepare>3",
        "3>1 Status => Prepare>3",
        "0>3 Prepare => Fetch>0 +Fetch",
        "1>3 Prepare =>",
        "3 Fetch => Fetch>1 +Fetch",
        "3 Fetch => Fetch>2 +Fetch",
        "3>2 Fetch =>",
        "3 Fetch => Fetch>0 +Fetch",
        "3>0 Fetch => Content>3",
        "0>3 Content => Prepare>012 Commit>012 +View -Fetch",
        "settle 0134",
        "3 Status",
        "3>0 Status =>",
        "2 Status",
        "2>0 Status => Proof>2",
        "0>2 Proof => Fetch>3 +Fetch",
        "2 Status",
        "2>0 Status =>",
        "2>3 Fetch",
        "3>2 Content => Reply>4 +Status -Fetch",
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
        "3>0 Status => Proof>3",
        "0>3 Proof => Fetch>0 +Fetch",
        "3>0 Fetch",
        "0>3 Content => Fetch>0 +Fetch",
        "0>3 Content =>",
        "3>0 Fetch",
        "0>3 Content => Fetch>0 +Fetch",
        "3>0 Fetch",
        "0>3 Content => +Status -Fetch",
        "3 Status",
        "3>0 Status =>",
    ]);
    assert_eq!(cluster.receive(4, 3, request(4, 4)), "Reply>4");
    for state in cluster.processes[..4].iter().map(|process| &process.state) {
        assert_eq!((state.executed, &state.machine.0[..]), (4, &[1, 2, 3, 4][..]));
        assert!(state.log.is_empty() && state.fetch.is_none() && state.contents.keys().all(|key| key.0 == 4));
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
        "0>1 Status => Checkpoint>0 Checkpoint>0",
        "0>2 Status => ViewChange>0 Checkpoint>0 Checkpoint>0",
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

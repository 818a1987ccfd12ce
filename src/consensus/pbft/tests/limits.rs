use super::*;

fn with_operations(client: usize, timestamp: u64, count: usize) -> Batch {
    vec![Signed::new(
        &Ideal(client.into()),
        client.into(),
        message::Request::new(timestamp, vec![Operation::Read(0); count]),
    )]
}

fn proposal(sequence: u64, batch: Batch) -> Wire {
    Message::PrePrepare(vote(0, Phase::Prepare(0), sequence, &batch), batch)
}

#[test]
fn requests_and_batches_above_the_limits_are_ignored_unless_committed() {
    // An operation counts as nine bytes.
    for configure in [|node: Node| node.max_request_operations(2), |node: Node| node.max_message_bytes(18)] {
        let mut cluster = configured(configure);
        assert_ignored(&mut cluster, 4, 0, Message::Request(with_operations(4, 1, 3).remove(0)));
        assert_eq!(cluster.receive(0, 1, proposal(2, with_operations(4, 1, 3))), "");
        assert_eq!(cluster.receive(0, 1, proposal(3, with_operations(4, 1, 2))), "Prepare>023 +View");
    }
    let (mut cluster, large) = (configured(|node| node.max_message_bytes(18)), [batch(4, 1), batch(5, 1)].concat());
    assert_eq!(cluster.receive(0, 1, proposal(1, large.clone())), "Fetch>0 +Fetch");
    cluster.receive(0, 1, Message::Proof(certificate(Phase::Commit(0), 1, &large)));
    cluster.receive(0, 1, Message::Content(Content::Batch(large)));
    assert_eq!(cluster.processes[1].state.executed, 1);
}

#[test]
fn a_replica_cannot_multiply_the_work_of_others() {
    let mut cluster = cluster();
    cluster.run(&["4 request 1", "settle 014", "3 Status", "2 Status", "3>0 Status => Prepare>3 +Throttle"]);
    assert_eq!(milliseconds(&cluster, 0, Timer::Throttle), Some(50));
    cluster.run(&["3>0 Status =>", "2>0 Status => Prepare>2", "0 Throttle =>", "3>0 Status => Prepare>3 +Throttle"]);
    cluster.run(&["0>2 PrePrepare", "1>2 Prepare", "settle 01234", "4>0 Request => Reply>4"]);
    assert_ignored(&mut cluster, 3, 0, request(4, 1));
    assert_ignored(&mut cluster, 3, 0, Message::Vote(vote(3, Phase::Checkpoint, 3, &Vec::new())));
}

#[test]
fn the_largest_numbers_of_a_faulty_process_do_not_stop_the_service() {
    let (mut cluster, keys, max) = (transcript(node), Ideal(3.into()), u64::MAX);
    cluster.run(&["4 request 1"]);
    let reply = message::Reply { client: 4.into(), timestamp: max, index: max, outputs: vec![0; 9] };
    let mut lies = vec![
        Message::Request(with_operations(3, max, 1).remove(0)),
        Message::Reply(Signed::new(&keys, 3.into(), (max, reply))),
        Message::ViewChange(Signed::new(&keys, 3.into(), ViewChange::new(max, Vec::new(), Vec::new()))),
        Message::Status { view: max, is_active: true, stable: max, committed: max },
        Message::Fetch(max, keys.digest(&())),
    ];
    for phase in [Phase::Prepare(0), Phase::Prepare(max), Phase::Commit(max), Phase::Checkpoint] {
        let vote = vote(3, phase, max, &Vec::new());
        lies.extend([Message::PrePrepare(vote.clone(), Vec::new()), Message::Proof(vec![vote; 3])]);
    }
    for lie in lies {
        [0, 1, 2, 4].into_iter().for_each(|to| _ = cluster.receive(3, to, lie.clone()));
    }
    assert_eq!(cluster.run(&["settle 0124"]).indications[4].len(), 1);
}

#[test]
fn replacing_the_keys_keeps_all_settings() {
    let configured = |id| {
        let node = node(id).view_timeout(Duration::from_secs(2)).checkpoint_interval(3).max_inflight_batches(5);
        node.max_message_bytes(6).max_request_operations(7).max_pending_requests(8)
    };
    assert_eq!(format!("{:?}", configured(0).map_keys(|_| Ideal(1.into()))), format!("{:?}", configured(1)));
}

#[test]
fn a_reply_ends_at_the_limit_and_the_client_requests_the_rest() {
    // An output counts as eight bytes.
    let limited = |id| node(id).max_request_operations(5).max_reply_bytes(16);
    let mut cluster = crate::by_hand::Cluster::new((0..4).map(limited).collect());
    cluster.request(1, Request::ProposeAll { number: 1, commands: vec![1, 2, 3, 4, 5] });
    cluster.settle();
    let applied = (1..=5).map(|number| Indication::Applied { number, index: number, output: number as usize });
    assert_eq!(cluster.indications(1), Vec::from_iter(applied));
    let state = &cluster.processes[0].state;
    assert_eq!((&state.machine.0[..], state.executed), (&[1, 2, 3, 4, 5][..], 3));
}

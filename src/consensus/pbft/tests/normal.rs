use super::*;
use crate::consensus::replicated_log::Refusal;

#[test]
fn a_command_takes_five_message_delays() {
    let mut cluster = cluster();
    assert_eq!([3, 4].map(|id| milliseconds(&cluster, id, Timer::Status)), [Some(100), None]);
    cluster.run(&[
        "4 request 1 => Request>0 +Request",
        "4>0 Request => PrePrepare>123",
        "4>0 Request =>",
        "0>1 PrePrepare => Prepare>023 +View",
        "0>2 PrePrepare",
        "2>1 Prepare => Commit>023",
        "1>2 Prepare",
        "1>0 Prepare =>",
        "2>0 Prepare => Commit>123",
        "0>1 Commit =>",
        "2>1 Commit => Reply>4 +Status -View",
        "1>0 Commit",
        "2>0 Commit => Reply>4 +Status",
        "0>4 Reply =>",
        "0>4 Reply =>",
        "1>4 Reply => -Request !",
        "4>0 Request => Reply>4",
        "settle 01234",
    ]);
    assert!(
        cluster.processes[..4]
            .iter()
            .all(|process| process.state.votes().len() == 2 && process.state.received.is_empty())
    );
}

#[test]
fn a_client_batches_its_operations_up_to_the_limits() {
    let mut cluster = configured(|node| node.max_pending_requests(302));
    cluster.run(&[
        "5 request 7",
        "settle 01235",
        "4 request 1",
        "4 request 150 =>",
        "4 request 0 =>",
        "4 request 2 => !",
        "settle 01234",
    ]);
    let responses = &cluster.indications[4];
    assert_eq!(responses[0], Indication::Refused { number: 2, reason: Refusal::Full });
    assert_eq!(responses[301], Indication::Applied { number: 399, index: 302, output: 302 });
    assert_eq!(responses[302], Indication::Answered { number: 0, output: 303 });
    let state = &cluster.processes[0].state;
    assert_eq!((state.executed, state.machine.0.len()), (4, 302));
}

#[test]
fn the_primary_batches_requests_while_its_pipeline_is_full() {
    let batches = |configure| {
        let mut cluster = configured(configure);
        cluster.run(&["4 request 1", "5 request 2", "6 request 3", "settle 0123456"]).processes[0].state.executed
    };
    assert_eq!(batches(|node| node), 3);
    assert_eq!(batches(|node| node.max_inflight_batches(1)), 2);
    assert_eq!(batches(|node| node.max_inflight_batches(1).max_message_bytes(0)), 3);
}

#[test]
fn a_client_retransmits_with_backoff_and_backups_relay() {
    let mut cluster = cluster();
    cluster.run(&["4 request 1"]);
    for expected in [500, 1_000, 2_000, 4_000, 4_000] {
        assert_eq!(milliseconds(&cluster, 4, Timer::Request), Some(expected));
        cluster.run(&["4 Request => Request>0123 +Request"]);
    }
    cluster.run(&["4>1 Request => Request>0 +View", "4>1 Request => Request>0"]);
    assert_eq!(cluster.receive(1, 2, request(4, 1)), "Request>0 +View");
}

#[test]
fn other_clients_do_not_postpone_the_timeout_of_the_oldest_request() {
    let mut cluster = cluster();
    assert_eq!(cluster.receive(0, 3, request(5, 1)), "Request>0 +View");
    assert_eq!(cluster.receive(0, 3, request(6, 1)), "Request>0");
    assert_ignored(&mut cluster, 0, 3, request(5, 1));
    assert_eq!(cluster.receive(0, 3, request(5, 2)), "Request>0 +View");
    assert_eq!(cluster.receive(0, 3, request(5, 3)), "Request>0");
    assert_eq!(cluster.processes[3].state.pending.len(), 2);
    cluster.run(&[
        "4 request 1",
        "settle 0124",
        "0>3 PrePrepare",
        "1>3 Prepare",
        "0>3 Commit",
        "1>3 Commit => Reply>4 +Status",
    ]);
    // A request that is proposed again after its execution is not awaited.
    let again = Message::PrePrepare(vote(0, Phase::Prepare(0), 2, &batch(4, 1)), batch(4, 1));
    assert_eq!(cluster.receive(0, 1, again), "Prepare>023");
}

#[test]
fn invalid_requests_and_votes_are_ignored() {
    let (mut cluster, batch) = (cluster(), batch(4, 1));
    let prepare = |by, view, sequence| vote(by, Phase::Prepare(view), sequence, &batch);
    for invalid in
        [prepare(4, 0, 1), prepare(2, 1, 1), prepare(2, 0, 0), prepare(2, 0, 5), attributed(prepare(2, 0, 1), 3)]
    {
        assert_ignored(&mut cluster, 2, 1, Message::Vote(invalid));
    }
    assert_ignored(&mut cluster, 4, 1, Message::Vote(prepare(2, 0, 1)));
    assert_ignored(&mut cluster, 2, 4, Message::Vote(prepare(2, 0, 1)));
    assert_ignored(&mut cluster, 5, 0, Message::Request(attributed(batch[0].clone(), 5)));
    assert_eq!(cluster.receive(2, 1, Message::PrePrepare(prepare(2, 0, 4), batch.clone())), "");
    assert_eq!(cluster.receive(0, 1, Message::PrePrepare(prepare(0, 0, 4), Vec::new())), "");
    assert_eq!(
        cluster.receive(0, 1, Message::PrePrepare(prepare(0, 0, 4), batch.clone())),
        "Prepare>023 Commit>023 +View"
    );

    let forged = vec![attributed(batch[0].clone(), 5)];
    let proposal = Message::PrePrepare(vote(0, Phase::Prepare(0), 1, &forged), forged.clone());
    assert_eq!(cluster.receive(0, 1, proposal), "Fetch>0 +Fetch");
    assert_ignored(&mut cluster, 2, 1, Message::Content(Content::Batch(forged)));
}

#[test]
fn a_client_needs_two_equal_replies_from_replicas_and_believes_the_lower_view() {
    let mut cluster = cluster();
    let reply = |by: usize, view, client: usize, timestamp, output| {
        let reply = message::Reply { client: client.into(), timestamp, index: 1, outputs: vec![output] };
        Signed::new(&Ideal(by.into()), by.into(), (view, reply))
    };
    cluster.run(&["4 request 1", "4 request 2"]);
    for invalid in
        [reply(5, 0, 4, 1, 1), reply(0, 0, 5, 1, 1), reply(0, 0, 4, 2, 1), attributed(reply(0, 0, 4, 1, 1), 1)]
    {
        assert_ignored(&mut cluster, 0, 4, Message::Reply(invalid));
    }
    assert_eq!(cluster.receive(0, 4, Message::Reply(reply(0, 0, 4, 1, 9))), "");
    assert_eq!(cluster.receive(1, 4, Message::Reply(reply(1, 2, 4, 1, 1))), "");
    assert_eq!(cluster.receive(2, 4, Message::Reply(reply(2, 3, 4, 1, 1))), "Request>2 +Request !");
}

#[test]
fn a_single_replica_serves_itself() {
    let node = Pbft::new(Byzantine::new(1, 0).unwrap(), List::default(), Ideal(0.into())).checkpoint_interval(1);
    let mut cluster = Transcript::new(vec![node], |command| Request::Propose { number: 0, command }, |_| String::new());
    cluster.run(&["0 request 1 => +Status !"; 4]);
}

#[test]
#[should_panic = "process 1 has the secret key of another process"]
fn a_wrong_key_is_detected_at_the_start() {
    configured(|node| Node { keys: Ideal(0.into()), ..node });
}

#[test]
#[should_panic = "max_request_operations must be at least 1"]
fn a_limit_of_zero_request_operations_is_refused() {
    configured(|node| node.max_request_operations(0));
}

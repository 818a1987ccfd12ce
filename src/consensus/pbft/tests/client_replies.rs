use super::*;

fn reply(by: usize, view: u64, timestamp: u64, output: usize) -> Wire {
    let reply = message::Reply { client: 4.into(), timestamp, index: 1, outputs: vec![output] };
    Message::Reply(Signed::new(&Ideal(by.into()), by.into(), (view, reply)))
}

#[test]
fn a_client_keeps_one_reply_of_each_replica_and_only_to_its_request() {
    let mut cluster = cluster();
    assert_ignored(&mut cluster, 0, 4, reply(0, 0, 1, 1));
    cluster.run(&["4 request 1"]).receive(0, 4, reply(0, 0, 1, 1));
    assert_ignored(&mut cluster, 0, 4, reply(0, 0, 1, 2));
    assert_ignored(&mut cluster, 0, 4, reply(1, 0, 1, 1));
    assert_ignored(&mut cluster, 5, 4, reply(5, 0, 1, 1));
}

#[test]
fn a_client_follows_the_second_highest_view_even_of_late_replies() {
    let mut cluster = cluster();
    for (by, view) in [(0, 7), (0, 1), (1, 1), (2, 2)] {
        cluster.receive(by, 4, reply(by, view, 0, 1));
    }
    cluster.run(&["4 request 1 => Request>2 +Request"]);
}

#[test]
fn a_client_moves_on_if_its_epoch_turns_out_to_be_used() {
    let mut cluster = transcript(node);
    cluster.run(&["4 request 1"]);
    for (by, timestamp) in [(0, 3), (0, 5), (1, 3), (2, 3)] {
        assert_eq!(cluster.receive(by, 4, reply(by, 0, timestamp, 1)), "");
    }
    for (last, next) in [(5, 1 << 32), ((1 << 32) + 1, 2 << 32), (2 << 32, (2 << 32) + 1)] {
        (0..3).for_each(|by| _ = cluster.receive(by, 4, reply(by, 0, last, 1)));
        assert!(matches!(cluster.sent(4, 0, "Request"), Message::Request(request) if request.value.timestamp == next));
    }
}

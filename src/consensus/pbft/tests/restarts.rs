use super::*;

fn durable() -> Transcript<DurablePbft<List, Ideal>> {
    let mut cluster = transcript(|id| node(id).checkpoint_interval(2).durable());
    cluster.processes.iter_mut().for_each(|process| process.state.client = client::Client::new(1));
    cluster
}

#[test]
fn a_restarted_client_without_storage_repeats_a_command_under_a_new_timestamp() {
    let mut cluster = transcript(node);
    cluster.run(&[
        "4 request 1",
        "settle 01234",
        "4 request 9",
        "4 restart =>",
        "4 request 1 => Request>0123 +Request",
    ]);
    cluster.run(&[
        "4>0 Request => Reply>4",
        "4>1 Request",
        "4>2 Request",
        "0>4 Reply@1 =>",
        "0>4 Reply =>",
        "0>4 Reply@2 =>",
        "1>4 Reply =>",
        "2>4 Reply => Request>0123 +Request",
        "settle 01234",
    ]);
    assert_eq!(cluster.processes[0].state.machine.0, [1, 9, 1]);
    assert_eq!(cluster.indications[4][1..], [Indication::Applied { number: 1, index: 3, output: 3 }]);
}

#[test]
fn only_a_replica_without_storage_refuses_to_restart() {
    let assumed = [3, 4].map(|id| crash_stop::assumed_by(&node(id), id.into()).is_some());
    assert_eq!((assumed, crash_stop::assumed_by(&node(3).durable(), 3.into())), ([true, false], None));
}

#[test]
fn votes_are_saved_before_they_are_sent_and_survive_a_restart_of_all() {
    let mut cluster = durable();
    cluster.run(&[
        "4 request 1 => save Request>0 +Request",
        "settle 01234",
        "4 request 2 => Request>0 +Request",
        "settle 01234",
        "4 request 3",
        "settle 01234",
        "4 request 4",
        "4>0 Request => save PrePrepare>123",
        "0>1 PrePrepare => save Prepare>023 +View",
        "1>0 Prepare =>",
    ]);
    for id in 0..4 {
        cluster.run(&[&format!("{id} restart => +Status")]);
        assert_eq!(cluster.processes[id].state.machine.0, [1, 2, 3]);
    }
    cluster.run(&["settle 4", "4 restart =>", "4 request 5 => Request>0123 +Request", "settle 01234"]);
    for id in [2, 3, 0, 1] {
        cluster.run(&[&format!("{id} Status"), "settle 01234"]);
    }
    assert!(cluster.processes[..4].iter().all(|process| process.state.machine.0 == [1, 2, 3, 4, 5]));
}

#[test]
fn a_restart_continues_a_view_change_and_keeps_a_new_view() {
    durable().run(&[
        "4 request 1",
        "4 Request",
        "settle 1234",
        "2 View => save ViewChange>013",
        "2 restart => ViewChange>013 +Status",
        "3 View",
        "settle 123",
        "1 restart => +Status",
        "0 Status",
        "0>1 Status => NewView>0 Proof>0 +Throttle",
    ]);
}

#[test]
fn a_restart_continues_a_state_transfer() {
    let mut cluster = durable();
    cluster.run(&["4 request 1", "4 request 2", "settle 0124", "3 Status", "3>0 Status", "0>3 Proof", "3>0 Fetch"]);
    cluster.run(&["0>3 Content", "settle 4", "3 restart", "0 Status", "settle 0123"]);
    assert_eq!(cluster.processes[3].state.machine.0, [1, 2]);
}

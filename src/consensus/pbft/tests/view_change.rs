use super::*;

type Certificate = message::Certificate<Signature>;
type Change = Signed<ViewChange<Signature>, Signature>;

fn change(by: usize, view: u64, stable: Certificate, prepared: &[Certificate]) -> Change {
    Signed::new(&Ideal(by.into()), by.into(), ViewChange::new(view, stable, prepared.to_vec()))
}

fn empty(by: usize, view: u64) -> Change {
    change(by, view, Vec::new(), &[])
}

fn new_view(by: usize, changes: &[Change]) -> Signed<Vec<Change>, Signature> {
    Signed::new(&Ideal(by.into()), by.into(), changes.to_vec())
}

#[test]
fn the_timeout_runs_once_a_quorum_has_joined_and_doubles_until_a_request_executes() {
    let mut cluster = cluster();
    cluster.run(&[
        "4 request 1",
        "4 Request",
        "settle 1234",
        "2 View => ViewChange>013",
        "3 View",
        "2>3 ViewChange =>",
        "2>1 ViewChange =>",
        "3>1 ViewChange => ViewChange>023 NewView>023 PrePrepare>023 -View",
        "1>3 ViewChange => +View",
        "2>0 ViewChange",
        "3>0 ViewChange => ViewChange>123 +View",
        "0>3 ViewChange =>",
        "1>0 PrePrepare =>",
        "1>0 NewView => Prepare>123 Request>1 +View",
        "1>0 NewView =>",
        "2 Status",
        "2>3 Status => ViewChange>2 +Throttle",
        "2>0 Status => NewView>2 Prepare>2 +Throttle",
    ]);
    assert_eq!(milliseconds(&cluster, 0, Timer::View), Some(2_000));
    cluster.run(&[
        "settle 01234",
        "0 Throttle",
        "2 Status",
        "2>0 Status =>",
        "4 request 2 => Request>1 +Request",
        "4>1 Request",
        "1>0 PrePrepare",
    ]);
    assert_eq!(milliseconds(&cluster, 0, Timer::View), Some(1_000));
    assert!(cluster.processes.iter().all(|process| process.state.view_changes.is_empty()));
}

#[test]
fn a_replica_joins_the_lower_of_two_later_views() {
    let mut cluster = cluster();
    cluster.receive(0, 1, request(4, 1));
    cluster.receive(2, 1, Message::Vote(vote(2, Phase::Prepare(0), 1, &batch(4, 1))));
    cluster.receive(0, 1, Message::ViewChange(empty(0, 2)));
    assert_eq!(cluster.receive(0, 1, Message::ViewChange(empty(0, u64::MAX))), "");
    assert_ignored(&mut cluster, 0, 1, Message::ViewChange(empty(0, 2)));
    assert_eq!(cluster.receive(2, 1, Message::ViewChange(empty(2, 5))), "ViewChange>023 +View");
    let state = &cluster.processes[1].state;
    assert_eq!((state.view, state.received.len()), (5, 0));
    let repeated = change(2, 5, Vec::new(), &[certificate(Phase::Prepare(0), 1, &batch(4, 1))]);
    assert_ignored(&mut cluster, 2, 1, Message::ViewChange(repeated));
    cluster.run(&["1 View => ViewChange>023"]);
}

#[test]
fn among_seven_replicas_three_start_a_view_change_and_five_its_timeout() {
    let mut cluster = configured(|node| Node { quorums: Byzantine::new(7, 2).unwrap(), ..node });
    cluster.receive(0, 6, request(4, 1));
    cluster.receive(0, 6, Message::ViewChange(empty(0, 2)));
    cluster.receive(1, 6, Message::NewView(new_view(1, &[0, 1, 2, 3, 4].map(|by| empty(by, 1)))));
    let effects = [1, 2, 3].map(|by| cluster.receive(by, 6, Message::ViewChange(empty(by, 2))));
    assert_eq!(effects, ["", "ViewChange>012345 -View", "+View"]);
}

#[test]
fn a_returning_primary_proposes_its_requests_again() {
    let mut cluster = cluster();
    cluster.receive(4, 0, request(4, 1));
    cluster.receive(1, 0, Message::ViewChange(empty(1, 4)));
    assert_eq!(cluster.receive(2, 0, Message::ViewChange(empty(2, 4))), "ViewChange>123 NewView>123 PrePrepare>123");
}

#[test]
fn a_new_view_takes_the_last_checkpoint_and_the_highest_certificates_and_fills_gaps() {
    let (mut cluster, old, new) = (cluster(), batch(4, 1), batch(5, 1));
    let prepared = |view, sequence, batch| certificate(Phase::Prepare(view), sequence, batch);
    let changes = [
        change(0, 2, Vec::new(), &[prepared(0, 1, &old), prepared(0, 4, &old)]),
        change(1, 2, certificate(Phase::Checkpoint, 2, &old), &[prepared(1, 4, &new), prepared(0, 5, &old)]),
        change(2, 2, Vec::new(), &[prepared(0, 4, &old)]),
    ];
    cluster.receive(2, 3, Message::NewView(new_view(2, &changes)));
    let expected = [(3, &Vec::new()), (4, &new), (5, &old)].map(|(at, batch)| vote(3, Phase::Prepare(2), at, batch));
    assert_eq!(cluster.processes[3].state.votes(), expected.each_ref());
}

#[test]
fn invalid_view_changes_and_new_views_are_ignored() {
    let (mut cluster, batch) = (cluster(), batch(4, 1));
    let prepared = |view, sequence| certificate(Phase::Prepare(view), sequence, &batch);
    let with = |prepared: &[Certificate]| change(2, 1, Vec::new(), prepared);
    let invalid = [
        empty(4, 1),
        empty(2, 0),
        attributed(empty(0, 1), 2),
        change(2, 1, prepared(0, 2), &[]),
        change(2, 1, certificate(Phase::Checkpoint, 2, &batch)[1..].to_vec(), &[]),
        with(&[Vec::new()]),
        with(&[prepared(1, 1)]),
        with(&[prepared(0, 5)]),
        with(&[prepared(0, 1)[1..].to_vec()]),
        with(&[prepared(0, 1), prepared(0, 1)]),
        with(&[certificate(Phase::Commit(0), 1, &batch)]),
    ];
    for change in invalid {
        assert_ignored(&mut cluster, 2, 3, Message::ViewChange(change.clone()));
        assert_ignored(&mut cluster, 1, 3, Message::NewView(new_view(1, &[empty(0, 1), empty(1, 1), change])));
    }
    let valid = [empty(0, 1), empty(1, 1), empty(2, 1)];
    for invalid in [new_view(1, &[]), new_view(1, &valid[1..]), new_view(2, &valid), attributed(new_view(2, &valid), 1)]
    {
        assert_ignored(&mut cluster, 1, 3, Message::NewView(invalid));
    }
    cluster.receive(2, 3, Message::NewView(new_view(1, &valid)));
    assert_eq!(cluster.processes[3].state.view, 1);
}

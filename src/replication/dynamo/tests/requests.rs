//! Quorums, limits and errors.

use super::*;
use crate::by_hand::Process;
use crate::step::{Change, Input};
use std::time::Duration;

fn failure(test: &mut Test, request: Request<u32, u32>) -> Error {
    match test.call(0, request) {
        Indication::Failed(_, error) => error,
        other => panic!("{other:?}"),
    }
}

#[test]
fn impossible_settings_are_refused() {
    let error = |processes, nrw| Node::new(processes, 0..3, nrw).unwrap_err().to_string();
    assert_eq!(error(3, (4, 1, 1)), "N (4) must be between 1 and the number of founders (3); change either");
    assert!(error(3, (0, 1, 1)).starts_with("N (0) "));
    assert!(error(3, (2, 3, 1)).starts_with("R (3) must be between 1 and N (2)"));
    assert!(error(3, (2, 2, 0)).starts_with("W (0) "));
    assert!(error(2, (1, 1, 1)).starts_with("founder ID (2) must be below the number of processes (2)"));
    assert_eq!(Node::new(3, 0..3, (3, 1, 2)).unwrap().quorums(), (3, 1, 2));
    let node = Node::new(5, 1..3, (1, 1, 1)).unwrap();
    assert_eq!((node.processes(), Vec::from_iter(node.founders())), (5, vec![1.into(), 2.into()]));
}

#[test]
fn malformed_and_foreign_contexts_are_refused_without_effect() {
    let node = ordered(&[0, 1], 2, (2, 2, 2));
    let (mut test, mut other) = (Test::new(node.clone()), Test::new(node.cluster("other")));
    [&mut test, &mut other].into_iter().for_each(|test| test.put(0, 1, 1, &Context::default()));
    let context = test.get(0, 1).1;
    let token = context.to_string();
    assert_eq!(token.parse(), Ok(context.clone()));
    for damaged in ["", "0", "cart", &token[1..], &token[..token.len() - 1], &token.replace(".1.1.", ".1.2.")] {
        assert_eq!(damaged.parse::<Context>(), Err(Error::MalformedContext), "{damaged}");
    }
    let with = |runs: &[(usize, u64, u64)]| Context {
        clock: Clock(runs.iter().map(|&(node, first, last)| (node.into(), first, last)).collect()),
        ..context.clone()
    };
    let before = test.saved(0).clone();
    for (key, context, error) in [
        (2, context.clone(), Error::ForeignContext),
        (1, other.get(0, 1).1, Error::ForeignContext),
        (1, with(&[(2, 1, 1)]), Error::ForeignContext),
        (1, with(&[(0, 0, 1)]), Error::MalformedContext),
        (1, with(&[(0, 2, 1)]), Error::MalformedContext),
        (1, with(&[(0, 1, u64::MAX)]), Error::MalformedContext),
        (1, with(&[(1, 1, 1), (0, 1, 1)]), Error::MalformedContext),
    ] {
        assert_eq!(failure(&mut test, Request::Delete { number: 0, key, context: context.clone() }), error);
        assert_eq!(failure(&mut test, Request::Put { number: 0, key, value: 2, context }), error);
    }
    assert_eq!(*test.saved(0), before);
}

#[test]
fn deleting_an_absent_key_stores_nothing() {
    let mut test = Test::new(ordered(&[0, 1], 2, (2, 2, 2)));
    assert_eq!(test.call(0, Request::Delete { number: 3, key: 1, context: Context::default() }), Indication::Done(3));
    assert!(test.holders(1).is_empty());
}

#[test]
fn requests_beyond_a_limit_are_refused() {
    let node = ordered(&[1, 0], 2, (1, 1, 1));
    assert_eq!(failure(&mut Test::new(node.clone().value_bytes(7)), put(1, 1)), Error::TooLarge { bytes: 8, limit: 7 });
    let mut test =
        Test::new(node.value_bytes(8).max_siblings(count(2)).max_requests(count(3)).max_inflight(count(1), 99));
    (1..=4).for_each(|value| test.cluster.request(0, put(1, value)));
    test.settle();
    let responses = std::mem::take(&mut test.cluster.told[0]);
    let [overloaded, full] = [Error::Overloaded(3), Error::TooManySiblings(2)].map(|why| Indication::Failed(0, why));
    assert_eq!(responses, [overloaded, Indication::Done(0), Indication::Done(0), full]);
    let (_, context) = test.get(0, 1);
    test.put(0, 1, 5, &context);
    assert_eq!(test.get(0, 1).0, [5]);
}

#[test]
fn the_window_bounds_the_requests_and_the_bytes_in_flight() {
    for (requests, bytes, in_flight) in [(2, 99, 2), (99, 16, 3)] {
        let mut test = Test::new(ordered(&[1, 0], 2, (1, 1, 1)).max_inflight(count(requests), bytes));
        (0..10).for_each(|key| test.cluster.request(0, put(key, 1)));
        assert_eq!(test.cluster.in_flight.len(), in_flight);
        test.settle();
        assert_eq!(test.cluster.told[0], vec![Indication::Done(0); 10]);
    }
}

#[test]
fn a_request_fails_after_its_attempts_and_counts_each_fallback_once() {
    let node = ordered(&[0, 1, 2, 3], 4, (3, 3, 3)).timeout(Duration::ZERO, count(3));
    for (node, responses) in [(node.clone(), 2), (node.strict(), 1)] {
        let mut test = Test::new(node);
        test.down = vec![1, 2];
        for _ in 0..2 {
            assert_eq!(failure(&mut test, put(1, 1)), Error::Unavailable { responses, quorum: 3 });
        }
        assert_eq!(test.hints().len(), responses - 1);
    }
}

#[test]
fn a_request_fails_at_the_timeout_of_its_last_attempt() {
    let mut node = Process::new(ordered(&[1, 0], 1, (1, 1, 1)).timeout(Duration::ZERO, count(3)), 0, 2);
    node.request(put(1, 1));
    let responses = [(); 3].map(|()| node.step(Input::Timeout(Timer::Request((1, 1)))).indications.len());
    assert_eq!(responses, [0, 0, 1]);
}

#[test]
fn a_request_that_has_its_quorum_ends_without_waiting_for_a_suspected_replica() {
    let mut node = Process::new(ordered(&[1, 2, 0], 2, (2, 1, 1)), 0, 3);
    let get = Request::Get { number: 0, key: 1 };
    node.request(get.clone());
    node.step(Input::Timeout(Timer::Request((1, 1))));
    node.request(get);
    let effects = node.receive(1, Message::Fetched((1, 2), Versions::default()));
    assert_eq!(effects.changes, [Change::CancelTimer(Timer::Request((1, 2)))]);
}

#[test]
fn a_fallback_that_is_down_is_skipped_and_the_next_serves_reads_from_its_hints() {
    let mut test = Test::new(ordered(&[1, 2, 3, 0], 4, (1, 1, 1)));
    test.down = vec![1, 2];
    test.put(0, 1, 1, &Context::default());
    assert_eq!((test.hints(), test.get(0, 1).0), (vec![(3, 1)], vec![1]));
}

#[test]
fn a_suspected_replica_delays_no_request() {
    let mut test = Test::new(ordered(&[1, 2, 3, 0], 4, (2, 1, 2)));
    test.down = vec![1];
    test.put(0, 1, 1, &Context::default());
    test.cluster.request(0, put(2, 1));
    test.settle();
    assert_eq!(test.cluster.told[0], [Indication::Done(0)]);
    assert_eq!(test.saved(2).data[&2].clock().runs(), [(2.into(), 1, 1)], "a replica coordinates, not the fallback");
}

#[test]
fn suspected_replicas_take_turns_as_coordinators() {
    let mut test = Test::new(ordered(&[1, 2, 0], 2, (2, 1, 1)));
    test.down = vec![1, 2];
    failure(&mut test, put(1, 1));
    test.down = vec![1];
    test.put(0, 1, 1, &Context::default());
}

#[test]
fn a_read_repairs_only_the_replicas_that_are_behind() {
    let mut test = Test::new(ordered(&[0, 1, 2, 3], 4, (3, 1, 1)));
    test.down = vec![1, 2, 3];
    test.put(0, 1, 1, &Context::default());
    test.down = vec![2];
    test.rounds(Timer::Gossip);
    test.cluster.request(0, Request::Get { number: 0, key: 1 });
    test.settle();
    assert_eq!(test.holders(1), [0, 1]);
    test.cluster.request(0, Request::Get { number: 0, key: 1 });
    assert_eq!(test.settle(), 4, "two fetches and their responses");
}

#[test]
fn membership_changes_are_validated_and_idempotent() {
    let mut test = Test::new(ordered(&[0, 1, 2], 2, (2, 1, 1)));
    let join = |node: usize| Request::Join { number: 1, node: node.into() };
    assert_eq!(failure(&mut test, join(3)), Error::UnknownNode { node: 3, processes: 3 });
    assert_eq!(failure(&mut test, Request::Leave { number: 1, node: 1.into() }), Error::TooFewMembers(2));
    (0..2).for_each(|_| assert_eq!(test.call(0, join(2)), Indication::Done(1)));
    test.cluster.restart(0);
    test.rounds(Timer::Gossip);
    (0..3).for_each(|node| assert_eq!(test.status(node).members.len(), 3));
}

//! Reads that find no value: after membership changes, and while replicas are slow.

use super::*;
use crate::by_hand::Process;
use crate::step::Input;
use std::time::Duration;

fn change(test: &mut Test, contact: usize, node: usize, is_join: bool) {
    let (number, node) = (0, node.into());
    let request = if is_join { Request::Join { number, node } } else { Request::Leave { number, node } };
    assert_eq!(test.call(contact, request), Indication::Done(0));
}

fn try_get(test: &mut Test, node: usize) -> Indication<u32> {
    test.call(node, Request::Get { number: 0, key: 1 })
}

/// Returns a strict cluster in which the key 1 has yet to move from nodes 3 and 4 to nodes 0 and 1.
fn grown() -> Test {
    let mut test = Test::new(Dynamo::new(5, 3..5, (2, 1, 2)).unwrap().tokens(|node| vec![node as u64]).strict());
    test.put(3, 1, 7, &Context::default());
    (0..3).for_each(|node| change(&mut test, 0, node, true));
    test
}

#[test]
fn a_search_finds_a_key_at_its_former_replicas_and_copies_it_nowhere() {
    let mut test = grown();
    test.down = vec![3];
    assert_eq!((test.get(0, 1).0, test.get(0, 2).0, test.holders(1)), (vec![7], vec![], vec![3, 4]));
    test.down = vec![3, 4];
    assert_eq!(try_get(&mut test, 0), Indication::Failed(0, Error::Unavailable { responses: 3, quorum: 4 }));
}

#[test]
fn a_search_needs_former_members_until_they_have_been_silent_for_eight_rounds() {
    let mut test = grown();
    (3..5).for_each(|node| change(&mut test, 0, node, false));
    (0..3).for_each(|_| test.rounds(Timer::Gossip));
    assert_eq!(test.get(0, 1).0, [7]);
    test.down = vec![3, 4];
    for _ in 0..8 {
        assert!(matches!(try_get(&mut test, 0), Indication::Failed(..)));
        test.cluster.timeout(0, Timer::Gossip);
    }
    assert!(test.get(0, 1).0.is_empty());
}

#[test]
fn a_fallback_reports_absence_only_for_a_replica_that_has_been_silent_for_three_rounds() {
    let mut test = Test::new(ordered(&[1, 2, 0], 3, (1, 1, 1)));
    test.down = vec![1];
    for _ in 0..3 {
        assert!(matches!(try_get(&mut test, 0), Indication::Failed(..)));
        test.cluster.timeout(0, Timer::Gossip);
    }
    assert!(test.get(0, 1).0.is_empty());
}

#[test]
fn a_fallback_that_lacks_a_key_does_not_outrun_a_healthy_replica() {
    let mut test = Test::new(ordered(&[1, 2, 0], 3, (2, 1, 2)).gossip(None));
    test.put(0, 1, 7, &Context::default());
    test.down = vec![1];
    // After the first read, node 0 suspects node 1 and stands in for it.
    assert_eq!([test.get(0, 1).0, test.get(0, 1).0], [[7], [7]]);
    assert!(test.get(0, 2).0.is_empty());
}

#[test]
fn a_read_that_has_its_quorum_does_not_fail_at_its_last_timeout() {
    let dynamo = ordered(&[1, 2, 0], 3, (2, 1, 2)).gossip(None).timeout(Duration::ZERO, count(1));
    let mut test = Test::new(dynamo);
    test.down = vec![1];
    assert!(test.get(0, 1).0.is_empty());
    // Node 0 now stands in for node 1, and waits for node 2 in vain.
    test.down = vec![1, 2];
    assert!(test.get(0, 1).0.is_empty());
}

#[test]
fn without_a_fallback_a_quorum_reports_absence_at_once() {
    let mut node = Process::new(ordered(&[0, 1], 2, (2, 1, 2)), 0, 2);
    let effects = node.request(Request::Get { number: 0, key: 1 });
    assert!(matches!(&effects.indications[..], [Indication::Values(_, values, _)] if values.is_empty()));
}

#[test]
fn reads_of_large_values_take_turns_once_their_size_is_known() {
    let dynamo = Dynamo::<u32, String>::new(2, 1..2, (1, 1, 1)).unwrap().strict();
    let mut node = Process::new(dynamo, 0, 2);
    (0..20).for_each(|number| _ = node.request(Request::Get { number, key: 1 }));
    let large = Versions::put(Clock::default(), Dot { author: 1.into(), number: 1 }, "x".repeat(1 << 20));
    node.receive(1, Message::Fetched((1, 1), large));
    let retried = (2..=20).map(|sequence| node.step(Input::Timeout(Timer::Request((1, sequence)))).sent.len());
    assert_eq!(retried.sum::<usize>(), 4);
}

#[test]
fn concurrent_leaves_keep_n_members_until_another_joins() {
    let mut test = Test::new(ordered(&[0, 1, 2, 3], 3, (2, 1, 1)));
    (0..2).for_each(|node| change(&mut test, node, node, false));
    test.rounds(Timer::Gossip);
    assert_eq!(test.status(1).members, [1.into(), 2.into()]);
    change(&mut test, 1, 3, true);
    assert_eq!(test.status(1).members, [2.into(), 3.into()]);
}

#[test]
fn a_search_asks_each_node_once_between_two_reads_and_starts_again_after_a_change() {
    let mut node = Process::new(ordered(&[1, 2, 3, 0], 1, (1, 1, 1)).strict(), 0, 4);
    node.receive(1, Message::Alive(vec![0, 0, 1].into()));
    let fetches = |sent: Vec<(Id, _)>| Vec::from_iter(sent.into_iter().map(|(to, _)| usize::from(to)));
    let mut answer = |from, sequence, membership: &[u64]| {
        if sequence == 1 {
            node.request(Request::Get { number: 0, key: 1 });
        }
        node.receive(from, Message::Alive(membership.to_vec().into()));
        let effects = node.receive(from, Message::Fetched((1, sequence), Versions::default()));
        (fetches(effects.sent), effects.indications.len())
    };
    assert_eq!(answer(1, 1, &[]), (vec![1, 2], 0));
    assert_eq!([answer(1, 2, &[]), answer(2, 2, &[0, 0, 2])], [(vec![], 0), (vec![1, 2], 0)]);
    assert_eq!([answer(1, 3, &[]), answer(2, 3, &[])], [(vec![], 0), (vec![1], 0)]);
    assert_eq!(answer(1, 4, &[0, 0, 3]), (vec![1, 2], 0));
    assert_eq!([answer(1, 5, &[]), answer(2, 5, &[]), answer(1, 6, &[])], [(vec![], 0), (vec![1], 0), (vec![], 1)]);
}

#[test]
fn a_search_awaits_every_node_that_is_not_suspected() {
    let mut test = Test::new(ordered(&[1, 0, 2, 3], 4, (2, 1, 2)).strict());
    test.cluster.act(2, |node| node.receive(3, Message::Repair(1, races::write(1))));
    change(&mut test, 0, 2, false);
    assert_eq!(test.get(0, 1).0, [0]);
}

#[test]
fn only_a_strict_node_without_the_key_announces_a_changed_membership() {
    let sloppy = ordered(&[0, 1], 1, (1, 1, 1));
    for (dynamo, changes, key, messages) in [
        (sloppy.clone().strict(), 1, 2, 2),
        (sloppy.clone().strict(), 1, 1, 1),
        (sloppy.clone().strict(), 0, 2, 1),
        (sloppy, 1, 2, 1),
    ] {
        let mut node = Process::new(dynamo, 0, 2);
        node.receive(1, Message::Repair(1, races::write(1)));
        node.receive(1, Message::Alive(vec![0, changes].into()));
        assert_eq!(node.receive(1, Message::Fetch((1, 1), key)).sent.len(), messages);
    }
}

#[test]
fn a_strict_node_probes_each_former_member_once_a_round_for_eight_rounds() {
    let sloppy = ordered(&[1, 2, 0], 3, (1, 1, 1));
    for (dynamo, probes) in [(sloppy.clone().strict(), 4), (sloppy, 0)] {
        let mut node = Process::new(dynamo, 0, 3);
        node.receive(1, Message::Alive(vec![1, 0, 1].into()));
        let messages = (0..12).map(|_| node.step(Input::Timeout(Timer::Gossip)).sent.len());
        assert_eq!(messages.sum::<usize>(), 12 + probes);
        assert!(!node.state.silence.contains_key(&0.into()));
    }
}

#[test]
fn a_read_asks_a_suspected_replica_besides_its_fallback_and_a_write_does_not() {
    let mut node = Process::new(ordered(&[1, 2, 0], 3, (1, 1, 1)), 0, 3);
    node.request(Request::Get { number: 0, key: 1 });
    assert_eq!(node.step(Input::Timeout(Timer::Request((1, 1)))).sent.len(), 2);
    node.receive(2, Message::Fetched((1, 1), Versions::default()));
    node.step(Input::Timeout(Timer::Request((1, 1))));
    assert_eq!(node.state.suspected, [1.into()].into(), "the fallback has responded");
    assert_eq!(node.request(Request::Delete { number: 1, key: 1, context: Context::default() }).sent.len(), 1);
    let messages = [(); 4].map(|()| node.step(Input::Timeout(Timer::Gossip)).sent.len());
    assert_eq!(messages, [1, 2, 1, 1], "the replica is probed unless it is its turn for gossip");
    assert_eq!(node.request(Request::Get { number: 2, key: 1 }).sent.len(), 1);
    node.receive(1, Message::Alive(Default::default()));
    assert!(node.state.silence.is_empty());
}

#[test]
fn the_expected_size_of_a_response_decays_and_affects_only_reads() {
    let dynamo = Dynamo::<u32, String>::new(2, 1..2, (1, 1, 1)).unwrap().strict().max_inflight(count(99), 1 << 20);
    let large = Versions::put(Clock::default(), Dot { author: 1.into(), number: 1 }, "x".repeat(256 << 10));
    for (small_responses, reads) in [(0, 4), (1, 5), (4, 8), (30, 20)] {
        let mut node = Process::new(dynamo.clone(), 0, 2);
        node.receive(1, Message::Fetched((0, 0), large.clone()));
        (0..small_responses).for_each(|_| _ = node.receive(1, Message::Fetched((0, 0), Versions::default())));
        node.request(Request::Delete { number: 0, key: 1, context: Context::default() });
        assert_eq!(
            (0..20).map(|number| node.request(Request::Get { number, key: 1 }).sent.len()).sum::<usize>(),
            reads
        );
        for tag in [(1, 1), (1, 2)] {
            node.step(Input::Timeout(Timer::Request(tag)));
            assert!(node.state.requests.active.contains_key(&tag), "a request of the expected size keeps its turn");
        }
    }
}

#[test]
fn without_gossip_a_fallback_reports_absence_at_once_and_no_read_awaits_more_than_its_quorum() {
    let mut test = Test::new(ordered(&[1, 2, 0], 3, (1, 1, 1)).gossip(None));
    test.down = vec![1];
    assert!(test.get(0, 1).0.is_empty());
    let mut node = Process::new(ordered(&[0, 1], 2, (2, 1, 1)), 0, 2);
    assert_eq!(node.request(Request::Get { number: 0, key: 1 }).indications.len(), 1);
}

//! Handoff, anti-entropy and key transfer with many keys.

use super::*;
use crate::merkle::Span;
use crate::patch::Patch;

/// The estimated size of a key with one version, in these tests.
const ENTRY: u64 = 64;

/// Returns two nodes, of which node 0 has written the given number of keys while node 1 was down.
fn after_an_outage(node: Node, keys: u32) -> Test {
    let mut test = Test::new(node.max_message_bytes(9 * ENTRY));
    test.down = vec![1];
    (0..keys).for_each(|key| test.put(0, key, key, &Context::default()));
    test.down.clear();
    test
}

/// Delivers all messages, and returns the number of keys in each batch.
fn batches(test: &mut Test) -> Vec<usize> {
    let sizes = std::iter::from_fn(|| test.deliver()).filter_map(|(_, message)| match message {
        Message::Handoff(entries) | Message::Pulled(entries, _) => Some(entries.len()),
        _ => None,
    });
    sizes.filter(|size| *size > 0).collect()
}

#[test]
fn handoff_has_one_bounded_batch_in_flight() {
    let mut test = after_an_outage(ordered(&[1, 0], 2, (1, 1, 1)), 25);
    (0..3).for_each(|_| test.cluster.timeout(0, Timer::Gossip));
    assert_eq!((batches(&mut test), test.hints()), (vec![10, 10, 5], vec![]));
}

#[test]
fn a_duplicate_acknowledgement_starts_no_second_handoff() {
    let mut test = after_an_outage(ordered(&[1, 0], 2, (1, 1, 1)), 25);
    test.cluster.timeout(0, Timer::Gossip);
    (0..3).for_each(|_| test.cluster.deliver(0));
    test.cluster.in_flight.push_back(test.cluster.in_flight[0].clone());
    assert_eq!(batches(&mut test), [10, 5]);
}

#[test]
fn hints_for_a_former_member_are_adopted_in_batches() {
    let mut test = after_an_outage(ordered(&[1, 0], 2, (1, 1, 1)), 15);
    test.call(0, Request::Leave { number: 0, node: 1.into() });
    for (timer, hints, timers) in
        [(Timer::Gossip, 5, 2), (Timer::Adopt(1.into()), 0, 1), (Timer::Adopt(1.into()), 0, 0)]
    {
        let effects = test.cluster.processes[0].step(crate::step::Input::Timeout(timer));
        assert_eq!((test.hints().len(), effects.changes.len()), (hints, timers));
    }
    assert_eq!(test.saved(0).data.len(), 15);
}

#[test]
fn anti_entropy_pulls_each_key_once_on_a_link_that_is_slower_than_its_interval() {
    for rounds_per_message in [0, 1, 3] {
        let mut test = after_an_outage(ordered(&[0, 1], 2, (2, 1, 1)), 95);
        test.cluster.timeout(1, Timer::AntiEntropy);
        let mut pulled = 0;
        while pulled < 95 {
            if let (_, Message::Pulled(entries, _)) = test.deliver().unwrap() {
                assert!(entries.len() <= 10);
                pulled += entries.len();
                (0..rounds_per_message).for_each(|_| test.cluster.timeout(1, Timer::AntiEntropy));
            }
        }
        assert!(batches(&mut test).is_empty() && test.saved(1).data == test.saved(0).data);
    }
}

#[test]
fn anti_entropy_sends_only_the_keys_that_differ() {
    let mut test = after_an_outage(ordered(&[0, 1], 2, (2, 1, 1)), 300);
    test.rounds(Timer::AntiEntropy);
    test.down = vec![1];
    let (_, context) = test.get(0, 7);
    test.call(0, Request::Delete { number: 0, key: 7, context });
    test.put(0, 8, 1, &Context::default());
    test.down.clear();
    (0..2).for_each(|node| test.cluster.restart(node));
    test.cluster.timeout(1, Timer::AntiEntropy);
    assert_eq!((batches(&mut test).iter().sum::<usize>(), &test.saved(1).data), (2, &test.saved(0).data));
    test.cluster.timeout(1, Timer::AntiEntropy);
    assert_eq!(test.settle(), 1, "equal replicas need one message");
}

#[test]
fn a_sixth_node_takes_about_a_sixth_of_the_data_and_returns_it() {
    let mut test = Test::new(Dynamo::new(6, 0..5, (3, 2, 2)).unwrap().virtual_nodes(32.try_into().unwrap()));
    (0..300).for_each(|key| test.put(key as usize % 5, key, key, &Context::default()));
    let placement = |test: &Test| Vec::from_iter((0..300).map(|key| test.holders(key)));
    let before = placement(&test);
    let change = |test: &mut Test, request| {
        test.call(0, request);
        test.rounds(Timer::Gossip);
        let transferring = (0..6).map(|node| test.status(node).transferring).sum::<u64>();
        (0..2).for_each(|_| test.rounds(Timer::AntiEntropy));
        transferring
    };
    let moved = change(&mut test, Request::Join { number: 0, node: 5.into() });
    assert!((110..190).contains(&moved) && test.status(5).keys == moved, "{moved} of 900");
    for (before, after) in before.iter().zip(placement(&test)) {
        assert!(after.len() == 3 && after.iter().all(|node| *node == 5 || before.contains(node)));
    }
    assert_eq!(change(&mut test, Request::Leave { number: 0, node: 5.into() }), moved);
    assert_eq!(placement(&test), before);
}

#[test]
fn a_former_replica_keeps_a_key_until_every_replica_has_confirmed_this_batch() {
    let mut test = Test::new(ordered(&[0, 1, 2], 3, (2, 1, 2)));
    test.put(0, 1, 1, &Context::default());
    test.call(0, Request::Leave { number: 0, node: 0.into() });
    test.rounds(Timer::Gossip);
    test.cluster.timeout(0, Timer::AntiEntropy);
    test.settle();
    test.cluster.act(0, |node| node.receive(2, Message::Released(0)));
    assert_eq!(test.holders(1), [0, 1]);
    test.down = vec![1];
    test.rounds(Timer::AntiEntropy);
    test.rounds(Timer::AntiEntropy);
    assert_eq!((test.holders(1), test.state(0).tree.keys(Span::ALL).count()), (vec![1, 2], 0));
    assert_eq!(test.saved(0).counters.get(&1), Some(&1));
}

#[test]
fn a_save_writes_only_what_has_changed() {
    let mut test = after_an_outage(ordered(&[0, 1, 2], 3, (2, 1, 1)), 100);
    test.down = vec![0, 1];
    let mut saved = test.saved(2).clone();
    test.cluster.restart(2);
    test.call(2, Request::Leave { number: 0, node: 1.into() });
    test.put(2, 100, 1, &Context::default());
    test.call(2, Request::Join { number: 0, node: 1.into() });
    test.put(2, 101, 1, &Context::default());
    let change = test.saved(2).change_since(&saved).unwrap();
    assert_eq!((change.1.set.len(), change.2.set.len(), change.3.set.len()), (1, 1, 1));
    let mut follower = saved.clone();
    follower.follow(test.saved(2), change.clone());
    saved.apply(change);
    assert_eq!([&saved, &follower], [test.saved(2); 2]);
}

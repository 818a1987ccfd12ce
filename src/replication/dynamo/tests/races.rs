//! Messages that arrive late, twice or from another peer.

use super::*;
use crate::by_hand::Process;
use crate::merkle::Span;
use crate::step::Input;
use crate::time::vector::VectorClock;
use std::hash::{Hash, Hasher};

/// Returns the write with this counter of node 1.
pub(super) fn write(number: u64) -> Arc<Versions<u32>> {
    Arc::new(Versions::put(Clock::default(), Dot { author: 1.into(), number }, 0))
}

#[test]
fn a_repeated_write_saves_nothing() {
    let mut node = Process::new(ordered(&[0, 1], 2, (2, 1, 1)), 0, 2);
    assert_eq!([(); 2].map(|()| node.receive(1, Message::Repair(1, write(1))).saved.is_some()), [true, false]);
}

#[test]
fn concurrent_writes_merge_to_the_same_versions_in_either_order() {
    let merged = |first, second| {
        let mut versions = Versions::clone(&write(first));
        versions.merge(&write(second));
        versions
    };
    assert_eq!(merged(1, 2), merged(2, 1));
}

#[test]
fn a_node_pulls_from_one_peer_at_a_time() {
    let mut node = Process::new(ordered(&[0, 1, 2], 3, (3, 1, 1)), 0, 3);
    assert_eq!(node.receive(1, Message::Diverged(false, vec![Span::ALL])).sent.len(), 1);
    assert!(node.receive(2, Message::Diverged(false, vec![Span::ALL])).sent.is_empty());
    assert!(node.receive(2, Message::Pulled(Vec::new(), vec![Span::ALL])).sent.is_empty());
}

#[test]
fn keys_at_one_position_are_pulled_together() {
    #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
    struct Colliding(u8);

    impl Hash for Colliding {
        fn hash<H: Hasher>(&self, _: &mut H) {}
    }

    let mut node = Process::new(Dynamo::new(2, 0..2, (2, 1, 1)).unwrap().max_message_bytes(0), 0, 2);
    (0..2).for_each(|key| _ = node.receive(1, Message::Repair(Colliding(key), write(1))));
    let sent = node.receive(1, Message::Pull(vec![MerkleTree::<u8>::default().describe(Span::ALL)])).sent;
    assert!(matches!(&sent[..], [(_, Message::Pulled(entries, _))] if entries.len() == 2));
}

#[test]
fn a_replica_gets_only_its_own_hints() {
    let mut node = Process::new(ordered(&[1, 2, 0], 3, (2, 1, 1)), 0, 3);
    (1..=2).for_each(|replica: usize| _ = node.receive(1, Message::Store((1, 1), replica.into(), 7, write(1))));
    let sent = node.receive(1, Message::Alive(VectorClock::default())).sent;
    assert_eq!(sent, [(1.into(), Message::Handoff(vec![(7, write(1))]))]);
}

#[test]
fn a_token_is_the_last_position_of_its_span() {
    let layout = Process::new(ordered(&[1, 0], 2, (1, 1, 1)), 0, 2).state.layout;
    assert_eq!(
        (&layout.own[..], &layout.foreign[..]),
        (&[Span::new(1, 1)][..], &[Span::new(0, 0), Span::new(2, u64::MAX)][..])
    );
}

#[test]
fn a_fallback_that_was_asked_to_coordinate_stores_the_write_of_a_faster_coordinator() {
    let mut node = Process::new(ordered(&[1, 2, 3, 0], 3, (2, 1, 2)), 0, 4);
    node.request(put(1, 0));
    let tag = *node.state.requests.active.keys().next().unwrap();
    (0..2).for_each(|_| _ = node.step(Input::Timeout(Timer::Request(tag))));
    let sent = node.receive(2, Message::Coordinated(tag, Dot { author: 1.into(), number: 1 })).sent;
    assert_eq!(
        sent,
        [(3, 1), (2, 2)].map(|(to, replica)| (Id::from(to), Message::Store(tag, Id::from(replica), 1, write(1))))
    );
}

#[test]
fn a_refused_put_is_not_retried() {
    let mut node = Process::new(ordered(&[1, 0], 1, (1, 1, 1)), 0, 2);
    node.request(put(1, 0));
    let tag = *node.state.requests.active.keys().next().unwrap();
    node.receive(1, Message::Refused(tag));
    assert!(node.state.requests.active.is_empty());
}

#[test]
fn a_replica_confirms_only_what_it_holds_under_the_same_membership() {
    let mut node = Process::new(ordered(&[0, 1], 1, (1, 1, 1)), 0, 2);
    node.receive(1, Message::Repair(7, write(1)));
    for (changes, number, confirmations) in [(0, 1, 1), (0, 2, 0), (2, 1, 0)] {
        let release = Message::Release(vec![0, changes].into(), vec![(7, write(number).outline())]);
        assert_eq!(node.receive(1, release).sent.len(), confirmations);
    }
}

#[test]
fn confirmations_count_only_for_their_versions_and_their_membership() {
    /// Fires the timer, and returns the receivers of a release with their confirmations.
    fn release(node: &mut Process<Node>) -> Vec<(usize, Message<u32, u32>)> {
        let confirm = |(to, message): (Id, _)| match message {
            Message::Release(membership, outlines) => {
                Some((to.into(), Message::Released(digest(&(membership, outlines)))))
            }
            _ => None,
        };
        node.step(Input::Timeout(Timer::AntiEntropy)).sent.into_iter().filter_map(confirm).collect()
    }

    let mut node = Process::new(ordered(&[1, 2, 0], 2, (2, 1, 1)), 0, 3);
    node.receive(1, Message::Repair(7, write(1)));
    for change in [Message::Repair(7, write(2)), Message::Alive(vec![2].into())] {
        let (from, confirmation) = release(&mut node).remove(0);
        node.receive(from, confirmation);
        node.receive(1, change);
        assert_eq!(release(&mut node).len(), 2);
    }
    for (late, remaining) in [(3, 1), (3, 0)] {
        let confirmations = release(&mut node);
        node.receive(1, Message::Repair(7, write(late)));
        confirmations.into_iter().for_each(|(from, confirmation)| _ = node.receive(from, confirmation));
        assert_eq!((node.state.storage.data.len(), node.state.storage.counters.len()), (remaining, 0));
    }
}

#[test]
fn a_coordinator_stores_the_write_unless_the_contact_node_names_itself() {
    for (contact, replica, stored) in [(1, 0, (1, 0)), (0, 0, (1, 0)), (1, 1, (0, 0)), (1, 2, (0, 1))] {
        let mut node = Process::new(ordered(&[0, 1, 2], 3, (1, 1, 1)), 0, 3);
        node.receive(contact, Message::Coordinate((1, 1), Id::from(replica), 7, 0, Clock::default()));
        assert_eq!((node.state.storage.data.len(), node.state.storage.hints.len()), stored);
    }
}

#[test]
fn a_retry_skips_the_replicas_that_have_responded() {
    let mut node = Process::new(ordered(&[1, 2, 0], 2, (2, 2, 2)), 0, 3);
    node.request(Request::Get { number: 0, key: 1 });
    node.receive(1, Message::Fetched((1, 1), Versions::default()));
    assert_eq!(node.step(Input::Timeout(Timer::Request((1, 1)))).sent, [(2.into(), Message::Fetch((1, 1), 1))]);
}

//! The background work of one node: which peers it contacts, and when it stays silent.

use super::races::write;
use super::*;
use crate::by_hand::Process;
use crate::merkle::Span;
use crate::step::Input;
use crate::time::vector::VectorClock;

fn fire(node: &mut Process<Node>, timer: Timer) -> Vec<(Id, Message<u32, u32>)> {
    node.step(Input::Timeout(timer)).sent
}

#[test]
fn a_pull_is_abandoned_after_a_whole_round_without_a_response() {
    let mut node = Process::new(ordered(&[0, 1, 2], 3, (3, 1, 1)), 0, 3);
    node.receive(2, Message::Diverged(false, vec![Span::ALL]));
    assert_eq!(fire(&mut node, Timer::AntiEntropy), []);
    assert!(matches!(fire(&mut node, Timer::AntiEntropy)[..], [(_, Message::Compare(..))]));
    assert!(matches!(node.receive(1, Message::Diverged(false, vec![Span::ALL])).sent[..], [(_, Message::Pull(_))]));
}

#[test]
fn a_node_without_spans_keys_or_hints_sends_nothing_about_them() {
    let settings = ordered(&[0, 1], 1, (1, 1, 1));
    let [mut member, mut outsider] = [0, 1].map(|id| Process::new(settings.clone(), id, 2));
    assert_eq!(fire(&mut outsider, Timer::AntiEntropy), []);
    member.receive(1, Message::Repair(7, write(1)));
    let summaries = vec![(Span::ALL, member.state.tree.summary(Span::ALL))];
    assert_eq!(outsider.receive(0, Message::Compare(false, summaries)).sent, []);
    assert_eq!(outsider.receive(0, Message::Alive(VectorClock::default())).sent, []);
}

#[test]
fn gossip_and_its_answer_spread_the_membership_and_only_news_is_saved() {
    for message in [Message::Gossip, Message::Alive] {
        let mut node = Process::new(ordered(&[0, 1, 2], 2, (1, 1, 1)), 0, 3);
        let saves = [(); 2].map(|()| node.receive(1, message(vec![0, 0, 1].into())).saved.is_some());
        assert_eq!((saves, node.state.layout.members.len()), ([true, false], 3));
    }
}

#[test]
fn gossip_visits_the_nodes_that_have_ever_joined() {
    let mut node = Process::new(ordered(&[0, 1, 2, 3], 2, (1, 1, 1)), 0, 4);
    node.request(Request::Join { number: 0, node: 3.into() });
    assert_eq!([(); 3].map(|()| usize::from(fire(&mut node, Timer::Gossip)[0].0)), [1, 3, 1]);
}

#[test]
fn a_release_is_bounded_like_any_batch() {
    let mut node = Process::new(ordered(&[1, 0], 1, (1, 1, 1)).max_message_bytes(0), 0, 2);
    (0..3).for_each(|key| _ = node.receive(1, Message::Repair(key, write(1))));
    let sent = fire(&mut node, Timer::AntiEntropy);
    assert!(matches!(&sent[..], [(_, Message::Release(_, outlines))] if outlines.len() == 1), "{sent:?}");
}

#[test]
fn a_pull_fits_the_message_size() {
    let mut node = Process::new(ordered(&[0, 1], 2, (2, 1, 1)).max_message_bytes(1024), 0, 2);
    let sent = node.receive(1, Message::Diverged(false, (0..20).map(|it| Span::new(it, it)).collect())).sent;
    // A description has up to 16 digests of 8 bytes.
    assert!(matches!(&sent[..], [(_, Message::Pull(descriptions))] if descriptions.len() == 8));
}

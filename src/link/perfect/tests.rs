//! Tests of what model checking does not cover: timer durations, the outputs of a step, and numbers near their limits.

use super::*;
use crate::by_hand::Cluster;
use crate::event::Module;
use crate::step::{Change, Effects, Input, InputOf, react, start};

type Links = PerfectLinks<u8>;

const ME: usize = 0;
const PEER: usize = 1;

/// A single process, driven step by step.
struct Node {
    links: Links,
    state: State<u8>,
}

impl Node {
    fn new(links: Links) -> Self {
        let (state, effects) = start(&links, ME.into(), 2, &None).expect("no misuse");
        assert_eq!((effects.saved, effects.sent), (Some(0), vec![]));
        Node { links, state }
    }

    fn handle(&mut self, input: InputOf<Links>) -> Effects<Links> {
        let (state, effects) = react(&self.links, ME.into(), 2, &self.state, input).expect("no misuse");
        self.state = state.unwrap_or_else(|| self.state.clone());
        assert_eq!(effects.saved, None, "the one write is that of the start");
        effects
    }

    fn send(&mut self, to: usize, message: u8) -> Effects<Links> {
        self.handle(Input::Request(Send { to: to.into(), message }))
    }

    fn hear(&mut self, message: Frame<u8>) -> Effects<Links> {
        self.handle(Input::Wire { from: PEER.into(), message })
    }

    fn is_acknowledged(&mut self, sequence: u64) -> Effects<Links> {
        self.hear(Frame::Acknowledgement { incarnation: 0, sequence })
    }
}

fn data(base: u64, sequence: u64, message: u8) -> Frame<u8> {
    Frame::Data { incarnation: 0, base, sequence, message }
}

#[test]
fn a_running_timer_is_not_reset() {
    let interval = Duration::from_secs(3)..Duration::from_secs(4);
    let mut node = Node::new(Links::new().interval(interval.clone()));
    let armed = || vec![Change::SetTimer(Retransmit, interval.clone())];
    assert_eq!(node.send(PEER, 7).changes, armed());
    assert_eq!(node.send(PEER, 8).changes, []);
    assert_eq!(node.handle(Input::Timeout(Retransmit)).changes, armed());
    assert_eq!(node.is_acknowledged(1).changes, []);
    assert_eq!(node.is_acknowledged(0).changes, [Change::CancelTimer(Retransmit)]);
    assert_eq!(node.send(PEER, 9).changes, armed());
}

#[test]
fn without_loss_a_message_costs_one_frame_and_one_ack() {
    let mut sender = Node::new(Links::new());
    assert_eq!(sender.send(PEER, 7).sent, [(PEER.into(), data(0, 0, 7))]);
    assert_eq!(sender.is_acknowledged(0).sent, []);
    let mut receiver = Node::new(Links::new());
    let effects = receiver.hear(data(0, 0, 7));
    assert_eq!(effects.sent, [(PEER.into(), Frame::Acknowledgement { incarnation: 0, sequence: 0 })]);
    assert_eq!(effects.indications, [Deliver { from: PEER.into(), message: 7 }]);
}

#[test]
fn only_unacknowledged_messages_in_the_window_are_retransmitted() {
    let mut node = Node::new(Links::new().max_inflight_messages(3));
    for message in 0..5 {
        node.send(PEER, message);
    }
    node.is_acknowledged(1);
    let again = node.handle(Input::Timeout(Retransmit)).sent;
    assert_eq!(again, [(PEER.into(), data(0, 0, 0)), (PEER.into(), data(0, 2, 2))]);
}

#[test]
fn a_message_to_self_is_delivered_locally() {
    let mut node = Node::new(Links::new());
    let before = node.state.clone();
    let effects = node.send(ME, 7);
    assert_eq!(effects.indications, [Deliver { from: ME.into(), message: 7 }]);
    assert_eq!((effects.sent, effects.changes, node.state), (vec![], vec![], before));
}

#[test]
fn an_unbounded_window_does_not_overflow() {
    let mut sender = Node::new(Links::new().max_inflight_messages(u64::MAX));
    sender.send(PEER, 7);
    sender.is_acknowledged(0);
    assert_eq!(sender.send(PEER, 8).sent, [(PEER.into(), data(1, 1, 8))]);
    let mut receiver = Node::new(Links::new().max_inflight_messages(u64::MAX));
    assert_eq!(receiver.hear(data(1, 1, 8)).indications, [Deliver { from: PEER.into(), message: 8 }]);
}

#[test]
fn the_default_interval_and_window_apply() {
    let mut node = Node::new(Links::default());
    assert_eq!(node.send(PEER, 0).changes, [Change::SetTimer(Retransmit, INTERVAL)]);
    let on_the_way = |node: &mut Node| node.send(PEER, 0).sent.len() as u64;
    assert_eq!((1..WINDOW + 5).map(|_| on_the_way(&mut node)).sum::<u64>(), WINDOW - 1);
}

#[test]
#[should_panic = "the window must be at least 1 message"]
fn an_empty_window_is_rejected() {
    let _ = Links::new().max_inflight_messages(0);
}

/// A sender with `count` messages of `size` bytes for process 1, and a receiver.
fn backlog<A>(links: A, count: usize, size: usize) -> Cluster<A>
where
    A: Module<Request = Send<String>> + Clone,
{
    let mut cluster = Cluster::new(vec![links; 2]);
    (0..count).for_each(|n| cluster.request(ME, Send { to: PEER.into(), message: format!("{n:size$}") }));
    cluster
}

#[test]
fn an_absent_peer_gets_probes_and_catches_up_after_one_timeout() {
    for (count, size, window, probe) in [(100, 60_000, 35, 1), (5_000, 7, 1_024, 102)] {
        let mut cluster = backlog(PerfectLinks::new(), count, size);
        assert_eq!(cluster.in_flight.len(), window);
        for _ in 0..3 {
            cluster.in_flight.clear();
            cluster.timeout(ME, Retransmit);
            cluster.request(ME, Send { to: PEER.into(), message: String::new() });
            assert_eq!(cluster.in_flight.len(), probe);
        }
        assert_eq!(cluster.settle(), 2 * (count + 3), "each message and its acknowledgement, once");
        assert!(cluster.processes[ME].state.outgoing[&PEER.into()].is_acknowledged());
    }
}

#[test]
fn a_message_larger_than_the_window_is_sent_alone() {
    for bytes in [0, 100] {
        let mut cluster = backlog(PerfectLinks::new().max_inflight_bytes(bytes), 3, 1_000);
        assert_eq!((cluster.in_flight.len(), cluster.settle()), (1, 6));
    }
}

#[test]
fn the_limits_are_exact() {
    let weight = crate::size::of(&" ".repeat(8)) + 32;
    let mut cluster = backlog(PerfectLinks::new().max_inflight_bytes(2 * weight), 5, 8);
    assert_eq!(cluster.in_flight.len(), 3);
    cluster = backlog(PerfectLinks::new().max_inflight_bytes(512 * 2 * weight), 5, 8);
    cluster.in_flight.clear();
    cluster.timeout(ME, Retransmit);
    assert_eq!(cluster.in_flight.len(), 2);
}

#[test]
fn an_acknowledgement_admits_no_more_than_a_window() {
    let mut cluster = backlog(PerfectLinks::new().max_inflight_messages(2).max_inflight_bytes(512), 9, 8);
    cluster.in_flight.clear();
    cluster.timeout(ME, Retransmit);
    (0..2).for_each(|_| cluster.deliver(0));
    assert_eq!(cluster.processes[ME].state.outgoing[&PEER.into()].next, 3);
}

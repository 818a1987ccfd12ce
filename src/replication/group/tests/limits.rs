//! Limits and bad input.

use super::*;
use crate::by_hand::Process;
use crate::size;

fn refused(value: &str, reason: Refusal) -> Indication<Request, usize> {
    Indication::Refused { request: keep(value), reason }
}

#[test]
fn requests_wait_for_a_leader_and_for_the_window_until_the_backlog_is_full() {
    let mut nodes =
        start(Layout::new().group(3), |group| group.backlog(3).configure(|raft| raft.max_pending_requests(1)));
    ["a", "b", "c", "d"].into_iter().for_each(|value| nodes.request(1, keep(value)));
    assert_eq!(nodes.told[1], [refused("d", Refusal::Full)]);
    elect(&mut nodes, 0);
    assert_eq!(values(&nodes, 1), ["0:a", "0:b", "0:c"]);
}

#[test]
fn the_backlog_also_bounds_the_requests_that_wait_for_a_leader_of_multi_paxos() {
    let replica = Group::multi_paxos(Archive::default(), &Layout::new().group(3), Id::from(1)).backlog(1);
    let mut replica = Process::new(replica, 1, 3);
    let responses = ["a", "b"].map(|value| replica.request(keep(value)).indications);
    assert_eq!(responses, [vec![], vec![refused("b", Refusal::Full)]]);
}

#[test]
fn ten_thousand_open_requests_are_applied_in_order_and_in_batches() {
    let mut nodes = start(Layout::new().group(3), |group| group);
    elect(&mut nodes, 0);
    (0..10_000).for_each(|value| nodes.request(0, keep(&value.to_string())));
    let messages = nodes.settle();
    assert!(values(&nodes, 0).into_iter().eq((0..10_000).map(|value| format!("0:{value}"))));
    assert!(messages < 2_000, "{messages} messages");
}

#[test]
fn a_full_log_drops_messages_and_keeps_timeouts() {
    let mut nodes =
        start(Layout::new().group(2).single(), |group| group.configure(|raft| raft.max_pending_requests(1)));
    elect(&mut nodes, 0);
    nodes.request(0, Request::Wait(true));
    nodes.settle();
    for value in ["a", "b", "c"] {
        nodes.act(0, |leader| leader.receive(2, Message::Actor(value.into())));
    }
    nodes.timeout(0, Timer::Actor(()));
    nodes.settle();
    assert_eq!(values(&nodes, 0), ["1:a", "1:b", "0:timeout"]);
}

#[test]
fn inputs_above_the_limit_do_not_reach_the_log() {
    let limit = size::of(&keep("ab"));
    let mut nodes = start(Layout::new().group(1).single(), |group| group.input_limit(limit));
    elect(&mut nodes, 0);
    ["abc", "ab"].into_iter().for_each(|value| nodes.request(0, keep(value)));
    assert_eq!(nodes.told[0], [refused("abc", Refusal::TooLarge), replicated(0)]);
    let fitting = "x".repeat((limit - size::of(&Bytes::from(""))) as usize);
    nodes.request(1, Request::Send(0, format!("{fitting}x").into()));
    nodes.request(1, Request::Send(0, fitting.clone().into()));
    nodes.settle();
    assert_eq!(values(&nodes, 0), ["0:ab".to_string(), format!("1:{fitting}")]);
}

#[test]
fn a_group_survives_a_message_to_an_unknown_process() {
    let mut nodes = start(Layout::new().group(2), |group| group);
    elect(&mut nodes, 0);
    nodes.request(0, Request::Send(1, "a".into()));
    nodes.request(0, keep("b"));
    nodes.settle();
    assert_eq!(values(&nodes, 0), ["0:b"]);
}

fn node(layout: Layout, node: usize) -> Group<Archive> {
    Group::raft(Archive::default(), &layout, Id::from(node))
}

macro_rules! refusals {
    ($($name:ident: $action:expr => $message:literal;)*) => {$(
        #[test]
        #[should_panic(expected = $message)]
        fn $name() {
            _ = $action;
        }
    )*};
}

refusals! {
    an_empty_group: Layout::new().group(0) => "a group must have at least 1 voter, but has 0";
    a_huge_group: Layout::new().group_with_learners(3, 62) => "a group must have at most 64 nodes, but has 65";
    too_few_actors: Layout::new().singles(2).replicate([Archive::default()], Group::raft)
        => "the layout has 2 processes, but 1 actors were given";
    an_unknown_node: node(Layout::new().group(3), 3) => "there is no node 3: the layout has 3 nodes";
    an_empty_backlog: node(Layout::new().group(3), 0).backlog(0) => "backlog must be at least 1";
    a_learner_of_multi_paxos:
        Group::multi_paxos(Archive::default(), &Layout::new().group_with_learners(1, 1), Id::from(0))
        => "Multi-Paxos has no learners";
    the_actor_of_another_node: Process::new(node(Layout::new().group(3), 0), 1, 3)
        => "the actor of node 0 was started as node 1";
    a_message_to_an_unknown_process: start(Layout::new().single().group(3), |group| group)
        .request(0, Request::Send(2, "a".into())) => "process 0 sent a message to process 2, which does not exist";
    a_foreign_indication: start(Layout::new().singles(2), |group| group).request(0, Request::IndicateAt(1))
        => "process 0 addressed an indication to process 1";
    the_storage_of_another_layout: {
        let storage = Process::new(node(Layout::new().group(1), 0), 0, 1).storage;
        node(Layout::new().single(), 0).on_start(Id::from(0), &storage, &mut Out::new())
    } => "the storage of node 0 was written under another layout";
}

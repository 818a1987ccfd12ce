//! Groups, learners and unreplicated processes in one layout.

use super::*;
use crate::by_hand::Process;
use crate::consensus::multi_paxos;
use crate::replication::group::Choice;
use crate::step::{Change, Input};

#[test]
fn a_layout_numbers_nodes_consecutively() {
    let layout = Layout::new().single().group_with_learners(2, 1).group(1);
    let process_of = |node| layout.process_of(Id::from(node)).map(usize::from);
    assert_eq!([0, 1, 2, 3, 4, 5].map(process_of), [Some(0), Some(1), Some(1), Some(1), Some(2), None]);
    assert!(layout.nodes_of(Id::from(1)).map(usize::from).eq(1..4));
    assert!(layout.voters_of(Id::from(1)).map(usize::from).eq(1..3));
    assert_eq!([0, 1, 2, 3].map(|process| layout.is_replicated(Id::from(process))), [false, true, true, false]);
    assert_eq!((layout.nodes_of(Id::from(3)).len(), Layout::new().group(64).nodes()), (0, 64));
}

#[test]
fn actors_see_only_logical_ids() {
    let mut nodes = start(Layout::new().single().group(3).group(2), |group| group);
    elect(&mut nodes, 2);
    elect(&mut nodes, 5);
    nodes.request(0, Request::Send(2, "a".into()));
    nodes.settle();
    nodes.request(3, Request::Send(2, "b".into()));
    nodes.request(4, Request::Send(0, "c".into()));
    nodes.request(0, Request::Send(0, "d".into()));
    spread(&mut nodes, 5);
    assert_eq!([values(&nodes, 4), values(&nodes, 5)], [["0:a", "1:b"]; 2]);
    assert_eq!(values(&nodes, 0), ["0:d", "2:c"]);
    let leaders = nodes.processes.iter().map(|node| node.state.leader().map(usize::from));
    assert!(leaders.eq([None, Some(2), Some(2), Some(2), Some(5), Some(5)]));
    assert_eq!([0, 1, 2].map(|node| nodes.processes[node].state.is_leader()), [false, false, true]);
    assert_eq!([0, 4].map(|node| nodes.processes[node].state.steps()), [0, 3]);
}

#[test]
fn a_learner_takes_requests_and_applies_the_log_but_never_leads() {
    let mut nodes = start(Layout::new().group_with_learners(1, 1), |group| group);
    nodes.timeout(1, Timer::Log(raft::Timer::Election));
    nodes.request(1, keep("a"));
    assert_eq!(nodes.settle(), 0);
    elect(&mut nodes, 0);
    assert_eq!(nodes.told, [[replicated(0)], [replicated(0)]]);
    assert_eq!(nodes.told[1][0].inner(), Some(&1));
}

#[test]
fn only_the_first_leader_sends_the_startup_messages() {
    let actors = [Archive { greets: Some(1) }, Archive { greets: Some(1) }];
    let mut nodes = Cluster::new(Layout::new().group(3).single().replicate(actors, Group::raft));
    assert_eq!(nodes.told[2], [Indication::Replicated { number: 0, indication: 0 }]);
    elect(&mut nodes, 0);
    assert_eq!(values(&nodes, 3), ["1:hello", "0:hello"]);
    nodes.request(0, keep("a"));
    spread(&mut nodes, 0);
    nodes.timeout(2, Timer::Log(raft::Timer::Election));
    nodes.in_flight.clear();
    elect(&mut nodes, 1);
    assert_eq!(values(&nodes, 3), ["1:hello", "0:hello"]);
}

#[test]
fn an_unreplicated_process_has_its_own_storage_timers_and_choices() {
    let mut node = Process::new(Group::raft(Archive::default(), &Layout::new().group(2).single(), Id::from(2)), 2, 3);
    let changes = node.request(Request::Wait(true)).changes;
    let [Change::SetTimer(timer, _), Change::Choose(_, choices)] = &changes[..] else { panic!("{changes:?}") };
    assert_eq!(node.step(Input::Timeout(timer.clone())).indications, [Indication::Local(1)]);
    node.step(Input::Random(choices[1].clone()));
    assert_eq!(node.request(Request::Wait(false)).changes[0], Change::CancelTimer(timer.clone()));
    node.restart();
    assert_eq!(node.state.actor().get(&1), Some(&(Id::from(1), [*choices[1].value()].into())));
}

#[test]
fn a_leader_drops_the_timers_and_choices_that_the_actor_cancels() {
    let mut nodes = start(Layout::new().group(1), |group| group);
    elect(&mut nodes, 0);
    nodes.request(0, Request::Wait(true));
    let changes = nodes.processes[0].request(Request::Wait(false)).changes;
    assert_eq!(changes, [Change::CancelTimer(Timer::Actor(())), Change::Choose("byte".into(), Vec::new())]);
}

#[test]
fn a_new_leader_drops_the_timer_and_the_choice_that_its_predecessor_has_answered() {
    let mut nodes = start(Layout::new().group(2), |group| group);
    elect(&mut nodes, 0);
    nodes.request(0, Request::Wait(true));
    spread(&mut nodes, 0);
    nodes.timeout(0, Timer::Actor(()));
    nodes.act(0, |leader| leader.step(Input::Random(Choice { serial: 2, value: 1 })));
    // Node 1 gets both entries, but its acknowledgments are lost.
    while !nodes.in_flight.is_empty() {
        nodes.deliver(0);
        nodes.in_flight.retain(|(_, to, _)| *to == 1);
    }
    nodes.restart(0);
    nodes.timeout(1, Timer::Log(raft::Timer::Election));
    let mut changes = Vec::new();
    while let Some((from, to, message)) = nodes.in_flight.pop_front() {
        nodes.act(to, |node| {
            let effects = node.receive(from, message);
            changes.extend(effects.changes.clone());
            effects
        });
    }
    assert_eq!(values(&nodes, 1).len(), 2);
    assert!(changes.contains(&Change::CancelTimer(Timer::Actor(()))), "{changes:?}");
    assert!(changes.contains(&Change::Choose("byte".into(), Vec::new())), "{changes:?}");
    assert!(changes.contains(&Change::CancelTimer(Timer::Log(raft::Timer::Election))), "{changes:?}");
}

#[test]
fn only_an_unreplicated_process_must_not_restart() {
    let nodes = Layout::new().group(1).single().replicate(vec![Archive::default(); 2], Group::raft);
    let assumed = [0, 1].map(|node| crash_stop::assumed_by(&nodes[node], Id::from(node)));
    assert_eq!(assumed, [None, Some("archive".to_string())]);
}

#[test]
fn the_log_ignores_other_groups() {
    let mut nodes = start(Layout::new().group(2).group(2), |group| group);
    nodes.timeout(0, Timer::Log(raft::Timer::Election));
    let (_, _, message) = nodes.in_flight.pop_front().unwrap();
    assert!(nodes.processes[3].receive(0, message.clone()).is_empty());
    assert!(!nodes.processes[3].receive(2, message).is_empty());
}

#[test]
fn only_entries_are_sent_before_the_save() {
    let mut nodes = start(Layout::new().group(2), |group| group);
    elect(&mut nodes, 0);
    let durable = nodes.processes[0].storage.clone();
    let (_, entries) = nodes.processes[0].request(keep("a")).sent.remove(0);
    assert!(Group::<Archive>::may_precede_save(durable.as_ref(), &entries));
    assert!(!Group::<Archive>::may_precede_save(None, &entries));
    assert!(!Group::<Archive>::may_precede_save(durable.as_ref(), &Message::Actor("a".into())));
}

#[test]
fn multi_paxos_recovers_the_actor_from_its_log() {
    let mut nodes =
        Cluster::new(Layout::new().single().group(3).replicate(vec![Archive::default(); 2], Group::multi_paxos));
    nodes.request(1, keep("a"));
    nodes.timeout(2, Timer::Log(multi_paxos::Timer::Election));
    nodes.settle();
    nodes.request(2, keep("b"));
    nodes.settle();
    nodes.restart(2);
    assert_eq!(nodes.told[2], [replicated(0), replicated(1), replicated(0)]);
}

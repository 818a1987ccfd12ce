//! Layouts: every node belongs to exactly one process, and messages to a process reach exactly its voters.

use crate::choices::any_within;
use synod::replication::group::Layout;
use synod::stateright::actor::Id;

const PROCESSES: usize = 3;

fn nodes_are_partitioned(process_of: fn(&Layout, Id) -> Option<Id>) {
    let (mut layout, mut firsts, mut voters) = (Layout::new(), [0; PROCESSES + 1], [0; PROCESSES]);
    for process in 0..PROCESSES {
        let (replicas, learners): (usize, usize) = (any_within("replicas", 0..=3), any_within("learners", 0..=1));
        layout = if replicas == 0 { layout.single() } else { layout.group_with_learners(replicas, learners) };
        voters[process] = replicas.max(1);
        firsts[process + 1] = firsts[process] + if replicas == 0 { 1 } else { replicas + learners };
    }
    let node: usize = any_within("node", 0..=4 * PROCESSES);
    assert!(layout.nodes() == firsts[PROCESSES], "the layout has other nodes than were added");
    assert!(process_of(&layout, node.into()).is_some() == (node < layout.nodes()), "a node has the wrong process");
    for process in 0..PROCESSES {
        let is_member = firsts[process] <= node && node < firsts[process + 1];
        let is_voter = is_member && node < firsts[process] + voters[process];
        assert!(
            (process_of(&layout, node.into()) == Some(process.into())) == is_member,
            "a node has the wrong process"
        );
        assert!(layout.nodes_of(process.into()).any(|it| it == node.into()) == is_member, "a process has other nodes");
        assert!(layout.voters_of(process.into()).any(|it| it == node.into()) == is_voter, "a process has other voters");
    }
    kani::cover!(node >= firsts[1] + voters[1] && node < firsts[2], "the node is a learner of the second process");
}

#[cfg(not(kani))]
#[kani::enumerate]
fn every_node_belongs_to_one_process() {
    nodes_are_partitioned(Layout::process_of);
}

#[cfg(all(test, not(kani)))]
#[test]
fn groups_of_equal_size_cannot_be_assumed() {
    kani::stand_in::assert_refuted("a node has the wrong process", || {
        nodes_are_partitioned(|layout, node| {
            (usize::from(node) < layout.nodes()).then(|| (usize::from(node) * PROCESSES / layout.nodes()).into())
        });
    });
}

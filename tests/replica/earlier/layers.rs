//! `Rounds`, which is now `ConsensusBroadcast`, and `PaxosCommit`, as 8e0ae24 ran them. No earlier release has them.
//!
//! Two nodes of each ran on plain disks, and recorded whole values. Node 0 broadcast `tea`, and then node 1 `coffee`.
//! Transaction 1 of node 0 committed, and neither application applied it.

use super::commit::next_decision;
use super::fixtures::Case;
use super::recordings;
use std::time::Duration;
use synod::broadcast::consensus_broadcast::{Batch, ConsensusBroadcast, Message};
use synod::broadcast::eager::Eager;
use synod::commit::paxos_commit::{self, PaxosCommit, Seat};
use synod::commit::{Decision, Request, Vote};
use synod::consensus::paxos::Paxos;
use synod::link::perfect::PerfectLinks;
use synod::quorum::{Majority, ProcessSet};
use synod::runtime::Node;
use synod::runtime::store::{Disk, Owner};
use synod::stack::{Both, Forgetting, Many, Stack};
use synod::stateright::actor::Actor;

type Instances<K, V> = Forgetting<K, Paxos<V, Majority>>;
type Rounds = Stack<ConsensusBroadcast<String>, Both<Eager<Message<String>>, Instances<u64, Batch<String>>>>;
type Commit = Stack<PaxosCommit, Both<PerfectLinks<paxos_commit::Message>, Instances<Seat, Vote>>>;

fn rounds(processes: usize) -> Rounds {
    let instances = Many::new(Paxos::new(Majority::new(processes))).forgetting();
    Stack::new(ConsensusBroadcast::new(processes), Both::new(Eager::new(processes), instances))
}

fn commit(processes: usize) -> Commit {
    let instances = Many::new(Paxos::new(Majority::new(processes))).forgetting();
    let timeout = Duration::from_secs(5)..Duration::from_secs(10);
    Stack::new(PaxosCommit::new(processes, timeout), Both::new(PerfectLinks::new(), instances))
}

fn owner(case: Case, node: usize) -> Owner {
    Owner { cluster: "test".into(), node: node.into(), algorithm: case.name.into() }
}

/// Its processes are crash-stop, so no node may restart. Their storage still has what each round has accepted.
pub async fn rounds_storage(case: Case) {
    let fixture = case.copy(0);
    for node in 0..2 {
        let stored = Disk::<<Rounds as Actor>::Storage>::read(fixture.path(node), &owner(case, node)).unwrap();
        let stored = serde_json::to_value(stored).unwrap();
        for (round, word) in ["tea", "coffee"].into_iter().enumerate() {
            let accepted = format!("/below/1/0/instances/{round}/vote/value/0/payload/payload");
            assert_eq!(stored.pointer(&accepted), Some(&word.into()), "{stored}");
        }
    }
}

pub async fn commit_storage(case: Case) {
    let fixture = case.copy(2);
    for next in 2..4 {
        let mut nodes = Vec::new();
        for id in 0..2 {
            let disk: Disk<_> = Disk::open(fixture.path(id), &owner(case, id)).unwrap();
            let builder = Node::builder(commit(2)).cluster("test").id(id).addresses(&fixture.addresses);
            let node = builder.store(disk).start().await.unwrap();
            for number in 1..next {
                assert_eq!(next_decision(&node).await, (number, Decision::Commit));
            }
            nodes.push(node);
        }
        nodes[0].request(Request::Commit { number: next, participants: ProcessSet::all(2) }).await.unwrap();
        let (first, second) = tokio::join!(next_decision(&nodes[0]), next_decision(&nodes[1]));
        assert_eq!([first, second], [(next, Decision::Commit); 2]);
        for node in nodes {
            node.shutdown().await.unwrap();
        }
    }
}

pub async fn rounds_recording(case: Case) {
    recordings::of_two_nodes(case, rounds, 1);
}

pub async fn commit_recording(case: Case) {
    recordings::of_two_nodes(case, commit, 1);
}

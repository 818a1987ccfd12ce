//! Algorithms on real nodes, mostly with one node down.

use super::soon;
use std::time::Duration;
use synod::broadcast::raft_broadcast::RaftBroadcast;
use synod::commit::paxos_commit::PaxosCommit;
use synod::commit::{self, Decision, Transaction, Vote};
use synod::consensus::Propose;
use synod::consensus::ben_or::BenOr;
use synod::consensus::paxos::Paxos;
use synod::event::Module;
use synod::link::perfect::PerfectLinks;
use synod::link::rpc::{Answer, Call, Rpc};
use synod::mutex::{self, queue::Queue};
use synod::quorum::{Majority, ProcessSet};
use synod::register::abd::{Abd, Stubborn};
use synod::register::abd_fast_reads::AbdFastReads;
use synod::register::masking::Masking;
use synod::register::signed::Signed;
use synod::register::{Indication, Refusal, Request};
use synod::runtime::store::Memory;
use synod::runtime::transport::memory::Hub;
use synod::runtime::{Handle, Node, Runnable};
use synod::shared_memory::atomic_snapshot::AtomicSnapshot;
use synod::signature::Ed25519;
use synod::stack::{Both, Many, Stack};
use synod::stateright::actor::Id;

async fn start<A: Runnable>(processes: usize, actor: impl Fn(usize) -> A) -> Vec<Handle<A::Request, A::Indication>> {
    let hub = Hub::new();
    let mut nodes = Vec::new();
    for id in 0..processes {
        let node = Node::builder(actor(id)).id(id).processes(processes).transport(hub.transport()).store(Memory::new());
        nodes.push(node.start().await.unwrap());
    }
    nodes
}

async fn outlives_its_writer<A>(processes: usize, actor: impl Fn(usize) -> A)
where
    A: Runnable + Module<Request = Request<u8>, Indication = Indication<u8>>,
{
    let nodes = start(processes, actor).await;
    let call = async |node: usize, request| soon(nodes[node].call(request, Request::is_answered_by)).await.unwrap();
    assert_eq!(call(0, Request::Write { number: 1, value: 7 }).await, Indication::Written { number: 1 });
    nodes[0].shutdown().await.unwrap();
    let refused = Indication::Refused { number: 1, reason: Refusal::NotTheWriter };
    assert_eq!(call(1, Request::Write { number: 1, value: 8 }).await, refused);
    assert_eq!(call(1, Request::Read { number: 2 }).await, Indication::Value { number: 2, value: Some(7) });
}

#[tokio::test]
async fn a_register_outlives_its_writer() {
    let (writer, secrets) = (Id::from(0), [1, 2, 3, 4].map(|byte| [byte; 32]));
    let keys = |id: usize| Ed25519::new("test", &secrets[id], secrets.each_ref().map(Ed25519::public_key));
    outlives_its_writer(4, |id| Signed::new(4, 1, writer, keys(id)).unwrap()).await;
    outlives_its_writer(5, |_| Masking::new(5, 1, writer).unwrap()).await;
    outlives_its_writer(5, |_| AbdFastReads::one_writer(Majority::new(5), writer)).await;
    assert!(Signed::<u8, _>::new(3, 1, writer, keys(0)).is_err() && Masking::<u8>::new(4, 1, writer).is_err());
}

#[tokio::test]
async fn a_scan_finds_the_value_of_a_stopped_node() {
    let cells = Many::new(Stubborn::new(Abd::many_writers(Majority::new(3))));
    let nodes = start(3, |_| Stack::new(AtomicSnapshot::new(3), cells.clone())).await;
    for (node, value) in nodes.iter().zip([7_u8, 8]) {
        soon(node.call(Request::Write { number: 1, value }, |_, _| true)).await.unwrap();
    }
    nodes[0].shutdown().await.unwrap();
    let scanned = soon(nodes[2].call(Request::Read { number: 1 }, |_, _| true)).await.unwrap();
    assert_eq!(scanned, Indication::Value { number: 1, value: Some(vec![Some(7), Some(8), None]) });
}

/// The coordinator is a participant and stops before it votes. Two-phase commit would block.
#[tokio::test]
async fn a_transaction_is_decided_without_its_coordinator() {
    let timeout = Duration::from_millis(50)..Duration::from_millis(300);
    let below = || Both::new(PerfectLinks::new(), Many::new(Paxos::new(Majority::new(3))).forgetting());
    let nodes = start(3, |_| Stack::new(PaxosCommit::new(3, timeout.clone()), below())).await;
    let transaction = Transaction { coordinator: Id::from(0), number: 1 };
    nodes[0].request(commit::Request::Commit { number: 1, participants: ProcessSet::all(3) }).await.unwrap();
    for node in &nodes[1..] {
        assert_eq!(soon(node.indications().next()).await, Some(commit::Indication::Prepare { transaction }));
        node.request(commit::Request::Vote { transaction, vote: Vote::Yes }).await.unwrap();
    }
    nodes[0].shutdown().await.unwrap();
    for node in &nodes[1..] {
        let aborted = commit::Indication::Decided { transaction, decision: Decision::Abort };
        assert_eq!(soon(node.indications().next()).await, Some(aborted));
    }
}

#[tokio::test]
async fn ben_or_decides_despite_a_tie() {
    let nodes = start(3, |_| BenOr::new(3)).await;
    nodes[2].shutdown().await.unwrap();
    let propose = |node: usize, bit| soon(nodes[node].call(Propose(bit), |_, _| true));
    let (one, other) = tokio::join!(propose(0, false), propose(1, true));
    assert_eq!(one.unwrap(), other.unwrap());
}

/// Calls are retransmitted within a millisecond, so they may arrive several times.
#[tokio::test]
async fn each_call_is_applied_once() {
    let add = |sum: &mut u64, more: &u64| {
        *sum += more;
        *sum
    };
    let nodes = start(2, |_| Rpc::exactly_once(0, add).interval(Duration::ZERO..Duration::from_millis(1))).await;
    for number in 1..=20 {
        let answer = soon(nodes[0].call(Call { to: Id::from(1), number, command: 10 }, |_, _| true)).await;
        assert_eq!(answer.unwrap(), Answer::Returned { number, output: 10 * number });
    }
}

#[tokio::test]
async fn a_lock_on_raft_broadcast_issues_increasing_numbers() {
    let nodes = start(3, |_| Stack::new(Queue, RaftBroadcast::new(3))).await;
    nodes[2].shutdown().await.unwrap();
    let mut numbers = Vec::new();
    for node in [0, 1, 0] {
        let entered = soon(nodes[node].call(mutex::Request::Enter, |_, _| true)).await.unwrap();
        let mutex::Indication::Entered { number } = entered else { panic!("{entered:?}") };
        numbers.push(number);
        assert_eq!(soon(nodes[node].call(mutex::Request::Leave, |_, _| true)).await.unwrap(), mutex::Indication::Left);
    }
    assert!(numbers.is_sorted_by(|earlier, later| earlier < later), "{numbers:?}");
}

//! Nodes of atomic commit keep their decisions, and a shard its values.

use super::fixtures::Case;
use synod::commit::{self, Decision, Indication, Request, Vote};
use synod::quorum::ProcessSet;
use synod::runtime::Handle;
use synod::runtime::commit::{open_paxos_commit, open_shard, open_two_phase};
use synod::transaction::two_phase_locking::Locking;
use synod::transaction::{Placement, Submit, Transaction};

/// Votes yes whenever it is asked, and returns the next decision with the number of its transaction.
pub async fn next_decision(node: &Handle<Request, Indication>) -> (u64, Decision) {
    loop {
        match node.indications().next().await.unwrap() {
            Indication::Prepare { transaction } => {
                node.request(Request::Vote { transaction, vote: Vote::Yes }).await.unwrap();
            }
            Indication::Refused { number, .. } => panic!("number {number} is refused"),
            Indication::Decided { transaction: commit::Transaction { number, .. }, decision } => {
                return (number, decision);
            }
        }
    }
}

/// Two nodes committed transaction 1 of node 0. Neither application applied it, so each start repeats the decision.
pub async fn decision(case: Case, is_paxos: bool) {
    let fixture = case.copy(2);
    for next in 2..4 {
        let mut nodes = Vec::new();
        for id in 0..2 {
            let config = fixture.config(id, None);
            let node = match is_paxos {
                true => open_paxos_commit(config, fixture.path(id)).await.unwrap(),
                false => open_two_phase(config, fixture.path(id)).await.unwrap(),
            };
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

/// The only shard wrote 300 to key 1 and 2 to key 2, and then deleted key 2.
pub async fn shard(case: Case) {
    let fixture = case.copy(1);
    for value in 300..302 {
        let placement = Placement::new(1, |_: &u8| 0.into());
        let node = open_shard::<u8, u32>(fixture.config(0, None), fixture.path(0), placement, Locking::InOrder);
        let node = node.await.unwrap();
        let transaction = Transaction::default().read(1).read(2).write(1, Some(value + 1));
        let ended = node.call(Submit { number: value.into(), transaction }, Submit::is_answered_by).await.unwrap();
        assert_eq!(ended.outcome.unwrap(), [(1, Some(value)), (2, None)].into());
        node.shutdown().await.unwrap();
    }
}

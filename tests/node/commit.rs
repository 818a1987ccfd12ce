//! The nodes of atomic commit and of sharded transactions.

use super::hosted::configs;
use super::soon;
use synod::commit::{Decision, Indication, Request, Vote};
use synod::quorum::ProcessSet;
use synod::runtime::{Handle, commit};
use synod::transaction::two_phase_locking::Locking;
use synod::transaction::{Placement, Submit, Transaction};

async fn decision(node: &Handle<Request, Indication>) -> Decision {
    loop {
        match soon(node.indications().next()).await.unwrap() {
            Indication::Prepare { transaction } => {
                node.request(Request::Vote { transaction, vote: Vote::Yes }).await.unwrap()
            }
            Indication::Refused { number, .. } => panic!("number {number} is refused"),
            Indication::Decided { decision, .. } => return decision,
        }
    }
}

#[tokio::test]
async fn a_decision_and_its_number_survive_a_restart() {
    for is_paxos in [false, true] {
        let (directory, configs) = (tempfile::tempdir().unwrap(), configs(2));
        let open = async |id: usize| {
            let (config, path) = (configs[id].clone(), directory.path().join(id.to_string()));
            if is_paxos {
                commit::open_paxos_commit(config, path).await
            } else {
                commit::open_two_phase(config, path).await
            }
        };
        let (first, second) = tokio::try_join!(open(0), open(1)).unwrap();
        soon(first.request(Request::Commit { number: 1, participants: ProcessSet::all(2) })).await.unwrap();
        assert_eq!(tokio::join!(decision(&first), decision(&second)), (Decision::Commit, Decision::Commit));
        second.shutdown().await.unwrap();
        assert_eq!(decision(&open(1).await.unwrap()).await, Decision::Commit);

        first.shutdown().await.unwrap();
        let first = open(0).await.unwrap();
        let again = Request::Commit { number: 1, participants: ProcessSet::all(2) };
        let answer = first.call(again, |_, indication| matches!(indication, Indication::Refused { .. }));
        assert_eq!(soon(answer).await.unwrap(), Indication::Refused { number: 1, last: 1 });
    }
}

#[tokio::test]
async fn a_shard_keeps_its_values_across_a_restart() {
    let (directory, config) = (tempfile::tempdir().unwrap(), configs(1).remove(0));
    for expected in [None, Some(7_u8)] {
        let placement = Placement::new(1, |_: &u8| 0.into());
        let node =
            commit::open_shard(config.clone(), directory.path().join("0"), placement, Locking::InOrder).await.unwrap();
        let transaction = Transaction::default().read(1).write(1, Some(7));
        assert_eq!(
            soon(node.call(Submit { number: 1, transaction }, |_, _| true)).await.unwrap().outcome.unwrap()[&1],
            expected
        );
        node.shutdown().await.unwrap();
    }
}

//! Replicas of PBFT continue from their checkpoint and the log after it.

use super::fixtures::{Case, Fixture};
use super::ledger::{Command, Entry, Ledger, push};
use synod::consensus::pbft::Pbft;
use synod::consensus::replicated_log::{Indication, Request};
use synod::quorum::Byzantine;
use synod::runtime::{Handle, node, pbft};
use synod::signature::Ed25519;

type Process = Handle<Request<Command>, Indication<Vec<Entry>>>;

/// The signing context of the fixtures.
pub const CONTEXT: &str = "fixture";

pub async fn open(fixture: &Fixture, id: usize, context: &str) -> Result<Process, node::Error> {
    let public_keys = [0, 1, 2, 3].map(|id| Ed25519::public_key(&[id; 32]));
    let keys = Ed25519::new(context, &[id as u8; 32], public_keys);
    let process = Pbft::new(Byzantine::new(4, 1).unwrap(), Ledger::default(), keys).checkpoint_interval(2);
    pbft::open(process, fixture.config(id, None), fixture.path(id)).await
}

/// Replica 1 of four proposed the numbers 0 to 2, one at a time. With `checkpoint_interval(2)`, the first checkpoint
/// was stable. The directory of replica 3 was left out, so a quorum needs each of the others.
pub async fn checkpoint(case: Case) {
    let fixture = case.copy(4);
    for numbers in [3..6, 6..9] {
        let mut processes = Vec::new();
        for id in 0..3 {
            processes.push(open(&fixture, id, CONTEXT).await.unwrap());
        }
        for number in numbers {
            let request = Request::Propose { number, command: push(number) };
            let response = processes[1].call(request, Request::is_answered_by).await.unwrap();
            let output = Vec::from_iter((0..=number).map(|number| Entry { number, version: 1 }));
            assert_eq!(response, Indication::Applied { number, index: number + 1, output });
        }
        for process in processes {
            process.shutdown().await.unwrap();
        }
    }
}

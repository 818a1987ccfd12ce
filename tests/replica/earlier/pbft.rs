//! The replicas of PBFT that commit d3515266 has written continue from their checkpoint and the log after it.
//!
//! Replica 1 of four proposed the numbers 0 to 2, one at a time. With `checkpoint_interval(2)`, the first checkpoint
//! was stable. The directory of replica 3 was left out, so a quorum needs each of the others.

use super::fixtures::Fixture;
use super::ledger::{Command, Entry, Ledger, push};
use crate::cluster::bounded;
use std::path::PathBuf;
use synod::consensus::pbft::Pbft;
use synod::consensus::replicated_log::{Indication, Request};
use synod::quorum::Byzantine;
use synod::runtime::{Config, Handle, pbft};
use synod::signature::Ed25519;

type Process = Handle<Request<Command>, Indication<Vec<Entry>>>;

async fn open(config: Config, directory: PathBuf) -> Process {
    let public_keys = [0, 1, 2, 3].map(|id| Ed25519::public_key(&[id; 32]));
    let keys = Ed25519::new("fixture", &[config.id as u8; 32], public_keys);
    let process = Pbft::new(Byzantine::new(4, 1).unwrap(), Ledger::default(), keys).checkpoint_interval(2);
    pbft::open(process, config, directory).await.unwrap()
}

#[tokio::test]
async fn replicas_keep_their_commands_and_reach_further_checkpoints() {
    bounded(async {
        let fixture = Fixture::new("d3515266", "pbft", 4);
        for numbers in [3..6, 6..9] {
            let mut processes = Vec::new();
            for id in 0..3 {
                processes.push(open(fixture.config(id, None), fixture.path(id)).await);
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
    })
    .await
}

//! A text on the CRDT handle: splices that are computed from a read, and snapshots of typed letters.

use std::time::Duration;
use synod::crdt::{Refusal, Splice, text::Text};
use synod::runtime::crdt::{Error, Replica};
use synod::runtime::{Config, replica::Sandbox};
use tokio::time::sleep;

/// Simulated time in which the running replicas exchange all edits.
const SETTLE: Duration = Duration::from_secs(10);

async fn open(sandbox: &Sandbox, id: usize) -> Replica<Text> {
    let config = Config::new(id, (0..2).map(|id| sandbox.address(id)));
    sandbox.run(id, Replica::open(Text::from("status:OPEN;"), config, sandbox.directory(id))).await.unwrap()
}

#[tokio::test(start_paused = true)]
async fn a_splice_hits_the_characters_that_were_read() {
    let sandbox = Sandbox::new(2);
    let replicas = [open(&sandbox, 0).await, open(&sandbox, 1).await];
    let read = replicas[0].read().await.unwrap();
    replicas[1].splice(&replicas[1].read().await.unwrap(), Splice::insert(9, "!")).await.unwrap();
    replicas[1].splice(&replicas[1].read().await.unwrap(), Splice::insert(0, "new ")).await.unwrap();
    sleep(SETTLE).await;
    replicas[0].splice(&read, Splice { index: 7, delete: 4, insert: "DONE".into() }).await.unwrap();
    let beyond = replicas[0].splice(&read, Splice::insert(13, "x")).await;
    assert!(matches!(beyond, Err(Error::Failed(Refusal::BeyondTheEnd(12)))), "{beyond:?}");
    sleep(SETTLE).await;
    for replica in &replicas {
        assert_eq!(replica.read().await.unwrap().to_string(), "new status:DONE!;");
    }
}

#[tokio::test(start_paused = true)]
async fn a_snapshot_of_typed_letters_survives_a_restart_and_reaches_a_peer() {
    let sandbox = Sandbox::new(2);
    let replicas = [open(&sandbox, 0).await, open(&sandbox, 1).await];
    sleep(SETTLE).await;
    replicas[1].shutdown().await.unwrap();
    for index in 0..synod::broadcast::durable_causal::PERIOD as usize + 10 {
        replicas[0].splice(&replicas[0].read().await.unwrap(), Splice::insert(index, "x")).await.unwrap();
    }
    let typed = replicas[0].read().await.unwrap();
    replicas[0].shutdown().await.unwrap();
    let replicas = [open(&sandbox, 0).await, open(&sandbox, 1).await];
    sleep(SETTLE).await;
    for replica in &replicas {
        assert!(replica.read().await.unwrap() == typed);
    }
}

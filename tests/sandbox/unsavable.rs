//! The readiness of a replica whose state cannot be saved.

use serde::{Deserialize, Serialize};
use std::time::Duration;
use synod::consensus::replicated_log::StateMachine;
use synod::runtime::replica::{Error, MemoryStateMachine, Replica, Replicated, Sandbox};
use tokio::time::sleep;

/// Long enough for an idle snapshot, and for another attempt.
const PAUSE: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Switch {
    Savable,
    #[serde(skip)]
    Unsavable,
}

impl Switch {
    fn set(&mut self, is_savable: bool) {
        *self = if is_savable { Switch::Savable } else { Switch::Unsavable };
    }
}

impl MemoryStateMachine for Switch {
    type Command = bool;
    type Output = ();
    type Query = ();
    type Answer = ();

    fn apply(&mut self, _: u64, is_savable: bool) {
        self.set(is_savable);
    }

    fn query(&self, (): ()) {}
}

/// The parts of such a machine are encoded only as they are written.
impl StateMachine for Switch {
    type Command = bool;
    type Output = ();
    type Part = Switch;

    fn apply(&mut self, is_savable: &bool) {
        self.set(*is_savable);
    }

    fn snapshot(&self) -> Vec<Switch> {
        vec![*self]
    }

    fn restore<'p>(&mut self, mut parts: impl Iterator<Item = &'p Switch>) {
        *self = *parts.next().unwrap();
    }
}

#[track_caller]
fn assert_unsavable(readiness: Result<(), Error>) {
    let error = readiness.unwrap_err();
    assert!(matches!(error, Error::Node(_)) && error.to_string().contains("cannot take a snapshot"), "{error}");
}

async fn each_failed_snapshot_is_reported_until_the_state_is_repaired(replica: &Replica<bool, ()>) {
    let directory = tempfile::tempdir().unwrap();
    for occasion in ["idle", "snapshot", "backup"] {
        replica.ready().await.unwrap();
        replica.propose(false).await.unwrap();
        match occasion {
            "idle" => sleep(PAUSE).await,
            "snapshot" => assert!(replica.snapshot().await.is_err()),
            _ => assert!(replica.backup(directory.path().join("backup")).await.is_err()),
        }
        assert_unsavable(replica.ready().await);
        sleep(PAUSE).await;
        assert_unsavable(replica.ready().await);
        replica.propose(true).await.unwrap();
        sleep(PAUSE).await;
        replica.ready().await.unwrap();
        replica.snapshot().await.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn a_whole_state_that_cannot_be_saved_is_not_ready() {
    let replica = Replicated::open(Switch::Savable, Sandbox::new(1).options(0)).await.unwrap();
    each_failed_snapshot_is_reported_until_the_state_is_repaired(&replica).await;
}

#[tokio::test(start_paused = true)]
async fn a_part_that_cannot_be_saved_is_not_ready() {
    let replica = Replica::open(Switch::Savable, Sandbox::new(1).options(0)).await.unwrap();
    each_failed_snapshot_is_reported_until_the_state_is_repaired(&replica).await;
}

#[tokio::test(start_paused = true)]
async fn a_restart_does_not_hide_it_and_a_snapshot_ends_it_at_once() {
    let sandbox = Sandbox::new(1);
    let replica = Replicated::open(Switch::Savable, sandbox.options(0)).await.unwrap();
    replica.propose(false).await.unwrap();
    sleep(PAUSE).await;
    sandbox.crash(&replica).await;
    let replica = Replicated::open(Switch::Savable, sandbox.options(0)).await.unwrap();
    assert_unsavable(replica.ready().await);
    replica.propose(true).await.unwrap();
    replica.snapshot().await.unwrap();
    replica.ready().await.unwrap();
}

//! Locks do not wait for the application's machine.

use crate::cluster::{bounded, free_address};
use serde::{Deserialize, Serialize};
use std::sync::mpsc;
use std::time::Duration;
use synod::runtime::replica::{Context, MemoryStateMachine, Options, Replicated};
use tokio::sync::oneshot;
use tokio::task::JoinSet;

#[derive(Default, Serialize, Deserialize)]
struct Fenced;

impl MemoryStateMachine for Fenced {
    type Command = u64;
    type Output = bool;
    /// The query reports that it runs, and ends when the second channel is closed.
    type Query = (oneshot::Sender<()>, mpsc::Receiver<()>);
    type Answer = ();

    fn apply_with(&mut self, context: &Context<'_>, token: u64) -> bool {
        context.holds_lock("job", token)
    }

    fn query(&self, (running, end): Self::Query) {
        running.send(()).unwrap();
        end.recv().unwrap_err();
    }
}

#[tokio::test]
async fn a_lock_passes_on_while_the_machine_is_stuck_behind_more_calls_than_have_room() {
    bounded(async {
        let directory = tempfile::tempdir().unwrap();
        let options = Options::new(directory.path(), 0, [free_address()]).timeout(Duration::from_secs(600));
        let replica = Replicated::open(Fenced, options).await.unwrap();
        let locks = replica.locks().lease(Duration::from_secs(600));
        let first = locks.acquire("job").await.unwrap();
        let token = first.token();
        assert!(replica.propose(token).await.unwrap());

        let (running, is_running) = oneshot::channel();
        let (end, ended) = mpsc::channel();
        let reader = replica.clone();
        let query = tokio::spawn(async move { reader.read((running, ended)).await });
        is_running.await.unwrap();
        let mut calls = JoinSet::new();
        for replica in vec![replica.clone(); 5000] {
            calls.spawn(async move { replica.propose(token).await.unwrap() });
        }
        // The calls that have room are committed, and the others wait for them.
        replica.status().wait_for(|status| status.committed_index > 3000).await.unwrap();

        first.release().await;
        let second = locks.acquire("job").await.unwrap();
        assert_eq!(locks.holder("job").await.unwrap().unwrap().token(), second.token());
        assert!(calls.try_join_next().is_none());

        // Each command sees the locks at its own index.
        drop(end);
        query.await.unwrap().unwrap();
        let accepted = calls.join_all().await.into_iter().filter(|is_accepted| *is_accepted).count();
        assert!((2999..=4096).contains(&accepted), "{accepted} commands have preceded the release");
        assert!(replica.propose(second.token()).await.unwrap());
    })
    .await
}

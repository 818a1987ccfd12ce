//! A retry is recognized by its command, and gets its output.

use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::time::Duration;
use synod::runtime::replica::{Engine, Error, MemoryStateMachine, Outcome, Replicated, Sandbox};
use tokio::time::sleep;

#[derive(Serialize, Deserialize)]
struct Counter;

#[derive(Serialize, Deserialize)]
enum Command {
    Transfer(u8, u8),
    Label(HashMap<u8, u8>),
}

/// Not `Clone`.
#[derive(Debug, PartialEq)]
struct Index(u64);

impl MemoryStateMachine for Counter {
    type Command = Command;
    type Output = Index;
    type Query = ();
    type Answer = ();

    fn apply(&mut self, index: u64, _: Command) -> Index {
        Index(index)
    }

    fn query(&self, (): ()) {}
}

#[tokio::test(start_paused = true)]
async fn another_command_is_no_retry_even_after_a_snapshot_and_a_restart() {
    for engine in [Engine::Raft, Engine::MultiPaxos] {
        let sandbox = Sandbox::new(3);
        let open = |id| Replicated::open(Counter, sandbox.options(id).engine(engine).log_bytes(4096));
        let (first, second) = tokio::try_join!(open(0), open(1)).unwrap();
        let mut stored = first.open_session().await.unwrap();
        first.propose_once(&mut stored.clone(), Command::Transfer(1, 2)).await.unwrap();
        for _ in 0..200 {
            first.propose(Command::Transfer(0, 0)).await.unwrap();
        }
        sandbox.crash(&second).await;
        for replica in [&open(1).await.unwrap(), &open(2).await.unwrap(), &first] {
            for other in [Command::Transfer(1, 3), Command::Transfer(2, 1)] {
                let error = replica.propose_once(&mut stored.clone(), other).await.unwrap_err();
                assert!(matches!(error, Error::NotARetry) && error.outcome() == Outcome::Applied, "{error}");
            }
            let retry = replica.propose_once(&mut stored.clone(), Command::Transfer(1, 2)).await;
            assert!(matches!(retry, Ok(Index(1)) | Err(Error::OutputLost)), "{retry:?}");
            if replica.id() == 0 {
                replica.propose_once(&mut stored, Command::Transfer(2, 1)).await.unwrap_err();
                assert_eq!(replica.propose_once(&mut stored, Command::Transfer(2, 1)).await.unwrap(), Index(202));
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn every_retry_gets_the_output_even_if_its_hash_map_is_rebuilt() {
    let replica = Replicated::open(Counter, Sandbox::new(1).options(0)).await.unwrap();
    let stored = replica.open_session().await.unwrap();
    for (attempt, pause) in (0..).zip([0, 0, 5, 0]) {
        sleep(Duration::from_secs(pause)).await;
        let command = Command::Label((0..20).zip(0..).collect());
        assert_eq!(replica.propose_once(&mut stored.clone(), command).await.unwrap(), Index(1));
        assert_eq!(replica.propose(Command::Transfer(0, 0)).await.unwrap(), Index(2 + attempt));
    }
}

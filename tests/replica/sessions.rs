//! Sessions of a machine on disk: a retry is recognized by its command, and gets its output.

use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::iter;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::time::Duration;
use synod::runtime::replica::{
    DiskStateMachine, Engine, Error, MachineError, Options, Outcome, OutputCodec, Replica, Sandbox, Session,
};
use tokio::task::JoinSet;
use tokio::time::sleep;

/// The number of commands. It outlives a replica, as a file would.
#[derive(Clone, Default)]
struct Counter(Arc<AtomicU64>);

#[derive(Serialize, Deserialize)]
enum Command {
    Transfer(u8, u8),
    Label(HashMap<u8, u8>),
}

/// Not `Clone`.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Index(u64);

impl DiskStateMachine for Counter {
    type Command = Command;
    type Output = Index;
    type Part = ();

    const OUTPUTS: OutputCodec<Index> = OutputCodec::serde();

    fn applied(&self) -> Result<u64, MachineError> {
        Ok(self.0.load(SeqCst))
    }

    fn apply(&mut self, index: u64, _: Command) -> Result<Index, MachineError> {
        self.0.store(index, SeqCst);
        Ok(Index(index))
    }

    fn flush(&mut self) -> Result<(), MachineError> {
        Ok(())
    }

    fn read(&self, _: Command) -> Result<Index, MachineError> {
        self.applied().map(Index)
    }

    fn snapshot(&self) -> Result<Box<dyn Iterator<Item = Result<(), MachineError>>>, MachineError> {
        Ok(Box::new(iter::empty()))
    }

    fn restore(
        &mut self,
        index: u64,
        mut parts: impl Iterator<Item = Result<(), MachineError>>,
    ) -> Result<(), MachineError> {
        parts.try_for_each(|part| part)?;
        self.0.store(index, SeqCst);
        Ok(())
    }
}

impl Counter {
    async fn open(&self, options: Options) -> Replica<Command, Index> {
        Replica::open_on_disk(self.clone(), options).await.unwrap()
    }
}

#[tokio::test(start_paused = true)]
async fn another_command_is_no_retry_even_after_a_snapshot_and_a_restart() {
    for engine in [Engine::Raft, Engine::MultiPaxos] {
        let sandbox = Sandbox::new(3);
        let counters = <[Counter; 3]>::default();
        let open = |id: usize| counters[id].open(sandbox.options(id).engine(engine).log_bytes(4096));
        let (first, second) = tokio::join!(open(0), open(1));
        let mut stored = first.open_session().await.unwrap();
        first.propose_once(&mut stored.clone(), Command::Transfer(1, 2)).await.unwrap();
        for _ in 0..200 {
            first.propose(Command::Transfer(0, 0)).await.unwrap();
        }
        sandbox.crash(&second).await;
        for replica in [&open(1).await, &open(2).await, &first] {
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
    let replica = Counter::default().open(Sandbox::new(1).options(0)).await;
    let stored = replica.open_session().await.unwrap();
    for (attempt, pause) in (0..).zip([0, 0, 5, 0]) {
        sleep(Duration::from_secs(pause)).await;
        let command = Command::Label((0..20).zip(0..).collect());
        assert_eq!(replica.propose_once(&mut stored.clone(), command).await.unwrap(), Index(1));
        assert_eq!(replica.propose(Command::Transfer(0, 0)).await.unwrap(), Index(2 + attempt));
    }
}

#[tokio::test(start_paused = true)]
async fn a_retry_on_another_replica_is_applied_once_and_gets_its_output() {
    let command = || Command::Transfer(1, 2);
    for engine in [Engine::Raft, Engine::MultiPaxos] {
        let sandbox = Sandbox::new(3);
        let mut replicas = Vec::new();
        for id in 0..3 {
            replicas.push(Counter::default().open(sandbox.options(id).engine(engine)).await);
        }
        let mut session = replicas[0].open_session().await.unwrap();
        let leader = replicas[0].leader().unwrap();
        let first = &replicas[leader];
        let second = &replicas[(leader + 1) % 3];

        // The leader logs the command and cannot commit it.
        sandbox.partition([leader]);
        assert_eq!(first.propose_once(&mut session, command()).await.unwrap_err().outcome(), Outcome::Unknown);
        assert_eq!(second.propose_once(&mut session, command()).await.unwrap(), Index(1));
        sandbox.heal();
        sleep(Duration::from_secs(20)).await;
        assert_eq!(first.read(command()).await.unwrap(), Index(1));

        // The client restarts from a stored session, and has missed the response.
        let stored = serde_json::to_string(&session).unwrap();
        let restored = || serde_json::from_str::<Session>(&stored).unwrap();
        assert_eq!(first.propose_once(&mut session, command()).await.unwrap(), Index(2));
        first.propose(command()).await.unwrap();
        assert_eq!(second.propose_once(&mut restored(), command()).await.unwrap(), Index(2));
        assert_eq!(first.propose_once(&mut restored(), command()).await.unwrap(), Index(2));
        first.propose_once(&mut session, command()).await.unwrap();
        assert!(matches!(first.propose_once(&mut restored(), command()).await, Err(Error::SessionExpired)));
        assert_eq!(second.read(command()).await.unwrap(), Index(4));
    }
}

#[tokio::test(start_paused = true)]
async fn a_restored_cluster_has_none_of_the_old_sessions() {
    let directory = tempfile::tempdir().unwrap();
    let backup = directory.path().join("backup");
    let old = Counter::default().open(Sandbox::new(1).options(0)).await;
    let mut session = old.open_session().await.unwrap();
    old.backup(&backup).await.unwrap();
    let new = Counter::default().open(Sandbox::new(1).options(0).restore(backup)).await;
    new.open_session().await.unwrap();
    assert!(matches!(new.propose_once(&mut session, Command::Transfer(1, 2)).await, Err(Error::SessionExpired)));
}

#[tokio::test(start_paused = true)]
async fn thousands_of_clients_keep_their_sessions_across_a_restart() {
    for engine in [Engine::Raft, Engine::MultiPaxos] {
        let sandbox = Sandbox::new(1);
        let counter = Counter::default();
        let open = || counter.open(sandbox.options(0).engine(engine).log_bytes(256 << 10));
        let replica = open().await;
        let mut calls = JoinSet::new();
        for _ in 0..5000 {
            let replica = replica.clone();
            calls.spawn(async move {
                let session = replica.open_session().await.unwrap();
                replica.propose_once(&mut session.clone(), Command::Transfer(1, 2)).await.unwrap();
                session
            });
        }
        let sessions = calls.join_all().await;
        replica.shutdown().await.unwrap();
        let replica = open().await;
        for session in [&sessions[0], &sessions[4999]] {
            let retry = replica.propose_once(&mut session.clone(), Command::Transfer(1, 2)).await;
            assert!(matches!(retry, Err(Error::OutputLost)), "{retry:?}");
            let other = replica.propose_once(&mut session.clone(), Command::Transfer(2, 1)).await;
            assert!(matches!(other, Err(Error::NotARetry)), "{other:?}");
        }
        assert_eq!(counter.applied().unwrap(), 5000);
    }
}

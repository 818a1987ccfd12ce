//! No index or session of a cluster means anything else in one that was restored or recovered from it.

use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use synod::consensus::raft::StateMachine;
use synod::runtime::replica::{
    DiskStateMachine, Engine, Error, MachineError, MemoryStateMachine, Options, OutputCodec, Replica, Replicated,
    Sandbox,
};
use tokio::time::sleep;

/// The indices that the machine has seen. Each command returns all of them.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Indices(Vec<u64>);

impl MemoryStateMachine for Indices {
    type Command = String;
    type Output = Vec<u64>;
    type Query = ();
    type Answer = ();

    const OUTPUTS: OutputCodec<Vec<u64>> = OutputCodec::serde();

    fn apply(&mut self, index: u64, _: String) -> Vec<u64> {
        self.0.push(index);
        self.0.clone()
    }

    fn query(&self, (): ()) {}
}

/// This kind of machine sees neither indices nor the time.
impl StateMachine for Indices {
    type Command = String;
    type Output = Vec<u64>;
    type Part = ();

    fn apply(&mut self, _: &String) -> Vec<u64> {
        Vec::new()
    }

    fn snapshot(&self) -> Vec<()> {
        Vec::new()
    }

    fn restore<'p>(&mut self, _: impl Iterator<Item = &'p ()>) {}
}

/// It outlives a replica, as a file would.
#[derive(Clone, Default)]
struct File<const COUNTS: bool>(Arc<Mutex<Indices>>);

impl<const COUNTS: bool> DiskStateMachine for File<COUNTS> {
    type Command = String;
    type Output = Vec<u64>;
    type Part = u64;

    const OUTPUTS: OutputCodec<Vec<u64>> = OutputCodec::serde();

    fn applied(&self) -> Result<u64, MachineError> {
        let Indices(indices) = &*self.0.lock().unwrap();
        Ok(if COUNTS { indices.len() as u64 } else { indices.last().copied().unwrap_or(0) })
    }

    fn apply(&mut self, index: u64, command: String) -> Result<Vec<u64>, MachineError> {
        Ok(MemoryStateMachine::apply(&mut *self.0.lock().unwrap(), index, command))
    }

    fn flush(&mut self) -> Result<(), MachineError> {
        Ok(())
    }

    fn read(&self, _: String) -> Result<Vec<u64>, MachineError> {
        Ok(self.0.lock().unwrap().0.clone())
    }

    fn snapshot(&self) -> Result<Box<dyn Iterator<Item = Result<u64, MachineError>>>, MachineError> {
        Ok(Box::new(self.0.lock().unwrap().0.clone().into_iter().map(Ok)))
    }

    fn restore(
        &mut self,
        index: u64,
        parts: impl Iterator<Item = Result<u64, MachineError>>,
    ) -> Result<(), MachineError> {
        let indices = parts.collect::<Result<Vec<_>, _>>()?;
        assert_eq!(indices.last().copied().unwrap_or(0), index);
        self.0.lock().unwrap().0 = indices;
        Ok(())
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Kind {
    InMemory,
    OnDisk,
    /// A machine on disk that reports the number of its commands as its last index.
    Counting,
    Checkable,
}

const KINDS: [Kind; 4] = [Kind::InMemory, Kind::OnDisk, Kind::Counting, Kind::Checkable];

type Handle = Replica<String, Vec<u64>>;

struct Site {
    kind: Kind,
    engine: Engine,
    sandbox: Sandbox,
    files: [File<false>; 12],
    backups: tempfile::TempDir,
}

impl Site {
    fn new(kind: Kind) -> Self {
        let backups = tempfile::tempdir().unwrap();
        Site { kind, engine: Engine::Raft, sandbox: Sandbox::new(0), files: Default::default(), backups }
    }

    /// Returns the options of one of the founders on these machines.
    fn options(&self, machine: usize, founders: &[usize]) -> Options {
        let id = founders.iter().position(|founder| *founder == machine).unwrap();
        let addresses = founders.iter().map(|founder| self.sandbox.address(*founder));
        Options::new(self.sandbox.directory(machine), id, addresses).engine(self.engine).log_bytes(4096)
    }

    async fn open(&self, machine: usize, options: Options) -> Handle {
        let kind = self.kind;
        let file = self.files[machine].clone();
        let open = async move {
            match kind {
                Kind::InMemory => Replicated::open(Indices::default(), options).await.map(|it| Replica::clone(&it)),
                Kind::OnDisk => Replica::open_on_disk(file, options).await,
                Kind::Counting => Replica::open_on_disk(File::<true>(file.0), options).await,
                Kind::Checkable => Replica::open(Indices::default(), options).await,
            }
        };
        self.sandbox.run(machine, open).await.unwrap()
    }

    /// The founders restore the backup at different times.
    async fn restore(&self, founders: &[usize], backup: &Path) -> Vec<Handle> {
        self.sandbox.init(founders[0]);
        let mut replicas = Vec::new();
        for &machine in founders {
            sleep(Duration::from_secs(1)).await;
            replicas.push(self.open(machine, self.options(machine, founders).restore(backup)).await);
        }
        replicas
    }

    async fn back_up(&self, replica: &Handle) -> (PathBuf, u64) {
        let file = self.backups.path().join(self.backups.path().read_dir().unwrap().count().to_string());
        let index = replica.backup(&file).await.unwrap();
        (file, index)
    }

    /// Proposes a command, and checks that the machine has seen these indices and then a later one.
    async fn propose(&self, replica: &Handle, history: &mut Vec<u64>) -> u64 {
        let (index, seen) = replica.propose_indexed("x".repeat(500)).await.unwrap();
        assert!(Some(&index) > history.last());
        history.push(index);
        assert!(self.kind == Kind::Checkable || seen == *history, "{:?}: {seen:?} instead of {history:?}", self.kind);
        index
    }

    /// Returns a backup with two commands, and the index of a third that it lacks.
    async fn lose_a_command(&self) -> (PathBuf, u64) {
        let old = self.open(0, self.options(0, &[0])).await;
        let mut history = Vec::new();
        for _ in 0..2 {
            self.propose(&old, &mut history).await;
        }
        let (backup, _) = self.back_up(&old).await;
        let lost = self.propose(&old, &mut history).await;
        old.shutdown().await.unwrap();
        (backup, lost)
    }
}

#[tokio::test(start_paused = true)]
async fn each_restore_continues_above_all_earlier_indices() {
    for (kind, engine) in KINDS.into_iter().flat_map(|kind| [(kind, Engine::Raft), (kind, Engine::MultiPaxos)]) {
        let site = Site { engine, ..Site::new(kind) };
        let (backup, mut highest) = site.lose_a_command().await;
        let mut later = None;
        // The second restore is of the same backup, and the third of one that the second cluster has taken.
        for (founders, is_of_later) in [([1, 2, 3], false), ([4, 5, 6], false), ([7, 8, 9], true)] {
            let (file, mut history) = later.take().filter(|_| is_of_later).unwrap_or((backup.clone(), vec![1, 2]));
            let replicas = site.restore(&founders, &file).await;
            let mut stream = replicas[2].applied();
            let first = site.propose(&replicas[1], &mut history).await;
            assert!(first > highest && first < 1 << 53, "{kind:?}: {first} follows {highest}");
            assert_eq!(stream.next().await.unwrap().unwrap().index, first);
            let (file, index) = site.back_up(&replicas[0]).await;
            assert_eq!(index, first);
            later = Some((file, history.clone()));

            for replica in &replicas {
                highest = site.propose(replica, &mut history).await;
            }
            assert_eq!(highest, first + 3);
            sleep(Duration::from_secs(2)).await;
            for replica in &replicas {
                let status = replica.status().borrow().clone();
                assert_eq!([status.applied_index, status.committed_index], [highest; 2]);
            }
            for replica in &replicas {
                replica.shutdown().await.unwrap();
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_replica_that_restarts_falls_behind_or_joins_has_the_same_indices() {
    for kind in KINDS {
        let site = Site::new(kind);
        let (backup, _) = site.lose_a_command().await;
        let founders = [1, 2, 3];
        let mut replicas = site.restore(&founders, &backup).await;
        replicas[2].ready().await.unwrap();
        site.sandbox.crash(&replicas[2]).await;
        let mut history = vec![1, 2];
        // The log is compacted meanwhile.
        for _ in 0..60 {
            site.propose(&replicas[0], &mut history).await;
        }
        site.sandbox.crash(&replicas[1]).await;
        for id in [1, 2] {
            replicas[id] = site.open(founders[id], site.options(founders[id], &founders)).await;
        }
        replicas.push(site.open(4, site.options(4, &[4]).join_through([site.sandbox.address(1)])).await);
        for replica in &replicas {
            replica.ready().await.unwrap();
            site.propose(replica, &mut history).await;
        }
        assert!(history[2..].windows(2).all(|pair| pair[1] == pair[0] + 1), "{kind:?}: {history:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_recovery_keeps_the_indices_of_the_survivor_and_continues_above_the_lost_ones() {
    for kind in KINDS {
        let mut site = Site::new(kind);
        let (backup, _) = site.lose_a_command().await;
        let replicas = site.restore(&[1, 2, 3], &backup).await;
        let mut history = vec![1, 2];
        site.propose(&replicas[2], &mut history).await;
        site.sandbox.crash(&replicas[2]).await;
        let lost = site.propose(&replicas[0], &mut history.clone()).await;
        for replica in &replicas {
            site.sandbox.crash(replica).await;
        }

        sleep(Duration::from_secs(1)).await;
        site.files[4] = site.files[3].clone();
        site.sandbox.init(4);
        let recovered = site.open(4, site.options(4, &[4]).recover_with_data_loss(site.sandbox.directory(3))).await;
        assert_eq!(recovered.recovery().unwrap().index, history[2]);
        assert!(site.propose(&recovered, &mut history).await > lost);
        site.sandbox.crash(&recovered).await;
        site.propose(&site.open(4, site.options(4, &[4])).await, &mut history).await;
    }
}

#[tokio::test(start_paused = true)]
async fn a_restore_waits_for_init() {
    let site = Site::new(Kind::InMemory);
    let (backup, _) = site.lose_a_command().await;
    let restored = site.open(1, site.options(1, &[1]).restore(backup)).await;
    let obstacle = restored.ready().await.unwrap_err().to_string();
    assert!(obstacle.contains("runtime::init"), "{obstacle}");
    site.sandbox.init(1);
    site.propose(&restored, &mut vec![1, 2]).await;
}

#[tokio::test(start_paused = true)]
async fn two_restores_of_one_backup_refuse_each_others_sessions() {
    let site = Site::new(Kind::OnDisk);
    let (backup, _) = site.lose_a_command().await;
    let first = site.restore(&[1], &backup).await;
    let second = site.restore(&[2], &backup).await;
    let mut ann = first[0].open_session().await.unwrap();
    let mut bob = second[0].open_session().await.unwrap();
    second[0].propose_once(&mut bob, "pay 5".into()).await.unwrap();
    assert!(matches!(second[0].propose_once(&mut ann, "pay 5".into()).await, Err(Error::SessionExpired)));
    first[0].propose_once(&mut ann, "pay 5".into()).await.unwrap();
}

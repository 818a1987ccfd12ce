//! The first start on a directory of an earlier release meets a crash or a full disk at each of its writes.

use crate::consensus::raft::StateMachine;
use crate::runtime::env::fs::{self, File, Mode};
use crate::runtime::env::lock;
use crate::runtime::env::simulated::{Faults, Process, World, disk};
use crate::runtime::replica::{Error, MemoryStateMachine, Options, Replica, Replicated};
use crate::runtime::store::frames::{FORMAT, Frames};
use serde::{Deserialize, Serialize};
use std::io::{Cursor, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;
use synod_test_support::od;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct List(Vec<u64>);

/// The machine of the cluster of three.
impl MemoryStateMachine for List {
    type Command = u64;
    type Output = ();
    type Query = ();
    type Answer = Vec<u64>;

    fn apply(&mut self, _: u64, number: u64) {
        self.0.push(number);
    }

    fn query(&self, (): ()) -> Vec<u64> {
        self.0.clone()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Command {
    Push(u64, String),
    List,
}

/// The machine of the single replica.
impl StateMachine for List {
    type Command = Command;
    type Output = Vec<u64>;
    type Part = u64;

    fn apply(&mut self, command: &Command) -> Vec<u64> {
        if let Command::Push(number, _) = command {
            self.0.push(*number);
        }
        self.0.clone()
    }

    fn snapshot(&self) -> Vec<u64> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u64>) {
        self.0 = parts.copied().collect();
    }
}

/// Both fixtures have the numbers 0 to 41.
#[derive(Clone, Copy, Debug)]
enum Fixture {
    /// Three replicas with state files in format 1, and a linear log.
    OfThree,
    /// One replica with the first form of the member record, a linear log, and its state in the log's snapshot.
    Single,
}

fn directory(id: usize) -> PathBuf {
    disk::volume(id).join("data")
}

/// Copies a real directory to a simulated disk, durably.
fn copy(from: &Path, to: &Path) {
    fs::create_dir(to).unwrap();
    for entry in std::fs::read_dir(from).unwrap().map(Result::unwrap) {
        let target = to.join(entry.file_name());
        if entry.path().is_dir() {
            copy(&entry.path(), &target);
        } else {
            let mut file = File::open(target, Mode::Truncate).unwrap();
            file.write_all(&std::fs::read(entry.path()).unwrap()).and_then(|()| file.sync_all()).unwrap();
        }
    }
    fs::sync_dir(to).and_then(|()| fs::sync_dir(to.parent().unwrap())).unwrap();
}

impl Fixture {
    fn replicas(self) -> usize {
        match self {
            Fixture::OfThree => 3,
            Fixture::Single => 1,
        }
    }

    async fn install(self, world: &Arc<World>) {
        let name = match self {
            Fixture::OfThree => "5302dc45/replica/postcard",
            Fixture::Single => "28eb5bf0/replica/single_raft_memory",
        };
        let real = tempfile::tempdir().unwrap();
        od::restore(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/earlier").join(name), real.path());
        for id in 0..self.replicas() {
            let from = real.path().join(id.to_string());
            Process::start(world, id).run(Box::pin(async move { copy(&from, &directory(id)) })).await.unwrap();
        }
    }

    /// Starts a replica, which runs until its process ends. If it `reads`, returns the list once it has a quorum.
    async fn start(self, id: usize, reads: bool) -> Result<Vec<u64>, Error> {
        let addresses = (0..self.replicas()).map(|id| format!("replica-{id}:1"));
        let options = Options::new(directory(id), id, addresses).timeout(Duration::from_secs(60));
        let mut list = Vec::new();
        match self {
            Fixture::OfThree => {
                let replica = Replicated::open(List::default(), options).await?;
                if reads {
                    list = replica.read(()).await?;
                }
                crate::runtime::env::spawn(async move { drop(replica.stopped().await) });
            }
            Fixture::Single => {
                let replica = Replica::open(List::default(), options).await?;
                if reads {
                    list = replica.read(Command::List).await?;
                }
                crate::runtime::env::spawn(async move { drop(replica.stopped().await) });
            }
        }
        Ok(list)
    }

    /// Checks that replica 0 starts with all of its data, and then has only current formats.
    async fn check(self, world: &Arc<World>, case: &str) {
        // With one peer, a quorum needs replica 0.
        let peer = Process::start(world, 1);
        if self.replicas() > 1 {
            peer.run(Box::pin(self.start(1, false))).await.unwrap().unwrap();
        }
        let process = Process::start(world, 0);
        let list = process.run(Box::pin(self.start(0, true))).await.unwrap();
        assert_eq!(list.unwrap_or_else(|error| panic!("{case}: {error}")), Vec::from_iter(0..42), "{case}");
        let formats = async {
            assert_eq!(fs::read(&directory(0).join("log/synod.store")).unwrap()[12], 6);
            for name in ["replica.state", "replica.initial"] {
                let file = Cursor::new(fs::read(&directory(0).join(name)).unwrap());
                assert_eq!(Frames::open(Box::new(file)).unwrap().0["format"], FORMAT);
            }
        };
        process.run(Box::pin(formats)).await.unwrap();
        process.terminate().await;
        peer.terminate().await;
        assert_eq!(world.failure.get(), None, "{case}");
    }
}

/// Makes the first start of replica 0 with a fault at each write in turn. `countdown` selects the kind of fault.
async fn interrupt_each_write(countdown: fn(&mut Faults) -> &mut Option<usize>, loses_power: bool) {
    for fixture in [Fixture::OfThree, Fixture::Single] {
        let world = World::scripted();
        fixture.install(&world).await;
        let images = Vec::from_iter((0..fixture.replicas()).map(|id| lock(&world.disk).copy(id)));
        for writes in 0.. {
            for (id, image) in images.iter().enumerate() {
                lock(&world.disk).replace(id, image.clone());
            }
            world.faults(0, |faults| *countdown(faults) = Some(writes));
            let process = Process::start(&world, 0);
            let started = process.run(Box::pin(fixture.start(0, false))).await;
            let was_spared = world.faults(0, |faults| countdown(faults).is_some());
            process.terminate().await;
            world.faults(0, |faults| *faults = Faults::default());
            if loses_power {
                world.lose_power(0);
            }
            fixture.check(&world, &format!("{fixture:?}, after {writes} writes")).await;
            if was_spared {
                started.expect("it was not killed").expect("nothing has failed");
                assert!(writes > 8, "{fixture:?} has only {writes} writes");
                break;
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_crash_of_the_process_at_any_write_loses_nothing() {
    interrupt_each_write(|faults| &mut faults.crash_after_writes, false).await;
}

#[tokio::test(start_paused = true)]
async fn a_power_loss_at_any_write_loses_nothing() {
    interrupt_each_write(|faults| &mut faults.crash_after_writes, true).await;
}

#[tokio::test(start_paused = true)]
async fn a_full_disk_at_any_write_loses_nothing() {
    interrupt_each_write(|faults| &mut faults.full_after_writes, false).await;
}

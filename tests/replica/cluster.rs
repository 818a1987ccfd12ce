//! A cluster of replicas of a list.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::{Index, Range};
use std::path::PathBuf;
use std::time::Duration;
use synod::consensus::raft::StateMachine;
use synod::runtime::Config;
use synod::runtime::replica::{Engine, Error, Options, Outcome, Replica, Sandbox};
pub use synod_test_support::ports::free_address;
pub use synod_test_support::wait::until_some;
use tempfile::TempDir;
use tokio::task::JoinSet;

/// A timeout that no correct run reaches.
const FOREVER: Duration = Duration::from_secs(600);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Command {
    /// Appends the number, and outputs the length of the list. The text only takes room.
    Push(u64, String),
    List,
    Panic,
    #[serde(skip)]
    Unencodable,
}

pub fn push(number: u64) -> Command {
    Command::Push(number, String::new())
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct List(pub Vec<u64>);

impl StateMachine for List {
    type Command = Command;
    type Output = Vec<u64>;
    type Part = u64;

    fn apply(&mut self, command: &Command) -> Vec<u64> {
        assert!(*command != Command::Panic, "as requested");
        let Command::Push(number, _) = command else { return self.0.clone() };
        self.0.push(*number);
        vec![self.0.len() as u64]
    }

    fn snapshot(&self) -> Vec<u64> {
        self.0.clone()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p u64>) {
        self.0 = parts.copied().collect();
    }
}

pub type Handle = Replica<Command, Vec<u64>>;

pub struct Cluster {
    pub replicas: BTreeMap<usize, Handle>,
    pub addresses: Vec<String>,
    pub timeout: Duration,
    pub log_bytes: u64,
    pub scale: f64,
    pub sandbox: Option<Sandbox>,
    founders: usize,
    engine: Engine,
    directory: TempDir,
}

impl Cluster {
    /// Creates a cluster of three, none of which runs yet.
    pub fn new(engine: Engine) -> Self {
        let (addresses, directory) = ((0..3).map(|_| free_address()).collect(), tempfile::tempdir().unwrap());
        Cluster {
            replicas: BTreeMap::new(),
            addresses,
            timeout: FOREVER,
            log_bytes: 16 << 20,
            scale: 0.5,
            sandbox: None,
            founders: 3,
            engine,
            directory,
        }
    }

    /// Like `new`, in a sandbox. All replicas run on one machine, so it has no partitions.
    pub fn simulated(engine: Engine) -> Self {
        Cluster { sandbox: Some(Sandbox::new(3)), ..Cluster::new(engine) }
    }

    pub fn of_one(engine: Engine) -> Self {
        Cluster { founders: 1, ..Cluster::new(engine) }
    }

    /// Starts all three, and waits until each can serve.
    pub async fn started(mut self) -> Self {
        for id in 0..3 {
            self.start(id).await;
        }
        for id in 0..3 {
            self.list(id).await;
        }
        self
    }

    pub fn path(&self, id: usize) -> PathBuf {
        self.sandbox.as_ref().map_or_else(|| self.directory.path().join(id.to_string()), |it| it.directory(id))
    }

    pub fn config(&self, id: usize) -> Config {
        let mut config = Config::new(id, &self.addresses[..self.founders.max(id + 1)]);
        config.cluster = self.directory.path().display().to_string();
        config.timers.scale = self.scale;
        config.transport.backoff_limit = Duration::from_millis(100);
        config
    }

    pub fn options(&self, id: usize) -> Options {
        let options = Options::from_config(self.path(id), self.config(id)).engine(self.engine);
        options.timeout(self.timeout).log_bytes(self.log_bytes)
    }

    pub async fn open(&self, options: Options) -> Result<Handle, Error> {
        let open = Replica::open(List::default(), options);
        if let Some(sandbox) = &self.sandbox { sandbox.run(0, open).await } else { open.await }
    }

    pub async fn start(&mut self, id: usize) {
        let options = if id < 3 { self.options(id) } else { self.options(id).join(3) };
        let replica = self.open(options).await.unwrap();
        self.replicas.insert(id, replica);
    }

    pub async fn stop(&mut self, id: usize) {
        self.replicas.remove(&id).unwrap().shutdown().await.unwrap();
    }

    pub async fn stop_all(&mut self) {
        for id in Vec::from_iter(self.replicas.keys().copied()) {
            self.stop(id).await;
        }
    }

    /// Waits for a running replica that leads.
    pub async fn leader(&self) -> usize {
        until_some(|| self.replicas.iter().find(|(id, replica)| replica.leader() == Some(**id)).map(|(id, _)| *id))
            .await
    }

    /// Reads the list at a replica, as soon as that is possible.
    pub async fn list(&self, id: usize) -> Vec<u64> {
        loop {
            match self[id].read(Command::List).await {
                Err(Error::Unavailable(_)) => {}
                list => return list.unwrap(),
            }
        }
    }

    /// Proposes numbers concurrently, each with a text of this size.
    pub fn propose(&self, id: usize, numbers: Range<u64>, bytes: usize) -> JoinSet<(u64, Result<Vec<u64>, Error>)> {
        let proposals = numbers.map(|number| {
            let replica = self[id].clone();
            async move { (number, replica.propose(Command::Push(number, "x".repeat(bytes))).await) }
        });
        proposals.collect()
    }

    /// Proposes numbers, and waits until all are applied.
    pub async fn fill(&self, id: usize, numbers: Range<u64>, bytes: usize) {
        for (_, result) in self.propose(id, numbers, bytes).join_all().await {
            assert!(result.as_ref().err().is_none_or(|error| error.outcome() == Outcome::Applied), "{result:?}");
        }
    }
}

impl Index<usize> for Cluster {
    type Output = Handle;

    fn index(&self, id: usize) -> &Handle {
        &self.replicas[&id]
    }
}

/// Asserts that the list has each number as often, and in the place, that the result of its proposal says.
pub fn assert_truthful(results: &[(u64, Result<Vec<u64>, Error>)], list: &[u64]) {
    let places: BTreeMap<u64, u64> = list.iter().copied().zip(1..).collect();
    assert_eq!(places.len(), list.len(), "a command was applied twice");
    for (number, result) in results {
        match result.as_ref().map_err(Error::outcome) {
            Ok(output) => assert_eq!(places.get(number), Some(&output[0])),
            Err(Outcome::Applied) => assert!(places.contains_key(number)),
            Err(Outcome::NotApplied) => assert!(!places.contains_key(number)),
            Err(Outcome::Unknown) => {}
        }
    }
}

/// Fails a test that hangs.
pub async fn bounded(test: impl Future<Output = ()>) {
    tokio::time::timeout(FOREVER / 2, test).await.expect("the test hangs")
}

/// Runs a test on a simulated network and clock. Its temporary directories are real, so that it can tamper with them.
pub async fn simulated(test: impl Future<Output = ()> + Send + 'static) {
    bounded(Sandbox::new(1).run(0, test)).await
}

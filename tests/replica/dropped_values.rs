//! Each handle refuses a directory from which its types would drop a value, and leaves the data as it is.

use serde::{Deserialize, Deserializer, Serialize};
use std::collections::BTreeMap;
use std::fmt::Display;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;
use synod::consensus::pbft::Pbft;
use synod::consensus::replicated_log::{Request, StateMachine};
use synod::quorum::Byzantine;
use synod::replication::dynamo::{Context, Dynamo};
use synod::runtime::replica::{MemoryStateMachine, Options, Replicated};
use synod::runtime::{Config, clock::ClockSource, crdt, dynamo, pbft, spanner};
use synod::signature::Ed25519;
use synod_test_support::ports::free_address;

/// Whether the program is the faulty release. One type for both releases halves the build, and has the same recorded
/// structure, so that only the decoding can refuse it.
static FORGETS: AtomicBool = AtomicBool::new(false);

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Account {
    #[serde(deserialize_with = "read_limit")]
    limit: u64,
}

const ACCOUNT: Account = Account { limit: 700 };

fn read_limit<'d, D: Deserializer<'d>>(deserializer: D) -> Result<u64, D::Error> {
    u64::deserialize(deserializer).map(|limit| if FORGETS.load(Relaxed) { 0 } else { limit })
}

impl MemoryStateMachine for Account {
    type Command = u64;
    type Output = ();
    type Query = ();
    type Answer = u64;

    fn apply(&mut self, _: u64, limit: u64) {
        self.limit = limit;
    }

    fn query(&self, (): ()) -> u64 {
        self.limit
    }
}

impl StateMachine for Account {
    type Command = Account;
    type Output = ();
    type Part = Account;

    fn apply(&mut self, account: &Account) {
        self.clone_from(account);
    }

    fn snapshot(&self) -> Vec<Account> {
        vec![self.clone()]
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Account>) {
        parts.for_each(|part| self.clone_from(part));
    }
}

fn files(directory: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let mut found = BTreeMap::new();
    for entry in fs::read_dir(directory).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            found.extend(files(&path));
        } else {
            found.insert(path.clone(), fs::read(path).unwrap());
        }
    }
    found
}

async fn assert_refused<H, E: Display>(directory: &Path, open: impl Future<Output = Result<H, E>>) {
    let before = files(directory);
    FORGETS.store(true, Relaxed);
    let Err(error) = open.await else { panic!("{} has opened", directory.display()) };
    FORGETS.store(false, Relaxed);
    assert!(error.to_string().contains("limit`: keep its field"), "{error}");
    let after = files(directory);
    let changed = before.keys().chain(after.keys()).filter(|path| before.get(*path) != after.get(*path));
    // A snapshot is decoded once the log's database is open, and redb rewrites its own bookkeeping when it closes.
    let has_snapshot = directory.ends_with("replica") || directory.ends_with("snapshot");
    let changed = Vec::from_iter(changed.filter(|path| !(has_snapshot && path.ends_with("log/synod.store"))));
    assert!(changed.is_empty(), "{changed:?}");
}

async fn replica(directory: &Path) {
    let address = free_address();
    let open = || Replicated::open(Account::default(), Options::new(directory, 0, [&address]));
    let old = open().await.unwrap();
    old.propose(700).await.unwrap();
    old.shutdown().await.unwrap();
    assert_refused(directory, open()).await;
    assert_eq!(open().await.unwrap().read(()).await.unwrap(), 700);
}

async fn map(directory: &Path) {
    let config = Config::new(0, [free_address()]);
    let open = || crdt::Map::<u8, Account>::open(Default::default(), config.clone(), directory);
    let old = open().await.unwrap();
    old.insert(1, ACCOUNT).await.unwrap();
    old.shutdown().await.unwrap();
    assert_refused(directory, open()).await;
    assert_eq!(open().await.unwrap().get(&1).await.unwrap(), Some(ACCOUNT));
}

async fn dynamo(directory: &Path) {
    let config = Config::new(0, [free_address()]);
    let process = || Dynamo::<usize, Account>::new(1, 0..1, (1, 1, 1)).unwrap();
    let open = || dynamo::Client::open(process(), config.clone(), directory);
    let old = open().await.unwrap();
    old.put(1, ACCOUNT, Context::default()).await.unwrap();
    old.shutdown().await.unwrap();
    assert_refused(directory, open()).await;
    assert_eq!(open().await.unwrap().get(1).await.unwrap().0, [ACCOUNT]);
}

/// After many writes, the accounts are only in the shard's snapshot.
async fn spanner(directory: &Path, later_writes: usize) {
    let addresses = [free_address(), free_address()];
    let layout = || synod::transaction::spanner::Config::new(1, 1, |_: &u8| 0).unwrap();
    let options =
        |id| spanner::Options::new(Config::new(id, &addresses), ClockSource::system(Duration::from_millis(1)));
    let open = || spanner::Server::open::<u8, (Account, String)>(layout(), options(0), directory);
    let old = open().await.unwrap();
    let client = spanner::Client::<u8, (Account, String)>::start(layout(), options(1)).await.unwrap();
    client.run(async |transaction| transaction.write(0, (ACCOUNT, String::new())).await).await.unwrap();
    for _ in 0..later_writes {
        let value = (Account::default(), "x".repeat(256 << 10));
        client.run(async |transaction| transaction.write(1, value.clone()).await).await.unwrap();
    }
    old.shutdown().await.unwrap();
    assert_refused(directory, open()).await;
    let _server = open().await.unwrap();
    assert_eq!(client.read_only([0]).await.unwrap().values[&0], Some((ACCOUNT, String::new())));
}

async fn pbft(directory: &Path) {
    let config = Config::new(0, [free_address()]);
    let open = || {
        let keys = Ed25519::new("test", &[0; 32], [Ed25519::public_key(&[0; 32])]);
        pbft::open(Pbft::new(Byzantine::new(1, 0).unwrap(), Account::default(), keys), config.clone(), directory)
    };
    let old = open().await.unwrap();
    old.call(Request::Propose { number: 1, command: ACCOUNT }, Request::is_answered_by).await.unwrap();
    old.shutdown().await.unwrap();
    assert_refused(directory, open()).await;
    open().await.unwrap().shutdown().await.unwrap();
}

/// This is one test, because the release is global.
#[tokio::test]
async fn an_open_that_would_drop_a_value_fails_and_changes_nothing() {
    let directory = tempfile::tempdir().unwrap();
    replica(&directory.path().join("replica")).await;
    map(&directory.path().join("map")).await;
    dynamo(&directory.path().join("dynamo")).await;
    pbft(&directory.path().join("pbft")).await;
    spanner(&directory.path().join("spanner"), 0).await;
    spanner(&directory.path().join("snapshot"), 24).await;
}

//! Feature negotiation, and the two features of a replica's log that are older than it.

use crate::chain::Chain;
use crate::registry::{Event, Leases, grant, live};
use serde_json::{Value, json};
use std::path::PathBuf;
use std::time::Duration;
use synod::runtime::host::{Announcement, Members};
use synod::runtime::init;
use synod::runtime::replica::{Error, Options, Replicated, Sandbox, Upgrade};
use synod::runtime::store::Owner;
use tokio::time::sleep;

const RECORD: &str = "replica.json";

/// Simulated time in which the running replicas connect, and save their records.
const SETTLE: Duration = Duration::from_secs(30);

fn read_record(directory: PathBuf, id: usize) -> Members {
    let owner = Owner { cluster: String::new(), node: id.into(), algorithm: String::new() };
    Members::read(&directory.join(RECORD), owner).unwrap().unwrap()
}

/// Three founders on a simulated network, with real directories so that a test can edit their records.
struct Cluster {
    sandbox: Sandbox,
    root: tempfile::TempDir,
}

impl Cluster {
    async fn found() -> (Self, [Replicated<Chain>; 3]) {
        let cluster = Cluster { sandbox: Sandbox::new(3), root: tempfile::tempdir().unwrap() };
        init(cluster.directory(0)).unwrap();
        let replicas = cluster.open([0, 1, 2]).await;
        replicas[0].propose((1, "first".into())).await.unwrap();
        (cluster, replicas)
    }

    fn directory(&self, id: usize) -> PathBuf {
        self.root.path().join(id.to_string())
    }

    async fn open<const N: usize>(&self, ids: [usize; N]) -> [Replicated<Chain>; N] {
        self.open_with(ids, |options| options).await
    }

    async fn open_with<const N: usize>(&self, ids: [usize; N], set: fn(Options) -> Options) -> [Replicated<Chain>; N] {
        let mut replicas = Vec::new();
        for id in ids {
            let options = Options::new(self.directory(id), id, (0..3).map(|id| self.sandbox.address(id)));
            let open = Replicated::open(Chain::default(), set(options.timeout(SETTLE)));
            replicas.push(self.sandbox.run(id, open).await.unwrap());
        }
        replicas.try_into().ok().unwrap()
    }

    fn record(&self, id: usize) -> Members {
        read_record(self.directory(id), id)
    }

    /// Replaces the features in the record of a stopped replica. An earlier release writes none.
    fn set_features(&self, id: usize, features: Option<Value>) {
        let file = self.directory(id).join(RECORD);
        let mut record: serde_json::Map<_, _> = serde_json::from_slice(&std::fs::read(&file).unwrap()).unwrap();
        record.remove("checksum").unwrap();
        record.remove("features").unwrap();
        if let Some(features) = features {
            record.insert("features".into(), features);
        }
        std::fs::write(file, Value::from(record).to_string()).unwrap();
    }
}

async fn stop(replicas: &[Replicated<Chain>]) {
    for replica in replicas {
        replica.shutdown().await.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn a_stopped_cluster_without_features_has_them_all_before_its_last_member_returns() {
    let (cluster, replicas) = Cluster::found().await;
    stop(&replicas).await;
    for id in 0..3 {
        cluster.set_features(id, None);
    }
    let two = cluster.open_with([0, 1], |options| options.upgrade(Upgrade::to(1).hold_until_confirmed())).await;
    let first = two[0].propose_with_key("key", (2, "second".into())).await.unwrap();
    assert_eq!(two[1].propose_with_key("key", (3, "again".into())).await.unwrap(), first);
    sleep(SETTLE).await;
    assert_eq!(cluster.record(0).started_features_missing_from(&Announcement::default()).len(), 7);
    let own = two[0].status().borrow().synod_versions[&0].clone();
    assert!(own.is_some());
    assert_eq!(two[0].status().borrow().synod_versions, [(0, own.clone()), (1, own), (2, None)].into());
}

/// A member that has announced nothing may run the previous release.
#[tokio::test(start_paused = true)]
async fn keys_age_by_the_date_until_the_last_member_has_the_key_clock_and_then_keep_their_time() {
    let (cluster, replicas) = Cluster::found().await;
    stop(&replicas).await;
    (0..3).for_each(|id| cluster.set_features(id, None));
    let skip_two_days = async || {
        (0..3).for_each(|id| cluster.sandbox.set_date(id, cluster.sandbox.date(id) + Duration::from_hours(48)));
        sleep(SETTLE).await;
    };
    let two = cluster.open([0, 1]).await;
    let first = two[0].propose_with_key("key", (2, "second".into())).await.unwrap();
    skip_two_days().await;
    let second = two[0].propose_with_key("key", (3, "third".into())).await.unwrap();
    assert_ne!(second, first);

    let [last] = cluster.open([2]).await;
    skip_two_days().await;
    assert!(cluster.record(0).has_key_clock());
    for replica in [&two[0], &two[1], &last] {
        assert_eq!(replica.propose_with_key("key", (4, "again".into())).await.unwrap(), second);
    }
}

#[tokio::test(start_paused = true)]
async fn timers_and_stored_events_wait_for_the_last_member() {
    let cluster = Cluster { sandbox: Sandbox::new(3), root: tempfile::tempdir().unwrap() };
    init(cluster.directory(0)).unwrap();
    let open = async |id: usize| {
        let options = Options::new(cluster.directory(id), id, (0..3).map(|id| cluster.sandbox.address(id)));
        cluster.sandbox.run(id, Replicated::open(Leases::default(), options.timeout(SETTLE))).await.unwrap()
    };
    let founders = [open(0).await, open(1).await, open(2).await];
    for replica in &founders {
        replica.ready().await.unwrap();
    }
    for (id, replica) in founders.iter().enumerate() {
        replica.shutdown().await.unwrap();
        cluster.set_features(id, None);
    }

    let [first, _second] = [open(0).await, open(1).await];
    first.propose(grant(1, 5)).await.unwrap();
    sleep(SETTLE).await;
    assert_eq!(live(&first).await, [1]);
    first.shutdown().await.unwrap();
    let first = open(0).await;
    first.ready().await.unwrap();
    assert!(matches!(first.watch::<Event>(0).await, Err(Error::EventsGone)));

    let mut watch = first.watch::<Event>(1).await.unwrap();
    let _third = open(2).await;
    assert_eq!(watch.next().await.unwrap().1, [Event::Down(1)]);
}

#[tokio::test(start_paused = true)]
async fn what_a_later_release_has_started_is_kept_and_stops_no_node() {
    let (cluster, replicas) = Cluster::found().await;
    stop(&replicas).await;
    cluster.set_features(0, Some(json!({"started": ["context", "later"], "a_later_field": 1})));
    let replicas = cluster.open([0, 1]).await;
    replicas[0].propose((2, "second".into())).await.unwrap();
    stop(&replicas).await;

    let record = cluster.record(0);
    assert_eq!(record.started_features_missing_from(&Announcement::of_this_release()), ["later"]);
    let mut later = serde_json::to_value(Announcement::of_this_release()).unwrap();
    let features = later["features"].as_array_mut().unwrap();
    features.retain(|name| name != "progress");
    features.extend([json!("later"), json!("latest")]);
    later["a_later_field"] = json!(1);
    assert_eq!(record.started_features_missing_from(&serde_json::from_value(later).unwrap()), ["progress"]);
}

/// Entries have the same bytes in the log and in messages.
#[tokio::test(start_paused = true)]
async fn the_comparison_marker_and_the_cbor_bit_keep_their_bytes() {
    const REMOVAL_OF_MEMBER_65535: &[u8] = b"\x01\xff\xff\x03\x02";
    const COMMAND_IN_VERSION_0_WITH_TOP_BIT: &[u8] = b"\x82\x01\x65first\x80\x80\x80\x80\x08";
    let (cluster, _replicas) = Cluster::found().await;
    sleep(SETTLE).await;
    let log = std::fs::read(cluster.directory(1).join("log/synod.wal")).unwrap();
    for entry in [REMOVAL_OF_MEMBER_65535, COMMAND_IN_VERSION_0_WITH_TOP_BIT] {
        assert!(log.windows(entry.len()).any(|bytes| bytes == entry), "the log lacks {entry:x?}");
    }
}

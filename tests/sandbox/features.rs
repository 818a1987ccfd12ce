//! Feature negotiation, and the two features of a replica's log that are older than it.

use crate::chain::Chain;
use serde_json::{Value, json};
use std::path::PathBuf;
use std::time::Duration;
use synod::runtime::host::{Announcement, Feature, Members};
use synod::runtime::replica::{Options, Replicated, Sandbox, Upgrade};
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

    fn has_started(&self, id: usize) -> bool {
        self.record(id).has_started(Feature::Context)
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
async fn a_founder_is_admitted_with_every_feature() {
    let cluster = Cluster { sandbox: Sandbox::new(3), root: tempfile::tempdir().unwrap() };
    let _two = cluster.open([0, 1]).await;
    sleep(SETTLE).await;
    assert!(!cluster.has_started(0) && !cluster.has_started(1));
    let [third] = cluster.open([2]).await;
    // The status has an encoding from the admission on.
    third.status().wait_for(|status| status.encoding.is_some()).await.unwrap();
    assert!([Feature::Progress, Feature::Context].iter().all(|feature| cluster.record(2).has_started(*feature)));
}

#[tokio::test(start_paused = true)]
async fn a_sandbox_does_not_wait_for_its_founders() {
    let sandbox = Sandbox::new(3);
    let _alone = Replicated::open(Chain::default(), sandbox.options(0)).await.unwrap();
    let directory = sandbox.directory(0);
    assert!(sandbox.run(0, async { read_record(directory, 0).has_started(Feature::Context) }).await);
}

#[tokio::test(start_paused = true)]
async fn a_feature_starts_with_the_last_upgrade_and_never_stops() {
    let (cluster, replicas) = Cluster::found().await;
    stop(&replicas).await;
    for id in 0..3 {
        cluster.set_features(id, None);
    }
    let two = cluster.open([0, 1]).await;
    sleep(SETTLE).await;
    assert!(!cluster.has_started(0) && !cluster.has_started(1));
    assert_eq!(cluster.record(0).members_without(Feature::Context), [2]);
    let own = two[0].status().borrow().synod_versions[&0].clone();
    assert!(own.is_some());
    assert_eq!(two[0].status().borrow().synod_versions, [(0, own.clone()), (1, own), (2, None)].into());

    let third = cluster.open([2]).await;
    sleep(SETTLE).await;
    assert!((0..3).all(|id| cluster.has_started(id)));

    two[0].add_learner(3, cluster.sandbox.address(3)).await.unwrap();
    stop(&third).await;
    stop(&two).await;
    let _alone = cluster.open([0]).await;
    sleep(SETTLE).await;
    let record = cluster.record(0);
    assert!(record.has_started(Feature::Context) && record.peer_has(2, Feature::Context));
    assert_eq!(record.members_without(Feature::Context), [3]);
}

#[tokio::test(start_paused = true)]
async fn envelopes_wait_while_a_held_version_may_return_to_an_earlier_synod() {
    let held = |options: Options| options.upgrade(Upgrade::to(1).hold_until_confirmed());
    for had_envelopes in [false, true] {
        let (cluster, replicas) = Cluster::found().await;
        stop(&replicas).await;
        for id in (0..3).filter(|_| !had_envelopes) {
            cluster.set_features(id, None);
        }
        let replicas = cluster.open_with([0, 1, 2], held).await;
        match replicas[0].propose_with_key("key", (2, "second".into())).await {
            Ok(_) => assert!(had_envelopes),
            Err(error) => assert!(!had_envelopes && error.to_string().contains("prevent a rollback"), "{error}"),
        }
        replicas[1].confirm_version(1).await.unwrap();
        replicas[2].propose_with_key("key", (2, "second".into())).await.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn a_node_learns_of_a_start_from_one_peer() {
    let (cluster, replicas) = Cluster::found().await;
    sleep(SETTLE).await;
    stop(&replicas).await;
    cluster.set_features(1, None);
    let _two = cluster.open([0, 1]).await;
    sleep(SETTLE).await;
    assert!(cluster.has_started(1) && !cluster.record(1).peer_has(2, Feature::Context));
}

#[tokio::test(start_paused = true)]
async fn a_node_that_has_missed_a_new_member_waits_for_it() {
    let (cluster, replicas) = Cluster::found().await;
    stop(&replicas[2..]).await;
    replicas[0].add_learner(3, cluster.sandbox.address(3)).await.unwrap();
    sleep(SETTLE).await;
    stop(&replicas[..2]).await;
    for id in 0..3 {
        cluster.set_features(id, None);
    }
    let replicas = cluster.open([0, 1, 2]).await;
    sleep(SETTLE).await;
    assert!((0..3).all(|id| !cluster.has_started(id)));

    replicas[0].remove(3).await.unwrap();
    sleep(SETTLE).await;
    assert!((0..3).all(|id| cluster.has_started(id)));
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

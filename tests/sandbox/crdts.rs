//! The CRDT handle as a service: its status, second releases, and backups.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::path::Path;
use std::time::Duration;
use synod::crdt::last_writer::LastWriter;
use synod::crdt::or_set::{Edit, OrSet};
use synod::crdt::{BlindEdits, Crdt, Dot, Mergeable, Refusal, Splice, Versioned, text::Text};
use synod::event::Data;
use synod::runtime::crdt::{Map, Replica};
use synod::runtime::node::{CallError, Error};
use synod::runtime::{Config, Encoding, replica::Sandbox};
use synod::time::vector::VectorClock;
use tokio::time::sleep;

const SETTLE: Duration = Duration::from_secs(10);

trait Stored: Mergeable<Update: Serialize + DeserializeOwned, Part: Serialize + DeserializeOwned> + Default {}
impl<T: Mergeable<Update: Serialize + DeserializeOwned, Part: Serialize + DeserializeOwned> + Default> Stored for T {}

fn config(sandbox: &Sandbox, id: usize) -> Config {
    Config::new(id, (0..4).map(|id| sandbox.address(id)))
}

async fn open_with<T: Stored>(sandbox: &Sandbox, config: Config) -> Result<Replica<T>, Error> {
    let id = config.id;
    sandbox.run(id, Replica::open(T::default(), config, sandbox.directory(id))).await
}

async fn open<T: Stored>(sandbox: &Sandbox, id: usize) -> Replica<T> {
    open_with(sandbox, config(sandbox, id)).await.unwrap()
}

async fn restore<T: Stored>(sandbox: &Sandbox, id: usize, backup: &Path) -> Result<Replica<T>, Error> {
    sandbox.run(id, Replica::restore(backup.to_owned(), config(sandbox, id), sandbox.directory(id))).await
}

async fn keys<V: Data>(map: &Map<u8, V>) -> Vec<u8> {
    map.read().await.unwrap().iter().map(|(key, _)| *key).collect()
}

#[track_caller]
fn assert_unreadable(result: Result<(), CallError<Refusal>>, words: &str) {
    assert!(matches!(&result, Err(CallError::Node(Error::Encoding(reason))) if reason.contains(words)), "{result:?}");
}

#[tokio::test(start_paused = true)]
async fn the_status_shows_the_last_contact_and_the_edits_that_a_peer_lacks() {
    let sandbox = Sandbox::new(3);
    let replicas: [Map<u8, u8>; 3] = [open(&sandbox, 0).await, open(&sandbox, 1).await, open(&sandbox, 2).await];
    sleep(SETTLE).await;
    sandbox.partition([2]);
    for key in 0..5 {
        replicas[key as usize % 2].insert(key, 0).await.unwrap();
    }
    replicas[2].insert(9, 0).await.unwrap();
    sleep(SETTLE).await;

    let status = replicas[0].status();
    assert_eq!(status.version, VectorClock::from(vec![3, 2]));
    assert!(status.peers.keys().eq(&[1, 2]), "a spare address is no peer");
    assert_eq!([status.peers[&1].lacks, status.peers[&2].lacks], [Some(0), Some(5)]);
    assert!(status.peers[&1].last_contact.unwrap() < Duration::from_secs(1));
    assert!(status.peers[&2].last_contact.unwrap() >= SETTLE);

    replicas[0].shutdown().await.unwrap();
    let restarted: Map<u8, u8> = open(&sandbox, 0).await;
    sleep(SETTLE).await;
    let peer = &restarted.status().peers[&2];
    assert_eq!((peer.last_contact, peer.lacks), (None, None));
    sandbox.heal();
    sleep(SETTLE).await;
    assert!(restarted.status().peers.values().all(|peer| peer.lacks == Some(0) && !peer.state_differs));
}

/// It keeps the last update, so concurrent ones do not commute.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Overwritten(u8);

impl Crdt for Overwritten {
    type Edit = u8;
    type Update = u8;
    type Change = ();

    fn prepare(&self, _: Dot, edit: u8) -> Result<u8, Refusal> {
        Ok(edit)
    }

    fn apply(&mut self, _: Dot, update: u8) -> Vec<()> {
        self.0 = update;
        Vec::new()
    }
}

impl BlindEdits for Overwritten {}

impl Mergeable for Overwritten {
    type Part = u8;

    fn merge(&mut self, _: &VectorClock, other: &Versioned<Self>) -> Vec<()> {
        self.apply(Dot::default(), other.value.0)
    }

    fn parts(&self) -> Vec<u8> {
        vec![self.0]
    }

    fn from_parts(parts: &[u8]) -> Self {
        Overwritten(parts[0])
    }
}

#[tokio::test(start_paused = true)]
async fn values_that_differ_at_the_same_version_are_reported_until_they_agree() {
    let sandbox = Sandbox::new(2);
    let replicas: [Replica<Overwritten>; 2] = [open(&sandbox, 0).await, open(&sandbox, 1).await];
    let differences = || [replicas[0].status().peers[&1].state_differs, replicas[1].status().peers[&0].state_differs];
    sleep(SETTLE).await;
    sandbox.partition([0]);
    replicas[0].edit(1).await.unwrap();
    replicas[1].edit(2).await.unwrap();
    sleep(SETTLE).await;
    assert_eq!(differences(), [false; 2]);
    sandbox.heal();
    sleep(SETTLE).await;
    assert_eq!(differences(), [true; 2]);
    replicas[0].edit(3).await.unwrap();
    sleep(SETTLE).await;
    assert_eq!(differences(), [false; 2]);
}

#[tokio::test(start_paused = true)]
async fn concurrent_edits_of_a_text_cause_no_report() {
    let sandbox = Sandbox::new(2);
    let replicas: [Replica<Text>; 2] = [open(&sandbox, 0).await, open(&sandbox, 1).await];
    replicas[1].ready().await.unwrap();
    for round in 0..4 {
        sandbox.partition([0]);
        for (id, replica) in replicas.iter().enumerate() {
            for index in 0..20 {
                replica.splice(&replica.read().await.unwrap(), Splice::insert(round + index, "é")).await.unwrap();
            }
            replica.splice(&replica.read().await.unwrap(), Splice::delete(3 * id + round, 5)).await.unwrap();
        }
        sandbox.heal();
        sleep(SETTLE).await;
        let peer = &replicas[0].status().peers[&1];
        assert!(peer.lacks == Some(0) && !peer.state_differs);
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Note {
    Plain { body: String },
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum LaterNote {
    Plain { body: String },
    Poll(u8),
}

/// Leaves the replicas 0 and 1 running with notes, and 2 stopped.
async fn found_board(sandbox: &Sandbox, encoding: Encoding) -> [Map<u8, Note>; 2] {
    let open = async |id| {
        let mut config = config(sandbox, id);
        config.encoding = Some(encoding);
        open_with(sandbox, config).await.unwrap()
    };
    let [first, second, third]: [Map<u8, Note>; 3] = [open(0).await, open(1).await, open(2).await];
    first.insert(1, Note::Plain { body: "milk".into() }).await.unwrap();
    sleep(SETTLE).await;
    third.shutdown().await.unwrap();
    [first, second]
}

#[tokio::test(start_paused = true)]
async fn a_canary_refuses_its_new_variant_and_can_be_rolled_back() {
    for encoding in [Encoding::Cbor, Encoding::Postcard] {
        let sandbox = Sandbox::new(3);
        let [first, second] = found_board(&sandbox, encoding).await;
        first.shutdown().await.unwrap();
        // The canary knows the types of its peers before it reaches them, also after another restart.
        sandbox.partition([0]);
        open::<LastWriter<u8, LaterNote>>(&sandbox, 0).await.shutdown().await.unwrap();
        let canary: Map<u8, LaterNote> = open(&sandbox, 0).await;
        assert_unreadable(canary.insert(2, LaterNote::Poll(1)).await, "replica 1 could not read this edit");
        canary.insert(3, LaterNote::Plain { body: "Poll".into() }).await.unwrap();
        sandbox.heal();
        sleep(SETTLE).await;
        assert_unreadable(canary.insert(2, LaterNote::Poll(1)).await, "the variant `Poll`");
        assert_eq!(keys(&second).await, [1, 3]);
        canary.shutdown().await.unwrap();
        assert_eq!(keys::<Note>(&open(&sandbox, 0).await).await, [1, 3]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_variant_works_once_each_peer_is_upgraded_or_has_no_address() {
    let sandbox = Sandbox::new(3);
    for replica in found_board(&sandbox, Encoding::Cbor).await {
        replica.shutdown().await.unwrap();
    }
    let [first, second]: [Map<u8, LaterNote>; 2] = [open(&sandbox, 0).await, open(&sandbox, 1).await];
    sleep(SETTLE).await;
    assert_unreadable(first.insert(2, LaterNote::Poll(1)).await, "replica 2");

    first.shutdown().await.unwrap();
    let mut without_third = config(&sandbox, 0);
    without_third.addresses[2].clear();
    let first: Map<u8, LaterNote> = open_with(&sandbox, without_third).await.unwrap();
    first.insert(2, LaterNote::Poll(1)).await.unwrap();
    assert!(first.status().peers.keys().eq(&[1]));

    assert_unreadable(second.insert(3, LaterNote::Poll(2)).await, "replica 2");
    let third: Map<u8, LaterNote> = open(&sandbox, 2).await;
    sleep(SETTLE).await;
    second.insert(3, LaterNote::Poll(2)).await.unwrap();
    sleep(SETTLE).await;
    assert_eq!(keys(&third).await, [1, 2, 3]);
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum DatedNote {
    Plain {
        body: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        due: Option<u32>,
    },
}

#[tokio::test(start_paused = true)]
async fn a_canary_refuses_a_new_field_unless_it_has_its_default() {
    let sandbox = Sandbox::new(3);
    let [first, second] = found_board(&sandbox, Encoding::Cbor).await;
    first.shutdown().await.unwrap();
    let canary: Map<u8, DatedNote> = open(&sandbox, 0).await;
    assert_unreadable(canary.insert(2, DatedNote::Plain { body: "tea".into(), due: Some(1) }).await, "lacks a field");
    canary.insert(3, DatedNote::Plain { body: "tea".into(), due: None }).await.unwrap();
    sleep(SETTLE).await;
    assert_eq!(keys(&second).await, [1, 3]);
}

#[tokio::test(start_paused = true)]
async fn both_sides_show_that_a_late_replica_of_the_old_release_cannot_read() {
    let sandbox = Sandbox::new(2);
    let upgraded: Map<u8, LaterNote> = open(&sandbox, 0).await;
    upgraded.insert(1, LaterNote::Poll(1)).await.unwrap();
    let outdated: Map<u8, Note> = open(&sandbox, 1).await;
    sleep(3 * SETTLE).await;
    let peer = &upgraded.status().peers[&1];
    assert!(peer.cannot_read && peer.lacks == Some(1) && outdated.status().cannot_read, "{peer:?}");
    assert!(!upgraded.status().cannot_read && !outdated.status().peers[&0].cannot_read);

    outdated.shutdown().await.unwrap();
    let repaired: Map<u8, LaterNote> = open(&sandbox, 1).await;
    sleep(3 * SETTLE).await;
    assert!(!upgraded.status().peers[&1].cannot_read && !repaired.status().cannot_read);
    assert_eq!(keys(&repaired).await, [1]);
}

type Set = Replica<OrSet<u8>>;

async fn elements(set: &Set) -> Vec<u8> {
    set.read().await.unwrap().iter().copied().collect()
}

#[tokio::test(start_paused = true)]
async fn a_backup_founds_a_cluster_that_rejects_the_former_one_and_needs_the_file_only_once() {
    let sandbox = Sandbox::new(4);
    let files = tempfile::tempdir().unwrap();
    let backup = files.path().join("backup");
    let [lost, survivor]: [Set; 2] = [open(&sandbox, 0).await, open(&sandbox, 3).await];
    for edit in [Edit::Add(1), Edit::Add(2), Edit::Add(3), Edit::Remove(2)] {
        lost.edit_from(&lost.read().await.unwrap(), edit).await.unwrap();
    }
    assert_eq!(lost.backup(&backup).await.unwrap(), VectorClock::from(vec![4]));
    assert!(lost.backup(&backup).await.unwrap_err().to_string().contains("already exists"));
    lost.add(4).await.unwrap();
    sleep(SETTLE).await;
    lost.shutdown().await.unwrap();
    let in_place = restore::<OrSet<u8>>(&sandbox, 0, &backup).await.unwrap_err();
    assert!(in_place.to_string().contains("empty directory"), "{in_place}");

    // The new replicas have IDs that the survivor has never met, and belong to another cluster all the same.
    sandbox.init(1);
    let first: Set = restore(&sandbox, 1, &backup).await.unwrap();
    let second: Set = restore(&sandbox, 2, &backup).await.unwrap();
    first.edit_from(&first.read().await.unwrap(), Edit::Remove(1)).await.unwrap();
    second.add(5).await.unwrap();
    sleep(SETTLE).await;
    assert_eq!([elements(&first).await, elements(&second).await], [[3, 5]; 2]);
    assert_eq!(elements(&survivor).await, [1, 3, 4]);

    // A nightly job replaces the file.
    std::fs::remove_file(&backup).unwrap();
    first.backup(&backup).await.unwrap();
    first.shutdown().await.unwrap();
    second.shutdown().await.unwrap();
    let first: Set = restore(&sandbox, 1, &backup).await.unwrap();
    let second: Set = open(&sandbox, 2).await;
    first.edit_from(&first.read().await.unwrap(), Edit::Remove(3)).await.unwrap();
    sleep(SETTLE).await;
    assert_eq!(elements(&second).await, [5]);
}

/// A set with the elements 1 and 3.
const BACKUP: &[u8] = b"Synod CRDT backup 1\n\xbe\xa0\x25\x88\x5f\x80\xbd\x0a\x9e\x1b\xbb\xa8\
    \x81\x82\x82\x01\x81\x82\xa2fauthor\x00fnumber\x01\xf7\
    \x82\x03\x81\x82\xa2fauthor\x00fnumber\x03\xf7";

#[tokio::test(start_paused = true)]
async fn a_stored_backup_is_restored_unless_it_is_damaged_or_of_another_type() {
    let sandbox = Sandbox::new(1);
    let files = tempfile::tempdir().unwrap();
    let file = files.path().join("backup");
    assert!(matches!(restore::<OrSet<u8>>(&sandbox, 0, &file).await, Err(Error::Backup(_))));
    for position in 0..BACKUP.len() {
        let mut flipped = BACKUP.to_vec();
        flipped[position] ^= 1;
        for damaged in [&flipped[..], &BACKUP[..position]] {
            std::fs::write(&file, damaged).unwrap();
            assert!(matches!(restore::<OrSet<u8>>(&sandbox, 0, &file).await, Err(Error::Backup(_))));
        }
    }
    std::fs::write(&file, BACKUP).unwrap();
    assert!(restore::<Text>(&sandbox, 0, &file).await.unwrap_err().to_string().contains("another type"));
    assert_eq!(elements(&restore(&sandbox, 0, &file).await.unwrap()).await, [1, 3]);
}

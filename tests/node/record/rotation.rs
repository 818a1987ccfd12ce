//! Rotation of recording files.

use super::*;
use std::fs;
use std::num::{NonZeroU64, NonZeroUsize};
use synod::runtime::Config;

/// Starts a node that keeps `parts` files, each with room for a few batches.
async fn rotating(parts: usize, kept: &Kept<u64>, directory: &Path) -> Handle<Vec<Do>, Said> {
    let mut config = Config::new(0, ["a:1", "b:1"]);
    config.record.directory = Some(directory.to_path_buf());
    config.record.max_file_bytes = NonZeroU64::new(600).unwrap();
    config.record.max_files = NonZeroUsize::new(parts).unwrap();
    let node = Node::builder(Puppet::default()).config(config).recorded_as("puppet");
    node.transport(Wire::new()).store(kept.store()).start().await.unwrap()
}

async fn works(node: &Handle<Vec<Do>, Said>) {
    for number in 0..20 {
        node.request(vec![Do::Save(number), Do::Send(1, number)]).await.unwrap();
    }
}

#[tokio::test]
async fn an_incarnation_split_across_files_replays_as_one() {
    let directory = tempfile::tempdir().unwrap();
    let node = rotating(100, &Kept::new(), directory.path()).await;
    works(&node).await;
    node.shutdown().await.unwrap();
    let parts = fs::read_dir(directory.path()).unwrap().count();
    assert!(parts > 3, "{parts} parts");
    assert!(fs::read_dir(directory.path()).unwrap().all(|entry| entry.unwrap().metadata().unwrap().len() <= 600));
    let replayed = puppet_replayed(directory.path());
    assert_eq!((replayed.difference, replayed.lives, replayed.steps), (None, 1, 21));
    fs::remove_file(directory.path().join("node-0.life-1.part-1.ndjson")).unwrap();
    let records = Records::open([directory.path()]).unwrap();
    let gap = synod::runtime::replay::replay(&records.nodes[0], |_| Puppet::default()).unwrap_err();
    assert!(gap.to_string().contains("lines are missing"), "{gap}");
}

/// An incarnation whose first file was removed is not checked, but the next one is.
#[tokio::test]
async fn the_oldest_files_are_removed() {
    let directory = tempfile::tempdir().unwrap();
    let kept = Kept::new();
    let node = rotating(3, &kept, directory.path()).await;
    works(&node).await;
    node.shutdown().await.unwrap();
    until(|| !kept.is_open()).await;
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 3);
    let replayed = puppet_replayed(directory.path());
    assert_eq!((replayed.difference, replayed.lives, replayed.unjudged, replayed.steps), (None, 0, 1, 0));
    let node = rotating(3, &kept, directory.path()).await;
    node.shutdown().await.unwrap();
    assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 3);
    let replayed = puppet_replayed(directory.path());
    assert_eq!((replayed.difference, replayed.lives, replayed.unjudged, replayed.steps), (None, 1, 1, 1));
}

#[tokio::test]
async fn a_node_continues_when_its_recording_cannot_be_written() {
    let directory = tempfile::tempdir().unwrap();
    let gone = directory.path().join("gone");
    let node = rotating(3, &Kept::new(), &gone).await;
    fs::remove_dir_all(&gone).unwrap();
    works(&node).await;
    assert_eq!(node.status().done.sent, 20);
    node.shutdown().await.unwrap();
    assert!(!gone.exists());
}

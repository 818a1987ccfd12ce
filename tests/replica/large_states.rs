//! A state whose encoding has more than 4 GiB.

use crate::cluster::free_address;
use serde::de::{SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::time::Duration;
use std::{fmt, fs};
use synod::runtime::{MemoryStateMachine, Options, Replicated};

const PAGE_BYTES: usize = 16 << 10;
const PAGES: u64 = (4 << 30) / PAGE_BYTES as u64 + 1;

/// A number of pages, which exist only in its encoding. Each page has its own number.
struct Book(u64);

impl Serialize for Book {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let text = "x".repeat(PAGE_BYTES);
        serializer.collect_seq((0..self.0).map(|number| (number, &text)))
    }
}

impl<'d> Deserialize<'d> for Book {
    fn deserialize<D: Deserializer<'d>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_seq(Book(0))
    }
}

impl<'d> Visitor<'d> for Book {
    type Value = Book;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("pages")
    }

    fn visit_seq<A: SeqAccess<'d>>(mut self, mut pages: A) -> Result<Book, A::Error> {
        while let Some((number, text)) = pages.next_element::<(u64, String)>()? {
            assert_eq!((number, text.len()), (self.0, PAGE_BYTES));
            self.0 += 1;
        }
        Ok(self)
    }
}

impl MemoryStateMachine for Book {
    type Command = u64;
    type Output = ();
    type Query = ();
    type Answer = u64;

    fn apply(&mut self, _: u64, pages: u64) {
        self.0 += pages;
    }

    fn query(&self, (): ()) -> u64 {
        self.0
    }
}

async fn open(options: Options) -> Replicated<Book> {
    // Digests would only add time.
    Replicated::open(Book(0), options.timeout(Duration::from_secs(3600)).compare_states(false)).await.unwrap()
}

/// It needs 9 GiB each of memory and of disk. A restored cluster has no log of the state, so each step reads the bytes
/// of the step before.
#[tokio::test]
#[ignore = "slow; .ci/long runs it"]
async fn a_state_of_over_4_gib_survives_a_backup_a_restart_and_a_transfer() {
    let directory = tempfile::tempdir().unwrap();
    let [original, backup, restored, joined] =
        ["original", "backup", "restored", "joined"].map(|name| directory.path().join(name));
    let addresses = [free_address(), free_address()];

    let replica = open(Options::new(&original, 0, &addresses[..1])).await;
    replica.propose(PAGES).await.unwrap();
    replica.backup(&backup).await.unwrap();
    replica.ready().await.unwrap();
    replica.shutdown().await.unwrap();
    for file in [&backup, &original.join("replica.state")] {
        assert!(fs::metadata(file).unwrap().len() > 4 << 30, "{file:?}");
    }
    fs::remove_dir_all(original).unwrap();

    let options = Options::new(restored, 0, &addresses[..1]);
    open(options.clone().restore(&backup)).await.shutdown().await.unwrap();
    fs::remove_file(backup).unwrap();
    let first = open(options).await;
    assert_eq!(first.read(()).await.unwrap(), PAGES);

    let second = open(Options::new(joined, 1, &addresses).join(1)).await;
    first.add_learner(1, &addresses[1]).await.unwrap();
    assert_eq!(second.read(()).await.unwrap(), PAGES);
    for replica in [second, first] {
        replica.ready().await.unwrap();
        replica.shutdown().await.unwrap();
    }
}

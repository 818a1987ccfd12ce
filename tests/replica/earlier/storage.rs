//! The node storage that commit d3515266 has written opens whole, in each of its forms.
//!
//! `whole`, `changes` and `pieces` are a plain `Disk` of a [`book`]. Its first incarnation saved one to three notes
//! and closed it. Its second saved a fourth and a fifth, which only the write-ahead log has. `deltas` is a
//! cluster of one Zab node from `Builder::open`, which broadcast 5,000 times `x`, and then `milk` and `tea`.

use super::fixtures::Fixture;
use crate::cluster::bounded;
use serde::{Deserialize, Deserializer, Serialize};
use synod::broadcast::{Broadcast, zab::Zab};
use synod::patch::Patch;
use synod::runtime::store::disk::{Changes, Disk, Form, Owner, Whole};
use synod::runtime::{Node, Store};

/// A value whose chapters are pieces, and whose notes only grow.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Book {
    chapters: Vec<String>,
    notes: Vec<u64>,
}

fn book(chapters: &[&str], notes: u64) -> Book {
    Book { chapters: chapters.iter().map(|letter| letter.repeat(5000)).collect(), notes: (0..notes).collect() }
}

impl Patch for Book {
    type Change = Vec<u64>;

    fn change_since(&self, before: &Book) -> Option<Vec<u64>> {
        self.notes.strip_prefix(&before.notes[..]).map(Vec::from)
    }

    fn apply(&mut self, notes: Vec<u64>) {
        self.notes.extend(notes);
    }

    fn piece(&self, number: usize) -> Option<impl Serialize> {
        self.chapters.get(number)
    }

    fn without_pieces(&self) -> Book {
        Book { chapters: Vec::new(), notes: self.notes.clone() }
    }

    fn add_piece<'d, D: Deserializer<'d>>(&mut self, piece: D) -> Result<(), D::Error> {
        self.chapters.push(String::deserialize(piece)?);
        Ok(())
    }

    fn has_pieces_of(&self, other: &Book) -> bool {
        self.chapters == other.chapters
    }
}

fn owner() -> Owner {
    Owner { cluster: "library".into(), node: 0.into(), algorithm: "book".into() }
}

fn continues<F: Form<Book>>(name: &str, chapters: &[&str]) {
    let fixture = Fixture::new("d3515266", "storage", 0);
    for (incarnation, notes) in [(3, 5), (4, 6)] {
        let mut disk = Disk::<Book, F>::open(fixture.path(name), &owner()).unwrap();
        assert!(disk.start().unwrap() == (incarnation, Some(book(chapters, notes))), "incarnation {incarnation}");
        disk.save(&book(chapters, notes + 1)).unwrap();
    }
}

#[test]
fn whole_values_are_read() {
    continues::<Whole>("whole", &[]);
}

#[test]
fn changes_are_read() {
    continues::<Changes>("changes", &[]);
}

#[test]
fn pieces_are_read() {
    continues::<Changes>("pieces", &["a", "b"]);
}

/// An operator can return to that release. The format is the number after the twelve magic bytes.
#[test]
fn the_format_stays_however_much_is_saved() {
    let fixture = Fixture::new("d3515266", "storage", 0);
    let directory = fixture.path("changes");
    let format = || std::fs::read(directory.join("synod.store")).unwrap()[12];
    let log_length = || std::fs::metadata(directory.join("synod.wal")).unwrap().len();
    let before = (format(), log_length());
    let mut disk = Disk::<Book, Changes>::open(&directory, &owner()).unwrap();
    let mut value = disk.start().unwrap().1.unwrap();
    for _ in 0..30 {
        value.notes.extend([u64::MAX; 20_000]);
        disk.save(&value).unwrap();
        while disk.catch_up().unwrap() {}
    }
    drop(disk);
    assert_eq!((format(), log_length()), before);
    assert!(Disk::<Book, Changes>::read(&directory, &owner()).unwrap() == Some(value));
}

#[tokio::test]
async fn deltas_of_a_large_value_are_read() {
    bounded(async {
        let fixture = Fixture::new("d3515266", "storage", 1);
        let mut history = vec!["x".repeat(5000), "milk".into(), "tea".into()];
        for next in ["coffee", "juice"] {
            let builder = Node::builder(Zab::<String>::new(1)).config(fixture.config(0, None));
            let node = builder.open(fixture.path("deltas"), "zab").await.unwrap();
            node.request(Broadcast(next.into())).await.unwrap();
            history.push(next.into());
            for payload in &history {
                assert!(node.indications().next().await.unwrap().payload == *payload, "{payload:.10}");
            }
            node.shutdown().await.unwrap();
        }
    })
    .await
}

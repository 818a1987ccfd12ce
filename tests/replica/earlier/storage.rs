//! Node storage opens whole, in each of its forms.

use super::fixtures::Case;
use serde::{Deserialize, Deserializer, Serialize};
use std::fmt::Debug;
use synod::consensus::raft::{Operation, Payload, StateMachine};
use synod::patch::Patch;
use synod::quorum::Majority;
use synod::runtime::store::disk::{Changes, Disk, Form, Owner};
use synod::runtime::{Runnable, Store};
use synod::service::key_value::keyspace::{Action, Keyspace, Reply};
use synod::service::key_value::{Command, KeyValue, Output, keyspace_server, replica, server};

/// The values of `greeting`, `breakfast` and `dinner` in the stores of 2b2d7bf.
const MEALS: [(&str, Option<&[u8]>); 3] = [("greeting", Some(b"hello")), ("breakfast", Some(b"tea")), ("dinner", None)];

/// A value whose chapters are pieces, and whose notes only grow.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Book {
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

/// Checks the value at three starts, the first of which is this incarnation. Each adds a note.
fn continues<F: Form<Book>>(case: Case, first: u64, mut expected: Book) {
    let fixture = case.copy(0);
    for incarnation in first..first + 3 {
        let mut disk = Disk::<Book, F>::open(fixture.path(""), &owner()).unwrap();
        assert!(disk.start().unwrap() == (incarnation, Some(expected.clone())), "incarnation {incarnation}");
        expected.notes.push(incarnation);
        disk.save(&expected).unwrap();
    }
}

/// A plain `Disk` of a book. Its first incarnation saved one to three notes, and closed it. Its second saved a fourth
/// and a fifth. From 8e0ae24 on, only the write-ahead log has those.
pub async fn book_of<F: Form<Book>>(case: Case, chapters: &[&str]) {
    continues::<F>(case, 3, book(chapters, 5));
}

/// Twenty values of 200,000 notes superseded one another, and seven changes of 25,000 followed. The last change is at
/// the start of the ring, and the value and the other changes are at its end.
pub async fn wrapped_ring(case: Case) {
    let mut notes = vec![20; 200_000];
    notes.extend((21..=27).flat_map(|note| vec![note; 25_000]));
    continues::<Changes>(case, 2, Book { chapters: Vec::new(), notes });
}

/// The saves fill the write-ahead log, so that its space is used again.
#[test]
fn old_storage_takes_more_than_its_log_holds() {
    let fixture = Case { release: "d3515266", handle: "storage", name: "changes" }.copy(0);
    let mut disk = Disk::<Book, Changes>::open(fixture.path(""), &owner()).unwrap();
    let mut value = disk.start().unwrap().1.unwrap();
    for _ in 0..30 {
        value.notes.extend([u64::MAX; 20_000]);
        disk.save(&value).unwrap();
        while disk.catch_up().unwrap() {}
    }
    drop(disk);
    assert!(Disk::<Book, Changes>::read(fixture.path(""), &owner()).unwrap() == Some(value));
}

/// Returns the storage that the actor finds in its third incarnation, and again in its fourth.
fn found<A: Runnable<Storage: Patch + Debug + PartialEq>>(case: Case, _: &A, algorithm: &str) -> A::Storage {
    let fixture = case.copy(0);
    let owner = Owner { cluster: "kitchen".into(), node: 0.into(), algorithm: algorithm.into() };
    let [third, fourth] = [3, 4].map(|expected| {
        let mut disk = Disk::<A::Storage, Changes>::open(fixture.path(""), &owner).unwrap();
        let (incarnation, value) = disk.start().unwrap();
        assert_eq!(incarnation, expected);
        let value = value.unwrap();
        disk.save(&value).unwrap();
        value
    });
    assert_eq!(third, fourth);
    fourth
}

/// Node 0 of a key-value store of three. In its first incarnation, clients put `greeting = hello`, `breakfast = milk`
/// and `dinner = gone`. In its second, they put `greeting` again, deleted `dinner` and put `breakfast = tea`. Both
/// ended with SIGINT. The machine of that release and today's must both read the log.
pub async fn raft_store(case: Case) {
    let durable = found(case, &server(3), "raft_key_value");
    assert_eq!(durable.incarnation, 2);
    let mut store = KeyValue::default();
    for entry in durable.log.iter() {
        if let Payload::Command(proposal) = &entry.payload
            && let Operation::Apply(command) = &proposal.operation
        {
            store.apply(command);
        }
    }
    let mut keyspace = Keyspace::default();
    for entry in found(case, &keyspace_server(3), "raft_key_value").log.iter() {
        if let Payload::Command(proposal) = &entry.payload
            && let Operation::Apply(action) = &proposal.operation
        {
            assert!(matches!(keyspace.apply(action), Reply::Done { .. }), "{action:?}");
        }
    }
    for (key, expected) in MEALS {
        let Output::Holds(held) = store.read(&Command::Get { key: key.into() }) else { panic!("{key}") };
        assert_eq!(held.map(|held| held.value.to_vec()).as_deref(), expected);
        let Reply::Holds(held) = keyspace.read(&Action::Get { key: key.into() }) else { panic!("{key}") };
        assert_eq!(held.map(|held| held.value.to_vec()).as_deref(), expected);
    }
}

/// It got the same requests as [`raft_store`], and its second incarnation ended with SIGKILL.
pub async fn abd_store(case: Case) {
    let stored = found(case, &replica(Majority::new(3)), "key_value");
    assert_eq!(stored.incarnation, 2);
    for (key, expected) in MEALS {
        let version = stored.instances.get(key).unwrap().version.clone().unwrap();
        assert_eq!(version.value.value.map(|value| value.to_vec()).as_deref(), expected);
    }
}

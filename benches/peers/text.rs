//! Compares the text type of `crdt` with yrs and cola. `cargo bench -p synod-peers --bench text`.
//!
//! Three writers start from the same 100,000 characters and make 10,000 concurrent edits, mostly one character at a
//! cursor that occasionally jumps. The first writer merges the others' encoded updates. Its text is then saved,
//! reopened and read.

use std::time::Instant;
use synod::crdt::{Splice, Versioned, text};
use synod::random::Random;
use synod_peers::median;
use yrs::updates::decoder::Decode;
use yrs::{GetString, ReadTxn, StateVector, Text as _, Transact, Update};

const LENGTH: usize = 100_000;
const EDITS: usize = 10_000;
const RUNS: usize = 7;

/// One writer's replica. Writer 3 typed the initial text.
trait Side: Sized {
    fn new(text: &str) -> Self;
    fn edit(&mut self, writer: usize, splice: &Splice) -> Vec<u8>;
    fn merge(&mut self, writer: usize, updates: &[Vec<u8>]);
    fn save(&self) -> Vec<u8>;
    fn open(writer: usize, saved: &[u8]) -> Self;
    fn read(&self) -> String;
}

impl Side for Versioned<text::Text> {
    fn new(text: &str) -> Self {
        Versioned::new(text.into())
    }

    fn edit(&mut self, writer: usize, splice: &Splice) -> Vec<u8> {
        postcard::to_vec(&self.edit(writer.into(), splice.clone()).unwrap().0).unwrap()
    }

    fn merge(&mut self, writer: usize, updates: &[Vec<u8>]) {
        updates.iter().for_each(|update| drop(self.apply(writer.into(), postcard::from_bytes(update).unwrap())));
    }

    fn save(&self) -> Vec<u8> {
        postcard::to_vec(self).unwrap()
    }

    fn open(_: usize, saved: &[u8]) -> Self {
        postcard::from_bytes(saved).unwrap()
    }

    fn read(&self) -> String {
        self.value.to_string()
    }
}

struct Yrs(yrs::TextRef, yrs::Doc);

impl Side for Yrs {
    fn new(text: &str) -> Self {
        let mut copy = Yrs::open(3, Update::EMPTY_V1);
        copy.edit(3, &Splice::insert(0, text));
        copy
    }

    fn edit(&mut self, _: usize, splice: &Splice) -> Vec<u8> {
        let mut transaction = self.1.transact_mut();
        match splice.delete {
            0 => self.0.insert(&mut transaction, splice.index as u32, &splice.insert),
            count => self.0.remove_range(&mut transaction, splice.index as u32, count as u32),
        }
        transaction.encode_update_v1()
    }

    fn merge(&mut self, _: usize, updates: &[Vec<u8>]) {
        let mut transaction = self.1.transact_mut();
        updates.iter().for_each(|update| transaction.apply_update(Update::decode_v1(update).unwrap()).unwrap());
    }

    fn save(&self) -> Vec<u8> {
        self.1.transact().encode_state_as_update_v1(&StateVector::default())
    }

    fn open(writer: usize, saved: &[u8]) -> Self {
        let document = yrs::Doc::with_client_id(writer as u64 + 1);
        let text = document.get_or_insert_text("text");
        document.transact_mut().apply_update(Update::decode_v1(saved).unwrap()).unwrap();
        Yrs(text, document)
    }

    fn read(&self) -> String {
        self.0.get_string(&self.1.transact())
    }
}

/// cola does not store the characters, so they are kept in a separate string.
struct Cola(cola::Replica, String);

type ColaUpdate<'a> = synod::stack::Either<(cola::Insertion, &'a str), cola::Deletion>;

impl Side for Cola {
    fn new(text: &str) -> Self {
        Cola(cola::Replica::new(4, text.len()), text.to_string())
    }

    fn edit(&mut self, _: usize, Splice { index, delete, insert }: &Splice) -> Vec<u8> {
        self.1.replace_range(*index..index + delete, insert);
        let update = match delete {
            0 => ColaUpdate::First((self.0.inserted(*index, insert.len()), insert)),
            _ => ColaUpdate::Second(self.0.deleted(*index..index + delete)),
        };
        postcard::to_vec(&update).unwrap()
    }

    fn merge(&mut self, _: usize, updates: &[Vec<u8>]) {
        for update in updates {
            match postcard::from_bytes(update).unwrap() {
                ColaUpdate::First((insertion, text)) => {
                    self.1.insert_str(self.0.integrate_insertion(&insertion).unwrap(), text)
                }
                ColaUpdate::Second(deletion) => {
                    self.0.integrate_deletion(&deletion).into_iter().rev().for_each(|range| drop(self.1.drain(range)))
                }
            }
        }
    }

    fn save(&self) -> Vec<u8> {
        postcard::to_vec(&(self.0.encode().as_bytes(), &self.1)).unwrap()
    }

    fn open(writer: usize, saved: &[u8]) -> Self {
        let (encoded, text): (&[u8], String) = postcard::from_bytes(saved).unwrap();
        Cola(cola::Replica::decode(writer as u64 + 1, &cola::EncodedReplica::from_bytes(encoded)).unwrap(), text)
    }

    fn read(&self) -> String {
        self.1.clone()
    }
}

fn letter(random: &mut Random) -> char {
    char::from(b'a' + random.below(26) as u8)
}

/// The cursor jumps before one edit in ten, and one in five deletes.
fn edits(writer: usize) -> Vec<Splice> {
    let (mut random, mut cursor) = (Random::new(writer as u64), 0);
    let edit = |_| {
        if cursor == 0 || random.below(10) == 0 {
            cursor = 1 + random.below(LENGTH - 100);
        }
        if random.below(5) == 0 {
            cursor -= 1;
            Splice::delete(cursor, 1)
        } else {
            cursor += 1;
            Splice::insert(cursor - 1, letter(&mut random))
        }
    };
    (writer..EDITS).step_by(3).map(edit).collect()
}

fn timed<T>(work: impl FnOnce() -> T) -> (T, f64) {
    let began = Instant::now();
    (work(), began.elapsed().as_secs_f64() * 1e3)
}

/// Returns a row of the table, and the characters of the merged text. They are sorted, because each library orders
/// concurrent insertions differently.
fn measure<S: Side>() -> ([f64; 6], Vec<u8>) {
    let mut random = Random::new(3);
    let first = S::new(&String::from_iter((0..LENGTH).map(|_| letter(&mut random)))).save();
    let (mut copies, edits) = ([0, 1, 2].map(|writer| S::open(writer, &first)), [0, 1, 2].map(edits));
    let (updates, editing) = timed(|| {
        [0, 1, 2].map(|writer| Vec::from_iter(edits[writer].iter().map(|splice| copies[writer].edit(writer, splice))))
    });
    let ((), merging) = timed(|| (1..3).for_each(|writer| copies[0].merge(writer, &updates[writer])));
    let saved = copies[0].save();
    let (opened, opening) = timed(|| S::open(4, &saved));
    let (text, reading) = timed(|| opened.read());
    [1, 0].into_iter().for_each(|writer| copies[2].merge(writer, &updates[writer]));
    assert!(copies[2].read() == text, "the copies differ");
    let (mut letters, sent) = (text.into_bytes(), updates.concat().concat().len());
    letters.sort_unstable();
    ([editing, merging, opening, reading, saved.len() as f64 / 1e3, sent as f64 / EDITS as f64], letters)
}

fn main() {
    let runs = [(); RUNS].map(|()| [measure::<Versioned<text::Text>>(), measure::<Yrs>(), measure::<Cola>()]);
    println!("         edit, ms  merge, ms   open, ms   read, ms  saved, kB  B/update");
    for (side, name) in ["synod", "yrs", "cola"].into_iter().enumerate() {
        assert!(runs[0][side].1 == runs[0][0].1, "{name} has other letters");
        print!("{name:6}");
        (0..6).for_each(|column| print!("{:11.3}", median(runs.iter().map(|run| run[side].0[column]).collect())));
        println!();
    }
}

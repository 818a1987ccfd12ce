//! Tests of stores under crashes, corruption, full disks and wrong owners.

mod crash;
mod full;
mod handles;
mod large;
mod refusal;
mod repair;
mod ring;
mod rot;
mod sectors;
pub(super) mod simulated;
mod start;

use super::medium::{LOG_FILE, PIECES_FILE};
use super::record::Kind;
use super::*;
use simulated::Simulated;
use std::collections::BTreeMap;
use synod_core::runtime::round_trip;

/// A key-value store with values large enough that its journal is occasionally compacted.
type Map = BTreeMap<u8, Vec<u8>>;

/// The bytes that opening and starting may write. Most of them overwrite free pages of the database.
const START_BYTES: usize = 128 << 10;

fn owner() -> Owner {
    Owner { cluster: "kitchen".into(), node: Id::from(1), algorithm: "cooking".into() }
}

impl<S, F> Disk<S, F> {
    /// Returns the number of records that only the log has.
    fn logged(&self) -> usize {
        self.log.as_ref().map_or(0, |log| log.waiting().len())
    }
}

/// Creates a store on a medium without faults.
fn new_medium() -> Simulated {
    made_on(Simulated::holding(Vec::new()))
}

/// Creates a store as an earlier release has.
fn new_medium_of_format(format: u32) -> Simulated {
    let medium = new_medium();
    head::note_format(&medium, format).expect("there is memory");
    medium.at_rest()
}

fn made_on(medium: Simulated) -> Simulated {
    let head = head::encode(&owner()).expect("the name is short");
    creation::write_new(Arc::new(medium.clone()), &head).expect("there is memory");
    medium
}

fn open<F: Form<Map>>(medium: &Simulated) -> Result<Disk<Map, F>, Fault> {
    Disk::open_on(Arc::new(medium.clone()), Path::new("memory"), &owner())
}

/// Creates a store on a medium without faults, and starts a process on it.
fn started<F: Form<Map>>() -> (Simulated, Disk<Map, F>) {
    let medium = new_medium();
    let mut store = open::<F>(&medium).expect("it opens");
    store.start().expect("nothing fails");
    (medium, store)
}

/// Returns the value that step `step` of a script saves: three keys, of which each step changes one and some steps
/// remove one.
fn value(step: u8) -> Map {
    let key = |key: u8| (key, vec![step - (step - key) % 3; 5000 + 10_000 * usize::from(key)]);
    (0..3).filter(|key| step >= *key && (!step.is_multiple_of(5) || *key != 1)).map(key).collect()
}

/// The results of a script until it ended.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Told {
    incarnation: u64,
    saved: Option<Map>,
    /// The value that was being saved when the script ended.
    saving: Option<Map>,
}

/// Starts a process and saves, until an error or the last step. The store is left open.
fn run<F: Form<Map>>(medium: &Simulated, steps: impl Iterator<Item = u8>) -> (Told, Result<Disk<Map, F>, Fault>) {
    let mut told = Told::default();
    let last = || -> Result<Disk<Map, F>, Fault> {
        let mut store = open::<F>(medium)?;
        (told.incarnation, told.saved) = store.start().map_err(|error| error.fault)?;
        for step in steps {
            told.saving = Some(value(step));
            store.save(&value(step)).map_err(|error| error.fault)?;
            told.saved = told.saving.take();
            if step.is_multiple_of(3) {
                store.catch_up().map_err(|error| error.fault)?;
            }
        }
        Ok(store)
    };
    let last = last();
    (told, last)
}

/// Returns the incarnation and the value that the next process finds.
fn found<F: Form<Map>>(medium: &Simulated) -> Result<(u64, Option<Map>), Fault> {
    open::<F>(medium)?.start().map_err(|error| error.fault)
}

#[test]
fn each_step_of_the_script_saves_a_different_value() {
    let values: Vec<_> = (0..20).map(value).collect();
    assert!(values.windows(2).all(|pair| pair[0] != pair[1]));
}

#[test]
fn both_forms_keep_the_last_value_and_count_the_starts() {
    fn check<F: Form<Map>>() {
        let medium = new_medium();
        for (incarnation, steps) in (1..).zip([0..0, 0..1, 1..20, 20..20, 20..40]) {
            let before = (steps.start > 0).then(|| value(steps.start - 1));
            let (told, store) = run::<F>(&medium, steps.clone());
            store.expect("nothing fails");
            assert_eq!(told, Told { incarnation, saved: steps.last().map(value).or(before), saving: None });
        }
        let mut store = open::<F>(&medium).expect("it opens");
        for incarnation in 6..9 {
            assert_eq!(store.start().expect("nothing fails"), (incarnation, Some(value(39))));
        }
    }
    check::<Whole>();
    check::<Changes>();
}

#[test]
fn changes_are_written_incrementally_and_compacted_periodically() {
    let medium = new_medium();
    let mut store = open::<Changes>(&medium).expect("it opens");
    let small =
        |step: u32| -> Map { (0..200).map(|key| (key, vec![0; 1000])).chain([(255, vec![step as u8; 100])]).collect() };
    store.start().expect("nothing fails");
    store.save(&small(0)).expect("nothing fails");
    let mut folded = 0;
    for step in 1..5000 {
        let before = store.extent;
        store.save(&small(step)).expect("nothing fails");
        folded += u32::from(store.extent.first != before.first);
    }
    // The 200 kB are written again whenever the changes weigh as much, and each change weighs some 170 bytes.
    assert!((3..=5).contains(&folded), "{folded}");
    drop(store);
    let mut store = open::<Changes>(&medium).expect("it opens");
    assert_eq!(store.start().expect("nothing fails").1, Some(small(4999)));
}

/// The value is not written as a change first, and once more with the next save.
#[test]
fn a_change_that_outweighs_the_value_is_written_once() {
    let (_, mut store) = started::<Changes>();
    let of = |large: u8, small: u8| Map::from([(0, vec![large; 200_000]), (1, vec![small])]);
    store.save(&Map::new()).expect("nothing fails");
    let mut before = store.extent.last;
    for step in 1..4 {
        store.save(&of(step, step)).expect("nothing fails");
        let folded = store.extent;
        assert!(folded.first > before);
        before = folded.last;
        store.save(&of(step, 0)).expect("nothing fails");
        assert_eq!(store.extent.first, folded.first);
    }
}

#[test]
fn a_large_value_is_compacted_after_overwrites_but_not_after_growth() {
    for converts in [false, true] {
        let (medium, mut map) = (new_medium(), BTreeMap::new());
        let mut put = |keys: std::ops::Range<u8>, letter: &str| {
            let opened = Disk::<_, CborChanges>::open_on(Arc::new(medium.clone()), Path::new("memory"), &owner());
            let mut store: Disk<BTreeMap<u8, String>, _> = opened.expect("it opens");
            store.converts = converts;
            assert!(store.start().expect("nothing fails").1.unwrap_or_default() == map);
            for key in keys {
                map.insert(key, letter.repeat(400_000));
                store.save(&map).expect("nothing fails");
            }
            store.extent.first
        };
        let first = put(0..6, "a");
        assert_eq!([put(6..14, "a"), put(0..14, "a")], [first; 2]);
        put(0..14, "b");
        assert!(put(0..2, "c") > first);
    }
}

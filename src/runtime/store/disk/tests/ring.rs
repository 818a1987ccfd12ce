//! The log as a ring: what it saves, and how it grows and wraps.

use super::simulated::Faults;
use super::*;
use crate::random::Random;
use crate::runtime::store::Patch;
use redb::{ReadableDatabase, ReadableTableMetadata};
use serde::Deserializer;
use std::ops::Range;

/// A log with a snapshot, like that of Raft. The snapshot is the number of lines before `lines`.
#[derive(Clone, Default, Serialize, Deserialize)]
struct Ledger {
    snapshot: usize,
    lines: Vec<String>,
    #[serde(skip)]
    next_snapshot: Option<usize>,
}

impl PartialEq for Ledger {
    fn eq(&self, other: &Self) -> bool {
        (self.snapshot, &self.lines) == (other.snapshot, &other.lines)
    }
}

impl Patch for Ledger {
    type Change = Vec<String>;

    fn change_since(&self, before: &Self) -> Option<Vec<String>> {
        self.lines.strip_prefix(&before.lines[..]).map(Vec::from)
    }

    fn apply(&mut self, lines: Vec<String>) {
        self.lines.extend(lines);
    }

    fn follow(&mut self, now: &Self, _: Vec<String>) {
        *self = now.clone();
    }

    fn piece(&self, number: usize) -> Option<impl Serialize> {
        (number == 0).then_some(self.snapshot)
    }

    fn without_pieces(&self) -> Self {
        Ledger { snapshot: 0, ..self.clone() }
    }

    fn add_piece<'d, D: Deserializer<'d>>(&mut self, piece: D) -> Result<(), D::Error> {
        self.snapshot = usize::deserialize(piece)?;
        Ok(())
    }

    fn has_pieces_of(&self, other: &Self) -> bool {
        self.snapshot == other.snapshot
    }

    fn coming(&self) -> Option<Self> {
        let snapshot = self.next_snapshot?;
        Some(Ledger { snapshot, lines: self.lines[snapshot - self.snapshot..].to_vec(), next_snapshot: None })
    }
}

type Ledgers = Disk<Ledger, Changes>;

/// A series of values. Each adds a line. A snapshot is announced in each period, and takes effect in the next.
#[derive(Clone, Copy)]
struct Script {
    period: usize,
    line_length: fn(usize) -> usize,
}

/// Two periods take 160 KiB, which is more than the log has at first.
const LONG_LINES: Script = Script { period: 10, line_length: |_| 7000 };

/// Too many lines for the log, which are too short to make it grow.
const SHORT_LINES: Script = Script { period: 40, line_length: |_| 10 };

/// One line is too long for the log, and goes to the database while the log has earlier ones.
const MIXED_LINES: Script = Script { period: 10, line_length: |line| if line == 23 { 270_000 } else { 7000 } };

impl Script {
    fn value(self, step: usize) -> Ledger {
        let next = step / self.period * self.period;
        let snapshot = next.saturating_sub(self.period);
        let line = |line: usize| format!("{line}{}", "x".repeat((self.line_length)(line)));
        Ledger { snapshot, lines: (snapshot..step).map(line).collect(), next_snapshot: (next > 0).then_some(next) }
    }

    /// Saves the values of these steps, as a node does. Returns the step that has failed, if one has.
    fn run(self, store: &mut Ledgers, steps: Range<usize>) -> Result<(), usize> {
        for step in steps {
            store.save(&self.value(step)).map_err(|_| step)?;
            while store.catch_up().map_err(|_| step + 1)? {}
        }
        Ok(())
    }
}

fn open_ledgers(medium: &Simulated) -> Result<Ledgers, Fault> {
    Disk::open_on(Arc::new(medium.clone()), Path::new("memory"), &owner())
}

fn start_ledgers(medium: &Simulated) -> Ledgers {
    let mut store = open_ledgers(medium).expect("it opens");
    store.start().expect("nothing fails");
    store
}

/// Returns what a restart after a crash of the process finds.
fn found_ledger(medium: &Simulated) -> Result<Ledger, Fault> {
    let (_, value) = open_ledgers(&medium.after_crash())?.start().map_err(|error| error.fault)?;
    Ok(value.expect("a value was saved"))
}

fn stored_records(store: &Ledgers) -> u64 {
    let transaction = store.database.as_ref().expect("it is open").begin_read().expect("nothing fails");
    transaction.open_table(journal::TABLE).expect("it is there").len().expect("nothing fails")
}

fn slots(store: &Ledgers) -> Vec<log::Slot> {
    store.log.as_ref().expect("it has started").waiting().iter().copied().collect()
}

fn is_wrapped(store: &Ledgers) -> bool {
    !slots(store).is_sorted_by_key(|slot| slot.start)
}

fn log_length(medium: &Simulated) -> usize {
    medium.file(LOG_FILE).content().len()
}

#[test]
fn entries_that_a_snapshot_supersedes_are_written_once() {
    let medium = new_medium();
    let mut store = start_ledgers(&medium);
    let mut wrapped = 0;
    for step in 0..100 {
        LONG_LINES.run(&mut store, step..step + 1).expect("nothing fails");
        // Only the entries with which a snapshot has taken effect are in the database.
        assert!(stored_records(&store) <= 1, "step {step}");
        wrapped += usize::from(is_wrapped(&store));
    }
    assert!(wrapped > 10, "the log was wrapped after {wrapped} steps");
    // So short a log grows by a quarter at a time, until a quarter stays free.
    assert_eq!(log_length(&medium), 252 << 10);
    assert!(found_ledger(&medium).expect("it opens") == LONG_LINES.value(99));
}

#[test]
fn a_ring_is_continued_after_a_start_at_any_step() {
    let mut wrapped = 0;
    for script in [SHORT_LINES, LONG_LINES, MIXED_LINES] {
        let mut random = Random::new(2);
        let mut medium = new_medium();
        for step in 0..60_usize {
            let mut store = open_ledgers(&medium).expect("it opens");
            let logged = store.logged();
            let (_, found) = store.start().expect("nothing fails");
            assert!(found == step.checked_sub(1).map(|before| script.value(before)), "step {step}");
            assert_eq!(store.logged(), logged, "step {step}");
            wrapped += usize::from(is_wrapped(&store));
            script.run(&mut store, step..step + 1).expect("nothing fails");
            medium = medium.after_power_loss(&mut random);
        }
    }
    assert!(wrapped > 0, "no start has found a wrapped ring");
}

#[test]
fn growth_takes_no_sync_of_its_own() {
    let medium = new_medium();
    let mut store = start_ledgers(&medium);
    let script = Script { period: 100, ..LONG_LINES };
    script.run(&mut store, 0..1).expect("nothing fails");
    medium.fail(Faults::default());
    script.run(&mut store, 1..21).expect("nothing fails");
    assert!(log_length(&medium) > 128 << 10);
    assert_eq!(medium.syncs(), 20);
}

#[test]
fn short_entries_are_checkpointed_instead_of_growing_the_log() {
    let medium = new_medium();
    let mut store = start_ledgers(&medium);
    SHORT_LINES.run(&mut store, 0..150).expect("nothing fails");
    assert!(stored_records(&store) > 40 && store.logged() > 0);
    assert_eq!(log_length(&medium), 128 << 10);
    assert!(found_ledger(&medium).expect("it opens") == SHORT_LINES.value(149));
}

#[test]
fn a_store_that_never_catches_up_keeps_the_length_of_its_log() {
    let medium = new_medium();
    let mut store = start_ledgers(&medium);
    (0..60).for_each(|step| store.save(&LONG_LINES.value(step)).expect("nothing fails"));
    assert_eq!(log_length(&medium), 128 << 10);
    assert!(found_ledger(&medium).expect("it opens") == LONG_LINES.value(59));
}

#[test]
fn whole_values_overwrite_each_other_in_the_log() {
    let (medium, mut store) = started::<Whole>();
    medium.fail(Faults::default());
    for step in 0..40 {
        store.save(&Map::from([(0, vec![step; 9000])])).expect("nothing fails");
        assert!(!store.catch_up().expect("nothing fails"));
    }
    assert_eq!(medium.syncs(), 40, "there is no checkpoint");
    assert_eq!(found::<Whole>(&medium.after_crash()).expect("it opens").1, Some(Map::from([(0, vec![39; 9000])])));
}

#[test]
fn a_corrupt_record_is_noticed_wherever_its_successor_is() {
    let medium = new_medium();
    let mut store = start_ledgers(&medium);
    MIXED_LINES.run(&mut store, 0..39).expect("nothing fails");
    assert!(is_wrapped(&store) && stored_records(&store) > 1);
    // Without the witnesses, only the gap shows the damage.
    let mut head = medium.content();
    head[2048..head::LENGTH as usize].fill(0);
    let medium = medium.with(FILE, head);
    assert!(found_ledger(&medium).expect("it opens") == MIXED_LINES.value(38));
    let slots = slots(&store);
    for slot in &slots[..slots.len() - 1] {
        let mut log = medium.file(LOG_FILE).content();
        log[slot.start as usize + 100] ^= 1;
        let fault = found_ledger(&medium.with(LOG_FILE, log)).err().expect("it is refused");
        assert!(fault.to_string().contains(&format!("record {} is corrupt or missing", slot.number)), "{fault}");
    }
}

#[test]
fn a_checkpoint_does_not_copy_a_record_that_was_damaged_meanwhile() {
    let medium = new_medium();
    let mut store = start_ledgers(&medium);
    SHORT_LINES.run(&mut store, 0..5).expect("nothing fails");
    let oldest = slots(&store)[0];
    redb::StorageBackend::write(&medium.file(LOG_FILE), oldest.start + 30, b"rot").expect("it is within the file");
    let error = (5..40).find_map(|step| store.save(&SHORT_LINES.value(step)).and_then(|()| store.catch_up()).err());
    let error = error.expect("the log fills up").to_string();
    assert!(error.contains(&format!("record {} in synod.wal is corrupt", oldest.number)), "{error}");
}

fn survives_every_crash(script: Script, steps: usize) {
    let mut random = Random::new(1);
    let first = new_medium();
    script.run(&mut start_ledgers(&first), 0..1).expect("nothing fails");
    for after in 0.. {
        let medium = first.at_rest();
        let mut store = start_ledgers(&medium);
        medium.fail(Faults { crash_after: Some(after), ..Faults::default() });
        let Err(failed) = script.run(&mut store, 1..steps) else { return };
        for image in [medium.after_crash(), medium.after_power_loss(&mut random)] {
            let found = found_ledger(&image).unwrap_or_else(|fault| panic!("crash after {after}: {fault}"));
            assert!(found == script.value(failed - 1) || found == script.value(failed), "crash after {after}");
        }
    }
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_ring_that_grows_and_wraps_survives_a_crash_at_any_moment() {
    survives_every_crash(MIXED_LINES, 45);
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_ring_that_is_checkpointed_survives_a_crash_at_any_moment() {
    survives_every_crash(SHORT_LINES, 90);
}

#[test]
fn a_ring_resumes_after_the_disk_was_full_at_any_step() {
    let medium = new_medium();
    let mut store = start_ledgers(&medium);
    for step in 0..45 {
        let value = MIXED_LINES.value(step);
        medium.fail(Faults { room: Some(step % 3 * 4000), ..Faults::default() });
        let result = store.save(&value);
        while store.catch_up().expect("deferred work can wait") {}
        medium.fail(Faults::default());
        result.or_else(|_| store.save(&value)).expect("there is room again");
        assert!(found_ledger(&medium).expect("it opens") == value, "step {step}");
    }
}

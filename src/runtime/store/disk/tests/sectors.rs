//! Power losses that destroy whole sectors, and logs of the format that packed records more densely.

use super::simulated::Faults;
use super::*;
use crate::random::Random;

const SAVES: u8 = 20;

/// A value whose record is much shorter than a sector.
fn short(step: u8) -> Map {
    Map::from([(0, vec![step])])
}

/// Saves short values until the process crashes after this number of changes. Returns the last saved step.
fn crashed(after: usize) -> (Simulated, u8) {
    let (medium, mut store) = started::<Changes>();
    store.save(&short(0)).expect("nothing fails");
    medium.fail(Faults { crash_after: Some(after), ..Faults::default() });
    let saved = (1..=SAVES).take_while(|step| store.save(&short(*step)).is_ok()).last();
    (medium, saved.unwrap_or(0))
}

/// Each save makes three changes: it writes its record, syncs it, and writes a witness.
#[test]
fn a_torn_sector_never_loses_a_durable_save_unnoticed() {
    let mut random = Random::new(7);
    let (mut opened, mut refused) = (0, 0);
    for after in 0..3 * usize::from(SAVES) {
        let (medium, saved) = crashed(after);
        let is_kept = |value| [Some(short(saved)), Some(short(saved + 1))].contains(&value);
        for _ in 0..3 {
            let (_, value) = found::<Changes>(&medium.after_power_loss(&mut random)).expect("the log survives");
            assert!(is_kept(value), "crash after {after}");
        }
        match found::<Changes>(&medium.after_tearing(&[FILE, LOG_FILE], &mut random)) {
            Ok((_, value)) => {
                assert!(is_kept(value), "crash after {after}");
                opened += 1;
            }
            Err(Fault::Torn { .. }) => refused += 1,
            Err(other) => panic!("crash after {after}: {other}"),
        }
    }
    assert!(opened > 0 && refused > 0, "{opened} opened, {refused} refused");
}

#[test]
fn a_torn_sector_of_the_database_is_harmless_or_detected() {
    let mut random = Random::new(8);
    let lived_in = new_medium();
    run::<Changes>(&lived_in, 0..3).1.expect("nothing fails");
    let mut refused = 0;
    for after in 0.. {
        let medium = lived_in.at_rest();
        medium.fail(Faults { crash_after: Some(after), ..Faults::default() });
        let is_done = found::<Changes>(&medium).is_ok();
        match found::<Changes>(&medium.after_tearing(&[FILE], &mut random)) {
            Ok((_, found)) => assert_eq!(found, Some(value(2)), "crash after {after}"),
            Err(Fault::Torn { .. }) => refused += 1,
            Err(other) => panic!("crash after {after}: {other}"),
        }
        if is_done {
            break;
        }
    }
    assert!(refused > 0);
}

#[test]
fn a_log_of_format_3_is_read_and_continued() {
    let (medium, saved) = crashed(usize::MAX);
    let log = medium.file(LOG_FILE).content();
    let mut packed: Vec<u8> = log.chunks(4096).flat_map(|sector| &sector[..512]).copied().collect();
    packed.resize(log.len(), 0);
    assert_eq!(found::<Changes>(&medium.with(LOG_FILE, packed.clone())).expect("it opens").1, Some(short(saved)));

    let continued = medium.with(LOG_FILE, packed.clone());
    open::<Changes>(&continued).expect("it opens").save(&short(99)).expect("nothing fails");
    let sectors = (usize::from(saved) + 1).div_ceil(8) * 4096;
    assert_eq!(continued.file(LOG_FILE).content()[..sectors], packed[..sectors], "durable sectors are not rewritten");
    assert_eq!(found::<Changes>(&continued).expect("it opens").1, Some(short(99)));

    packed[3 * 512 + 30] ^= 1;
    assert!(matches!(open::<Changes>(&medium.with(LOG_FILE, packed)), Err(Fault::Torn { .. })));
}

#[test]
fn a_log_whose_creation_was_interrupted_survives_a_power_loss_after_the_next_start() {
    let mut random = Random::new(9);
    let without = new_medium().with(LOG_FILE, Vec::new());
    let interrupted = (0..).find_map(|after| {
        let medium = without.at_rest();
        medium.fail(Faults { crash_after: Some(after), ..Faults::default() });
        found::<Changes>(&medium).expect_err("the log gets its length before the start is complete");
        (!medium.file(LOG_FILE).content().is_empty()).then(|| medium.after_crash())
    });
    let medium = interrupted.expect("the search has no other end");
    found::<Changes>(&medium).expect("it opens");
    for _ in 0..8 {
        open::<Changes>(&medium.after_power_loss(&mut random)).expect("the log is durable");
    }
}

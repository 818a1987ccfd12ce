//! Crashes of the process and of the machine, at each moment.

use super::simulated::Faults;
use super::*;
use crate::random::Random;

/// The number of steps of the script that crashes: a start, and enough saves for two compactions.
const STEPS: u8 = 12;

/// Returns the store that the script is run on: that of a node that has run before.
fn lived_in<F: Form<Map>>() -> Simulated {
    let medium = new_medium();
    run::<F>(&medium, 0..3).1.expect("nothing fails");
    medium.at_rest()
}

/// Returns the number of changes that the script makes, and that number including the changes of closing the store.
fn changes<F: Form<Map>>() -> (usize, usize) {
    let medium = lived_in::<F>();
    let (_, store) = run::<F>(&medium, 3..3 + STEPS);
    let running = medium.changes();
    drop(store.expect("nothing fails"));
    (running, medium.changes())
}

/// Runs the script, which crashes after this number of changes.
fn crashed<F: Form<Map>>(after: usize) -> (Told, Simulated) {
    let medium = lived_in::<F>();
    medium.fail(Faults { crash_after: Some(after), ..Faults::default() });
    let (mut told, store) = run::<F>(&medium, 3..3 + STEPS);
    drop(store);
    if told.incarnation == 0 {
        (told.incarnation, told.saved) = (1, Some(value(2)));
    }
    (told, medium)
}

fn assert_kept<F: Form<Map>>(told: &Told, medium: &Simulated, what: &str) {
    let (incarnation, saved) = found::<F>(medium).unwrap_or_else(|fault| panic!("{what}: {fault}"));
    assert!(saved == told.saved || (told.saving.is_some() && saved == told.saving), "{what}: {told:?} and {saved:?}");
    assert!(incarnation > told.incarnation, "{what}: {incarnation} after {}", told.incarnation);
    // The store can still be used.
    let (next, store) = run::<F>(medium, 100..102);
    assert!(next.incarnation == incarnation + 1 && store.is_ok(), "{what}: {store:?}");
    drop(store);
    let again = found::<F>(medium).unwrap_or_else(|fault| panic!("{what}, then two saves: {fault}"));
    assert_eq!(again, (incarnation + 2, Some(value(101))), "{what}");
}

fn check<F: Form<Map>>(seed: u64) {
    let mut random = Random::new(seed);
    let (running, all) = changes::<F>();
    let (mut lost, mut kept) = (0, 0);
    for after in 0..=all {
        let (told, medium) = crashed::<F>(after);
        assert_eq!(told.saving.is_none() && told.saved == Some(value(2 + STEPS)), after >= running, "{after} of {all}");
        assert_kept::<F>(&told, &medium.after_crash(), &format!("crash after {after}"));
        let power_loss = medium.after_power_loss(&mut random);
        if told.saving.is_some() {
            let saved = found::<F>(&power_loss.after_crash()).expect("it opens").1;
            *(if saved == told.saved { &mut lost } else { &mut kept }) += 1;
        }
        assert_kept::<F>(&told, &power_loss, &format!("power loss after {after}, seed {seed}"));
    }
    assert!(lost > 10 && kept > 0, "the save that was cut off was lost {lost} times and kept {kept} times");
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn whole_values_survive_a_crash_at_any_moment() {
    check::<Whole>(1);
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn changes_survive_a_crash_at_any_moment() {
    check::<Changes>(2);
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_crash_during_recovery_loses_nothing_and_repeats_no_incarnation() {
    let mut random = Random::new(3);
    let (running, _) = changes::<Changes>();
    let (told, medium) = crashed::<Changes>(running / 2);
    let image = medium.after_power_loss(&mut random);
    // Opening repairs the store after the crash, and crashes in turn, at each moment.
    let undisturbed = image.after_crash();
    let expected = found::<Changes>(&undisturbed).expect("it opens");
    for after in 0..undisturbed.changes() {
        let medium = image.after_crash();
        medium.fail(Faults { crash_after: Some(after), ..Faults::default() });
        let (incarnation, value) = found::<Changes>(&medium).unwrap_or((told.incarnation, expected.1.clone()));
        assert_eq!(value, expected.1);
        let again = Told { incarnation, saved: value, saving: None };
        assert_kept::<Changes>(&again, &medium.after_power_loss(&mut random), &format!("second crash after {after}"));
    }
}

/// An entry of several records.
#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_long_entry_is_written_atomically() {
    let of = |step| Map::from([(0, vec![step; 600_000])]);
    let mut random = Random::new(4);
    let (mut lost, mut after) = (0, 0);
    loop {
        let medium = new_medium();
        let mut store = open::<Changes>(&medium).expect("it opens");
        store.start().and_then(|_| store.save(&of(1))).expect("nothing fails");
        assert_eq!((store.extent.first, store.extent.last), (2, 4));
        medium.fail(Faults { crash_after: Some(after), ..Faults::default() });
        let is_saved = store.save(&of(2)).is_ok();
        drop(store);
        for image in [medium.after_crash(), medium.after_power_loss(&mut random)] {
            let (_, value) = found::<Changes>(&image).expect("it opens");
            assert!(value == Some(of(2)) || !is_saved && value == Some(of(1)), "crash after {after}");
            lost += u32::from(value == Some(of(1)));
        }
        if is_saved {
            break;
        }
        after += 1;
    }
    assert!(lost > 5, "{lost}");
}

/// Small saves, which are checkpointed in bulk, a part of the log at a time. Larger ones would make the log grow.
#[test]
#[ignore = "slow; .ci/long runs it"]
fn entries_not_yet_checkpointed_survive_a_crash_at_any_moment() {
    let of = |step: u8| -> Map {
        (0..30).map(|key| (key, vec![step.saturating_sub((step + 30 - key) % 30); 400])).collect()
    };
    let mut random = Random::new(5);
    let lived_in = new_medium();
    let mut store = open::<Changes>(&lived_in).expect("it opens");
    store.start().and_then(|_| store.save(&of(0))).expect("nothing fails");
    drop(store);
    let (mut after, mut taken) = (0, 0);
    loop {
        let medium = lived_in.at_rest();
        medium.fail(Faults { crash_after: Some(after), ..Faults::default() });
        let mut saved = 0;
        let mut go_on = || -> Result<(), Error> {
            let opened = Disk::<Map, Changes>::open_on(Arc::new(medium.clone()), Path::new("memory"), &owner());
            let mut store = opened.map_err(|fault| Error { folder: PathBuf::new(), fault })?;
            store.start()?;
            for step in 1..=100 {
                store.save(&of(step))?;
                saved = step;
                let before = store.logged();
                store.catch_up()?;
                taken += u32::from((1..before).contains(&store.logged()));
            }
            Ok(())
        };
        let is_done = go_on().is_ok();
        for image in [medium.after_crash(), medium.after_power_loss(&mut random)] {
            let (_, found) = found::<Changes>(&image).unwrap_or_else(|fault| panic!("crash after {after}: {fault}"));
            let found = found.expect("there was a value before");
            assert!(found == of(saved) || found == of(saved + 1), "crash after {after}, {saved} saved");
        }
        if is_done {
            break;
        }
        after += 1;
    }
    assert!(taken > 100, "the database has taken over a part of the log {taken} times");
}

/// The store of an earlier version has no log yet, and gets one of the full length.
#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_crash_during_log_creation_loses_nothing() {
    let mut random = Random::new(6);
    let medium = new_medium();
    let mut store = open::<Changes>(&medium).expect("it opens");
    store.save(&value(1)).expect("nothing fails");
    drop(store);
    let without = medium.with(LOG_FILE, Vec::new());
    let (mut after, mut begun) = (0, 0);
    loop {
        let medium = without.at_rest();
        medium.fail(Faults { crash_after: Some(after), ..Faults::default() });
        let is_done = found::<Changes>(&medium).is_ok();
        for image in [medium.after_crash(), medium.after_power_loss(&mut random)] {
            begun += u32::from(!image.file(LOG_FILE).content().is_empty());
            let (_, value_found) =
                found::<Changes>(&image).unwrap_or_else(|fault| panic!("crash after {after}: {fault}"));
            assert_eq!(value_found, Some(value(1)), "crash after {after}");
        }
        if is_done {
            break;
        }
        after += 1;
    }
    assert!(begun > 50, "the log was there after {begun} crashes");
}

#[test]
fn a_store_opens_after_an_interrupted_close_and_an_interrupted_recovery() {
    let (told, crashed) = crashed::<Changes>(changes::<Changes>().0);
    let open_and_close = |image: &Simulated, crash_after| {
        let medium = image.after_crash();
        medium.fail(Faults { crash_after, ..Faults::default() });
        drop(open::<Changes>(&medium));
        medium
    };
    for first in 0..open_and_close(&crashed, None).changes() {
        let image = open_and_close(&crashed, Some(first));
        for second in 0..6 {
            let reopened = found::<Changes>(&open_and_close(&image, Some(second)).after_crash());
            let (_, saved) = reopened.unwrap_or_else(|fault| panic!("crashes after {first} and {second}: {fault}"));
            assert!(saved == told.saved, "crashes after {first} and {second}");
        }
    }
}

#[test]
fn deltas_survive_a_power_loss_at_any_moment() {
    let value = |step: u8| Map::from([(0, vec![7; 5000]), (step, vec![step; 100])]);
    let mut random = Random::new(1);
    for after in 0.. {
        let medium = new_medium();
        let mut store = open::<Whole>(&medium).expect("it opens");
        store.start().expect("nothing fails");
        store.writes_deltas = true;
        store.save(&value(1)).expect("nothing fails");
        medium.fail(Faults { crash_after: Some(after), ..Faults::default() });
        let saved = (2..5).take_while(|step| store.save(&value(*step)).is_ok()).last().unwrap_or(1);
        let (_, found) = found::<Whole>(&medium.after_power_loss(&mut random)).expect("it opens");
        assert!([saved, saved + 1].map(|step| Some(value(step))).contains(&found), "after {after}");
        if saved == 4 {
            assert!(after > 3 && (1..1000).contains(&store.extent.weights.1));
            break;
        }
    }
}

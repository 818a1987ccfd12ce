//! Disks that are full until there is room again, and disks that cannot sync.

use super::simulated::Faults;
use super::*;

/// Saves on a disk with these faults. Whatever happens, the acknowledged values are there later. A store whose disk is
/// not merely full accepts no further call.
fn check<F: Form<Map>>(faults: Faults) -> Option<Fault> {
    let (medium, mut store) = started::<F>();
    medium.fail(faults);
    let mut saved = None;
    let mut failed = None;
    for step in 0..8 {
        match store.save(&value(step)) {
            Ok(()) => saved = Some(value(step)),
            Err(error) => {
                assert_eq!(store.may_pass(&error), matches!(error.fault, Fault::Full(_)));
                failed = Some((value(step), error.fault));
                break;
            }
        }
    }
    if let Some((_, Fault::Io(_))) = &failed {
        for again in [store.save(&value(9)), store.start().map(drop)] {
            let again = again.expect_err("it has stopped");
            assert!(matches!(again.fault, Fault::Stopped) && !store.may_pass(&again), "{again}");
        }
    }
    drop(store);
    let (saving, fault) = failed.unzip();
    let (_, found) = found::<F>(&medium.after_crash()).expect("it opens");
    assert!(found == saved || found == saving, "{faults:?}");
    fault
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_full_disk_loses_nothing() {
    let mut acknowledged = 0;
    for room in (0..1_200_000).step_by(4096 * 3 + 100) {
        let faults = Faults { room: Some(room), ..Faults::default() };
        for fault in [check::<Whole>(faults), check::<Changes>(faults)] {
            match fault {
                Some(Fault::Full(_)) => {}
                None => acknowledged += 1,
                Some(other) => panic!("with room for {room} bytes: {other}"),
            }
        }
    }
    assert!(acknowledged > 0, "with much room nothing fails");
}

/// Saves while the disk is full now and then, each value until it is saved. Returns the number of failed saves.
fn check_with_room_made<F: Form<Map>>(room: usize) -> usize {
    let (medium, mut store) = started::<F>();
    let mut failures = 0;
    for step in 0..12 {
        medium.fail(Faults { room: Some(room), ..Faults::default() });
        while let Err(error) = store.save(&value(step)) {
            assert!(store.may_pass(&error), "{error}");
            failures += 1;
            // While the disk is full, the store holds the last acknowledged value, or already the one that is being
            // saved.
            let there = found::<F>(&medium.after_crash()).map(|(_, there)| there).expect("it opens");
            assert!(there == Some(value(step)) || there == step.checked_sub(1).map(value));
            // The disk is still full, and then there is room.
            let room = (failures % 3 == 0).then_some(room);
            medium.fail(Faults { room, ..Faults::default() });
        }
    }
    drop(store);
    medium.fail(Faults::default());
    assert_eq!(found::<F>(&medium).expect("it opens"), (2, Some(value(11))), "room for {room} bytes");
    failures
}

#[test]
#[ignore = "slow; .ci/long runs it"]
fn a_store_resumes_when_disk_space_is_freed() {
    let mut failures = 0;
    for room in (0..200_000).step_by(4096 + 100) {
        failures += check_with_room_made::<Whole>(room) + check_with_room_made::<Changes>(room);
    }
    assert!(failures > 100, "{failures} saves have failed");
}

#[test]
fn a_sync_that_fails_stops_the_store_and_loses_nothing() {
    for failing in 1..=8 {
        let faults = Faults { failing_sync: Some(failing), ..Faults::default() };
        for fault in [check::<Whole>(faults), check::<Changes>(faults)] {
            assert!(matches!(fault, Some(Fault::Io(_))), "sync {failing}: {fault:?}");
        }
    }
}

#[test]
fn a_save_syncs_once_and_again_for_each_doubling_of_the_database() {
    fn check<F: Form<Map>>() {
        let (medium, mut store) = started::<F>();
        let database_bytes = || (medium.content().len() as u64 - head::LENGTH) as f64;
        for step in 0..10 {
            let before = database_bytes();
            medium.fail(Faults::default());
            store.save(&value(step)).expect("nothing fails");
            let doublings = (database_bytes() / before).log2().ceil().max(0.0) as usize;
            assert!((1..=1 + doublings).contains(&medium.syncs()), "step {step}: {} syncs", medium.syncs());
        }
    }
    check::<Whole>();
    check::<Changes>();
}

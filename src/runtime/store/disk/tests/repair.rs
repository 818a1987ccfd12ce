//! Failed syncs, whose data stays readable although the disk lacks it. A power loss shows whether it was repaired.

use super::simulated::Faults;
use super::*;
use crate::random::Random;

const STEPS: u8 = 5;

/// Every third change is too long for the log. Its zeros overwrite other bytes in the database.
fn mixed(step: u8) -> Map {
    let large = step / 3;
    Map::from([(0, vec![step; 3000]), (1, vec![1 - large % 2; 270_000 + usize::from(large)])])
}

fn assert_durable(medium: &Simulated, expected: &Map, case: &str) {
    let store = open::<Changes>(&medium.after_power_loss(&mut Random::new(1)));
    let store = store.unwrap_or_else(|fault| panic!("{case}: {fault}"));
    assert!(store.found() == Some(expected), "{case}");
}

fn used_medium() -> Simulated {
    let (medium, mut store) = started::<Changes>();
    store.save(&mixed(0)).expect("nothing fails");
    drop(store);
    medium.at_rest()
}

#[test]
fn a_store_resumes_after_any_sync_has_reported_a_full_disk() {
    let used = used_medium();
    for refuses_writes_after_sync in [false, true] {
        for failing in 1.. {
            let medium = used.at_rest();
            let mut store = open::<Changes>(&medium).expect("it opens");
            store.start().expect("nothing fails");
            let faults = Faults { is_full_at_sync: true, refuses_writes_after_sync, ..Faults::default() };
            medium.fail(Faults { failing_sync: Some(failing), ..faults });
            let failed = (1..=STEPS).find_map(|step| Some((step, store.save(&mixed(step)).err()?)));
            let Some((step, mut error)) = failed else {
                assert!(failing > usize::from(STEPS));
                break;
            };
            // The disk stays full for a while, so that each sync of the repair fails too.
            for again in 1.. {
                assert!(store.may_pass(&error), "sync {failing}: {error}");
                medium.fail(Faults { failing_sync: Some(again), ..faults });
                let Err(next) = store.save(&mixed(step)) else { break };
                error = next;
            }
            assert_durable(&medium, &mixed(step), &format!("sync {failing}"));
        }
    }
}

/// The failure hits the opening, the start, a save or the closing.
#[test]
fn the_next_process_makes_durable_what_it_finds_after_any_failed_sync() {
    let used = used_medium();
    for failing in 1.. {
        let medium = used.at_rest();
        medium.fail(Faults { failing_sync: Some(failing), ..Faults::default() });
        let mut saved = 0;
        if let Ok(mut store) = open::<Changes>(&medium)
            && store.start().is_ok()
        {
            saved = (1..=STEPS).take_while(|step| store.save(&mixed(*step)).is_ok()).last().unwrap_or(0);
        }
        if medium.syncs() < failing {
            assert_eq!(saved, STEPS);
            break;
        }
        let medium = medium.after_crash();
        assert!(read_head(&medium).expect("it is whole").unsynced, "sync {failing}");
        let mut store = open::<Changes>(&medium).expect("it opens without a reboot");
        let found = store.start().expect("nothing fails").1.expect("a value was saved");
        assert!(found == mixed(saved) || found == mixed(saved + 1), "sync {failing}");
        assert!(!read_head(&medium).expect("it is whole").unsynced, "sync {failing}");
        assert_durable(&medium, &found, &format!("sync {failing}"));
    }
}

#[test]
fn an_interrupted_repair_loses_no_saved_value() {
    let mut random = Random::new(2);
    let (failed, mut store) = started::<Changes>();
    let value = |step: u8| Map::from([(0, vec![1; 9000]), (1, vec![step; 2000])]);
    (0..3).for_each(|step| store.save(&value(step)).expect("nothing fails"));
    failed.fail(Faults { failing_sync: Some(1), ..Faults::default() });
    store.save(&value(3)).expect_err("its sync fails");
    drop(store);
    for after in 0.. {
        let medium = failed.after_crash();
        medium.fail(Faults { crash_after: Some(after), ..Faults::default() });
        let is_done = open::<Changes>(&medium).is_ok();
        for image in [medium.after_crash(), medium.after_power_loss(&mut random)] {
            let found = found::<Changes>(&image).expect("it opens").1.expect("a value was saved");
            assert!(found == value(2) || found == value(3), "crash after {after}");
            assert_durable(&image, &found, &format!("crash after {after}"));
        }
        if is_done {
            break;
        }
    }
}

//! Recordings of nodes that run ABD, or a mutant of it.

use super::*;
use synod::event::Module;
use synod::quorum::Majority;
use synod::register::abd::{Abd, Stubborn};
use synod::register::{Indication, Request};
use synod::runtime::Runnable;
use synod_mutants::wrong::abd::version_not_saved;
use synod_replay::Actor;
use synod_replay::abd::{hold, judge, number};

trait Keeping: Runnable + Module<Request = Request<String>, Indication = Indication<String>> {}
impl<A: Runnable + Module<Request = Request<String>, Indication = Indication<String>>> Keeping for A {}

fn write(number: u64, value: &str) -> Request<String> {
    Request::Write { number, value: value.to_string() }
}

/// Two nodes write the same value, one of them writes again after a crash, and the third reads.
fn with_a_crash<A: Keeping>(make: fn(usize) -> A, directory: &Path) {
    let mut cluster = Cluster::start("abd", make, directory);
    for id in [0, 1] {
        cluster.request(id, write(7, "tea"));
        assert_eq!(cluster.told(id), Indication::Written { number: 7 });
    }
    cluster.kill(1);
    cluster.restart(1);
    cluster.request(1, write(1, "milk"));
    assert_eq!(cluster.told(1), Indication::Written { number: 1 });
    cluster.request(2, Request::Read { number: 1 });
    assert_eq!(cluster.told(2), Indication::Value { number: 1, value: Some("milk".to_string()) });
    cluster.shut_down();
}

fn register<V>(processes: usize) -> Abd<V, Majority> {
    Abd::many_writers(Majority::new(processes))
}

#[test]
fn a_three_node_run_conforms_to_the_spec() {
    let directories = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    with_a_crash(register, directories[0].path());
    with_a_crash(|n| Stubborn::new(register(n)), directories[1].path());
    for directory in directories {
        let actions = ["NextBegin", "NextAnswer", "NextCollect", "NextStore", "NextCount", "NextCrash"];
        is_allowed(&judged(&judge(), directory.path()), &actions);
    }
}

#[test]
fn a_run_with_more_than_255_writes_is_checked_to_its_end() {
    let directory = tempfile::tempdir().unwrap();
    let cluster = Cluster::start("abd", |n| Stubborn::new(register(n)), directory.path());
    for number in 0..600 {
        let id = number as usize % 3;
        cluster.request(id, if number % 2 == 0 { write(number, "tea") } else { Request::Read { number } });
        cluster.told(id);
    }
    cluster.shut_down();
    assert_eq!(allowed_by("abd", directory.path()), ("Abd", true));
}

#[test]
fn overlapping_requests_are_checked_against_the_actor_only() {
    let directory = tempfile::tempdir().unwrap();
    let mut cluster = Cluster::start("abd", register, directory.path());
    for id in [1, 2] {
        cluster.request(id, write(1, "tea"));
        cluster.told(id);
    }
    // No other node is left to respond.
    [1, 2].into_iter().for_each(|id| cluster.kill(id));
    cluster.request(0, write(1, "tea"));
    cluster.request(0, write(2, "milk"));
    cluster.shut_down();
    let reason = "an application did not wait for a response, but the specification requires it";
    is_not_judged(&judged(&judge(), directory.path()), reason);
}

/// Unsaved state does not count in the specification.
#[test]
fn a_mutant_that_does_not_save_its_version_is_rejected() {
    fn make<V>(processes: usize) -> version_not_saved::Abd<V, Majority> {
        version_not_saved::Abd::many_writers(Majority::new(processes))
    }
    let directory = tempfile::tempdir().unwrap();
    let cluster = Cluster::start("abd", make, directory.path());
    cluster.request(0, write(1, "tea"));
    cluster.told(0);
    cluster.shut_down();
    let mutant = Actor::new("abd", make)
        .with_numbered_spec(make, number, |run| hold(version_not_saved::spec::sharing, make, run));
    is_refused(&judged(&mutant, directory.path()), "deliver", "Collect");
}

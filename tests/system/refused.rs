//! Inconsistent systems are refused with a one-line reason.

use stateright::Model;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;
use synod::check::check;
use synod::system::{Faults, Limit, Network, Script, System, Timing};
use synod_tests::Toy;

/// Asserts that building or checking the system panics with a message that contains `why`.
#[track_caller]
fn refused(why: &str, build: impl FnOnce() -> System<Toy>) {
    let panic = catch_unwind(AssertUnwindSafe(|| check(&build()).run())).expect_err("it is not refused");
    let message = panic.downcast_ref::<&str>().map(|text| text.to_string());
    let message = message.or_else(|| panic.downcast_ref::<String>().cloned()).expect("a message");
    assert!(message.contains(why), "{message}");
}

fn two() -> System<Toy> {
    System::new([Toy::new(), Toy::new()])
}

#[test]
fn invalid_networks_are_refused() {
    refused("a FIFO network does not duplicate", || two().network(Network::fifo().duplication(1)));
    refused("a FIFO network does not duplicate", || two().network(Network::fifo().duplication(Limit::Unlimited)));
    refused("`copies` is 0", || two().network(Network::unordered().copies(0)));
    refused("`copies` has no effect", || two().network(Network::unordered().copies(1).duplication(Limit::Unlimited)));
    refused("process IDs must be below 2", || two().network(Network::unordered().partition([0], [2])));
    refused("on both sides", || two().network(Network::unordered().partition([0, 1], [1])));
}

#[test]
fn invalid_faults_are_refused() {
    refused("set .loss(Limit::Unlimited)", || two().crash_recovery(1));
    refused("set .loss(Limit::Unlimited)", || two().network(Network::unordered().loss(1)).crash_recovery(1));
    refused("process IDs must be below 2", || two().crash_stop(Faults::at_most(1).among([2])));
    refused("`at_once` is 0", || two().crash_stop(Faults::unlimited().at_once(0)));
    refused("`among` names process 2", || two().omission(Faults::at_most(1).among([0, 2])));
    refused("`at_once` does not apply", || two().omission(Faults::at_most(2).at_once(1)));
    refused("`among` names process 2", || two().byzantine(Faults::at_most(1).among([2]), |_| vec![]));
}

#[test]
fn invalid_timing_is_refused() {
    let synchronous = |unit| Timing::Synchronous { unit: Duration::from_secs(unit) };
    refused("greater than zero", || two().timing(synchronous(0)));
    refused("limit the duplication", || {
        two().network(Network::unordered().duplication(Limit::Unlimited)).timing(synchronous(1))
    });
    let unit = Duration::from_secs(1);
    refused("greater than zero", || two().timing(Timing::Ticks { unit: Duration::ZERO }));
    refused("remove .interchangeable", || two().timing(Timing::Ticks { unit }).interchangeable([0, 1]));
    refused("remove .interchangeable", || two().timing(Timing::PartialTicks { unit }).normalize("same", |_| {}));
}

#[test]
fn invalid_scripts_and_properties_are_refused() {
    refused("a script is for process 2", || two().script(2, Script::silent()));
    refused("process 1 has two scripts", || {
        two()
            .script(1, Script::at_any_time([1]))
            .script(0, Script::at_any_time([1]))
            .script(1, Script::at_any_time([2]))
    });
    refused("a script position is empty", || two().script(0, Script::choosing([vec![1], vec![]])));
    refused("the same request twice", || two().script(0, Script::choosing([[1, 2, 1]])));
    refused("two properties named \"mine\"", || {
        two().always("mine").processes(|_| true).sometimes("mine").processes(|_| true)
    });
    refused("before any property", || two().always("mine").processes(|_| true).observing((), |(), _| {}));
    refused("at least one actor", || System::new([]));
}

#[test]
fn an_invalid_system_is_refused_through_stateright_too() {
    let panic = catch_unwind(AssertUnwindSafe(|| two().crash_recovery(1).init_states()));
    assert!(panic.is_err());
}

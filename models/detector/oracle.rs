//! The systems of [`synod::detector::oracle`].

use super::{Suspicions, accurate, accurate_in_the_end, spec, system, tracked};
use synod::detector::oracle::{CrashNotification, Oracle};
use synod::stateright::actor::Id;
use synod::system::{System, Timing};
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;
use synod_testkit::conformance::value::number;
use synod_testkit::view::Picture;

/// Returns the registry entry for the failure detector oracle.
pub fn algorithm() -> Algorithm {
    Algorithm::new("oracle")
        .family("detector")
        .summary("perfect failure detector for models only: the model notifies it of each crash")
        .cases(Systems::all())
        .conformance("Detector.tla", suite)
        .known_as("failure detector oracle", &[])
        .view(|p| Picture::new("monitor").row("suspects", **p))
}

systems! {
    /// three processes, all of which may crash
    three_processes: verified(26, accurate(told(vec![Oracle::new(); 3]).crash_stop(3)));
    /// two processes; one falsely suspects the other, and either may crash
    false_suspicion_withdrawn: verified(
        9,
        accurate_in_the_end(told(erring()).crash_stop(1))
            .sometimes("a false suspicion")
            .history(|it| !it.are_accurate()),
    );
    /// one process falsely suspects another: expects that a live process is suspected
    live_process_suspected: violated(3, "accuracy", 1, accurate(told(erring())));
    /// one process falsely suspects two others, and any two may crash
    two_false_suspicions: verified(
        85,
        accurate_in_the_end(told(vec![Oracle::erring([1, 2].map(Id::from)), Oracle::new(), Oracle::new()]))
            .crash_stop(2)
            .sometimes("two false suspicions at once")
            .history(|it| it.stopped.is_empty() && it.suspected[0].len() == 2),
    );
    /// five processes, each of which wrongly suspects the next; four may crash
    soak: soak(accurate_in_the_end(told(all_erring(5)).crash_stop(4)));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let conformance = |n: usize| spec::conformance(told(vec![Oracle::new(); n]).crash_stop(n as u8));
    Suite::in_full_view(conformance(2).taking(8), conformance(3).constant("N", number(3)))
}

fn told(actors: Vec<Oracle>) -> System<Oracle, Suspicions> {
    tracked(system(actors), |suspected| *suspected).timing(Timing::Asynchronous).crash_notifications(CrashNotification)
}

/// Process 0 suspects process 1 wrongly.
fn erring() -> Vec<Oracle> {
    vec![Oracle::erring([Id::from(1)]), Oracle::new()]
}

fn all_erring(n: usize) -> Vec<Oracle> {
    (1..=n).map(|next| Oracle::erring([Id::from(next % n)])).collect()
}

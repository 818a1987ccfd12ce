//! The systems of [`synod::election::ring`].

use super::{Reigns, in_ticks, one_at_a_time, orderly, succeeded, system, tracked};
use synod::detector::eventually_perfect::EventuallyPerfect;
use synod::detector::oracle::{CrashNotification, Oracle};
use synod::detector::ping::Ping;
use synod::election::ring::{Message, Ring};
use synod::link::fair_loss::FairLossLinks;
use synod::quorum::ProcessSet;
use synod::stack::{Both, Either, Stack};
use synod::system::System;
use synod_models_common::detector::{DELAY, Detecting};
use synod_testkit::Algorithm;

mod spec;

/// Returns the registry entry for ring leader election.
pub fn algorithm() -> Algorithm {
    Algorithm::new("ring")
        .family("election")
        .summary("ring leader election: a message circulates, and the highest process that it visits leads")
        .cases(Systems::all())
        .conformance("Ring.tla", spec::suite)
        .known_as("ring leader election", &["ring-election"])
}

systems! {
    /// two processes, both of which may crash
    two_processes: verified(445, succeeded(orderly(perfect(2).crash_stop(2))));
    /// three processes with crash notifications from the model; any two may crash
    three_processes: verified(641, succeeded(orderly(told(3).crash_stop(2))));
    /// four processes, one of which may crash
    four_processes: verified(1_515, succeeded(orderly(told(4).crash_stop(1))));
    /// two processes over an eventually perfect failure detector: expects two leaders, because one falsely suspects the
    /// other
    split_brain: violated(272, "at most one leader at a time", 3, one_at_a_time(erring(2).crash_stop(1)));
    /// four processes, any two of which may crash: one election overtakes another, and two processes remain on the ring
    two_crash: verified(27_629, succeeded(orderly(told(4).crash_stop(2))));
    /// six processes, of which five may crash
    soak: soak(succeeded(orderly(told(6).crash_stop(5))));
}

type Process<D> = Stack<Ring, Both<D, FairLossLinks<Message>>>;
type Rings<D> = System<Process<D>, Reigns>;

fn group<D: Detecting + Clone>(n: usize, detector: D) -> Vec<Process<D>> {
    vec![Stack::new(Ring::new(n), Both::new(detector, FairLossLinks::new())); n]
}

fn perfect(n: usize) -> Rings<Ping> {
    checked(in_ticks(group(n, Ping::new(n, DELAY))), |detector| detector.suspected)
}

fn told(n: usize) -> Rings<Oracle> {
    checked(
        system(group(n, Oracle::new())).crash_notifications(|stopped| Either::First(CrashNotification(stopped))),
        |it| *it,
    )
}

fn erring(n: usize) -> Rings<EventuallyPerfect> {
    checked(in_ticks(group(n, EventuallyPerfect::new(n, DELAY, 3 * DELAY))), |detector| detector.suspected)
}

fn checked<D: Detecting>(system: Rings<D>, suspected: fn(&D::State) -> ProcessSet) -> Rings<D> {
    tracked(system, |state| state.layer.leader)
        .always("every suspected process is skipped")
        .processes(move |all| all.states().all(|(_, it)| suspected(&it.below.first).is_subset(it.layer.stopped)))
        .eventually_always("elections terminate")
        .everything(|view| {
            let mut on_the_ring = view.messages.iter().filter(|it| matches!(it.message, Either::Second(_)));
            on_the_ring.all(|it| view.history.stopped.contains(it.from))
        })
}

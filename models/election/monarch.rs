//! The systems of [`synod::election::monarch`].

use super::{Reigns, in_ticks, one_at_a_time, orderly, spec, succeeded, system, tracked};
use synod::detector::eventually_perfect::EventuallyPerfect;
use synod::detector::oracle::{CrashNotification, Oracle};
use synod::detector::ping::Ping;
use synod::election::monarch::Monarch;
use synod::event::processes;
use synod::quorum::ProcessSet;
use synod::stack::Stack;
use synod::stateright::actor::Id;
use synod::system::{System, View};
use synod_models_common::detector::{DELAY, Detecting};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite};

/// Returns the registry entry for monarchical leader election.
pub fn algorithm() -> Algorithm {
    Algorithm::new("monarch")
        .family("election")
        .summary("leader election over any failure detector: the highest unsuspected process leads")
        .cases(Systems::all())
        .conformance("Monarch.tla", suite)
        .known_as("monarchical leader election", &["monarchical", "omega"])
}

systems! {
    /// two processes over a perfect failure detector; both may crash
    two_processes: verified(85, succeeded(orderly(perfect(2).crash_stop(2))));
    /// four processes with crash notifications from the model; any three may crash
    four_processes: verified(161, succeeded(orderly(told(vec![Oracle::new(); 4]).crash_stop(3))));
    /// two processes over an eventually perfect failure detector
    eventually_perfect_detector: verified(11_030, succeeded(erring(2).crash_stop(1)));
    /// two processes over an eventually perfect failure detector: expects two leaders, because one falsely suspects the
    /// other
    split_brain: violated(58, "at most one leader at a time", 2, one_at_a_time(erring(2).crash_stop(1)));
    /// three processes with overlapping false suspicions; any two may crash
    overlapping_false_suspicions: verified(201, succeeded(mistaken().crash_stop(2)));
    /// liveness of `four_processes`, without the invariants that would report a wrong leader sooner
    liveness: verified(
        161,
        succeeded(system(vec![Stack::new(Monarch::new(4), Oracle::new()); 4])
            .crash_notifications(CrashNotification).crash_stop(3)),
    );
    /// four processes on an eventually perfect detector, of which three may crash
    soak: soak(succeeded(erring(4).crash_stop(3)));
}

/// Returns the checks of conformance to the specifications of the protocol and of the problem. The latter covers the
/// real detectors, which may report several changes in one step.
pub fn suite() -> Suite {
    Suite::new()
        .exhaustive(conformance("MCMonarch", told(vec![Oracle::new(); 3]).crash_stop(3)).taking(63))
        .exhaustive(
            conformance("MCMonarchErring", mistaken().crash_stop(3))
                .taking(186)
                .besides("the crash notification of a process that is already suspected"),
        )
        .exhaustive(
            spec::conformance("MCElectionTwo", perfect(2).crash_stop(2)).taking(6).besides("how crashes are detected"),
        )
        .exhaustive(
            spec::conformance("MCElection", told(vec![Oracle::new(); 3]).crash_stop(3))
                .taking(29)
                .besides("notifications that change no leader"),
        )
        .sample(spec::conformance("MCElection", perfect(3).crash_stop(2)))
        .sample(spec::conformance("MCElectionErring", erring(3).crash_stop(1)))
}

fn conformance(run: &'static str, system: Monarchs<Oracle>) -> Conformance {
    Conformance::new("Monarch", run, system, state).between(|transition| transition.survived().into_iter().collect())
}

/// The refinement mapping. The suspicions are those of the detector, and the leaders those of the indications.
fn state(view: View<'_, Stack<Monarch, Oracle>, Reigns>) -> SpecState {
    let suspected = view.processes.iter().map(|(_, it)| it.state().map(|state| state.below).unwrap_or_default());
    variables([
        ("suspected", by_process(suspected.map(|all| set(all.iter().map(process))))),
        ("leader", spec::leaders(view.history)),
        ("crashed", spec::crashed(view.history)),
    ])
}

type Monarchs<D> = System<Stack<Monarch, D>, Reigns>;

fn perfect(n: usize) -> Monarchs<Ping> {
    checked(in_ticks(vec![Stack::new(Monarch::new(n), Ping::new(n, DELAY)); n]), |detector| detector.suspected)
}

fn told(oracles: Vec<Oracle>) -> Monarchs<Oracle> {
    let monarch = Monarch::new(oracles.len());
    let group = oracles.into_iter().map(|oracle| Stack::new(monarch.clone(), oracle));
    checked(system(group).crash_notifications(CrashNotification), |suspected| *suspected)
}

/// Process 0 falsely suspects both others, and process 1 falsely suspects process 2.
fn mistaken() -> Monarchs<Oracle> {
    told(vec![Oracle::erring([1, 2].map(Id::from)), Oracle::erring([Id::from(2)]), Oracle::new()])
}

fn erring(n: usize) -> Monarchs<EventuallyPerfect> {
    let process = Stack::new(Monarch::new(n), EventuallyPerfect::new(n, DELAY, 3 * DELAY));
    checked(in_ticks(vec![process; n]), |detector| detector.suspected)
}

fn checked<D: Detecting>(system: Monarchs<D>, suspected: fn(&D::State) -> ProcessSet) -> Monarchs<D> {
    tracked(system, |state| state.layer.leader).always("the highest unsuspected process leads").processes(move |all| {
        all.states().all(|(_, state)| {
            state.layer.leader == processes(all.count()).rfind(|process| !suspected(&state.below).contains(*process))
        })
    })
}

//! The systems of [`synod::detector::eventually_perfect`].

use super::{DELAY, Suspicions, accurate_in_the_end, system, tracked};
use synod::detector::eventually_perfect::EventuallyPerfect;
use synod::system::{Faults, Limit, Network, System, Timing, history};
use synod_testkit::Algorithm;
use synod_testkit::live::over_fair_links;
use synod_testkit::soak;

mod spec;

/// Returns the registry entry for the eventually perfect failure detector.
pub fn algorithm() -> Algorithm {
    Algorithm::new("eventually_perfect")
        .family("detector")
        .summary("eventually perfect failure detector: retracts false suspicions and increases its timeout")
        .cases(Systems::all())
        .conformance("EventuallyPerfect.tla", spec::suite)
        .known_as("eventually perfect failure detector", &["eventually-perfect-failure-detector", "diamond-p"])
}

systems! {
    /// two processes; one may crash, and the initial timeout is too short
    two_processes: verified(
        10_672,
        accurate_in_the_end(checked(group(2, 3), 3).crash_stop(1))
            .sometimes("a false suspicion").history(|it| !it.are_accurate()),
    );
    /// as `two_processes`, under partial synchrony: delays are unbounded until some point in time
    partial_synchrony: verified(37_900, accurate_in_the_end(partially_synchronous().crash_stop(1)));
    /// a process may restart and any message may be lost: a process that stays down is suspected
    restarts: verified(
        55_220, checked(group(2, 2), 2).network(Network::unordered().loss(Limit::Unlimited)).crash_recovery(1),
    );
    /// without perfect links, two messages are lost and one is duplicated: eventually no live process is suspected
    lossy_links: verified(2_376, lossy());
    /// the timeout cannot grow beyond one round trip: expects that false suspicions never end
    capped_timeout_breaks_accuracy: violated(
        3_721, "eventual accuracy", 14, accurate_in_the_end(checked(group(2, 1), 1)),
    );
    /// one process monitors two others, one of which may crash while the other is falsely suspected
    two_peers: verified(
        57_783,
        accurate_in_the_end(two_peers().crash_stop(Faults::at_most(1).among([0])))
            .sometimes("a crashed and a live process are suspected")
            .history(|it| !it.stopped.is_empty() && it.suspected[2].len() == 2),
    );
    /// messages are lost and a process restarts: a suspicion of a live process is eventually withdrawn
    recovers: verified(3_600, recovers());
    /// four processes under partial synchrony, with crashes, restarts, loss and duplication
    soak: soak(soaked());
}

/// Delays are unbounded until some point in time. The pings of all rounds are equal, so one copy is kept in flight.
fn partially_synchronous() -> System<EventuallyPerfect, Suspicions> {
    checked(group(2, 3), 3).timing(Timing::PartialTicks { unit: DELAY }).network(Network::unordered().copies(1))
}

/// The first round lasts one message delay, and no round lasts more than `longest` delays.
fn group(n: usize, longest: u32) -> Vec<EventuallyPerfect> {
    vec![EventuallyPerfect::new(n, DELAY, longest * DELAY); n]
}

/// Every round is longer than a round trip, so only a loss can cause a false suspicion.
fn lossy() -> System<EventuallyPerfect, Suspicions> {
    let group = vec![EventuallyPerfect::new(2, 3 * DELAY, 3 * DELAY); 2];
    accurate_in_the_end(checked(group, 3).network(Network::unordered().loss(2).duplication(1)).crash_stop(1))
        .sometimes("a false suspicion")
        .history(|it| !it.are_accurate())
}

fn recovers() -> System<EventuallyPerfect, Suspicions> {
    let is_mistaken = |it: &Suspicions| it.stopped.is_empty() && !it.suspected[0].is_empty();
    over_fair_links(checked(group(2, 1), 1))
        .crash_recovery(Faults::at_most(1).among([1]))
        .leads_to("a false suspicion is withdrawn", history(is_mistaken), history(move |it| !is_mistaken(it)))
        .sometimes("a process is suspected after its restart")
        .everything(move |view| view.spent.crashes == 1 && is_mistaken(view.history))
}

/// Process 2 monitors both others. To keep the system small, process 1 monitors only process 0, which monitors none.
fn two_peers() -> System<EventuallyPerfect, Suspicions> {
    let peer = EventuallyPerfect::new(1, 3 * DELAY, 3 * DELAY);
    checked(vec![peer.clone(), peer, EventuallyPerfect::new(3, DELAY, 3 * DELAY)], 3)
}

/// Returns a system of detectors whose rounds must not last more than `longest` delays.
fn checked(group: Vec<EventuallyPerfect>, longest: u32) -> System<EventuallyPerfect, Suspicions> {
    tracked(system(group), |state| state.suspected)
        .always("the round length stays within its limits")
        .processes(move |all| all.states().all(|(_, state)| (DELAY..=longest * DELAY).contains(&state.round)))
}

fn soaked() -> System<EventuallyPerfect, Suspicions> {
    let system = checked(group(4, 4), 4).timing(Timing::PartialTicks { unit: DELAY });
    accurate_in_the_end(soak::restarting(system).crash_stop(2)).assert_steps(|step| {
        let expected = step.before().map_or(DELAY, |before| {
            let was_mistaken = !before.suspected.difference(step.after().suspected).is_empty();
            if was_mistaken { (before.round + DELAY).min(4 * DELAY) } else { before.round }
        });
        assert_eq!(step.after().round, expected, "a round must grow exactly after a false suspicion");
    })
}

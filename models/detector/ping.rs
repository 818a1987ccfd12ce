//! The systems of [`synod::detector::ping`].

use super::{DELAY, Suspicions, accurate, spec, system, tracked};
use synod::detector::ping::Ping;
use synod::system::{Limit, Network, System, Timing};
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;

/// Returns the registry entry for the perfect failure detector.
pub fn algorithm() -> Algorithm {
    Algorithm::new("ping")
        .family("detector")
        .summary("perfect failure detector: a process that does not answer a ping in time has crashed")
        .cases(Systems::all())
        .conformance("Detector.tla", suite)
        .known_as("perfect failure detector", &["perfect-failure-detector", "heartbeat"])
}

systems! {
    /// two processes, both of which may crash
    two_processes: verified(85, accurate(checked(2).crash_stop(2)));
    /// three processes, one of which may crash
    three_processes: verified(9_891, accurate(checked(3).crash_stop(1)));
    /// a message exceeds the delay bound, so a round trip takes a whole round: expects that a live process is suspected
    slow_network_breaks_accuracy: violated(
        82, "accuracy", 5, accurate(checked(2).timing(Timing::Ticks { unit: DELAY * 3 / 2 }).crash_stop(1)),
    );
    /// three processes, two of which may crash in the same round or in different ones
    two_crash: verified(10_377, accurate(checked(3).crash_stop(2)));
    /// any message may be lost: a crashed process is still suspected
    lossy_links: verified(172, checked(2).network(Network::unordered().loss(Limit::Unlimited)).crash_stop(1));
    /// one message is lost: expects that a live process is suspected
    loss_breaks_accuracy: violated(60, "accuracy", 7, accurate(checked(2).network(Network::unordered().loss(1))));
    /// five processes, of which four may crash
    soak: soak(accurate(checked(5).crash_stop(4)));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    spec::suite(checked(2), checked(3), 8)
}

fn checked(n: usize) -> System<Ping, Suspicions> {
    tracked(system(vec![Ping::new(n, DELAY); n]), |state| state.suspected)
}

//! The systems of [`synod::detector::ping`].

use super::{DELAY, Suspicions, accurate, system, tracked};
use synod::detector::Message;
use synod::detector::ping::Ping;
use synod::quorum::ProcessSet;
use synod::system::{Envelope, Limit, Network, System, Timing, View};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite};

/// Returns the registry entry for the perfect failure detector.
pub fn algorithm() -> Algorithm {
    Algorithm::new("ping")
        .family("detector")
        .summary("perfect failure detector: a process that does not answer a ping in time has crashed")
        .cases(Systems::all())
        .conformance("Ping.tla", suite)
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
    Suite::in_full_view(conformance(2, 2).taking(70).besides("the passing of time"), conformance(3, 1))
}

fn conformance(n: usize, crashes: u8) -> Conformance {
    Conformance::new("Ping", "MCPing", checked(n).crash_stop(crashes), state)
        .constant("N", number(n))
        .between(|transition| transition.survived().into_iter().collect())
}

/// The refinement mapping. The suspicions are mapped from the indications.
fn state(view: View<'_, Ping, Suspicions>) -> SpecState {
    let states = view.processes.iter().map(|(_, process)| process.state().copied().unwrap_or_default());
    let members = |all: ProcessSet| set(all.iter().map(process));
    let message = |envelope: &Envelope<Message>| match envelope.message {
        Message::Ask => addressed("ask", envelope, []),
        Message::Answer => addressed("answer", envelope, []),
    };
    variables([
        ("answered", by_process(states.map(|state| members(state.answered)))),
        ("suspected", by_process(view.history.suspected.iter().copied().map(members))),
        ("msgs", set(view.messages.iter().map(message))),
        ("crashed", members(view.history.stopped)),
    ])
}

fn checked(n: usize) -> System<Ping, Suspicions> {
    tracked(system(vec![Ping::new(n, DELAY); n]), |state| state.suspected)
}

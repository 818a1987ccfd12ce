//! The refinement mapping to `tla/detector/EventuallyPerfect.tla`.

use super::group;
use crate::{DELAY, Suspicions, system};
use synod::detector::Message;
use synod::detector::eventually_perfect::EventuallyPerfect;
use synod::quorum::ProcessSet;
use synod::system::{Envelope, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite, Value};

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite::in_full_view(
        conformance(2, 2).taking(4_624).besides("the passing of time, and equal messages"),
        conformance(3, 1),
    )
}

fn conformance(n: usize, crashes: u8) -> Conformance {
    Conformance::new("EventuallyPerfect", "MCEventuallyPerfect", system(group(n, 3)).crash_stop(crashes), state)
        .constant("N", number(n))
        .between(|transition| transition.survived().into_iter().collect())
}

/// The suspicions are mapped from the indications. A crashed process has the default state, with a round of length 0.
fn state(view: View<'_, EventuallyPerfect, Suspicions>) -> SpecState {
    let states = || view.processes.iter().map(|(_, process)| process.state().copied().unwrap_or_default());
    let members = |all: ProcessSet| set(all.iter().map(process));
    variables([
        ("answered", by_process(states().map(|state| members(state.answered)))),
        ("suspected", by_process(view.history.suspected.iter().copied().map(members))),
        ("round", by_process(states().map(|state| number(state.round.as_nanos() / DELAY.as_nanos())))),
        ("msgs", set(view.messages.iter().map(message))),
    ])
}

fn message(envelope: &Envelope<Message>) -> Value {
    match envelope.message {
        Message::Ask => addressed("ask", envelope, []),
        Message::Answer => addressed("answer", envelope, []),
    }
}

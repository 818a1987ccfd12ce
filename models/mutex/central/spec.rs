//! The refinement mapping to `tla/mutex/CentralMutex.tla`.

use super::group;
use crate::spec as problem;
use crate::{Visits, system, visiting};
use synod::mutex::central::{Central, Message, State};
use synod::system::{Envelope, Network, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite, Value};

/// Returns the checks of conformance to the specifications of the protocol and of the problem. The former has a server
/// that is no client. The latter covers a server that enters too, and handles its own messages in the same step.
pub fn suite() -> Suite {
    let with_server = problem::suite(group, Network::unordered(), 45, "requests to the server, and its answers");
    Suite::in_full_view(conformance(3, 3).taking(1_977), conformance(4, 1)).and(with_server)
}

/// Each client enters twice.
fn conformance(n: usize, crashes: u8) -> Conformance {
    let system = (1..n).fold(system(group(n)).crash_stop(crashes), |system, client| visiting(system, client, 2));
    Conformance::new("CentralMutex", "MCCentralMutex", system, state)
        .constant("N", number(n))
        .between(|transition| transition.survived().into_iter().collect())
}

fn state(view: View<'_, Central, Visits>) -> SpecState {
    let erased = State::default();
    let server = view.processes.get(0.into()).state().unwrap_or(&erased);
    variables([
        ("place", problem::places(view.history)),
        ("requests", problem::requests(view.processes)),
        ("queue", tuple(server.queue.iter().copied().map(process))),
        ("entries", number(server.entries)),
        ("msgs", set(view.messages.iter().map(message))),
        ("crashed", problem::crashed(view.history)),
    ])
}

fn message(envelope: &Envelope<Message>) -> Value {
    match envelope.message {
        Message::Ask => addressed("ask", envelope, []),
        Message::Admit { number: token } => addressed("admit", envelope, [("number", number(token))]),
        Message::Release => addressed("release", envelope, []),
    }
}

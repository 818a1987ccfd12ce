//! The refinement mapping to `tla/election/Bully.tla`.

use super::checked;
use crate::{Reigns, spec as problem};
use synod::election::bully::{Bully, Message, Role};
use synod::system::{Envelope, Process, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite, Value};

/// Returns the checks of conformance to the specifications of the protocol and of the problem.
pub fn suite() -> Suite {
    Suite::in_full_view(
        conformance(3, 3).taking(1_403).besides("the passing of time, and equal messages"),
        conformance(4, 2),
    )
    .sample(problem::conformance("MCElection", checked(3).crash_stop(2)))
}

fn conformance(n: usize, crashes: u8) -> Conformance {
    Conformance::new("Bully", "MCBully", checked(n).crash_stop(crashes), state)
        .constant("N", number(n))
        .between(|transition| transition.survived().into_iter().collect())
}

fn state(view: View<'_, Bully, Reigns>) -> SpecState {
    variables([
        ("role", by_process(view.processes.iter().map(|(_, process)| string(role(process))))),
        ("leader", problem::leaders(view.history)),
        ("msgs", set(view.messages.iter().map(message))),
    ])
}

fn role(process: &Process<Bully>) -> &'static str {
    match process.state().map(|state| state.role) {
        Some(Role::Asking) => "asking",
        Some(Role::Waiting) => "waiting",
        Some(Role::Following) => "following",
        Some(Role::Leading) => "leading",
        None => "crashed",
    }
}

fn message(envelope: &Envelope<Message>) -> Value {
    let kind = match envelope.message {
        Message::Election => "election",
        Message::Answer => "answer",
        Message::Leader => "leader",
    };
    addressed(kind, envelope, [])
}

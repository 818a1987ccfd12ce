//! The refinement mapping to `tla/mutex/RicartAgrawala.tla`.

use super::group;
use crate::spec::{self as problem, visited};
use crate::{Visits, system};
use synod::mutex::ricart_agrawala::{Message, RicartAgrawala, State};
use synod::system::{Envelope, System, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite, Value};

/// Returns the checks of conformance to the specifications of the protocol and of the problem.
pub fn suite() -> Suite {
    let twice = |n| visited(system(group(n)), 2);
    Suite::in_full_view(conformance(twice(2)).taking(1_012), conformance(twice(3).crash_stop(0)))
        .sample(conformance(twice(4).crash_stop(1)))
        .sample(problem::conformance(twice(3)))
}

fn conformance(system: System<RicartAgrawala, Visits>) -> Conformance {
    let n = system.process_count();
    Conformance::new("RicartAgrawala", "MCRicartAgrawala", system, state)
        .constant("N", number(n))
        .between(|transition| transition.survived().into_iter().collect())
}

fn state(view: View<'_, RicartAgrawala, Visits>) -> SpecState {
    let erased = State::default();
    let each = |value: fn(&State) -> Value| {
        by_process(view.processes.iter().map(|(_, process)| value(process.state().unwrap_or(&erased))))
    };
    variables([
        ("place", problem::places(view.history)),
        ("requests", problem::requests(view.processes)),
        ("clock", each(|state| number(state.clock))),
        ("asked", each(|state| number(state.asked))),
        ("agreed", each(|state| number(state.agreed))),
        ("deferred", each(|state| set(state.waiting.iter().copied().map(process)))),
        ("msgs", set(view.messages.iter().map(message))),
        ("crashed", problem::crashed(view.history)),
    ])
}

fn message(envelope: &Envelope<Message>) -> Value {
    match envelope.message {
        Message::Ask { time } => addressed("ask", envelope, [("time", number(time))]),
        Message::Agree { time } => addressed("agree", envelope, [("time", number(time))]),
    }
}

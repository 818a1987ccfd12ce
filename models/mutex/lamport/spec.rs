//! The refinement mapping to `tla/mutex/LamportMutex.tla`.

use super::group;
use crate::spec::{self as problem, visited};
use crate::{Visits, system};
use synod::event::processes;
use synod::mutex::lamport::{Lamport, Message, State};
use synod::system::{Network, System, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite, Value};

/// Returns the checks of conformance to the specifications of the protocol and of the problem.
pub fn suite() -> Suite {
    let twice = |n| visited(system(group(n)).network(Network::fifo()), 2);
    Suite::in_full_view(conformance(twice(2)).taking(1_402), conformance(twice(3).crash_stop(0)))
        .sample(conformance(twice(4).crash_stop(1)))
        .sample(problem::conformance(twice(3)))
}

fn conformance(system: System<Lamport, Visits>) -> Conformance {
    let n = system.process_count();
    Conformance::new("LamportMutex", "MCLamportMutex", system, state)
        .constant("N", number(n))
        .between(|transition| transition.survived().into_iter().collect())
}

fn state(view: View<'_, Lamport, Visits>) -> SpecState {
    let erased = State::default();
    let each = |value: fn(&State) -> Value| {
        by_process(view.processes.iter().map(|(_, process)| value(process.state().unwrap_or(&erased))))
    };
    let all = || processes(view.processes.count());
    let link = |from, to| {
        tuple(view.messages.iter().filter(|it| (it.from, it.to) == (from, to)).map(|it| message(it.message)))
    };
    variables([
        ("place", problem::places(view.history)),
        ("requests", problem::requests(view.processes)),
        ("clock", each(|state| number(state.clock))),
        ("queue", each(|state| set(state.requests.iter().map(|it| tuple([number(it.time), process(it.process)]))))),
        ("acks", each(|state| number(state.acknowledged))),
        ("link", by_process(all().map(|from| by_process(all().map(|to| link(from, to)))))),
        ("crashed", problem::crashed(view.history)),
    ])
}

fn message(message: Message) -> Value {
    match message {
        Message::Ask { time } => record([("type", string("ask")), ("time", number(time))]),
        Message::Acknowledge { time } => record([("type", string("acknowledge")), ("time", number(time))]),
        Message::Release { time } => record([("type", string("release")), ("time", number(time))]),
    }
}

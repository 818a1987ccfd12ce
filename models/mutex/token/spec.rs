//! The refinement mapping to `tla/mutex/TokenMutex.tla`.

use super::group;
use crate::spec::{self as problem, visited};
use crate::{Visits, system};
use synod::mutex::token::Token;
use synod::system::{Network, System, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite};

/// Returns the checks of conformance to the specifications of the protocol and of the problem.
pub fn suite() -> Suite {
    let twice = |n| visited(system(group(n)), 2);
    Suite::in_full_view(conformance(twice(2)).taking(538), conformance(twice(3).crash_stop(0)))
        .sample(conformance(twice(4).crash_stop(1)))
        .and(problem::suite(group, Network::unordered(), 48, "the token goes round"))
}

fn conformance(system: System<Token, Visits>) -> Conformance {
    let n = system.process_count();
    Conformance::new("TokenMutex", "MCTokenMutex", system, state)
        .constant("N", number(n))
        .between(|transition| transition.survived().into_iter().collect())
}

fn state(view: View<'_, Token, Visits>) -> SpecState {
    let token = |at, entries: u64| record([("at", process(at)), ("entries", number(entries))]);
    variables([
        ("place", problem::places(view.history)),
        ("requests", problem::requests(view.processes)),
        ("held", set(view.processes.states().filter_map(|(id, state)| Some(token(id, state.token?))))),
        ("sent", set(view.messages.iter().map(|pass| token(pass.to, pass.message.entries)))),
        ("crashed", problem::crashed(view.history)),
    ])
}

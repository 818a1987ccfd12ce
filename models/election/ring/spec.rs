//! The refinement mapping to `tla/election/Ring.tla`.

use super::{Process, perfect, told};
use crate::{Reigns, spec as problem};
use std::collections::BTreeMap;
use synod::detector::oracle::Oracle;
use synod::election::ring::Message;
use synod::quorum::ProcessSet;
use synod::stack::Either;
use synod::system::View;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite, Value};

/// Returns the checks of conformance to the specifications of the protocol and of the problem.
pub fn suite() -> Suite {
    Suite::in_full_view(conformance(3, 3).taking(2_376), conformance(5, 3))
        .sample(problem::conformance("MCElection", perfect(3).crash_stop(2)))
}

fn conformance(n: usize, crashes: u8) -> Conformance {
    Conformance::new("Ring", "MCRing", told(n).crash_stop(crashes), state)
        .constant("N", number(n))
        .between(|transition| transition.survived().into_iter().collect())
}

/// Crash notifications are not messages of the specification.
fn state(view: View<'_, Process<Oracle>, Reigns>) -> SpecState {
    let mut copies = BTreeMap::<Value, usize>::new();
    for envelope in view.messages.iter() {
        let message = match envelope.message {
            Either::First(_) => continue,
            Either::Second(Message::Election(up)) => addressed("election", envelope, [("visited", members(up))]),
            Either::Second(Message::Elected { leader, told }) => {
                addressed("elected", envelope, [("visited", members(told)), ("leader", process(leader))])
            }
        };
        *copies.entry(message).or_default() += 1;
    }
    let suspected = view.processes.iter().map(|(_, it)| it.state().map(|state| state.layer.stopped));
    variables([
        ("suspected", by_process(suspected.map(|stopped| members(stopped.unwrap_or_default())))),
        ("leader", problem::leaders(view.history)),
        ("msgs", Value::function(copies.into_iter().map(|(message, count)| (message, number(count))).collect())),
        ("crashed", problem::crashed(view.history)),
    ])
}

fn members(all: ProcessSet) -> Value {
    set(all.iter().map(process))
}

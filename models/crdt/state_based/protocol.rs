//! The refinement mapping to `tla/crdt/StateBased.tla`, which knows a state by its version.

use super::{Map, writing};
use crate::semantics::version;
use synod::crdt::Versioned;
use synod::time::vector::VectorClock;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite, Transition};
use synod_testkit::live::over_fair_links;

pub(super) fn suite() -> Suite {
    Suite::new()
        .exhaustive(conformance(&["a", "b"], 1).taking(306).besides("states that bring nothing new"))
        .sample(conformance(&["a-", "b-", "c"], 3).constant("Edits", tuple([2, 2, 1].map(number))))
}

fn conformance(words: &[&str], crashes: u8) -> Conformance {
    let system = over_fair_links(writing(words)).crash_recovery(crashes);
    Conformance::new("StateBased", "MCStateBased", system, |view| {
        let n = view.processes.count();
        let state = |copy: Option<&Versioned<Map>>| version(copy.map_or(&VectorClock::default(), |it| &it.version), n);
        variables([
            ("replica", by_process(view.processes.iter().map(|(_, it)| state(it.state())))),
            ("saved", by_process(view.processes.iter().map(|(_, it)| state(it.storage.as_ref())))),
            ("down", set(view.processes.iter().filter(|(_, it)| it.state().is_none()).map(|(id, _)| process(id)))),
            ("msgs", set(view.messages.iter().map(|sent| state(Some(&sent.message))))),
        ])
    })
    .between(parts)
}

/// Splits a step into the handler's change of state, the change of the messages in flight, and the crash, if there is
/// one. For the specification, a state that leaves the network by its delivery is merged and then lost.
fn parts(step: &Transition<'_>) -> Vec<SpecState> {
    let handled = step.survived().unwrap_or_else(|| step.after().clone());
    let with_messages_of = |other: &SpecState| {
        let mut state = handled.clone();
        state.insert("msgs".to_string(), other["msgs"].clone());
        state
    };
    let mut states = vec![with_messages_of(step.before()), with_messages_of(step.after())];
    states.dedup();
    states.retain(|state| state != step.before() && state != step.after());
    states
}

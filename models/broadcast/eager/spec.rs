//! The refinement mapping to `tla/broadcast/Eager.tla`.

use crate::Payload;
use crate::spec::{Applications, crashed, identity, relayed, script, system};
use std::collections::BTreeSet;
use synod::broadcast::eager::{Eager, State as Local};
use synod::system::View;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::State;

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let explored = three_messages(vec![Eager::new(3); 3]).taking(7_328);
    Suite { walks: 400, ..Suite::in_full_view(explored, four_processes()) }
}

/// Returns a conformance check in which two of three processes broadcast three messages, and any two may crash.
pub fn three_messages(actors: Vec<Eager<Payload>>) -> Conformance {
    let system = system(actors, 2, &[&[1, 3], &[2], &[]]);
    Conformance::new("Eager", "MCEagerThree", system, state)
}

fn four_processes() -> Conformance {
    broadcasting(vec![Eager::new(4); 4], 2, &[&[1, 3], &[2], &[], &[4]])
}

/// Returns a conformance check in which process `p` broadcasts the payloads in `scripts[p]`, and any `stops` processes
/// may crash.
pub fn broadcasting(actors: Vec<Eager<Payload>>, stops: u8, scripts: &[&[Payload]]) -> Conformance {
    let processes = number(actors.len());
    let conformance = Conformance::new("Eager", "MCEagerThree", system(actors, stops, scripts), state);
    conformance.constant("N", processes).constant("Script", script(scripts))
}

fn state(view: View<'_, Eager<Payload>, Applications>) -> State {
    // Every message that a process has seen was sent, so it is in the network.
    let messages: BTreeSet<_> = view.messages.iter().map(|m| (m.message.sender, m.message.sequence)).collect();
    let seen = |state: &Local| {
        let has_seen =
            |(sender, sequence): &&(_, _)| state.delivered.get(sender).is_some_and(|of| of.contains(*sequence));
        set(messages.iter().filter(has_seen).map(identity))
    };
    variables([
        ("msgs", relayed(view.messages.iter())),
        ("seen", by_process(view.processes.iter().map(|(_, process)| process.state().map_or(set([]), seen)))),
        ("delivered", view.history.delivered()),
        ("asked", view.history.asked()),
        ("crashed", crashed(&view)),
    ])
}

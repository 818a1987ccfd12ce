//! The refinement mapping to `tla/broadcast/Uniform.tla`.

use crate::Payload;
use crate::spec::{Applications, crashed, relayed, script, system};
use synod::broadcast::uniform::{State as Local, Uniform};
use synod::quorum::Majority;
use synod::system::View;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let explored = three_processes(vec![Uniform::new(Majority::new(3)); 3]).taking(11_352);
    let sampled = broadcasting(vec![Uniform::new(Majority::new(4)); 4], 1, &[&[1, 3], &[2], &[], &[4]]);
    Suite { walks: 200, ..Suite::in_full_view(explored, sampled) }
}

/// Returns a conformance check in which two of three processes broadcast, and any one may crash.
pub fn three_processes(actors: Vec<Uniform<Payload>>) -> Conformance {
    Conformance::new("Uniform", "MCUniformThree", system(actors, 1, &[&[1, 3], &[2], &[]]), state)
}

/// Returns a conformance check in which process `p` broadcasts the payloads in `scripts[p]`, and any `stops` processes
/// may crash. A message is delivered once a majority has acknowledged it.
pub fn broadcasting(actors: Vec<Uniform<Payload>>, stops: u8, scripts: &[&[Payload]]) -> Conformance {
    let processes = actors.len();
    Conformance::new("Uniform", "MCUniformThree", system(actors, stops, scripts), state)
        .constant("N", number(processes))
        .constant("Quorums", majorities(processes))
        .constant("Script", script(scripts))
}

fn state(view: View<'_, Uniform<Payload>, Applications>) -> State {
    variables([
        ("msgs", relayed(view.messages.iter())),
        ("acks", by_process(view.processes.iter().map(|(_, process)| process.state().map_or(set([]), acks)))),
        ("delivered", view.history.delivered()),
        ("asked", view.history.asked()),
        ("crashed", crashed(&view)),
    ])
}

fn acks(state: &Local<Payload>) -> Value {
    set(state.pending.iter().flat_map(|(message, acknowledged)| {
        acknowledged.iter().map(|by| tuple([process(message.sender), number(message.sequence), process(by)]))
    }))
}

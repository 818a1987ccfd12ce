//! The refinement mapping to `tla/broadcast/BestEffort.tla`.

use crate::Payload;
use crate::spec::{Applications, crashed, script, system};
use synod::broadcast::best_effort::{BestEffort, Message};
use synod::system::{Envelope, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let explored =
        three_messages(vec![BestEffort::new(3); 3]).taking(3_647).besides("the network delivers messages again");
    Suite { walks: 200, ..Suite::in_full_view(explored, four_processes()) }
}

/// Returns a conformance check in which two of three processes broadcast three messages, and any two may crash.
pub fn three_messages(actors: Vec<BestEffort<Payload>>) -> Conformance {
    let system = system(actors, 2, &[&[1, 3], &[2], &[]]);
    Conformance::new("BestEffort", "MCBestEffort", system, state)
}

fn four_processes() -> Conformance {
    broadcasting(vec![BestEffort::new(4); 4], 2, &[&[1, 3], &[2], &[], &[4]])
}

/// Returns a conformance check in which process `p` broadcasts the payloads in `scripts[p]`, and any `stops` processes
/// may crash.
pub fn broadcasting(actors: Vec<BestEffort<Payload>>, stops: u8, scripts: &[&[Payload]]) -> Conformance {
    let processes = number(actors.len());
    let conformance = Conformance::new("BestEffort", "MCBestEffort", system(actors, stops, scripts), state);
    conformance.constant("N", processes).constant("Script", script(scripts))
}

fn state(view: View<'_, BestEffort<Payload>, Applications>) -> State {
    variables([
        ("msgs", set(view.messages.iter().map(message))),
        ("delivered", view.history.delivered()),
        ("asked", view.history.asked()),
        ("crashed", crashed(&view)),
    ])
}

fn message(envelope: &Envelope<Message<Payload>>) -> Value {
    record([("from", process(envelope.from)), ("to", process(envelope.to)), ("payload", letters(envelope.message.0))])
}

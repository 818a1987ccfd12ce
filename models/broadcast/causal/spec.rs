//! The refinement mapping to `tla/broadcast/Causal.tla`.

use crate::Payload;
use crate::spec::{Applications, crashed, script, system};
use stateright::actor::{Actor, Id};
use std::collections::BTreeSet;
use synod::broadcast::Message;
use synod::broadcast::causal::{Causal, Clocked, State as Local};
use synod::broadcast::eager::Eager;
use synod::stack::Stack;
use synod::system::View;
use synod::time::vector::VectorClock;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

/// Returns the conformance suite for causal order over eager broadcast. One step of the whole stack (layer and
/// broadcast) is one step of the specification.
pub fn suite() -> Suite {
    // The spec allows 20 steps more. A message may release two that do not depend on one another; of a process that
    // dies then, the application may have seen either alone. The actors deliver that of the smaller sender first.
    let explored = three_messages().taking(12_950);
    Suite { walks: 300, ..Suite::in_full_view(explored, four_processes()) }
}

/// Returns a conformance check in which three processes run the layer over eager broadcast.
pub fn three_messages() -> Conformance {
    let system = system(over_eager(3), 2, &[&[1, 3], &[2], &[]]);
    Conformance::new("Causal", "MCCausalThree", system, state)
}

fn four_processes() -> Conformance {
    broadcasting(over_eager(4), 2, &[&[1, 3], &[2], &[], &[4]])
}

/// Returns a conformance check in which process `p` broadcasts the payloads in `scripts[p]`, and any `stops` processes
/// may crash.
pub fn broadcasting(actors: Vec<OverEager>, stops: u8, scripts: &[&[Payload]]) -> Conformance {
    let processes = number(actors.len());
    let conformance = Conformance::new("Causal", "MCCausalThree", system(actors, stops, scripts), state);
    conformance.constant("N", processes).constant("Script", script(scripts))
}

fn over_eager(n: usize) -> Vec<OverEager> {
    vec![Stack::new(Causal::new(), Eager::new(n)); n]
}

/// The contents of a message, regardless of which process relayed it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Content {
    sender: Id,
    dependencies: VectorClock,
    payload: Payload,
}

impl Content {
    fn of(message: &Message<Clocked<Payload>>) -> Self {
        let Clocked { dependencies, payload } = &message.payload;
        Content { sender: message.sender, dependencies: dependencies.clone(), payload: *payload }
    }

    /// Returns `true` if the process has delivered or buffered this message.
    fn is_received(&self, state: &Local<Payload>) -> bool {
        let (sender, number) = self.identity();
        let is_it = |it: &Clocked<Payload>| it.dependencies == self.dependencies && it.payload == self.payload;
        number < state.delivered.get(sender)
            || state.buffer.iter().any(|waiting| waiting.sender == sender && is_it(&waiting.payload))
    }

    /// Returns the message's unique ID: its sender and sequence number.
    fn identity(&self) -> (Id, u64) {
        (self.sender, self.dependencies.get(self.sender))
    }

    fn fields(&self, processes: usize) -> [(&'static str, Value); 3] {
        let entries = (0..processes).map(|process| number(self.dependencies.get(Id::from(process))));
        [("sender", process(self.sender)), ("deps", by_process(entries)), ("payload", letters(self.payload))]
    }
}

fn state(view: View<'_, OverEager, Applications>) -> State {
    let n = view.processes.count();
    // Every received message was sent, so it is in the network.
    let contents: BTreeSet<Content> = view.messages.iter().map(|envelope| Content::of(&envelope.message)).collect();
    let received = |state: &<OverEager as Actor>::State| {
        let received = contents.iter().filter(|content| content.is_received(&state.layer));
        set(received.map(|content| record(content.fields(n))))
    };
    let message = |(from, to, content): (Id, Id, Content)| {
        let [sender, deps, payload] = content.fields(n);
        record([("from", process(from)), ("to", process(to)), sender, deps, payload])
    };
    let sent = view.messages.iter().map(|envelope| (envelope.from, envelope.to, Content::of(&envelope.message)));
    variables([
        ("msgs", set(sent.map(message))),
        ("received", by_process(view.processes.iter().map(|(_, process)| process.state().map_or(set([]), received)))),
        ("delivered", view.history.delivered()),
        ("asked", view.history.asked()),
        ("crashed", crashed(&view)),
        ("before", before(&contents)),
    ])
}

/// Derives happens-before from the vector clocks. The specification tracks it independently.
fn before(contents: &BTreeSet<Content>) -> Value {
    let name = |content: &Content| tuple([process(content.sender), letters(content.payload)]);
    set(contents.iter().flat_map(|later| {
        let is_earlier = |earlier: &&Content| {
            let (sender, number) = earlier.identity();
            number < later.dependencies.get(sender)
        };
        contents.iter().filter(is_earlier).map(move |earlier| tuple([name(earlier), name(later)]))
    }))
}

/// The layer over eager broadcast.
pub type OverEager = Stack<Causal<Payload>, Eager<Clocked<Payload>>>;

//! The refinement mapping to `tla/broadcast/Uniform.tla`.

use crate::broadcast::spec::{Applications, crashed, relayed, script, system};
use crate::broadcast::{Payload, Relaying};
use crate::conformance::value::*;
use crate::conformance::{Conformance, Suite};
use stateright::actor::Id;
use synod::broadcast::Message;
use synod::broadcast::uniform::Uniform;
use synod::quorum::Majority;
use synod::system::View;
use tla_eval::{State, Value};

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite {
        instances: vec![three_processes(vec![Uniform::new(Majority::new(3)); 3]).taking(11_352)],
        walks: 200,
        sampled: vec![broadcasting(vec![Uniform::new(Majority::new(4)); 4], 1, &[&[1, 3], &[2], &[], &[4]])],
        mutants: Vec::new(),
    }
}

/// Returns a conformance check in which two of three processes broadcast, and any one may crash.
pub fn three_processes<A: Worded>(actors: Vec<A>) -> Conformance {
    Conformance::new("Uniform", "MCUniformThree", system(actors, 1, &[&[1, 3], &[2], &[]]), state)
}

/// Returns a conformance check in which process `p` broadcasts the payloads in `scripts[p]`, and any `stops` processes
/// may crash. A message is delivered once a majority has acknowledged it.
pub fn broadcasting<A: Worded>(actors: Vec<A>, stops: u8, scripts: &[&[Payload]]) -> Conformance {
    let processes = actors.len();
    Conformance::new("Uniform", "MCUniformThree", system(actors, stops, scripts), state)
        .constant("N", number(processes))
        .constant("Quorums", majorities(processes))
        .constant("Script", script(scripts))
}

fn state<A: Worded>(view: View<'_, A, Applications>) -> State {
    variables([
        ("msgs", relayed(view.messages.iter())),
        ("acks", by_process(view.processes.iter().map(|(_, process)| process.state().map_or(set([]), acks::<A>)))),
        ("delivered", view.history.delivered()),
        ("asked", view.history.asked()),
        ("crashed", crashed(&view)),
    ])
}

fn acks<A: Worded>(state: &A::State) -> Value {
    set(A::waiting(state).flat_map(|(message, acknowledged)| {
        acknowledged.map(|by| tuple([process(message.sender), number(message.sequence), process(by)]))
    }))
}

/// An actor whose state can be mapped to the specification: the library's, or a mutant.
pub trait Worded: Relaying {
    /// Returns the pending messages, each with the processes that have acknowledged it.
    fn waiting(state: &Self::State) -> impl Iterator<Item = (&Message<Payload>, impl Iterator<Item = Id>)>;
}

const _: () = {
    use crate::broadcast::Payload;

    impl crate::broadcast::uniform::spec::Worded for synod::broadcast::uniform::Uniform<Payload> {
        fn waiting(
            state: &synod::broadcast::uniform::State<Payload>,
        ) -> impl Iterator<Item = (&synod::broadcast::Message<Payload>, impl Iterator<Item = stateright::actor::Id>)>
        {
            state.pending.iter().map(|(message, acknowledged)| (message, acknowledged.iter()))
        }
    }
};

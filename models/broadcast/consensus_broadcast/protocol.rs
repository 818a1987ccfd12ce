//! The refinement mapping to `tla/broadcast/Rounds.tla`.
//!
//! An extra process decides each round. The network keeps every message, so it shows the proposals and decisions.

use super::On;
use crate::Payload;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use synod::broadcast::Broadcast;
use synod::broadcast::consensus_broadcast::{Batch, ConsensusBroadcast};
use synod::broadcast::eager::Eager;
use synod::consensus::{Decide, Propose};
use synod::event::{Emit, Event, processes};
use synod::stack::{Both, Either, Instance, Keyed, Many, Stack};
use synod::system::{Observation, Script, System, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::live::any_network;
use tla_eval::{State, Value};

/// A consensus among this many processes, for which the next process chooses the first proposal.
#[derive(Clone, Debug)]
struct External(usize);

impl Actor for External {
    type Msg = Event<Propose<Batch<Payload>>, Decide<Batch<Payload>>, Batch<Payload>>;
    type State = bool;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _saved: &Option<()>, _out: &mut Out<Self>) -> bool {
        false
    }

    fn on_msg(&self, id: Id, has_decided: &mut Cow<bool>, _from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(Propose(batch)) => out.wire(self.0.into(), batch),
            Event::Wire(batch) if !**has_decided => {
                *has_decided.to_mut() = true;
                if id == self.0.into() {
                    out.wire_all(processes(self.0), &batch)
                } else {
                    out.indicate(id, Decide(batch))
                }
            }
            _ => {}
        }
    }
}

impl Instance for External {}

pub(super) fn suite() -> Suite {
    let three: [&[Payload]; 3] = [&[1, 2], &[3, 4], &[5]];
    Suite::new()
        .exhaustive(conformance(&[&[1], &[2, 3]]).taking(3_785).besides("early decisions, and late broadcasts"))
        .sample(conformance(&three).constant("Script", tuple(three.map(sequence))))
}

fn conformance(scripts: &[&[Payload]]) -> Conformance {
    let n = scripts.len();
    let actor = Stack::new(ConsensusBroadcast::new(n), Both::new(Eager::new(n), Many::new(External(n)).forgetting()));
    let mut system = System::new(vec![actor; n + 1]).observing(vec![Vec::new(); n], |logs, seen| {
        if let Observation::Indication { process, indication } = seen {
            logs[usize::from(*process)].push(indication.payload);
        }
    });
    for (id, script) in scripts.iter().enumerate() {
        system = system.script(id, Script::at_any_time(script.iter().copied().map(Broadcast)));
    }
    Conformance::new("Rounds", "MCRounds", system.network(any_network()), state)
}

fn sequence(payloads: &[Payload]) -> Value {
    tuple(payloads.iter().copied().map(number))
}

fn state(view: View<'_, On<Payload, External>, Vec<Vec<Payload>>>) -> State {
    let n = view.history.len();
    let layers = || view.processes.states().take(n).map(|(_, state)| &state.layer);
    let batch = |batch: &Batch<Payload>| set(batch.iter().map(|message| number(message.payload.payload)));
    let (mut proposals, mut decided) = (Vec::new(), BTreeMap::new());
    for sent in view.messages.iter() {
        let Either::Second(Keyed { key, what }) = &sent.message else { continue };
        if sent.to == n.into() {
            proposals.push(record([("round", number(*key)), ("batch", batch(what))]));
        } else {
            decided.insert(*key, batch(what));
        }
    }
    variables([
        ("sent", tuple(layers().map(|layer| number(layer.broadcast)))),
        ("unordered", tuple(layers().map(|layer| batch(&layer.unordered)))),
        ("round", tuple(layers().map(|layer| number(layer.rounds.next())))),
        ("log", tuple(view.history.iter().map(|log| sequence(log)))),
        ("proposals", set(proposals)),
        ("decided", tuple(decided.into_values())),
    ])
}

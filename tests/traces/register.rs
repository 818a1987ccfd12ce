//! A replicated register with storage and a retransmission timer, whose runs the tests export.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use synod::event::{Emit, Event};
use synod::stateright::actor::{Actor, Id, Out};
use synod::system::{Faults, Limit, Network, Script, System};

/// A text that needs escaping, and that looks like structure and like a process ID.
pub const TEXT: &str = "a \"b\",\n{c: Id(1)} \\ é\u{7f}";

#[derive(Clone)]
pub struct Register;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State {
    pub values: BTreeMap<u64, String>,
    pub acks: BTreeSet<Id>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Wire {
    Store { key: u64, value: String },
    Stored(u64),
    Done,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Retry;

impl Actor for Register {
    type Msg = Event<(u64, String), u64, Wire>;
    type State = State;
    type Storage = BTreeMap<u64, String>;
    type Timer = Retry;
    type Random = ();

    fn on_start(&self, _: Id, saved: &Option<Self::Storage>, _: &mut Out<Self>) -> State {
        State { values: saved.clone().unwrap_or_default(), acks: BTreeSet::new() }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request((key, value)) => {
                state.values.insert(key, value.clone());
                out.save(state.values.clone());
                out.wire(Id::from(1), Wire::Store { key, value });
                out.set_timer(Retry, Duration::ZERO..Duration::ZERO);
            }
            Event::Wire(Wire::Store { key, value }) => {
                state.values.insert(key, value);
                out.save(state.values.clone());
                out.wire(from, Wire::Stored(key));
            }
            Event::Wire(Wire::Stored(key)) if state.acks.insert(from) => {
                out.cancel_timer(Retry);
                out.indicate(id, key);
                out.wire(from, Wire::Done);
            }
            Event::Wire(Wire::Done) => drop(state.acks.insert(from)),
            _ => {}
        }
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<State>, _: &Retry, out: &mut Out<Self>) {
        for (key, value) in &state.values {
            out.wire(Id::from(1), Wire::Store { key: *key, value: value.clone() });
        }
        out.set_timer(Retry, Duration::ZERO..Duration::ZERO);
    }
}

pub fn system() -> System<Register> {
    System::new([Register, Register])
        .network(Network::unordered().loss(Limit::Unlimited).copies(1).one_way_partition([1], [0]))
        .crash_recovery(Faults::at_most(1))
        .script(0, Script::at_any_time([(u64::MAX, TEXT.to_string())]))
}

//! The linearization points of ABD with one writer, checked in every run.
//!
//! A write takes effect when a majority of the replicas first holds its version or a later one. A read takes effect at
//! its invocation, or right after the write whose value it returns, whichever is later. The history keeps the value of
//! a sequential register that changes at exactly these points, and each operation's point must precede its response.
//!
//! No process crashes, because a crash could hide a replica's last write from the history.
//!
//! Source: Lynch, MIT 6.852 (2009), class 23, the correctness of ABD.

use super::abd::invariants::{Replicated, replicas};
use super::{Value, numbered};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::convert::identity;
use synod::consistency::Operation::{Read, Write};
use synod::event::{Emit, Event, Module};
use synod::quorum::Majority;
use synod::register::abd::{Abd, Message, Replica, State, Version};
use synod::register::{Indication, Request};
use synod::stack::inner;
use synod::system::{Observation, Script, System};

const POINTS: &str = "each linearization point is within its operation";

systems! {
    /// two writes and two reads: a write takes effect when a majority holds it, and a read then or at its invocation
    linearization_points: verified(207_613, operations(Abd::one_writer(Majority::new(3), Id::from(0))));
    /// the same points without the write-back: expects that a read returns a value before its write has taken effect
    linearization_needs_write_back: violated(120, POINTS, 4, operations(Abd::regular(Majority::new(3), Id::from(0))));
}

type Register = Abd<Value, Majority>;

/// A process of ABD that also indicates each version that its replica stores.
#[derive(Clone)]
struct Watched(Register);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Report {
    Response(Indication<Value>),
    Stored(Version<Value>),
}

impl Actor for Watched {
    type Msg = Event<Request<Value>, Report, <Register as Module>::Wire>;
    type State = State<Value>;
    type Storage = Replica<Value>;
    type Timer = ();
    type Random = ();

    fn on_start(&self, id: Id, storage: &Option<Replica<Value>>, out: &mut Out<Self>) -> State<Value> {
        let mut commands = Out::new();
        let state = self.0.on_start(id, storage, &mut commands);
        inner::forward(id, commands, out, identity, Report::Response);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State<Value>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let event = match event {
            Event::Request(request) => Event::Request(request),
            Event::Wire(message) => Event::Wire(message),
            Event::Indication(_) => return,
        };
        let (before, mut commands) = (state.replica.version.clone(), Out::new());
        self.0.on_msg(id, state, from, event, &mut commands);
        if let Some(version) = state.replica.version.clone().filter(|version| Some(version) != before.as_ref()) {
            out.indicate(id, Report::Stored(version));
        }
        inner::forward(id, commands, out, identity, Report::Response);
    }
}

impl Replicated for Watched {
    type Payload = Value;

    fn register(state: &State<Value>) -> Option<&State<Value>> {
        Some(state)
    }

    fn replica(storage: &Replica<Value>) -> Option<&Replica<Value>> {
        Some(storage)
    }

    fn message(wire: &Message<Value>) -> Option<&Message<Value>> {
        Some(wire)
    }

    fn value(payload: &Value) -> Value {
        *payload
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Points {
    replicas: Vec<Option<Version<Value>>>,
    /// The value of the sequential register: that of the last write that has taken effect.
    register: Option<Value>,
    /// The value of the pending write.
    writing: Option<Value>,
    /// For each pending read, the values that the sequential register has had since its invocation.
    reading: BTreeMap<Id, BTreeSet<Option<Value>>>,
    /// Whether an operation has taken effect outside its interval.
    is_violated: bool,
    /// Whether a read has taken effect later than its invocation.
    has_late_read: bool,
}

impl Points {
    fn observe(&mut self, seen: &Observation<Request<Value>, Report>) {
        match seen {
            Observation::Request { request: Request::Write { value, .. }, .. } => self.writing = Some(*value),
            Observation::Request { process, .. } => _ = self.reading.insert(*process, BTreeSet::from([self.register])),
            Observation::Indication { process, indication: Report::Stored(version) } => self.store(*process, version),
            Observation::Indication { process, indication: Report::Response(Indication::Value { value, .. }) } => {
                let values = self.reading.remove(process).unwrap_or_default();
                self.is_violated |= !values.contains(value);
                // Values are written in increasing order, so the least is the one at the invocation.
                self.has_late_read |= values.first() < Some(value);
            }
            Observation::Indication { .. } => self.is_violated |= self.writing.take() != self.register,
            _ => {}
        }
    }

    fn store(&mut self, replica: Id, version: &Version<Value>) {
        self.replicas[usize::from(replica)] = Some(version.clone());
        let mut versions = self.replicas.clone();
        versions.sort();
        let at_majority = versions[(versions.len() - 1) / 2].as_ref().map(|version| version.value);
        if at_majority != self.register {
            self.is_violated |= at_majority != self.writing;
            self.register = at_majority;
            self.reading.values_mut().for_each(|values| _ = values.insert(at_majority));
        }
    }
}

fn operations(register: Register) -> System<Watched, Points> {
    let script = |operations: &[_]| {
        Script::in_turn(numbered(operations), |_, report: &Report| matches!(report, Report::Response(_)))
    };
    let system = System::new(vec![Watched(register); 3])
        .script(0, script(&[Write(1), Write(2)]))
        .script(1, script(&[Read, Read]))
        .observing(Points { replicas: vec![None; 3], ..Points::default() }, Points::observe)
        .always(POINTS)
        .history(|points| !points.is_violated)
        .sometimes("a read is linearized at a concurrent write")
        .history(|points| points.has_late_read);
    replicas(system)
}

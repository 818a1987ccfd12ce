//! Stores with siblings, checked against `tla/replication/Siblings.tla`.

use super::{Entry, Mapped, Numbering, numbers, step};
use std::collections::{BTreeMap, BTreeSet, HashMap};
use synod::replication::dynamo::{self, Context};
use synod::runtime::replay::Observed;
use synod_models::conformance::Trace;
use synod_models::conformance::value::{number, record, set, tuple, variables};
use synod_nodes::Payload;
use tla_eval::{State, Value};

/// A request of a client.
pub type Request = dynamo::Request<Payload, Payload>;
/// A response to a client.
pub type Indication = dynamo::Indication<Payload>;

/// A step of the specification. Keys and values are numbered from 1; equal values of two keys have different numbers.
#[derive(Debug)]
pub enum Action {
    /// A put of a value, or a delete, begins to replace these values.
    Write(Option<usize>, BTreeSet<usize>),
    /// The put of this value is acknowledged.
    Acknowledge(usize),
    /// A read of this key begins. It is identified by the index of its event.
    Read(usize),
    /// This read returns these values.
    Return(usize, BTreeSet<usize>),
}

/// Returns the events that are steps, and the key of each value.
pub fn actions(history: &[Entry<Request, Indication>]) -> (Vec<(&Entry<Request, Indication>, Action)>, Vec<usize>) {
    let (mut keys, mut values, mut key_of) = (HashMap::new(), HashMap::new(), Vec::new());
    let mut key_number = |key: &Payload| {
        let next = keys.len() + 1;
        *keys.entry(key.clone()).or_insert(next)
    };
    let mut value_number = |key: usize, value: &Payload| {
        *values.entry((key, value.clone())).or_insert_with(|| {
            key_of.push(key);
            key_of.len()
        })
    };
    let (mut puts, mut reads, mut actions) = (HashMap::new(), HashMap::new(), Vec::new());
    let mut seen = HashMap::<&Context, BTreeSet<usize>>::new();
    for entry @ Entry { at, node, event } in history {
        let action = match event {
            Observed::Request(Request::Get { number, key }) => {
                reads.insert((*node, *number), (*at, key_number(key)));
                Some(Action::Read(key_number(key)))
            }
            Observed::Request(Request::Put { number, key, value, context }) => {
                let value = value_number(key_number(key), value);
                puts.insert((*node, *number), value);
                Some(Action::Write(Some(value), seen.get(context).cloned().unwrap_or_default()))
            }
            Observed::Request(Request::Delete { context, .. }) => {
                Some(Action::Write(None, seen.get(context).cloned().unwrap_or_default()))
            }
            Observed::Indication(Indication::Values(number, values, context)) => {
                reads.remove(&(*node, *number)).map(|(read, key)| {
                    let values = BTreeSet::from_iter(values.iter().map(|value| value_number(key, value)));
                    seen.entry(context).or_default().extend(&values);
                    Action::Return(read, values)
                })
            }
            Observed::Indication(Indication::Done(number)) => puts.remove(&(*node, *number)).map(Action::Acknowledge),
            Observed::Indication(Indication::Failed(number, _)) => puts.remove(&(*node, *number)).and(None),
            _ => None,
        };
        actions.extend(action.map(|action| (entry, action)));
    }
    (actions, key_of)
}

const TRACED: &str = r"
TracedWrite == replaced' \subseteq seen /\ Write(written' \ written, replaced' \ replaced)
TracedReturn == \E read \in open \ open' : Return(read, result')
Traced == TracedWrite \/ NextAcknowledge \/ NextRead \/ TracedReturn";

#[derive(Default)]
struct Siblings {
    written: BTreeSet<usize>,
    acked: BTreeSet<usize>,
    seen: BTreeSet<usize>,
    replaced: BTreeSet<usize>,
    open: BTreeMap<usize, BTreeSet<usize>>,
    result: BTreeSet<usize>,
}

/// Maps a history.
pub fn map(fresh: bool, history: &[Entry<Request, Indication>]) -> Mapped {
    let (actions, key_of) = actions(history);
    let (mut now, mut reads, mut read_keys) = (Siblings::default(), Numbering::default(), Vec::new());
    let mut trace = Trace::new("Siblings", now.state()).traced_by(TRACED);
    for (entry, action) in actions {
        match action {
            Action::Write(value, context) => {
                now.written.extend(value);
                now.replaced.extend(context);
            }
            Action::Acknowledge(value) => _ = now.acked.insert(value),
            Action::Read(key) => {
                let due = now.acked.iter().copied().filter(|value| key_of[value - 1] == key);
                now.open.insert(reads.of(&entry.at), due.collect());
                read_keys.push(key);
            }
            Action::Return(read, values) => {
                now.open.remove(&reads.of(&read));
                now.seen.extend(&values);
                now.result = values;
            }
        }
        step(&mut trace, entry, now.state());
    }
    let list = |keys: Vec<usize>| tuple(keys.into_iter().map(number));
    let trace = trace.constant("KeyOf", list(key_of)).constant("Reads", list(read_keys));
    Mapped::whole(trace.constant("Fresh", Value::Bool(fresh)))
}

impl Siblings {
    fn state(&self) -> State {
        let all = |values: &BTreeSet<usize>| numbers(values.iter().copied());
        let open = self.open.iter().map(|(read, due)| record([("number", number(*read)), ("due", all(due))]));
        variables([
            ("written", all(&self.written)),
            ("acked", all(&self.acked)),
            ("seen", all(&self.seen)),
            ("replaced", all(&self.replaced)),
            ("open", set(open)),
            ("result", all(&self.result)),
        ])
    }
}

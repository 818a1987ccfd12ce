//! Registers and shared memory, checked against `tla/register/Histories.tla`.

use super::{CONCURRENT_MAX, Entry, Mapped, Numbering, OPERATIONS_MAX, numbers, step, translated};
use std::collections::BTreeMap;
use synod::register;
use synod::runtime::replay::Observed;
use synod::shared_memory::{self, Accessed};
use synod_models::conformance::Trace;
use synod_models::conformance::value::{number, record, string, tuple, variables};
use synod_nodes::Payload;
use synod_nodes::problem::{Cells, Consistency};
use synod_nodes::value::Indication;
use tla_eval::Value;

/// An operation on an object that has cells. A register is an object with one cell.
#[derive(Clone, Debug)]
pub struct Access {
    /// The number of the request.
    pub number: u64,
    /// The key of the object. Objects are independent.
    pub key: Payload,
    /// The number of cells of the object.
    pub cells: usize,
    /// The cell that is written, and its value; `None` to read all cells.
    pub write: Option<(usize, Payload)>,
}

/// The answer to the request with a number: the cells that a read has found, none for a write; `None` for a refusal.
#[derive(Clone, Debug)]
pub struct Answer(pub u64, pub Option<Vec<Option<Payload>>>);

/// Returns the history of a memory of `n` nodes.
pub fn history(cells: Cells, n: usize, history: &[Entry]) -> Vec<Entry<Access, Answer>> {
    let request = |node, request: &synod_nodes::value::Request| {
        let (key, request) = match cells {
            Cells::Keyed => {
                let shared_memory::Access::<Payload, Payload> { key, what } = request.get();
                (key.clone(), what.clone())
            }
            Cells::Bits => match *request.get::<register::Request<u8>>() {
                register::Request::Read { number } => (Payload::default(), register::Request::Read { number }),
                register::Request::Write { number, value } => {
                    (Payload::default(), register::Request::Write { number, value: of_byte(value) })
                }
            },
            _ => (Payload::default(), request.get::<register::Request<Payload>>().clone()),
        };
        let (cell, cells) = if cells == Cells::Scanned { (node, n) } else { (0, 1) };
        let write = match &request {
            register::Request::Read { .. } => None,
            register::Request::Write { value, .. } => Some((cell, value.clone())),
        };
        Some(Access { number: request.number(), key, cells, write })
    };
    translated(history, request, |indication| [answer(cells, n, indication)])
}

/// Returns the answer in an indication of a memory of `n` nodes.
pub fn answer(cells: Cells, n: usize, indication: &Indication) -> Answer {
    fn of<V>(indication: &register::Indication<V>, found: impl Fn(&Option<V>) -> Vec<Option<Payload>>) -> Answer {
        let outcome = match indication {
            register::Indication::Value { value, .. } => Some(found(value)),
            register::Indication::Written { .. } => Some(Vec::new()),
            register::Indication::Refused { .. } => None,
        };
        Answer(indication.number(), outcome)
    }

    let one = |value: &Option<Payload>| vec![value.clone()];
    match cells {
        Cells::OneWriter | Cells::ManyWriters => of(indication.get(), one),
        Cells::Bits => of(indication.get(), |byte: &Option<u8>| vec![byte.map(of_byte)]),
        Cells::Keyed => of(&indication.get::<Accessed<Payload, Payload>>().what, one),
        Cells::Scanned => of(indication.get(), |view: &Option<Vec<_>>| view.clone().unwrap_or_else(|| vec![None; n])),
    }
}

fn of_byte(byte: u8) -> Payload {
    Payload::numbered(byte.into(), 0)
}

/// The number of answers that the specification may have to enumerate for a read.
const ANSWERS_MAX: usize = 2_000;

/// Maps a history, each object by itself.
pub fn map(consistency: Consistency, history: &[Entry<Access, Answer>]) -> Mapped {
    let mut objects = BTreeMap::<&Payload, Object>::new();
    let mut open = BTreeMap::new();
    let mut end = None;
    for (index, entry) in history.iter().enumerate() {
        let object = match &entry.event {
            Observed::Request(access) if !is_refused(access, entry.node, &history[index..]) => {
                let object = objects.entry(&access.key).or_insert_with(|| Object::new(access.cells));
                if !object.call(access) {
                    end = Some(entry.at);
                    break;
                }
                open.insert((entry.node, access.number), (&access.key, object.operations.len() - 1));
                object
            }
            Observed::Indication(Answer(request, Some(found))) => {
                let Some((key, operation)) = open.remove(&(entry.node, *request)) else { continue };
                let object = objects.get_mut(key).expect("it was called");
                object.answer(operation, found);
                object
            }
            Observed::Restart => {
                open.retain(|(node, _), _| *node != entry.node);
                continue;
            }
            _ => continue,
        };
        let state = variables([("history", tuple(object.operations.iter().zip(0..).map(Operation::value)))]);
        step(&mut object.trace, entry, state);
    }
    Mapped::new(objects.into_values().map(|object| object.finish(consistency)), end)
}

/// Returns whether a request is refused later. The specification has no step for such a request.
fn is_refused(access: &Access, node: usize, later: &[Entry<Access, Answer>]) -> bool {
    let answer = later.iter().filter(|entry| entry.node == node).find_map(|entry| match &entry.event {
        Observed::Indication(Answer(request, outcome)) if *request == access.number => Some(outcome.is_none()),
        Observed::Stop => Some(false),
        _ => None,
    });
    answer == Some(true)
}

struct Object {
    trace: Trace,
    operations: Vec<Operation>,
    /// The values that were written to each cell.
    values: Vec<Numbering<Payload>>,
}

struct Operation {
    cell: usize,
    value: usize,
    after: Vec<usize>,
    found: Option<Vec<usize>>,
}

impl Object {
    fn new(cells: usize) -> Self {
        let trace = Trace::new("Histories", variables([("history", tuple([]))]));
        Object { trace, operations: Vec::new(), values: (0..cells).map(|_| Numbering::default()).collect() }
    }

    /// Adds an operation, unless the specification would take too long with it.
    fn call(&mut self, access: &Access) -> bool {
        let ended = self.operations.iter().zip(1..).filter(|(operation, _)| operation.found.is_some());
        let after: Vec<usize> = ended.map(|(_, place)| place).collect();
        let values = access.write.as_ref().map_or(0, |(cell, _)| self.values[*cell].len() + 1);
        if self.operations.len() == OPERATIONS_MAX
            || self.operations.len() - after.len() == CONCURRENT_MAX
            || (values + 1).pow(self.values.len() as u32) > ANSWERS_MAX
        {
            return false;
        }
        let (cell, value) = access.write.as_ref().map_or((0, 0), |(cell, new)| (cell + 1, self.values[*cell].of(new)));
        self.operations.push(Operation { cell, value, after, found: None });
        true
    }

    fn answer(&mut self, operation: usize, found: &[Option<Payload>]) {
        let found = found.iter().zip(&mut self.values).map(|(value, known)| value.as_ref().map_or(0, |v| known.of(v)));
        self.operations[operation].found = Some(found.collect());
    }

    fn finish(self, consistency: Consistency) -> Trace {
        let promise = match consistency {
            Consistency::Safe => "safe",
            Consistency::Regular => "regular",
            Consistency::Atomic => "atomic",
        };
        let operations = self.operations.len();
        self.trace
            .constant("N", number(operations))
            .constant("Writers", numbers(0..operations))
            .constant("Cells", number(self.values.len()))
            .constant("Values", number(self.values.iter().map(Numbering::len).max().unwrap_or_default()))
            .constant("Operations", number(operations))
            .constant("Promise", string(promise))
    }
}

impl Operation {
    /// Each operation has a process of its own: a node may have several, and goes on after one that a crash left open.
    fn value((operation, process): (&Operation, usize)) -> Value {
        record([
            ("process", number(process)),
            ("cell", number(operation.cell)),
            ("value", number(operation.value)),
            ("after", numbers(operation.after.iter().copied())),
            ("open", Value::Bool(operation.found.is_none())),
            ("found", tuple(operation.found.iter().flatten().map(|value| number(*value)))),
        ])
    }
}

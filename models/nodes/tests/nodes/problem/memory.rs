//! Registers and shared memory. The workload, and the oracle for each register, are those of `synod-problems`.

use super::{Checks, Workload, consult, converted, value};
use crate::clients::Clients;
use crate::cluster::NODES;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use synod::consistency::Object;
use synod::consistency::models::{Model, POSITIONS, Recorded, satisfies};
use synod::register;
use synod::runtime::replay::Observed::{Indication, Request};
use synod::stack::Keyed;
use synod_nodes::problem::{Cells, Consistency, SERVER};
use synod_nodes::{Payload, value};
use synod_problems::nodes::{self, Workload as _};
use synod_problems::register::{self as problem, NodeWorkload, Oracle};
use synod_replay::problem::Entry;
use synod_replay::problem::memory::{self, Access, Answer};

pub struct Accesses {
    pub cells: Cells,
    pub consistency: Consistency,
}

impl Accesses {
    fn workload(&self) -> impl nodes::Workload<register::Request<Payload>, register::Indication<Payload>> {
        match self.cells {
            Cells::OneWriter | Cells::Bits => NodeWorkload::single_writer(SERVER),
            _ => NodeWorkload::multi_writer(),
        }
    }
}

impl Workload for Accesses {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        let Some(request) = self.workload().offer(clients, node) else { return false };
        match (self.cells, request) {
            (Cells::Keyed, what) => {
                let key = value(clients.random.below(2) as u64);
                clients.request(node, Keyed { key, what });
            }
            (Cells::Bits, register::Request::Write { number, .. }) => {
                clients.request(node, register::Request::Write { number, value: number as u8 });
            }
            (Cells::Bits, read) => clients.request(node, register::Request::<u8>::Read { number: read.number() }),
            (_, request) => clients.request(node, request),
        }
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        self.workload().on_indication(clients, node, &response(&memory::answer(self.cells, NODES, indication)));
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(self.consistency, self.cells == Cells::Bits, &memory::history(self.cells, NODES, history))
    }
}

/// The sequential specification of an object with cells, which hold the numbers of payloads.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Memory(Vec<Option<u64>>);

impl Object for Memory {
    type Operation = Option<(usize, u64)>;
    type Answer = Vec<Option<u64>>;

    fn apply(&mut self, write: &Self::Operation) -> Self::Answer {
        let Some((cell, value)) = write else { return self.0.clone() };
        self.0[*cell] = Some(*value);
        Vec::new()
    }

    fn changes_nothing(write: &Self::Operation) -> bool {
        write.is_none()
    }

    fn could_answer<'a>(
        &self,
        _: &Self::Operation,
        found: &Self::Answer,
        others: impl Iterator<Item = &'a Self::Operation>,
    ) -> bool {
        let writes = Vec::from_iter(others.flatten().map(|(cell, value)| (*cell, Some(*value))));
        found
            .iter()
            .enumerate()
            .all(|(cell, value)| self.0.get(cell) == Some(value) || writes.contains(&(cell, *value)))
    }
}

/// If `mixes`, a read may return a value that was never written.
fn check(consistency: Consistency, mixes: bool, history: &[Entry<Access, Answer>]) -> Result<(), String> {
    let oracle = Oracle::new(match consistency {
        Consistency::Safe => problem::Consistency::Safe,
        Consistency::Regular => problem::Consistency::Regular,
        Consistency::Atomic if history.iter().any(is_scanned) => return check_scans(history),
        Consistency::Atomic => problem::Consistency::Atomic,
    });
    let oracle = if mixes { oracle.allowing_creation() } else { oracle };
    let key_of = |entry: &Entry<Access, Answer>| match &entry.event {
        Request(access) => Some((access.number, access.key.clone())),
        _ => None,
    };
    let keys: HashMap<_, _> = history.iter().filter_map(key_of).collect();
    BTreeSet::from_iter(keys.values()).into_iter().try_for_each(|key| {
        let is_concerned = |number| keys.get(&number).is_none_or(|own| own == key);
        let requests = |access: &Access| is_concerned(access.number).then(|| request(access));
        consult(oracle, &converted(history, requests, |answer| is_concerned(answer.0).then(|| response(answer))))
    })
}

fn request(&Access { number, ref write, .. }: &Access) -> register::Request<Payload> {
    match write {
        Some((_, value)) => register::Request::Write { number, value: value.clone() },
        None => register::Request::Read { number },
    }
}

/// Of a scan, the response has only the first cell.
fn response(&Answer(number, ref outcome): &Answer) -> register::Indication<Payload> {
    match outcome.as_ref().map(|found| found.first()) {
        None => register::Indication::Refused { number, reason: register::Refusal::Busy },
        Some(None) => register::Indication::Written { number },
        Some(Some(value)) => register::Indication::Value { number, value: value.clone() },
    }
}

fn is_scanned(entry: &Entry<Access, Answer>) -> bool {
    matches!(entry.event, Request(Access { cells: 2.., .. }))
}

fn check_scans(history: &[Entry<Access, Answer>]) -> Result<(), String> {
    if are_scans_atomic(history)? {
        return Ok(());
    }
    let ends = Vec::from_iter(0..history.len());
    let first = ends.partition_point(|end| are_scans_atomic(&history[..=*end]) != Ok(false));
    Err(super::violated("atomicity", &history[first]))
}

fn are_scans_atomic(history: &[Entry<Access, Answer>]) -> Result<bool, String> {
    let (mut open, mut written, mut observed) = (BTreeMap::new(), HashSet::new(), HashSet::new());
    let mut objects: BTreeMap<_, Vec<Recorded<Memory>>> = BTreeMap::new();
    for (now, entry) in (0..).zip(history) {
        match &entry.event {
            Request(Access { number, key, cells, write }) => {
                written.extend(write.iter().map(|(_, value)| value));
                let operation = write.as_ref().map(|(cell, value)| (*cell, value.number()));
                open.insert(
                    *number,
                    ((key, *cells), Recorded { client: *number, operation, called: now, answered: None }),
                );
            }
            Indication(Answer(number, outcome)) => {
                let Some((object, record)) = open.remove(number) else {
                    return Err(super::violated("no answer without a request", entry));
                };
                let Some(found) = outcome else { continue };
                require!(found.iter().flatten().all(|value| written.contains(value)), entry, "no creation");
                observed.extend(found.iter().filter_map(number_of));
                let answered = Some((now, found.iter().map(number_of).collect()));
                objects.entry(object).or_default().push(Recorded { answered, ..record });
            }
            _ => {}
        }
    }
    // A pending write that no scan has observed explains nothing.
    for (object, record) in open.into_values() {
        if record.operation.is_some_and(|(_, value)| observed.contains(&value)) {
            objects.entry(object).or_default().push(record);
        }
    }
    for ((_, cells), records) in objects {
        match satisfies(&Memory(vec![None; cells]), &records, Model::Linearizable, POSITIONS) {
            Ok(Some(true)) => {}
            Ok(Some(false)) => return Ok(false),
            other => return Err(format!("atomicity is undecided: {other:?}")),
        }
    }
    Ok(true)
}

fn number_of(value: &Option<Payload>) -> Option<u64> {
    value.as_ref().map(Payload::number)
}

type Event = (usize, synod::runtime::replay::Observed<Access, Answer>);

fn reject(consistency: Consistency, property: &str, events: &[Event]) {
    let checks = Checks {
        oracle: &|history| check(consistency, false, history),
        spec: Some(&|history| Ok(memory::map(consistency, history))),
    };
    checks.reject(property, events);
}

fn access(node: usize, number: u64, cells: usize, cell: Option<usize>) -> Event {
    (node, Request(Access { number, key: Payload::default(), cells, write: cell.map(|cell| (cell, value(number))) }))
}

fn find(node: usize, number: u64, found: &[Option<u64>]) -> Event {
    (node, Indication(Answer(number, Some(found.iter().map(|number| number.map(value)).collect()))))
}

pub fn rejects_registers() {
    let (write, read) = (|number| access(0, number, 1, Some(0)), |number| access(1, number, 1, None));
    let written = |number| find(0, number, &[]);
    reject(Consistency::Safe, "safeness", &[write(1), written(1), read(2), find(1, 2, &[None])]);
    reject(Consistency::Regular, "regularity", &[write(1), written(1), write(2), read(3), find(1, 3, &[None])]);
    reject(
        Consistency::Atomic,
        "atomicity",
        &[write(1), read(2), find(1, 2, &[Some(1)]), read(3), find(1, 3, &[None])],
    );
    reject(Consistency::Regular, "no creation", &[read(1), find(1, 1, &[Some(7)])]);
}

pub fn rejects_scans() {
    // Two scans that see concurrent writes in different orders.
    let calls = [access(0, 1, 2, Some(0)), access(1, 2, 2, Some(1)), access(2, 3, 2, None), access(3, 4, 2, None)];
    let answers = [find(2, 3, &[Some(1), None]), find(3, 4, &[None, Some(2)])];
    reject(Consistency::Atomic, "atomicity", &[&calls[..], &answers].concat());
}

//! Registers and shared memory.

use super::{Checks, Workload, value};
use crate::clients::Clients;
use crate::cluster::NODES;
use std::collections::{BTreeMap, HashMap, HashSet};
use synod::consistency::models::{Model, POSITIONS, Recorded, satisfies};
use synod::consistency::recorded::{self, Judgement, Outcome, Recorder};
use synod::consistency::{self, Call, Judge, Object, Operation, Regular, Safe, linearizable};
use synod::register;
use synod::runtime::replay::Observed::{Indication, Request, Stop};
use synod::stack::Keyed;
use synod_nodes::problem::{Cells, Consistency, SERVER};
use synod_nodes::{Payload, value};
use synod_replay::problem::Entry;
use synod_replay::problem::memory::{self, Access, Answer};

pub struct Accesses {
    pub cells: Cells,
    pub consistency: Consistency,
}

impl Workload for Accesses {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        if clients.open_at(node).is_some() {
            return false;
        }
        let number = clients.begin(node, [node]);
        let has_one_writer = matches!(self.cells, Cells::OneWriter | Cells::Bits);
        let writes = if has_one_writer { node == SERVER } else { clients.random.below(2) == 0 };
        let request = match writes {
            true => register::Request::Write { number, value: clients.payload(number) },
            false => register::Request::Read { number },
        };
        if self.cells == Cells::Keyed {
            let key = value(clients.random.below(2) as u64);
            clients.request(node, Keyed { key, what: request });
        } else if self.cells == Cells::Bits {
            let write = register::Request::Write { number, value: number as u8 };
            clients.request(node, if writes { write } else { register::Request::Read { number } });
        } else {
            clients.request(node, request);
        }
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        match memory::answer(self.cells, NODES, indication) {
            Answer(number, Some(_)) => clients.reach(number, node),
            Answer(number, None) => clients.refuse(number),
        }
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
    match consistency {
        Consistency::Safe => judged::<Safe<u64>>("safety", mixes, history),
        Consistency::Regular => judged::<Regular<u64>>("regularity", mixes, history),
        Consistency::Atomic if history.iter().any(is_scanned) => check_scans(history),
        Consistency::Atomic => check_registers(history),
    }
}

fn is_scanned(entry: &Entry<Access, Answer>) -> bool {
    matches!(entry.event, Request(Access { cells: 2.., .. }))
}

/// Unlike a [`Judge`], the checker of recorded histories stays fast when crashes have left many writes open.
fn check_registers(history: &[Entry<Access, Answer>]) -> Result<(), String> {
    let (mut recorder, mut tickets) = (Recorder::<_, _>::default(), HashMap::new());
    for entry in history {
        match &entry.event {
            Request(Access { number, key, write, .. }) => {
                let access = write.as_ref().map_or(recorded::Access::Read, |(_, value)| recorded::Access::Write(value));
                tickets.insert(*number, recorder.call(*number, key, access));
            }
            Indication(Answer(number, outcome)) => {
                let Some(ticket) = tickets.remove(number) else {
                    return Err(super::violated("no answer without a request", entry));
                };
                match outcome.as_ref().map(|found| found.first()) {
                    None => recorder.refuse(ticket),
                    Some(None) => recorder.answer(ticket, Outcome::Done { version: None }),
                    Some(Some(None)) => recorder.answer(ticket, Outcome::Nothing),
                    Some(Some(Some(value))) => recorder.answer(ticket, Outcome::Found { value, version: None }),
                }
            }
            _ => {}
        }
    }
    match linearizable(&recorder.records()) {
        Ok(Judgement::Linearizable) => Ok(()),
        other => Err(format!("atomicity is violated, or undecided: {other:?}")),
    }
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

fn judged<J>(property: &str, mixes: bool, history: &[Entry<Access, Answer>]) -> Result<(), String>
where
    J: Judge<Operation = Operation<u64>, Answer = consistency::Answer<u64>> + Default,
{
    let answer = |found: &[Option<Payload>]| {
        found.first().map_or(consistency::Answer::Written, |value| consistency::Answer::Value(number_of(value)))
    };
    let (mut judges, mut keys, mut written) = (BTreeMap::<_, J>::new(), HashMap::new(), HashSet::new());
    for entry @ Entry { node, event, .. } in history {
        let process = (*node).into();
        match event {
            Request(Access { number, key, write, .. }) => {
                keys.insert(*number, key);
                written.extend(write.iter().map(|(_, value)| value));
                let operation = write.as_ref().map_or(Operation::Read, |(_, value)| Operation::Write(value.number()));
                judges.entry(key).or_default().call(Call { process, number: *number }, operation);
            }
            Indication(Answer(number, outcome)) => {
                let is_written = outcome.iter().flatten().flatten().all(|value| written.contains(value));
                require!(is_written || mixes, entry, "no creation");
                let Some(judge) = keys.remove(number).and_then(|key| judges.get_mut(key)) else {
                    return Err(super::violated("no answer without a request", entry));
                };
                let call = Call { process, number: *number };
                match outcome {
                    Some(found) => judge.answer(call, answer(found)),
                    None => judge.refuse(call),
                }
                if !judge.is_satisfied() {
                    return Err(super::violated(property, entry));
                }
            }
            Stop => judges.values_mut().for_each(|judge| judge.crash(process)),
            _ => {}
        }
    }
    Ok(())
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
    reject(Consistency::Safe, "safety", &[write(1), written(1), read(2), find(1, 2, &[None])]);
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

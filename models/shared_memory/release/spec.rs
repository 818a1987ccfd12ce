//! The variables of the problem specification `tla/shared_memory/ReleaseConsistency.tla`.

use super::Effect;
use stateright::actor::Id;
use std::collections::BTreeSet;
use synod::shared_memory::release::{Address, Operation};
use synod_testkit::conformance::value::*;
use tla_eval::{State, Value};

/// Writes, each identified by its process and its position among that process's writes, from 1.
type Writes = BTreeSet<(Id, usize)>;

/// A history in the terms of the specification. Locks are numbered from 0, and the value 0 stands for an empty word.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct HappensBefore {
    holders: Vec<BTreeSet<Id>>,
    writes: Vec<Vec<(Address, usize, Writes)>>,
    seen: Vec<Writes>,
    passed: Vec<Writes>,
    read: Option<(Id, Address, usize)>,
}

impl HappensBefore {
    /// Creates an empty history.
    pub fn new(processes: usize, locks: usize) -> Self {
        HappensBefore {
            holders: vec![BTreeSet::new(); locks],
            writes: vec![Vec::new(); processes],
            seen: vec![Writes::new(); processes],
            passed: vec![Writes::new(); locks],
            read: None,
        }
    }

    /// Records an operation, whether or not it is legal.
    pub fn record(&mut self, Effect { process, operation, read }: &Effect<usize>) {
        let (seen, writes) = (&mut self.seen[usize::from(*process)], &mut self.writes[usize::from(*process)]);
        self.read = None;
        match *operation {
            Operation::Acquire(lock) => {
                self.holders[lock as usize].insert(*process);
                seen.extend(&self.passed[lock as usize]);
            }
            Operation::Release(lock) => {
                self.holders[lock as usize].remove(process);
                self.passed[lock as usize] = seen.clone();
            }
            Operation::Read(address) => self.read = Some((*process, address, read.unwrap_or(0))),
            Operation::Write(address, value) => {
                writes.push((address, value, seen.clone()));
                seen.insert((*process, writes.len()));
            }
        }
    }

    /// Returns the variables of the specification.
    pub fn variables(&self) -> State {
        let ids = |writes: &Writes| set(writes.iter().map(|(id, place)| tuple([process(*id), number(*place)])));
        let write = |(address, value, after): &(Address, usize, Writes)| -> Value {
            record([("address", number(*address)), ("value", number(*value)), ("after", ids(after))])
        };
        let read = self.read.map(|(id, address, value)| [process(id), number(address), number(value)]);
        variables([
            ("holders", by_process(self.holders.iter().map(|ids| set(ids.iter().copied().map(process))))),
            ("writes", by_process(self.writes.iter().map(|writes| tuple(writes.iter().map(write))))),
            ("seen", by_process(self.seen.iter().map(ids))),
            ("passed", by_process(self.passed.iter().map(ids))),
            ("read", tuple(read.into_iter().flatten())),
        ])
    }
}

//! Simulates clients of an atomic store, whose records are linearizable.

use super::{Access, Expected, Outcome, Random, Record, Recorder, Ticket};

/// The clients of a simulation.
#[derive(Clone, Copy, Debug)]
pub struct Clients {
    /// The number of clients, each with one operation at a time.
    pub clients: usize,
    /// The number of keys.
    pub keys: usize,
    /// The number of operations of all clients.
    pub operations: usize,
    /// The number of different values that are written; `None` if each value is written once.
    pub values: Option<u8>,
    /// The number of operations in a thousand that end in a time-out.
    pub lost: usize,
    /// The average number of steps after which a lost operation arrives.
    pub delay: usize,
    /// Whether there are deletions.
    pub deletes: bool,
    /// Whether there are compare-and-sets.
    pub compares: bool,
    /// Whether versions are recorded.
    pub versions: bool,
}

type Client = Option<(u64, Ticket, Access<u64>, Option<Outcome<u64>>)>;

/// The store and its clients.
struct Simulator {
    clients: Clients,
    random: Random,
    recorder: Recorder<u64, u64>,
    store: Vec<Option<(u64, u64)>>,
    /// The last version, and the last value if each is written once.
    last: u64,
    /// The operations that timed out in transit, and may still arrive at any time.
    adrift: Vec<(u64, Access<u64>)>,
}

/// Returns the records of the clients, which depend on the seed.
pub fn simulate(clients: Clients, seed: u64) -> Vec<Record<u64, u64>> {
    let (random, recorder) = (Random::new(seed), Recorder::default());
    let store = vec![None; clients.keys];
    let mut simulator = Simulator { clients, random, recorder, store, last: 1000, adrift: Vec::new() };
    let (mut open, mut called): (Vec<Client>, usize) = ((0..clients.clients).map(|_| None).collect(), 0);
    while called < clients.operations || open.iter().any(Option::is_some) {
        let client = simulator.random.below(clients.clients);
        open[client] = match open[client].take() {
            None if called == clients.operations => None,
            None => {
                called += 1;
                Some(simulator.call(client as u64))
            }
            Some(operation) => simulator.go_on(operation),
        };
        if !simulator.adrift.is_empty() && simulator.random.below(clients.delay) == 0 {
            let place = simulator.random.below(simulator.adrift.len());
            let (key, access) = simulator.adrift.swap_remove(place);
            simulator.apply(key, &access);
        }
    }
    simulator.recorder.records()
}

impl Simulator {
    fn call(&mut self, client: u64) -> (u64, Ticket, Access<u64>, Option<Outcome<u64>>) {
        let key = self.random.below(self.clients.keys) as u64;
        let access = match self.random.below(10) {
            0 if self.clients.deletes => Access::Delete,
            1 | 2 if self.clients.compares => {
                let expected = match self.store[key as usize] {
                    None => Expected::Nothing,
                    Some((_, version)) if self.clients.versions => Expected::Version(version),
                    Some((value, _)) => Expected::Value(value),
                };
                Access::CompareAndSet { expected, new: self.value() }
            }
            0..5 => Access::Write(self.value()),
            _ => Access::Read,
        };
        (key, self.recorder.call(client, key, access.clone()), access, None)
    }

    fn value(&mut self) -> u64 {
        self.last += 1;
        self.clients.values.map_or(self.last, |values| self.random.below(values.into()) as u64)
    }

    /// Advances an operation by one step: it is lost, takes effect, or gets its response.
    fn go_on(&mut self, (key, ticket, access, outcome): (u64, Ticket, Access<u64>, Option<Outcome<u64>>)) -> Client {
        let is_lost = self.random.below(2000) < self.clients.lost;
        match outcome {
            None if is_lost => self.adrift.push((key, access)),
            _ if is_lost => {}
            Some(outcome) => self.recorder.answer(ticket, outcome),
            None => {
                let outcome = self.apply(key, &access);
                return Some((key, ticket, access, Some(outcome)));
            }
        }
        None
    }

    fn apply(&mut self, key: u64, access: &Access<u64>) -> Outcome<u64> {
        let versions = self.clients.versions;
        self.last += 1;
        let (cell, version) = (&mut self.store[key as usize], self.last);
        let holds = |expected: &Expected<u64>| match expected {
            Expected::Nothing => cell.is_none(),
            Expected::Value(value) => cell.is_some_and(|(held, _)| held == *value),
            Expected::Version(version) => cell.is_some_and(|(_, held)| held == *version),
        };
        match access {
            Access::Read => match *cell {
                None => Outcome::Nothing,
                Some((value, version)) => Outcome::Found { value, version: versions.then_some(version) },
            },
            Access::Delete => {
                *cell = None;
                Outcome::Done { version: None }
            }
            Access::CompareAndSet { expected, .. } if !holds(expected) => Outcome::Mismatch,
            Access::Write(value) | Access::CompareAndSet { new: value, .. } => {
                *cell = Some((*value, version));
                Outcome::Done { version: versions.then_some(version) }
            }
        }
    }
}

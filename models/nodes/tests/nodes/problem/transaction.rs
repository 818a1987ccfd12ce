//! Transactions.
//!
//! A transaction writes its own number, and only to keys whose value it expects. So a history shows the order of the
//! versions of each key, and is strictly serializable if its graph of dependencies has no cycle.

use super::{Checks, Workload, value};
use crate::clients::Clients;
use std::collections::{BTreeMap, HashMap};
use std::time::Duration;
use synod::runtime::replay::Observed::{Indication, Request};
use synod::stack::Either;
use synod::time::clock::Reading;
use synod::transaction::{Abort, Expectation, Transaction, Values};
use synod_nodes::{Payload, value};
use synod_replay::problem::Entry;
use synod_replay::problem::transaction::{self, Ended, Submit};

pub struct Transactions {
    clocked: bool,
    /// The values that were last read or written.
    latest: Values<Payload, Payload>,
    writes: HashMap<u64, Values<Payload, Payload>>,
}

impl Transactions {
    pub fn new(clocked: bool) -> Self {
        Transactions { clocked, latest: Values::new(), writes: HashMap::new() }
    }

    fn read_clock(&self, clients: &mut Clients, node: usize) {
        const ERROR: Duration = Duration::from_millis(2);
        let earliest = clients.now();
        clients.request(node, Either::<Submit, _>::Second(Reading { earliest, latest: earliest + 2 * ERROR }));
    }
}

impl Workload for Transactions {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        let number = clients.begin(node, [node]);
        let keys = 2 * clients.in_flight;
        let mut keys = [(); 2].map(|()| value(clients.random.below(keys) as u64)).to_vec();
        let written = clients.random.below(3);
        if self.clocked && written > 0 {
            keys.truncate(1);
        }
        let mut transaction = Transaction::default();
        for (place, key) in keys.into_iter().enumerate() {
            let latest = self.latest.get(&key).cloned().flatten();
            transaction = match written {
                0 => transaction.read(key),
                _ if place < written => {
                    transaction.expect(key.clone(), latest).write(key, Some(clients.payload(number)))
                }
                _ => transaction.expect(key, latest),
            };
        }
        self.writes.insert(number, transaction.writes.clone());
        if self.clocked {
            self.read_clock(clients, node);
            clients.request(node, Either::<_, Reading>::First(Submit { number, transaction }));
        } else {
            clients.request(node, Submit { number, transaction });
        }
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        let Some(Ended { number, outcome }) = transaction::ended(self.clocked, indication) else { return };
        let writes = self.writes.remove(number).unwrap_or_default();
        match outcome {
            Ok(found) => {
                self.latest.extend(found.clone().into_iter().chain(writes));
                clients.reach(*number, node);
            }
            Err(_) => clients.refuse(*number),
        }
    }

    fn on_tick(&mut self, clients: &mut Clients) {
        if self.clocked {
            clients.up().into_iter().for_each(|node| self.read_clock(clients, node));
        }
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&transaction::history(self.clocked, history))
    }
}

/// A graph whose vertices are the indices of events: a request stands for its transaction, an answer for its moment.
#[derive(Default)]
struct Graph(Vec<Vec<usize>>);

impl Graph {
    fn add(&mut self, from: usize, to: usize) {
        if from != to {
            self.0[from].push(to);
        }
    }

    /// Returns a vertex that is on a cycle or after one.
    fn cyclic(&self) -> Option<usize> {
        let mut incoming = vec![0; self.0.len()];
        self.0.iter().flatten().for_each(|to| incoming[*to] += 1);
        let mut free: Vec<_> = (0..incoming.len()).filter(|vertex| incoming[*vertex] == 0).collect();
        while let Some(from) = free.pop() {
            for &to in &self.0[from] {
                incoming[to] -= 1;
                free.extend((incoming[to] == 0).then_some(to));
            }
        }
        incoming.iter().position(|edges| *edges > 0)
    }
}

pub fn check(history: &[Entry<Submit, Ended>]) -> Result<(), String> {
    let mut graph = Graph(vec![Vec::new(); history.len()]);
    let (mut submitted, mut outcomes, mut moment) = (HashMap::new(), BTreeMap::new(), None);
    for (index, entry) in history.iter().enumerate() {
        moment.inspect(|moment| graph.add(*moment, index));
        match &entry.event {
            Request(Submit { number, transaction }) => _ = submitted.insert(*number, (index, transaction)),
            Indication(Ended { number, outcome }) => {
                let is_first = outcomes.insert(*number, outcome).is_none();
                require!(is_first && submitted.contains_key(number), entry, "one answer to each request");
                graph.add(submitted[number].0, index);
                moment = Some(index);
            }
            _ => {}
        }
    }
    // A transaction without an answer has committed if another has read what it wrote.
    let mut committed: Vec<_> =
        outcomes.iter().filter(|(_, outcome)| outcome.is_ok()).map(|(number, _)| *number).collect();
    let (mut reads, mut successors, mut unanswered) = (Vec::new(), HashMap::new(), Vec::new());
    while let Some(number) = committed.pop() {
        let (index, transaction) = submitted[&number];
        let entry = &history[index];
        for (key, expectation) in &transaction.reads {
            let found = outcomes.get(&number).and_then(|outcome| outcome.as_ref().ok()).map(|found| found.get(key));
            let version = match (expectation, found) {
                (Expectation::Any, None) => continue,
                (Expectation::Any, Some(Some(found))) | (Expectation::Is(found), None) => found,
                (Expectation::Is(expected), Some(Some(found))) if expected == found => found,
                _ => return Err(super::violated("reads find what they expect", entry)),
            };
            let writer = version.as_ref().map(Payload::number);
            if let Some(writer) = writer {
                let has_written =
                    submitted.get(&writer).is_some_and(|(_, other)| other.writes.get(key) == Some(version));
                let has_aborted = outcomes.get(&writer).is_some_and(|outcome| outcome.is_err());
                require!(has_written && !has_aborted, entry, "no dirty read");
                graph.add(submitted[&writer].0, index);
                if !outcomes.contains_key(&writer) && !unanswered.contains(&writer) {
                    unanswered.push(writer);
                    committed.push(writer);
                }
            }
            reads.push((index, (key, writer)));
            if transaction.writes.contains_key(key) {
                require!(successors.insert((key, writer), index).is_none(), entry, "no lost update");
            }
        }
    }
    for (reader, version) in reads {
        successors.get(&version).inspect(|successor| graph.add(reader, **successor));
    }
    graph.cyclic().map_or(Ok(()), |index| Err(super::violated("strict serializability", &history[index])))
}

pub fn rejects() {
    let checks = Checks { oracle: &check, spec: Some(&|history| Ok(transaction::map(history))) };
    let submit = |number, reads: &[u64], writes: &[u64]| {
        let expectation = || if writes.is_empty() { Expectation::Any } else { Expectation::Is(None) };
        let reads = reads.iter().map(|key| (value(*key), expectation())).collect();
        let writes = writes.iter().map(|key| (value(*key), Some(value(number)))).collect();
        (0, Request(Submit { number, transaction: Transaction { reads, writes } }))
    };
    let commit = |number, keys: &[u64], found: Option<u64>| {
        let outcome = Ok(keys.iter().map(|key| (value(*key), found.map(value))).collect());
        (0, Indication(Ended { number, outcome }))
    };
    let abort = |number| (0, Indication(Ended { number, outcome: Err(Abort::Conflict) }));
    let (x, y, both) = (&[0], &[1], &[0, 1]);
    checks.reject("no lost update", &[submit(1, x, x), submit(2, x, x), commit(1, x, None), commit(2, x, None)]);
    checks.reject("no dirty read", &[submit(1, x, x), abort(1), submit(2, x, &[]), commit(2, x, Some(1))]);
    let stale_read = [submit(1, x, x), commit(1, x, None), submit(2, x, &[]), commit(2, x, None)];
    checks.reject("strict serializability", &stale_read);
    let write_skew = [submit(1, both, x), submit(2, both, y), commit(1, both, None), commit(2, both, None)];
    checks.reject("strict serializability", &write_skew);
}

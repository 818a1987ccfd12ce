//! Stores with siblings.

use super::{Checks, Workload, value};
use crate::clients::Clients;
use std::collections::{BTreeSet, HashMap, HashSet};
use synod::replication::dynamo::Context;
use synod::runtime::replay::Observed;
use synod_nodes::{Payload, value};
use synod_replay::problem::siblings::{self, Action, Indication, Request};
use synod_replay::problem::{Entry, typed};

/// The numbers of audits begin here, above those of operations.
const AUDITS: u64 = 1 << 40;

/// Each operation reads a key, and then replaces or deletes what it has read. Between operations, audits read the keys
/// until each shows all its acknowledged values that no client has replaced.
#[derive(Default)]
pub struct Updates {
    fresh: bool,
    /// The key of each open operation or audit.
    keys: HashMap<u64, u64>,
    puts: HashSet<u64>,
    acknowledged: HashMap<u64, BTreeSet<u64>>,
    replaced: HashSet<u64>,
    unaudited: BTreeSet<u64>,
    audits: u64,
    open_audits: HashSet<u64>,
}

impl Updates {
    pub fn new(fresh: bool) -> Self {
        Updates { fresh, ..Updates::default() }
    }

    fn audit(&mut self, key: u64, values: &[Payload]) {
        let expected = self.acknowledged.entry(key).or_default();
        expected.retain(|put| !self.replaced.contains(put));
        if expected.iter().all(|put| values.iter().any(|value| value.number() == *put)) {
            self.unaudited.remove(&key);
        }
    }
}

impl Workload for Updates {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        let keys = clients.in_flight;
        let (number, key) = (clients.begin(node, [node]), clients.random.below(keys) as u64);
        self.keys.insert(number, key);
        clients.request(node, Request::Get { number, key: value(key) });
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        let indication = indication.get::<Indication>();
        let number = indication.number();
        let key = self.keys[&number];
        self.open_audits.remove(&number);
        match indication {
            Indication::Values(_, values, _) if number >= AUDITS => self.audit(key, values),
            Indication::Values(_, values, context) => {
                self.replaced.extend(values.iter().map(Payload::number));
                let (key, context) = (value(key), context.clone());
                if clients.random.below(5) == 0 {
                    return clients.request(node, Request::Delete { number, key, context });
                }
                self.puts.insert(number);
                clients.request(node, Request::Put { number, key, value: clients.payload(number), context });
            }
            Indication::Done(_) => {
                self.acknowledged.entry(key).or_default().extend(self.puts.take(&number));
                self.unaudited.insert(key);
                clients.reach(number, node);
            }
            _ => clients.refuse(number),
        }
    }

    fn on_tick(&mut self, clients: &mut Clients) {
        let Some(&node) = clients.up().first().filter(|_| clients.open.is_empty() && self.open_audits.is_empty())
        else {
            return;
        };
        for &key in &self.unaudited {
            self.audits += 1;
            let number = AUDITS + self.audits;
            self.keys.insert(number, key);
            self.open_audits.insert(number);
            clients.request(node, Request::Get { number, key: value(key) });
        }
    }

    fn on_stop(&mut self, _clients: &mut Clients, _node: usize) {
        self.open_audits.clear();
        self.unaudited.extend(self.acknowledged.keys());
    }

    fn lag(&self, _clients: &Clients) -> Option<String> {
        self.unaudited.first().map(|key| format!("no read of key {key} has shown all its acknowledged values"))
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(self.fresh, &typed(history))
    }
}

fn check(fresh: bool, history: &[Entry<Request, Indication>]) -> Result<(), String> {
    let (actions, key_of) = siblings::actions(history);
    let (mut written, mut replaced) = (HashSet::new(), HashSet::new());
    let (mut acknowledged, mut due) = (HashMap::<usize, Vec<usize>>::new(), HashMap::new());
    for (entry, action) in actions {
        match action {
            Action::Write(value, context) => {
                written.extend(value);
                replaced.extend(context);
            }
            Action::Acknowledge(value) => acknowledged.entry(key_of[value - 1]).or_default().push(value),
            Action::Read(key) => {
                let values = acknowledged.entry(key).or_default();
                values.retain(|value| !replaced.contains(value));
                due.insert(entry.at, values.clone());
            }
            Action::Return(read, values) => {
                require!(values.iter().all(|value| written.contains(value)), entry, "no creation");
                let is_seen = |value| values.contains(value) || replaced.contains(value);
                require!(!fresh || due[&read].iter().all(is_seen), entry, "fresh reads");
            }
        }
    }
    Ok(())
}

pub fn rejects() {
    let checks =
        Checks { oracle: &|history| check(true, history), spec: Some(&|history| Ok(siblings::map(true, history))) };
    let put = Request::Put { number: 1, key: value(0), value: value(1), context: Context::default() };
    let read = |key, values| {
        [
            (0, Observed::Request(put.clone())),
            (0, Observed::Indication(Indication::Done(1))),
            (1, Observed::Request(Request::Get { number: 2, key: value(key) })),
            (1, Observed::Indication(Indication::Values(2, values, Context::default()))),
        ]
    };
    checks.reject("no creation", &read(7, vec![value(1)]));
    checks.reject("fresh reads", &read(0, Vec::new()));
}

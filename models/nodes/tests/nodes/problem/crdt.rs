//! Replicated data.

use super::{Checks, Workload, value};
use crate::clients::Clients;
use crate::cluster::NODES;
use std::collections::{HashMap, HashSet};
use std::hash::{BuildHasher, RandomState};
use synod::crdt::{Put, Request::Edit, Splice, or_set};
use synod::runtime::replay::Observed::{Indication, Request, Restart};
use synod::time::vector::VectorClock;
use synod_nodes::problem::Crdt;
use synod_nodes::value;
use synod_replay::problem::Entry;
use synod_replay::problem::crdt::{self, Change, Content, Told};

/// What each node adds to a counter.
const AMOUNTS: [i64; NODES] = [1, -1_000, 1_000_000, -7, 31];

pub struct Edits {
    crdt: Crdt,
    versions: [VectorClock; NODES],
    lengths: [usize; NODES],
    acknowledged: [u64; NODES],
}

impl Edits {
    pub fn new(crdt: Crdt) -> Self {
        Edits { crdt, versions: Default::default(), lengths: [0; NODES], acknowledged: [0; NODES] }
    }

    /// Inserts a character that no recent edit has, and deletes as much once the text has some length.
    fn splice(&self, clients: &mut Clients, node: usize, number: u64) -> Splice {
        let character = char::from_u32(0x4e00 + (number % 20_000) as u32).expect("an ideograph");
        // Operational transformation compares each character of an edit with each of every concurrent one.
        let count = if self.crdt == Crdt::Transformed { clients.bytes / 4_000 } else { clients.bytes / 16 }.max(1);
        let length = self.lengths[node];
        let delete = if length > 4 * count { count + clients.random.below(2) } else { 0 };
        let insert = character.to_string().repeat(count);
        Splice { index: clients.random.below((length - delete) / 2 + 1), delete, insert }
    }
}

impl Workload for Edits {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        let number = clients.begin(node, [node]);
        if matches!(self.crdt, Crdt::Text | Crdt::Transformed) {
            let edit = self.splice(clients, node, number);
            clients.request(node, Edit { number, edit });
        } else if self.crdt == Crdt::Counter {
            clients.request(node, Edit { number, edit: AMOUNTS[node] });
        } else if self.crdt == Crdt::OrSet {
            let elements = (4 * clients.in_flight).min(200);
            let element = clients.random.below(elements) as u64;
            let edit = if clients.random.below(3) > 0 { or_set::Edit::Add } else { or_set::Edit::Remove };
            let edit = edit(clients.payload(element));
            clients.request(node, Edit { number, edit });
        } else {
            // In a long run, enough keys that the map exceeds the transport's frames.
            let keys = clients.in_flight.min(100);
            let key = value(clients.random.below(keys) as u64);
            let value = (clients.random.below(5) > 0).then(|| clients.payload(number));
            clients.request(node, Edit { number, edit: Put { key, value } });
        }
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        match crdt::told(self.crdt, indication) {
            Some(Told::Changed(version, changes)) => {
                self.versions[node] = version;
                for change in changes {
                    if let Change::Splice(Splice { delete, insert, .. }) = change {
                        self.lengths[node] = (self.lengths[node] + insert.chars().count()).saturating_sub(delete);
                    }
                }
            }
            Some(Told::Edited(number)) => {
                self.acknowledged[node] += 1;
                clients.reach(number, node);
            }
            Some(Told::Refused(number)) => clients.refuse(number),
            None => {}
        }
    }

    fn on_restart(&mut self, _clients: &mut Clients, node: usize) {
        (self.versions[node], self.lengths[node]) = Default::default();
    }

    fn lag(&self, clients: &Clients) -> Option<String> {
        let up = clients.up();
        let lags = |node: &&usize| {
            let own = &self.versions[**node];
            *own != self.versions[up[0]]
                || up.iter().any(|author| own.get((*author).into()) < self.acknowledged[*author])
        };
        up.iter()
            .find(lags)
            .map(|_| format!("after {:?} edits the versions are {:?}", self.acknowledged, self.versions))
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&crdt::history(self.crdt, history))
    }
}

/// Replicas are compared after at most this many changes, evenly spread, and at the end.
const COMPARED: usize = 1_000;

fn check(history: &[Entry<Change, Told>]) -> Result<(), String> {
    let mut copies: [(VectorClock, Content); NODES] = Default::default();
    let (mut written, mut acknowledged) = (HashSet::new(), [0; NODES]);
    let (hasher, mut digests) = (RandomState::new(), HashMap::new());
    let stride = 1 + history.len() as u64 / COMPARED as u64;
    for entry @ Entry { node, event, .. } in history {
        let (version, content) = &mut copies[*node];
        match event {
            Request(Change::Set(key, values)) => written.extend(values.iter().map(|value| (key, value))),
            Indication(Told::Changed(next, changes)) => {
                require!(version.at_most(next), entry, "monotonic versions");
                for change in changes {
                    if let Change::Set(key, values) = change {
                        require!(values.iter().all(|value| written.contains(&(key, value))), entry, "no creation");
                    }
                    if let (Change::Count(_), Some(Change::Count(last))) = (change, changes.last()) {
                        let sum: i64 = next.iter().zip(AMOUNTS).map(|((_, edits), amount)| edits as i64 * amount).sum();
                        require!(*last == sum.into(), entry, "a counter is the sum of its edits");
                    }
                    require!(content.apply(change), entry, "changes fit the copy");
                }
                version.clone_from(next);
                if version.events().is_multiple_of(stride) {
                    let digest = hasher.hash_one(&*content);
                    require!(*digests.entry(next).or_insert(digest) == digest, entry, "convergence");
                }
            }
            Indication(Told::Edited(_)) => {
                acknowledged[*node] += 1;
                require!(
                    version.get((*node).into()) >= acknowledged[*node],
                    entry,
                    "an edit takes effect at its author"
                );
            }
            Restart => copies[*node] = Default::default(),
            _ => {}
        }
    }
    let differs = |(version, content): &(_, _)| copies.iter().any(|other| other.0 == *version && other.1 != *content);
    match copies.iter().position(differs) {
        Some(node) => Err(format!("convergence is violated by the last copy of node {node}")),
        None => Ok(()),
    }
}

pub fn rejects() {
    let checks = Checks { oracle: &check, spec: Some(&|history| Ok(crdt::map(NODES, Crdt::LastWriter, history))) };
    let set = |number| Change::Set(value(0), vec![value(number)]);
    let changed = |node, authors: &[usize], changes| {
        let mut version = VectorClock::default();
        authors.iter().for_each(|author| version.tick((*author).into()));
        (node, Indication(Told::Changed(version, changes)))
    };
    let first = [(0, Request(set(1))), changed(0, &[0], vec![set(1)])];
    checks.reject("no creation", &[&first[..], &[changed(1, &[0], vec![set(7)])]].concat());
    let second = [(1, Request(set(2))), changed(1, &[1], vec![set(2)])];
    let each_keeps_its_own = [changed(0, &[0, 1], Vec::new()), changed(1, &[0, 1], Vec::new())];
    checks.reject("convergence", &[first, second, each_keeps_its_own].concat());
    checks
        .oracle()
        .reject("an edit takes effect at its author", &[(0, Request(set(1))), (0, Indication(Told::Edited(1)))]);
}

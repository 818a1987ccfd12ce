//! Consensus.

use super::{Checks, Workload, value};
use crate::clients::Clients;
use crate::cluster::NODES;
use std::time::{Duration, Instant};
use synod::consensus::{Decide, Propose};
use synod::runtime::replay::Observed::{Indication, Request};
use synod_nodes::{Payload, value};
use synod_replay::problem::{Entry, consensus};

pub struct Proposals {
    binary: bool,
    retried: bool,
    decided: [bool; NODES],
    /// The time of the last proposal at any node, and the number of proposals.
    proposed: (Instant, u32),
}

impl Proposals {
    pub fn new(binary: bool, retried: bool) -> Self {
        Proposals { binary, retried, decided: [false; NODES], proposed: (Instant::now(), 0) }
    }

    fn propose(&mut self, clients: &mut Clients, node: usize, operation: u64) {
        self.proposed = (Instant::now(), self.proposed.1 + 1);
        match self.binary {
            true => clients.request(node, Propose(node.is_multiple_of(2))),
            false => clients.request(node, Propose(clients.payload(operation))),
        }
    }
}

impl Workload for Proposals {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        if self.decided[node] || clients.open_at(node).is_some() {
            return false;
        }
        let operation = clients.begin(node, [node]);
        self.propose(clients, node, operation);
        true
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, _: &value::Indication) {
        self.decided[node] = true;
        if let Some(operation) = clients.open_at(node) {
            clients.reach(operation, node);
        }
    }

    /// One node at a time proposes again, and each ballot gets more time than the one before.
    fn on_tick(&mut self, clients: &mut Clients) {
        let (last, proposals) = self.proposed;
        let node = clients.random.below(NODES);
        if let Some(operation) = clients.open_at(node)
            && self.retried
            && last.elapsed() > proposals * Duration::from_millis(20)
        {
            self.propose(clients, node, operation);
        }
    }

    fn on_restart(&mut self, _clients: &mut Clients, node: usize) {
        self.decided[node] = false;
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&consensus::history(self.binary, history))
    }
}

fn check(history: &[Entry<Propose<Payload>, Decide<Payload>>]) -> Result<(), String> {
    let (mut proposed, mut chosen, mut decided) = (Vec::new(), None, [false; NODES]);
    for entry @ Entry { node, event, .. } in history {
        match event {
            Request(Propose(value)) => proposed.push(value),
            Indication(Decide(value)) => {
                require!(proposed.contains(&value), entry, "validity");
                require!(*chosen.get_or_insert(value) == value, entry, "agreement");
                require!(!std::mem::replace(&mut decided[*node], true), entry, "integrity");
            }
            _ => decided[*node] = false,
        }
    }
    Ok(())
}

pub fn rejects() {
    let checks = Checks { oracle: &check, spec: Some(&|history| consensus::map(NODES, history)) };
    let propose = |node, number| (node, Request(Propose(value(number))));
    let decide = |node, number| (node, Indication(Decide(value(number))));
    checks.reject("validity", &[propose(0, 1), decide(1, 2)]);
    checks.reject("agreement", &[propose(0, 1), propose(1, 2), decide(0, 1), decide(1, 2)]);
    checks.reject("integrity", &[propose(0, 1), decide(1, 1), decide(1, 1)]);
}

//! The workload of consensus on nodes.

use crate::nodes::{Clients, Numbered, Workload};
use std::collections::BTreeSet;
use std::time::Duration;
use synod::consensus::{Decide, Propose};

/// A workload in which each node that has not decided proposes a value of its own. An operation completes when its node
/// decides. A node that restarts must decide again.
#[derive(Debug, Default)]
pub struct NodeWorkload {
    retries: bool,
    decided: BTreeSet<usize>,
    proposals: u32,
    last_proposal: Option<Duration>,
}

impl NodeWorkload {
    /// Creates a workload in which each node proposes once.
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates a workload for algorithms like single-decree Paxos, whose application must propose again until a value
    /// is decided. One node retries at a time, and each attempt gets more time than the one before.
    pub fn retrying() -> Self {
        NodeWorkload { retries: true, ..Self::default() }
    }

    fn propose<V: Numbered>(&mut self, clients: &Clients, operation: u64) -> Propose<V> {
        (self.proposals, self.last_proposal) = (self.proposals + 1, Some(clients.now()));
        Propose(clients.value(operation))
    }
}

impl<V: Numbered> Workload<Propose<V>, Decide<V>> for NodeWorkload {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> Option<Propose<V>> {
        if self.decided.contains(&node) || clients.open_at(node).is_some() {
            return None;
        }
        let operation = clients.begin(node, [node]);
        Some(self.propose(clients, operation))
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, _: &Decide<V>) -> Option<Propose<V>> {
        self.decided.insert(node);
        clients.reach(clients.open_at(node)?, node);
        None
    }

    fn on_tick(&mut self, clients: &mut Clients) -> Option<(usize, Propose<V>)> {
        let node = clients.random.below(clients.status.len());
        let is_due = self.retries && clients.now() > self.last_proposal? + self.proposals * Duration::from_millis(20);
        let operation = clients.open_at(node).filter(|_| is_due)?;
        Some((node, self.propose(clients, operation)))
    }

    fn on_restart(&mut self, node: usize) {
        self.decided.remove(&node);
    }
}

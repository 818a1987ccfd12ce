//! The workload of broadcast on nodes.

use crate::nodes::{Clients, Numbered, Workload};
use std::collections::{BTreeMap, HashSet};
use synod::broadcast::{Broadcast, Deliver};

/// The processes that must eventually deliver a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Reliability {
    /// The sender, and probably others, as in gossip.
    Probabilistic,
    /// All correct processes, if the sender is correct (validity).
    BestEffort,
    /// Also all correct processes, if a correct process delivers it (agreement).
    Reliable,
    /// Also all correct processes, if any process delivers it (uniform agreement).
    Uniform,
}

/// A workload in which the nodes take turns to broadcast. An operation completes when all running nodes have delivered
/// its message. A node that restarts must deliver all messages again, unless the broadcast is only best-effort.
#[derive(Debug)]
pub struct NodeWorkload {
    reliability: Reliability,
    /// The messages that the last incarnation of each node has delivered.
    delivered: BTreeMap<usize, HashSet<u64>>,
}

impl NodeWorkload {
    /// Creates the workload for a broadcast with this guarantee.
    pub fn new(reliability: Reliability) -> Self {
        NodeWorkload { reliability, delivered: BTreeMap::new() }
    }
}

impl<V: Numbered> Workload<Broadcast<V>, Deliver<V>> for NodeWorkload {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> Option<Broadcast<V>> {
        let awaited = if self.reliability == Reliability::Probabilistic { vec![node] } else { clients.up() };
        let number = clients.begin(node, awaited);
        Some(Broadcast(clients.value(number)))
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, delivery: &Deliver<V>) -> Option<Broadcast<V>> {
        self.delivered.entry(node).or_default().insert(delivery.payload.number());
        clients.reach(delivery.payload.number(), node);
        None
    }

    fn on_restart(&mut self, node: usize) {
        self.delivered.remove(&node);
    }

    fn lag(&self, clients: &Clients) -> Option<String> {
        let sources = match self.reliability {
            Reliability::Probabilistic => {
                // Each sender has delivered its own, so more deliveries than operations show that gossip spreads.
                let deliveries: usize = self.delivered.values().map(HashSet::len).sum();
                return (deliveries <= clients.completed).then(|| "no message has spread".to_string());
            }
            Reliability::BestEffort => return None,
            Reliability::Reliable => clients.up(),
            Reliability::Uniform => (0..clients.status.len()).collect(),
        };
        let none = HashSet::new();
        let by = |node: &usize| self.delivered.get(node).unwrap_or(&none);
        let most = sources.iter().map(|source| by(source).len()).max()?.max(clients.completed);
        let lacks = |node: &usize| by(node).len() < most || sources.iter().any(|other| !by(other).is_subset(by(node)));
        let node = clients.up().into_iter().min_by_key(|node| by(node).len()).filter(lacks)?;
        Some(format!("node {node} has delivered {} messages of {most}", by(&node).len()))
    }
}

//! The workload of registers on nodes.

use crate::nodes::{Clients, Numbered, Workload};
use synod::register::{Indication, Request};

/// A workload in which each node has at most one pending read or write. Every write has a value of its own.
#[derive(Clone, Copy, Debug)]
pub struct NodeWorkload {
    writer: Option<usize>,
}

impl NodeWorkload {
    /// Creates a workload in which every node reads and writes at random.
    pub fn multi_writer() -> Self {
        NodeWorkload { writer: None }
    }

    /// Creates a workload in which node `writer` writes, and the others read.
    pub fn single_writer(writer: usize) -> Self {
        NodeWorkload { writer: Some(writer) }
    }
}

impl<V: Numbered> Workload<Request<V>, Indication<V>> for NodeWorkload {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> Option<Request<V>> {
        if clients.open_at(node).is_some() {
            return None;
        }
        let number = clients.begin(node, [node]);
        let writes = self.writer.map_or_else(|| clients.random.below(2) == 0, |writer| writer == node);
        Some(if writes { Request::Write { number, value: clients.value(number) } } else { Request::Read { number } })
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, response: &Indication<V>) -> Option<Request<V>> {
        match response {
            Indication::Refused { number, .. } => clients.refuse(*number),
            Indication::Value { number, .. } | Indication::Written { number } => clients.reach(*number, node),
        }
        None
    }
}

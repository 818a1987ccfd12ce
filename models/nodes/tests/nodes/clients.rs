//! The applications of all nodes: their history, and their open operations.

use crate::cluster::{Cluster, NODES};
use serde::Serialize;
use std::ops::{Deref, DerefMut};
use std::time::Duration;
use synod::event::Data;
use synod::runtime::replay::Observed;
use synod_nodes::Payload;
use synod_nodes::value::{Indication, Request};
use synod_problems::nodes;
use synod_replay::problem::Entry;

pub use synod_problems::nodes::Status;

pub struct Clients {
    pub cluster: Cluster,
    /// A request is added before it is made and an indication after, so the order respects real time.
    pub history: Vec<Entry>,
    /// The largest number of open operations.
    pub in_flight: usize,
    operations: nodes::Clients,
}

impl Deref for Clients {
    type Target = nodes::Clients;

    fn deref(&self) -> &nodes::Clients {
        &self.operations
    }
}

impl DerefMut for Clients {
    fn deref_mut(&mut self) -> &mut nodes::Clients {
        &mut self.operations
    }
}

impl Clients {
    pub fn new(cluster: Cluster) -> Self {
        Clients { cluster, history: Vec::new(), in_flight: 3, operations: nodes::Clients::new(NODES) }
    }

    pub fn payload(&self, operation: u64) -> Payload {
        self.value(operation)
    }

    /// Notes that a node has indicated the effect of its first open operation.
    pub fn reach_first(&mut self, node: usize) {
        let number = self.open_at(node).unwrap_or_default();
        self.reach(number, node);
    }

    /// Makes a request, if a workload has returned one. Returns whether it has.
    pub fn request_any(&mut self, node: usize, request: Option<impl Data + Serialize>) -> bool {
        request.map(|request| self.request(node, request)).is_some()
    }

    pub fn request(&mut self, node: usize, request: impl Data + Serialize) {
        let request = Request::new(request);
        self.note(node, Observed::Request(request.clone()));
        self.cluster.request(node, request);
    }

    /// Returns the next indication, if one comes in time. Those that a stopped node had made are lost with it.
    pub fn indication(&mut self, timeout: Duration) -> Result<Option<(usize, Indication)>, String> {
        while let Ok((node, incarnation, report)) = self.cluster.reports.recv_timeout(timeout) {
            let indication = report?;
            if self.status[node] == Status::Up && incarnation == self.cluster.incarnations[node] {
                self.note(node, Observed::Indication(indication.clone()));
                return Ok(Some((node, indication)));
            }
        }
        Ok(None)
    }

    pub fn kill(&mut self, node: usize, status: Status) {
        self.stop(node, status);
        self.note(node, Observed::Stop);
        self.cluster.kill(node);
    }

    pub fn restart(&mut self, nodes: &[usize]) {
        for &node in nodes {
            self.status[node] = Status::Up;
            self.note(node, Observed::Restart);
        }
        self.cluster.launch(nodes);
    }

    fn note(&mut self, node: usize, event: Observed<Request, Indication>) {
        self.history.push(Entry { at: self.history.len(), node, event });
    }
}

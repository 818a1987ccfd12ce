//! The applications of all nodes: their open operations, and the requests that they have yet to make.

use crate::cluster::NODES;
use serde::Serialize;
use std::ops::{Deref, DerefMut};
use synod::event::Data;
use synod_nodes::Payload;
use synod_nodes::value::Request;
use synod_problems::nodes;

pub use synod_problems::nodes::Status;

pub struct Clients {
    /// The requests of the workload, each with its node. The run takes them from here.
    pub requests: Vec<(usize, Request)>,
    /// The largest number of open operations.
    pub in_flight: usize,
    /// The factor by which timers last longer than their actors say.
    pub time_scale: u32,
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
    pub fn new(time_scale: u32) -> Self {
        Clients { requests: Vec::new(), in_flight: 3, time_scale, operations: nodes::Clients::new(NODES) }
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
        self.requests.push((node, Request::new(request)));
    }
}

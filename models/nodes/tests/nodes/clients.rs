//! The applications of all nodes: their history, and their open operations.

use crate::cluster::{Cluster, NODES};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};
use synod::event::Data;
use synod::random::Random;
use synod::runtime::replay::Observed;
use synod_nodes::Payload;
use synod_nodes::value::{Indication, Request};
use synod_replay::problem::Entry;

/// The time for which a client waits after a refusal.
const PAUSE: Duration = Duration::from_millis(20);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    Up,
    /// The node will restart.
    Down,
    Gone,
}

/// An operation that has begun at a node, and whose effect some nodes have yet to indicate.
#[derive(Debug)]
pub struct Operation {
    origin: usize,
    awaited: BTreeSet<usize>,
}

pub struct Clients {
    pub cluster: Cluster,
    /// A request is added before it is made and an indication after, so the order respects real time.
    pub history: Vec<Entry>,
    pub status: [Status; NODES],
    pub open: BTreeMap<u64, Operation>,
    pub completed: usize,
    /// The size of payloads.
    pub bytes: usize,
    /// The largest number of open operations.
    pub in_flight: usize,
    pub random: Random,
    last: u64,
    paused: [Option<Instant>; NODES],
}

impl Clients {
    pub fn new(cluster: Cluster) -> Self {
        Clients {
            cluster,
            history: Vec::new(),
            status: [Status::Up; NODES],
            open: BTreeMap::new(),
            completed: 0,
            bytes: 16,
            in_flight: 3,
            random: Random::new(1),
            last: 0,
            paused: [None; NODES],
        }
    }

    pub fn up(&self) -> Vec<usize> {
        (0..NODES).filter(|node| self.status[*node] == Status::Up).collect()
    }

    /// Returns the other nodes that are up or will restart, in random order.
    pub fn peers(&mut self, node: usize) -> Vec<usize> {
        let mut peers: Vec<_> = (0..NODES).filter(|peer| *peer != node && self.status[*peer] != Status::Gone).collect();
        self.random.shuffle(&mut peers);
        peers
    }

    pub fn payload(&self, operation: u64) -> Payload {
        Payload::numbered(operation, self.bytes)
    }

    /// Opens an operation, and returns its number. It is given up if `origin` stops.
    pub fn begin(&mut self, origin: usize, awaited: impl IntoIterator<Item = usize>) -> u64 {
        self.last += 1;
        self.open.insert(self.last, Operation { origin, awaited: awaited.into_iter().collect() });
        self.last
    }

    /// Returns the first open operation that has begun at a node.
    pub fn open_at(&self, node: usize) -> Option<u64> {
        self.open.iter().find(|(_, operation)| operation.origin == node).map(|(number, _)| *number)
    }

    /// Notes that a node has indicated the effect of an operation.
    pub fn reach(&mut self, number: u64, node: usize) {
        let Some(operation) = self.open.get_mut(&number) else { return };
        operation.awaited.remove(&node);
        if operation.awaited.is_empty() {
            self.open.remove(&number);
            self.completed += 1;
        }
    }

    /// Closes an operation that does not count as progress.
    pub fn refuse(&mut self, number: u64) {
        if let Some(operation) = self.open.remove(&number) {
            self.paused[operation.origin] = Some(Instant::now() + PAUSE);
        }
    }

    pub fn is_paused(&self, node: usize) -> bool {
        self.paused[node].is_some_and(|until| Instant::now() < until)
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
        self.status[node] = status;
        self.note(node, Observed::Stop);
        self.cluster.kill(node);
        self.open.retain(|_, operation| {
            operation.awaited.remove(&node);
            operation.origin != node && !operation.awaited.is_empty()
        });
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

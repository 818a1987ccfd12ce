//! The state that all workloads share: the status of each node, and the pending operations.

use super::Numbered;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};
use synod::random::Random;

/// The time for which a client waits after a rejection.
const PAUSE: Duration = Duration::from_millis(20);

/// The status of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Status {
    /// The node runs.
    Up,
    /// The node has stopped, and will restart.
    Down,
    /// The node has stopped permanently.
    Gone,
}

/// An operation that has begun at a node, and whose effect some nodes have yet to indicate.
#[derive(Debug)]
pub struct Operation {
    origin: usize,
    awaited: BTreeSet<usize>,
}

/// The status of each node, and the pending operations.
pub struct Clients {
    /// The status of each node, by ID.
    pub status: Vec<Status>,
    /// The pending operations, by number.
    pub open: BTreeMap<u64, Operation>,
    /// The number of operations that have completed.
    pub completed: usize,
    /// The size of values, in bytes.
    pub bytes: usize,
    /// The source of the workload's random choices. It has a fixed seed.
    pub random: Random,
    last: u64,
    /// The time until which each client waits.
    paused: Vec<Duration>,
    start: Instant,
    virtual_time: Option<Duration>,
}

impl Clients {
    /// Creates the clients of `nodes` running nodes, with values of 16 bytes.
    pub fn new(nodes: usize) -> Self {
        Clients {
            status: vec![Status::Up; nodes],
            open: BTreeMap::new(),
            completed: 0,
            bytes: 16,
            random: Random::new(1),
            last: 0,
            paused: vec![Duration::ZERO; nodes],
            start: Instant::now(),
            virtual_time: None,
        }
    }

    /// Returns the time since the start of the run. A workload that reads no other clock can also be simulated.
    pub fn now(&self) -> Duration {
        self.virtual_time.unwrap_or_else(|| self.start.elapsed())
    }

    /// Replaces the real clock by a virtual one, which shows `now` until the next call.
    pub fn set_virtual_time(&mut self, now: Duration) {
        self.virtual_time = Some(now);
    }

    /// Returns the nodes that are up.
    pub fn up(&self) -> Vec<usize> {
        (0..self.status.len()).filter(|node| self.status[*node] == Status::Up).collect()
    }

    /// Returns the other nodes that are up or will restart, in random order.
    pub fn peers(&mut self, node: usize) -> Vec<usize> {
        let is_peer = |peer: &usize| *peer != node && self.status[*peer] != Status::Gone;
        let mut peers: Vec<_> = (0..self.status.len()).filter(is_peer).collect();
        self.random.shuffle(&mut peers);
        peers
    }

    /// Returns the value for an operation.
    pub fn value<V: Numbered>(&self, operation: u64) -> V {
        V::numbered(operation, self.bytes)
    }

    /// Begins an operation at `origin` and returns its number. It completes when it has [reached](Self::reach) all the
    /// `awaited` nodes that are still up, and is abandoned if `origin` stops.
    pub fn begin(&mut self, origin: usize, awaited: impl IntoIterator<Item = usize>) -> u64 {
        self.last += 1;
        self.open.insert(self.last, Operation { origin, awaited: awaited.into_iter().collect() });
        self.last
    }

    /// Returns the first pending operation that began at `node`.
    pub fn open_at(&self, node: usize) -> Option<u64> {
        self.open.iter().find(|(_, operation)| operation.origin == node).map(|(number, _)| *number)
    }

    /// Notes that `node` has indicated the effect of an operation.
    pub fn reach(&mut self, number: u64, node: usize) {
        let Some(operation) = self.open.get_mut(&number) else { return };
        operation.awaited.remove(&node);
        if operation.awaited.is_empty() {
            self.open.remove(&number);
            self.completed += 1;
        }
    }

    /// Ends an operation that does not count as progress, and pauses its client briefly.
    pub fn refuse(&mut self, number: u64) {
        if let Some(operation) = self.open.remove(&number) {
            self.paused[operation.origin] = self.now() + PAUSE;
        }
    }

    /// Returns `true` if the client at `node` waits after a rejection.
    pub fn is_paused(&self, node: usize) -> bool {
        self.now() < self.paused[node]
    }

    /// Notes that `node` has stopped. Its operations are abandoned, and no other operation waits for it.
    pub fn stop(&mut self, node: usize, status: Status) {
        self.status[node] = status;
        self.open.retain(|_, operation| {
            operation.awaited.remove(&node);
            operation.origin != node && !operation.awaited.is_empty()
        });
    }
}

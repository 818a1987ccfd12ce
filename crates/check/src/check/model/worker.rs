//! What a thread of the search keeps from one level to the next, and how the threads share a level.

use super::block::{BLOCK, NodeId};
use std::collections::VecDeque;
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

/// Consecutive nodes of one block and one level.
pub(super) type Batch = Range<NodeId>;

/// The alignment keeps the workers of different threads on different cache lines.
#[derive(Default)]
#[repr(align(128))]
pub(super) struct Worker {
    /// The numbers that are left in the block that the worker is filling.
    pub unused: Range<NodeId>,
    /// The nodes that the worker has added to the next level.
    found: VecDeque<Batch>,
    /// The expanded nodes whose states the worker has left in the cache, oldest first. Only a recomputation lengthens
    /// the queue. So it stays empty if all steps lead to the next level, and grows until it covers the steps that lead
    /// back. Unless threads race, a search recomputes no more states than it finds.
    pub retained: VecDeque<NodeId>,
}

impl Worker {
    /// Adds the first unused node to the next level.
    pub fn add_node(&mut self) {
        let node = self.unused.next().expect("the worker has reserved a block");
        match self.found.back_mut() {
            Some(batch) if !(node as usize).is_multiple_of(BLOCK) => batch.end += 1,
            _ => self.found.push_back(node..node + 1),
        }
    }

    pub fn has_found_nodes(&self) -> bool {
        !self.found.is_empty()
    }
}

/// The level that is being expanded.
pub(super) struct Frontier {
    /// For each worker, the batches that it has found and that no thread has claimed.
    queues: Vec<Mutex<VecDeque<Batch>>>,
    /// The number of threads that the level is wide enough for.
    pub threads: usize,
    /// Some of the nodes.
    pub sample: Vec<NodeId>,
}

impl Frontier {
    /// Takes the next level from the workers, and adds a worker for each further thread that the level needs.
    pub fn take(workers: &mut Vec<Worker>, max_threads: usize) -> Self {
        let batches = || workers.iter().flat_map(|worker| &worker.found).cloned();
        let width: usize = batches().map(|batch| batch.len()).sum();
        let sample = batches().flatten().take(BLOCK).collect();
        let threads = (width / BLOCK).clamp(1, max_threads);
        workers.resize_with(workers.len().max(threads), Worker::default);
        let queues = workers.iter_mut().map(|worker| Mutex::new(std::mem::take(&mut worker.found))).collect();
        Frontier { queues, threads, sample }
    }

    /// Returns a batch for a worker, if possible one of its own. Then few threads compete for the same block, or free
    /// memory that another has allocated.
    pub fn claim(&self, worker: usize) -> Option<Batch> {
        let queue =
            |number: usize| self.queues[number % self.queues.len()].lock().unwrap_or_else(PoisonError::into_inner);
        let own = queue(worker).pop_front();
        own.or_else(|| (1..self.queues.len()).find_map(|distance| queue(worker + distance).pop_back()))
    }
}

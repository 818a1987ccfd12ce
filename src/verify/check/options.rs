//! The options and the progress of a check.

use std::num::NonZeroUsize;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::time::Duration;

/// The options of a check.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// The number of threads; by default, the number of cores.
    pub threads: Option<NonZeroUsize>,
    /// Ends the search when more than this number of states was found. Tested after each round of some thousands.
    pub max_states: Option<u64>,
    /// Ends the search when this process uses this number of bytes.
    pub max_memory: Option<u64>,
    /// Ends the search when all states down to this depth were judged. The depth counts states, the initial one too:
    /// one more than [`Options::max_steps`], which counts steps, as verdicts do.
    pub max_depth: Option<usize>,
    /// Ends the search after this time.
    pub max_time: Option<Duration>,
    /// Ends the search when this flag is set.
    pub interrupt: Option<Arc<AtomicBool>>,
    /// Receives the progress of the search. Without it, a long search reports its progress on standard error.
    pub progress: Option<Arc<Progress>>,
    /// The property whose run is wanted even where another property is violated first.
    pub trace: Option<String>,
    /// The seed by which the order of steps and the hashes of states are changed. Only the duration of the search may
    /// depend on it: tests show that.
    pub shuffle: Option<u64>,
}

impl Options {
    /// Ends the search when all states were judged that this number of steps leads to: a violation in 7 steps is found
    /// with 7, and not with 6.
    pub fn max_steps(self, steps: usize) -> Self {
        Options { max_depth: Some(steps.saturating_add(1)), ..self }
    }
}

/// The progress of a search, for another thread to read.
#[derive(Debug, Default)]
pub struct Progress {
    states: AtomicU64,
    generated: AtomicU64,
    depth: AtomicUsize,
    bytes: AtomicU64,
}

impl Progress {
    /// Returns the number of states found.
    pub fn states(&self) -> u64 {
        self.states.load(Ordering::Relaxed)
    }

    /// Returns the number of steps taken.
    pub fn generated(&self) -> u64 {
        self.generated.load(Ordering::Relaxed)
    }

    /// Returns the depth reached.
    pub fn depth(&self) -> usize {
        self.depth.load(Ordering::Relaxed)
    }

    /// Returns the number of bytes in use.
    pub fn bytes(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed)
    }

    pub(super) fn tell(&self, states: u64, generated: u64, depth: usize, bytes: u64) {
        self.states.store(states, Ordering::Relaxed);
        self.generated.store(generated, Ordering::Relaxed);
        self.depth.store(depth, Ordering::Relaxed);
        self.bytes.store(bytes, Ordering::Relaxed);
    }
}

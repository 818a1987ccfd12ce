//! The options and the progress of a check.

use super::Limit;
use super::visited::THREADS_MAX;
use std::num::NonZeroUsize;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::time::Duration;
use synod_platform::budget::{self, Budget};
use synod_platform::time::Instant;

/// The options of a check.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// The number of threads; by default, the number of cores. A search uses fewer if a ulimit leaves no room for them.
    pub threads: Option<NonZeroUsize>,
    /// Stops the search after it finds more than this many states. Checked every few thousand states.
    pub max_states: Option<u64>,
    /// Ends the search when this process uses this number of bytes. By default, the process may grow by three quarters
    /// of the [available memory](super::available_memory).
    ///
    /// In either case, the search ends before an allocation could exceed `ulimit -d` or `ulimit -v`.
    pub max_memory: Option<u64>,
    /// Stops the search after checking all states up to this depth. Depth counts states, including the initial one, so
    /// it is one more than [`Options::max_steps`].
    pub max_depth: Option<usize>,
    /// Ends the search after this time.
    pub max_time: Option<Duration>,
    /// Ends the search when this flag is set.
    pub interrupt: Option<Arc<AtomicBool>>,
    /// Receives the progress of the search. Without it, a long search reports its progress on standard error.
    pub progress: Option<Arc<Progress>>,
    /// A property whose trace to report even if another property is violated first.
    pub trace: Option<String>,
    /// A seed that perturbs step order and state hashes. It affects only the running time.
    pub shuffle: Option<u64>,
}

impl Options {
    /// Stops the search after checking all states within `steps` steps: a 7-step violation is found with 7, but not
    /// with 6.
    pub fn max_steps(self, steps: usize) -> Self {
        Options { max_depth: Some(steps.saturating_add(1)), ..self }
    }

    pub(super) fn thread_count(&self) -> usize {
        let cores = || std::thread::available_parallelism().unwrap_or(NonZeroUsize::MIN);
        self.threads.unwrap_or_else(cores).get().min(THREADS_MAX).min(budget::max_threads())
    }

    /// Creates the memory budget of one search, which applies in addition to [`Options::exceeded_limit`].
    pub(super) fn budget(&self) -> Budget {
        if self.max_memory.is_some() { Budget::without_default_limit() } else { Budget::default() }
    }

    /// Returns the limit that ends a search with this number of states and this memory usage, if there is one.
    pub(super) fn exceeded_limit(&self, states: u64, bytes: u64, started: Instant) -> Option<Limit> {
        let limits = [
            (Limit::Memory, self.max_memory.is_some_and(|most| bytes > most)),
            (Limit::States, self.max_states.is_some_and(|most| states > most)),
            (Limit::Time, self.max_time.is_some_and(|most| started.elapsed() > most)),
            (Limit::Interrupt, self.interrupt.as_ref().is_some_and(|flag| flag.load(Ordering::Relaxed))),
        ];
        limits.into_iter().find_map(|(limit, is_exceeded)| is_exceeded.then_some(limit))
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

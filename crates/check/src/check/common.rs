//! The state that all threads of a search share, and the limits that end the search.

use super::Options;
use super::barrier::Barrier;
use super::conditions::Conditions;
use super::memory;
use super::progress::Reporter;
use super::report::Limit;
use super::rows::Quad;
use super::source::Source;
use super::visited::Visited;
use std::sync::atomic::{AtomicBool, AtomicU8, AtomicU64, AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use synod_platform::budget::Budget;
use synod_platform::time::Instant;

/// The number of new states after which the OS is queried again for memory usage.
const ANSWER_STATES: usize = 1 << 8;

/// The state that all threads of a search share.
pub(super) struct Common<'a> {
    pub source: &'a dyn Source,
    pub conditions: Conditions,
    pub options: &'a Options,
    pub threads: usize,
    /// Whether the states just outside the state constraints are left unchecked.
    pub skips_boundary: bool,
    /// The number of states that the search must have expanded before a [refutation](super::treatment) ends it.
    pub least_states: usize,
    pub barrier: Barrier,
    /// Whether a thread has found the table full: all threads stop until the table has grown.
    pub is_full: AtomicBool,
    states: AtomicUsize,
    bytes: AtomicUsize,
    pub generated: AtomicU64,
    limit: AtomicU8,
    /// The state count at the last query of memory usage, and its result.
    answer: Mutex<(usize, Option<u64>)>,
    budget: Budget,
    pub started: Instant,
    pub reporter: Reporter,
}

impl<'a> Common<'a> {
    pub fn new(source: &'a dyn Source, options: &'a Options, threads: usize) -> Self {
        Common {
            source,
            conditions: source.conditions(),
            options,
            threads,
            skips_boundary: false,
            least_states: 0,
            barrier: Barrier::new(threads),
            is_full: AtomicBool::new(false),
            states: AtomicUsize::new(0),
            bytes: AtomicUsize::new(0),
            generated: AtomicU64::new(0),
            limit: AtomicU8::new(0),
            answer: Mutex::default(),
            budget: options.budget(),
            started: Instant::now(),
            reporter: Reporter::new(options),
        }
    }

    /// Returns the limit that ended the search, if one did.
    pub fn limit(&self) -> Option<Limit> {
        Limit::from_code(self.limit.load(Ordering::Relaxed))
    }

    /// Compares what random walks have used with the limits. Their states will be stored once more, in levels.
    pub fn watch(&self, visited: &Visited, generated: u64, depth: usize) {
        self.generated.store(generated, Ordering::Relaxed);
        self.watch_limits(visited, depth);
        self.allows(visited.bytes());
        // The table of a walk grows unasked, and so do the table and the arena of the second copy.
        self.compare_with_budget(2 * (visited.bytes() + visited.growth()) as u64);
    }

    /// Compares a swarm, whose searches have visited `states` states in all, with the limits.
    pub fn watch_count(&self, states: u64, depth: usize) {
        self.states.store(states as usize, Ordering::Relaxed);
        self.report_and_compare(depth);
        self.compare_with_budget(0);
    }

    /// Ends the search with this limit, unless another limit has ended it already.
    pub fn reach_limit(&self, limit: Limit) {
        let _ = self.limit.compare_exchange(0, limit.code(), Ordering::Relaxed, Ordering::Relaxed);
    }

    /// Returns whether the limits allow the search to continue and to allocate `bytes` bytes.
    pub fn allows(&self, bytes: usize) -> bool {
        self.compare_with_limits(self.bytes_used() + bytes as u64);
        self.compare_with_budget(bytes as u64);
        self.limit().is_none()
    }

    /// Returns whether the memory budget allows the search to continue. This is cheap enough to ask every few states,
    /// which matters if states are large.
    pub fn has_memory(&self, visited: &Visited) -> bool {
        if self.budget.is_due() {
            self.record_size(visited);
            self.compare_with_budget(0);
        }
        self.limit() != Some(Limit::Memory)
    }

    /// Compares what the search has used with the limits.
    pub fn watch_limits(&self, visited: &Visited, depth: usize) {
        self.states.store(visited.count(), Ordering::Relaxed);
        self.bytes.store(visited.bytes(), Ordering::Relaxed);
        self.report_and_compare(depth);
        self.record_size(visited);
        self.compare_with_budget(0);
    }

    fn report_and_compare(&self, depth: usize) {
        let states = self.states.load(Ordering::Relaxed);
        let used = self.recently_resident().unwrap_or_else(|| self.bytes_counted());
        if let Some(progress) = &self.options.progress {
            progress.tell(states as u64, self.generated.load(Ordering::Relaxed), depth, used);
        }
        self.reporter.look(self.source, self.started.elapsed(), states, depth);
        self.compare_with_limits(used);
    }

    /// Tells the budget the size of the visited set. Its table asks before it grows, but an arena doubles unasked when
    /// its length reaches a power of two.
    fn record_size(&self, visited: &Visited) {
        let lengths = (0..visited.threads()).map(|thread| visited.quads(thread));
        let doubling: usize = lengths.filter(|quads| *quads > quads.next_power_of_two() / 4 * 3).sum();
        let size = visited.bytes();
        self.budget.record(size as u64, size.saturating_sub(doubling * size_of::<Quad>()) as u64);
    }

    fn compare_with_budget(&self, bytes: u64) {
        if !self.budget.allows(bytes) {
            self.reach_limit(Limit::Memory);
        }
    }

    /// Returns the bytes in use: the resident set size if the OS reports it, or else the search's own allocations.
    fn bytes_used(&self) -> u64 {
        memory::resident().unwrap_or_else(|| self.bytes_counted())
    }

    fn bytes_counted(&self) -> u64 {
        self.bytes.load(Ordering::Relaxed) as u64
    }

    /// Returns the resident set size in bytes. A query takes as long as expanding a hundred states, so the result is
    /// reused for a while when levels are small.
    fn recently_resident(&self) -> Option<u64> {
        let states = self.states.load(Ordering::Relaxed);
        let (asked, answer) = *self.answer.lock().unwrap_or_else(PoisonError::into_inner);
        if answer.is_some() && states < asked + ANSWER_STATES {
            return answer;
        }
        let answer = memory::resident();
        *self.answer.lock().unwrap_or_else(PoisonError::into_inner) = (states, answer);
        answer
    }

    fn compare_with_limits(&self, used: u64) {
        let states = self.states.load(Ordering::Relaxed) as u64;
        if let Some(limit) = self.options.exceeded_limit(states, used, self.started) {
            self.reach_limit(limit);
        }
    }
}

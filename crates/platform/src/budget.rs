//! The memory budget of a search: the one default limit of all checkers.
//!
//! A search may add three quarters of the memory that is [available](memory::available) when it starts. Only growth
//! counts, so it does not matter how large the process already is.
//!
//! The operating system measures whole processes, and so cannot say which of several threads has grown. A search that
//! is small by its own count is probably not the cause, and may continue up to seven eighths. By then, a large search
//! in a parallel test has ended and freed its memory.
//!
//! Under `ulimit -d` or `ulimit -v`, a single allocation beyond the limit aborts the process, even if its pages are
//! never used. A search therefore also ends when its collections could no longer double.

use crate::mapped;
use crate::memory;
use crate::time::Instant;
use crate::ulimit::{self, Headroom};
use std::cell::Cell;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// The time between two measurements, in microseconds. A shorter search never pays for one.
const INTERVAL_MICROS: u64 = 1_000;
/// An allocation of this size is always preceded by a measurement.
const LARGE_ALLOCATION: u64 = 256 << 10;
/// A search is small until its own count reaches this fraction of the available memory.
const SMALL_DIVISOR: u64 = 32;

/// The stack and the caches of a thread of the model checker.
const THREAD_DATA: u64 = 14 << 20;
/// The address space that glibc reserves for the heap of each thread.
const THREAD_HEAP: u64 = 64 << 20;

/// The size of a search that has not recorded one.
const UNKNOWN: u64 = u64::MAX;

/// The least resident memory at which a search of this process has started.
static LEAST_RESIDENT: AtomicU64 = AtomicU64::new(u64::MAX);

thread_local! {
    /// The number of times that a budget has ended a search on this thread.
    static REFUSALS: Cell<u64> = const { Cell::new(0) };
}

/// Decides when a search must end for lack of memory. All threads of the search share it.
#[derive(Debug)]
pub struct Budget {
    has_default_limit: bool,
    created: Instant,
    /// The time of the next measurement, in microseconds since `created`.
    due: AtomicU64,
    first: OnceLock<Baseline>,
    /// The arguments of [`Budget::record`].
    size: AtomicU64,
    stable: AtomicU64,
}

/// The first measurement of a search.
#[derive(Debug)]
struct Baseline {
    resident: u64,
    /// The most that the allocator may have kept of what earlier searches freed.
    retained: u64,
    available: u64,
    headroom: Headroom,
}

/// The state of a search at a later measurement.
#[derive(Clone, Copy)]
struct Usage {
    resident: u64,
    headroom: Headroom,
    size: u64,
    stable: u64,
}

impl Default for Budget {
    fn default() -> Self {
        Budget {
            has_default_limit: true,
            created: Instant::now(),
            due: AtomicU64::new(INTERVAL_MICROS),
            first: OnceLock::new(),
            size: AtomicU64::new(UNKNOWN),
            stable: AtomicU64::new(0),
        }
    }
}

impl Budget {
    /// Creates the budget of a search whose user has chosen a limit. It only keeps the process within its ulimits.
    pub fn without_default_limit() -> Self {
        Budget { has_default_limit: false, ..Budget::default() }
    }

    /// Records the `size` of the search by its own count, in bytes. Until then, the search counts as large.
    ///
    /// `stable` is the part of it that will not soon double, unless [`Budget::allows`] is asked first.
    pub fn record(&self, size: u64, stable: u64) {
        self.size.store(size, Relaxed);
        self.stable.store(stable, Relaxed);
    }

    /// Returns whether it is time for a measurement. This only reads a clock.
    pub fn is_due(&self) -> bool {
        self.elapsed_micros() >= self.due.load(Relaxed)
    }

    /// Returns whether the search may continue and allocate `bytes` more. It must end at the first `false`, because a
    /// small request is granted between two measurements.
    pub fn allows(&self, bytes: u64) -> bool {
        if bytes < LARGE_ALLOCATION && !self.is_due() {
            return true;
        }
        let first = self.first.get_or_init(Baseline::measure);
        let usage = self.measure();
        self.due.store(self.elapsed_micros() + INTERVAL_MICROS, Relaxed);
        let is_within_default = !self.has_default_limit || first.is_within_default_limit(usage, bytes);
        let is_allowed = is_within_default && first.is_within_ulimits(usage, bytes);
        if !is_allowed {
            REFUSALS.set(REFUSALS.get() + 1);
        }
        is_allowed
    }

    fn elapsed_micros(&self) -> u64 {
        self.created.elapsed().as_micros() as u64
    }

    fn measure(&self) -> Usage {
        let size = self.size.load(Relaxed);
        let counted = if size == UNKNOWN { 0 } else { size };
        Usage {
            resident: resident_data().unwrap_or(counted),
            headroom: ulimit::headroom(),
            size,
            stable: self.stable.load(Relaxed),
        }
    }
}

impl Baseline {
    fn measure() -> Self {
        let resident = resident_data().unwrap_or(0);
        let retained = resident.saturating_sub(LEAST_RESIDENT.fetch_min(resident, Relaxed));
        Baseline { resident, retained, available: memory::available(), headroom: ulimit::headroom() }
    }

    fn is_small(&self, usage: Usage, bytes: u64) -> bool {
        usage.size.saturating_add(bytes) < self.available / SMALL_DIVISOR
    }

    fn growth(&self, usage: Usage) -> u64 {
        usage.resident.saturating_sub(self.resident)
    }

    fn is_within_default_limit(&self, usage: Usage, bytes: u64) -> bool {
        let limit = if self.is_small(usage, bytes) { self.available / 8 * 7 } else { self.available / 4 * 3 };
        self.growth(usage).saturating_add(bytes) <= limit
    }

    /// Returns the bytes that the collections of a search allocate if they double.
    fn doubling(&self, usage: Usage) -> u64 {
        // A search that fills retained memory does not grow the process, but its collections double all the same. Its
        // caches may be as large as what it counts.
        let reused = if usage.size == UNKNOWN { 0 } else { self.retained.min(usage.size.saturating_mul(2)) };
        (self.growth(usage) + reused).saturating_sub(usage.stable)
    }

    fn is_within_ulimits(&self, usage: Usage, bytes: u64) -> bool {
        let doubling = if self.is_small(usage, bytes) { 0 } else { self.doubling(usage) };
        let needed = bytes.saturating_add(doubling);
        // The last eighth is for what the search allocates until the next measurement, and for its report.
        let fits = |first: Option<u64>, now: Option<u64>| {
            first.zip(now).is_none_or(|(first, now)| needed.saturating_add(first / 8) <= now)
        };
        fits(self.headroom.data, usage.headroom.data) && fits(self.headroom.addresses, usage.headroom.addresses)
    }
}

/// Returns the resident memory, if possible without mapped files. A large program's code becomes resident as it runs,
/// but that is page cache.
fn resident_data() -> Option<u64> {
    if cfg!(target_os = "linux") { mapped::read().map(|mapped| mapped.anonymous) } else { memory::resident() }
}

/// Returns the most threads with which a search may start: they may take a quarter of what the ulimits leave.
pub fn max_threads() -> usize {
    threads_within(ulimit::headroom())
}

fn threads_within(headroom: Headroom) -> usize {
    let extra = |bytes: Option<u64>, per_thread: u64| bytes.map_or(u64::MAX, |bytes| bytes / 4 / per_thread);
    let extra = extra(headroom.data, THREAD_DATA).min(extra(headroom.addresses, THREAD_DATA + THREAD_HEAP));
    usize::try_from(extra).unwrap_or(usize::MAX).saturating_add(1)
}

/// Runs `work`, and also returns whether it was refused memory on this thread. This tells a caller why a search is
/// undecided if the search's own result does not.
pub fn with_refusal<T>(work: impl FnOnce() -> T) -> (T, bool) {
    let before = REFUSALS.get();
    let result = work();
    (result, REFUSALS.get() > before)
}

#[cfg(test)]
mod tests {
    use super::*;

    const UNLIMITED: Headroom = Headroom { data: None, addresses: None };

    #[test]
    fn a_search_may_add_three_quarters_of_the_available_memory_to_a_process_of_any_size() {
        for resident in [0, 1_000_000] {
            let first = Baseline { resident, retained: 0, available: 800, headroom: UNLIMITED };
            let grown = |bytes| Usage { resident: resident + bytes, headroom: UNLIMITED, size: 100, stable: 0 };
            assert!(first.is_within_default_limit(grown(600), 0));
            assert!(!first.is_within_default_limit(grown(601), 0));
            assert!(!first.is_within_default_limit(grown(500), 101));
        }
    }

    #[test]
    fn a_small_search_outlasts_a_large_one() {
        let headroom = |bytes| Headroom { data: Some(bytes), addresses: None };
        let first = Baseline { resident: 0, retained: 0, available: 800, headroom: headroom(800) };
        let allows = |resident, size| {
            let usage = Usage { resident, headroom: headroom(800 - resident), size, stable: 0 };
            [first.is_within_default_limit(usage, 0), first.is_within_ulimits(usage, 0)]
        };
        assert_eq!(allows(700, 25), [false; 2]);
        assert_eq!(allows(700, 24), [true; 2]);
        assert_eq!(allows(701, 24), [false; 2]);
    }

    #[test]
    fn each_ulimit_must_leave_room_for_collections_to_double() {
        let data = |bytes| Headroom { data: Some(bytes), addresses: Some(1 << 40) };
        let addresses = |bytes| Headroom { data: None, addresses: Some(bytes) };
        for headroom in [data as fn(u64) -> Headroom, addresses] {
            let first = Baseline { resident: 50, retained: 0, available: 800, headroom: headroom(800) };
            let usage = |left, stable| Usage { resident: 350, headroom: headroom(left), size: 300, stable };
            assert!(first.is_within_ulimits(usage(400, 0), 0));
            assert!(!first.is_within_ulimits(usage(399, 0), 0));
            assert!(first.is_within_ulimits(usage(200, 250), 50));
            assert!(!first.is_within_ulimits(usage(200, 250), 51));
        }
    }

    #[test]
    fn collections_in_the_memory_of_an_earlier_search_need_room_to_double_too() {
        let headroom = |bytes| Headroom { data: Some(bytes), addresses: None };
        let first = Baseline { resident: 500, retained: 400, available: 160, headroom: headroom(160) };
        let usage = |size| Usage { resident: 500, headroom: headroom(160), size, stable: size };
        assert!(first.is_within_ulimits(usage(140), 0));
        assert!(!first.is_within_ulimits(usage(141), 0));
    }

    #[test]
    fn threads_take_at_most_a_quarter_of_a_ulimit() {
        assert_eq!(threads_within(UNLIMITED), usize::MAX);
        assert_eq!(threads_within(Headroom { data: Some(0), addresses: None }), 1);
        assert_eq!(threads_within(Headroom { data: Some(200 << 20), addresses: None }), 4);
        assert_eq!(threads_within(Headroom { data: Some(200 << 20), addresses: Some(400 << 20) }), 2);
    }

    #[test]
    fn a_refusal_is_visible_to_the_caller() {
        assert_eq!(with_refusal(|| Budget::default().allows(u64::MAX)), (false, true));
        assert_eq!(with_refusal(|| Budget::default().allows(LARGE_ALLOCATION)), (true, false));
    }
}

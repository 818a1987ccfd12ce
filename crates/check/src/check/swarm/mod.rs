//! A swarm of bounded searches, for bugs beyond the depth that an exhaustive search reaches. It proves nothing.
//!
//! Each seed makes one [`beam`] search, with a visited set of its own. Threads take the seeds in turn. Their results
//! are counted in the order of the seeds, up to the first violation, so the report does not depend on the threads.

mod beam;
mod novelty;
mod shorten;

use super::common::Common;
use super::expander::Expander;
use super::report::{Limit, Walked, Walks};
use super::selection::Selection;
use super::share::Explored;
use super::source::NumberedStep;
use super::visited::Visited;
use super::walk::in_levels;
use beam::{Beam, Searched};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Mutex, PoisonError};

/// The number of states between two checks of the limits by a thread.
const STATES_BETWEEN_LOOKS: u64 = 1 << 8;

/// The results of a swarm.
pub(super) struct Swarmed {
    /// The states of the runs that decide a property, in levels.
    pub explored: Explored,
    pub walked: Walked,
    /// The largest number of states that one search has visited.
    pub states: u64,
}

/// Makes the searches.
pub(super) fn swarm(common: &Common<'_>, selection: &Selection, searches: Walks) -> Swarmed {
    common.reporter.ignore_growth();
    let walked = Walked {
        walks: searches,
        is_swarm: true,
        begun: 0,
        ended: 0,
        longest: 0,
        has_dead_messages: false,
        share: None,
    };
    let swarm = Swarm {
        common,
        selection,
        searches,
        next: AtomicU64::new(0),
        end: AtomicU64::new(searches.count),
        states: AtomicU64::new(0),
        tally: Mutex::new(Tally { walked, all: Searched::default(), waiting: BTreeMap::new() }),
    };
    let mut expander = Expander::new(common.source).selecting(selection);
    // Otherwise a constraint excludes the initial state, and the report refuses the system.
    if expander.begin().is_some() {
        swarm.work_on_all_threads();
        common.reach_limit(Limit::Swarm);
    }

    let Tally { walked, all, .. } = swarm.tally.into_inner().unwrap_or_else(PoisonError::into_inner);
    let violation = all.violation.map(|(property, run)| shorten::shorten(common, &mut expander, property, run));
    let mut seen = Visited::new(1, 0);
    for run in all.witnesses.values().chain(&violation).map(Vec::as_slice).chain([&[][..]]) {
        add_states(&mut expander, run, &mut seen);
    }
    Swarmed { explored: in_levels(common, &mut expander, &seen, 1 + all.steps), walked, states: all.states }
}

/// Adds the states of a run to `seen`, or the representatives of their classes.
fn add_states(expander: &mut Expander<'_>, run: &[NumberedStep], seen: &mut Visited) {
    let Some(first) = expander.begin() else { return };
    seen.add(first);
    for step in run {
        expander.take(step);
        expander.next.clone_from_state(&expander.state);
        expander.encode_next();
        seen.add(&expander.row);
    }
}

/// What the threads share.
struct Swarm<'a> {
    common: &'a Common<'a>,
    selection: &'a Selection,
    searches: Walks,
    /// The index of the next search to begin, and of the first that is not needed.
    next: AtomicU64,
    end: AtomicU64,
    /// The number of states that all searches have visited, for the limits and the progress report.
    states: AtomicU64,
    tally: Mutex<Tally>,
}

/// Ends the other threads' searches if this thread unwinds, as it does for a system that is refused.
struct EndOnPanic<'a>(&'a AtomicU64);

impl Drop for EndOnPanic<'_> {
    fn drop(&mut self) {
        self.0.store(0, Relaxed);
    }
}

impl Swarm<'_> {
    fn work_on_all_threads(&self) {
        std::thread::scope(|scope| {
            let others = Vec::from_iter((1..self.common.threads).map(|_| scope.spawn(|| self.work())));
            self.work();
            for other in others {
                other.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic));
            }
        });
    }

    fn work(&self) {
        let guard = EndOnPanic(&self.end);
        let mut beam = Beam::new(self.common, self.selection);
        let allowed = self.common.options.max_depth.map_or(usize::MAX, |depth| depth.saturating_sub(1));
        let mut states = 0_u64;
        while self.common.limit().is_none() {
            let index = self.next.fetch_add(1, Relaxed);
            if index >= self.end.load(Relaxed) {
                break;
            }
            let mut goes_on = |steps: usize| {
                states += 1;
                if states.is_multiple_of(STATES_BETWEEN_LOOKS) {
                    let all = self.states.fetch_add(STATES_BETWEEN_LOOKS, Relaxed) + STATES_BETWEEN_LOOKS;
                    self.common.watch_count(all, steps + 1);
                }
                self.common.limit().is_none() && index < self.end.load(Relaxed)
            };
            let seed = self.searches.seed.wrapping_add(index);
            let searched = beam.search(seed, self.searches.steps.min(allowed), &mut goes_on);
            self.common.generated.fetch_add(searched.steps, Relaxed);
            if searched.violation.is_some() {
                self.end.fetch_min(index + 1, Relaxed);
            }
            self.tally.lock().unwrap_or_else(PoisonError::into_inner).add(index, searched);
        }
        std::mem::forget(guard);
    }
}

/// The sum of the first searches, up to one with a violation.
struct Tally {
    walked: Walked,
    all: Searched,
    /// The results that wait for those of earlier seeds, by index.
    waiting: BTreeMap<u64, Searched>,
}

impl Tally {
    fn add(&mut self, index: u64, searched: Searched) {
        self.waiting.insert(index, searched);
        while self.all.violation.is_none()
            && let Some(next) = self.waiting.remove(&self.walked.begun)
        {
            self.walked.begun += 1;
            self.walked.ended += u64::from(next.has_ended);
            self.walked.longest = self.walked.longest.max(next.longest);
            self.all.states = self.all.states.max(next.states);
            self.all.steps += next.steps;
            for (property, run) in next.witnesses {
                self.all.witnesses.entry(property).or_insert(run);
            }
            self.all.violation = next.violation;
        }
    }
}

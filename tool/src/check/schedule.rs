//! Distributes the systems of `synod check` over the cores.
//!
//! The threads of one search wait for each other after each level, and each of them runs the handlers for its own
//! cache. Many small systems are therefore checked sooner side by side, with one thread each.

use crate::args::Effort;
use crate::select::Chosen;
use std::collections::HashMap;
use std::num::NonZeroUsize;
use std::panic::{self, AssertUnwindSafe};
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::{self, Scope};
use synod::check::{Options, Progress, Refused, Report, available_memory};

/// The largest number of states of a system that one thread checks, in a few seconds.
const SMALL: u64 = 2_000_000;
/// The memory that must be available for each of the searches that run side by side.
const MEMORY_PER_SEARCH: u64 = 512 << 20;

/// Returns the number of searches that may run side by side. A limit on threads, memory or time applies to one search
/// that has the machine to itself.
pub fn width(effort: &Effort) -> usize {
    if effort.threads.is_some() || effort.max_memory.is_some() || effort.max_time.is_some() {
        return 1;
    }
    let cores = thread::available_parallelism().map_or(1, NonZeroUsize::get);
    available_memory().map_or(cores, |bytes| cores.min((bytes / MEMORY_PER_SEARCH) as usize))
}

/// Returns the number of systems at the front of `systems` that are checked side by side: all successive small ones, if
/// they are enough to keep `width` threads busy.
fn leading_batch(systems: &[Chosen<'_>], width: usize) -> usize {
    let is_small = |chosen: &&Chosen<'_>| !chosen.case.slow && chosen.case.states().is_some_and(|all| all <= SMALL);
    let small = systems.iter().take_while(is_small).count();
    if width > 1 && small > width { small } else { 0 }
}

type Outcome = thread::Result<Result<Report, Refused>>;

/// Starts the searches of small systems ahead of their turn.
pub struct Schedule<'scope, 'env> {
    scope: &'scope Scope<'scope, 'env>,
    systems: &'env [Chosen<'env>],
    options: &'env Options,
    width: usize,
    batch: Option<Batch>,
}

/// Successive systems that are being checked side by side.
struct Batch {
    /// The index of the first system, and the progress of each.
    first: usize,
    progress: Vec<Arc<Progress>>,
    /// The outcomes, by index. A thread ends when the receiver is dropped.
    outcomes: Receiver<(usize, Outcome)>,
    early: HashMap<usize, Outcome>,
}

impl<'scope, 'env> Schedule<'scope, 'env> {
    pub fn new(
        scope: &'scope Scope<'scope, 'env>,
        systems: &'env [Chosen<'env>],
        options: &'env Options,
        width: usize,
    ) -> Self {
        Schedule { scope, systems, options, width, batch: None }
    }

    /// Returns the progress of system `index`, and a function that waits for its result. Returns `None` if the caller
    /// must check that system itself. Indices must be passed in order.
    pub fn take(&mut self, index: usize) -> Option<(Arc<Progress>, impl FnOnce() -> Result<Report, Refused>)> {
        if self.batch.as_ref().is_none_or(|batch| index >= batch.first + batch.progress.len()) {
            self.batch = self.start(index);
        }
        let batch = self.batch.as_mut()?;
        Some((batch.progress[index - batch.first].clone(), move || batch.wait_for(index)))
    }

    fn start(&self, first: usize) -> Option<Batch> {
        let count = NonZeroUsize::new(leading_batch(&self.systems[first..], self.width))?.get();
        let progress: Vec<Arc<Progress>> = (0..count).map(|_| Arc::default()).collect();
        let queue = Arc::new(Mutex::new((first..).zip(progress.clone())));
        let (sender, outcomes) = channel();
        let (systems, options) = (self.systems, self.options);
        for _ in 0..self.width {
            let (queue, sender) = (queue.clone(), sender.clone());
            let next = move || queue.lock().unwrap_or_else(PoisonError::into_inner).next();
            self.scope.spawn(move || {
                while let Some((index, progress)) = next() {
                    let options =
                        Options { threads: NonZeroUsize::new(1), progress: Some(progress), ..options.clone() };
                    let outcome = panic::catch_unwind(AssertUnwindSafe(|| systems[index].case.try_check(&options)));
                    if sender.send((index, outcome)).is_err() {
                        break;
                    }
                }
            });
        }
        Some(Batch { first, progress, outcomes, early: HashMap::new() })
    }
}

impl Batch {
    fn wait_for(&mut self, index: usize) -> Result<Report, Refused> {
        loop {
            if let Some(outcome) = self.early.remove(&index) {
                return outcome.unwrap_or_else(|panic| panic::resume_unwind(panic));
            }
            let (finished, outcome) = self.outcomes.recv().expect("each search sends its outcome");
            self.early.insert(finished, outcome);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{samples, select};
    use std::time::Duration;

    #[test]
    fn searches_side_by_side_give_each_system_its_own_result() {
        let algorithms = samples::algorithms();
        let named = ["flood/holds".to_string(), "flood/fails".to_string()];
        let systems = select::systems(&algorithms, &named).expect("known names").repeat(5);
        let options = Options::default();
        thread::scope(|scope| {
            let mut schedule = Schedule::new(scope, &systems, &options, 3);
            for (index, chosen) in systems.iter().enumerate() {
                let (_, wait) = schedule.take(index).expect("all systems are small");
                let (report, alone) = (wait().expect("it is consistent"), chosen.case.check(&options));
                assert_eq!((report.verdict, report.unique, report.threads), (alone.verdict, alone.unique, 1));
            }
            assert!(Schedule::new(scope, &systems[..3], &options, 3).take(0).is_none(), "too few systems");
            assert!(Schedule::new(scope, &systems, &options, 1).take(0).is_none(), "one core");
        });
    }

    #[test]
    fn a_limit_on_resources_gives_each_search_the_machine() {
        assert_eq!(width(&Effort { threads: NonZeroUsize::new(4), ..Effort::default() }), 1);
        assert_eq!(width(&Effort { max_memory: Some(1 << 40), ..Effort::default() }), 1);
        assert_eq!(width(&Effort { max_time: Some(Duration::from_secs(1)), ..Effort::default() }), 1);
    }
}

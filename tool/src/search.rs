//! Runs searches with the limits of the command line, shows their progress, and lets Ctrl-C end them.

use crate::args::Effort;
use crate::exit::Refusal;
use crate::interrupt::Interrupt;
use crate::output::Output;
use crate::{progress, text};
use std::num::NonZeroUsize;
use std::sync::Arc;
use std::thread::available_parallelism;
use synod::check::{Options, Progress, Refused};
use synod_platform::memory;

/// The options for all searches of a command.
pub struct Search {
    options: Options,
}

impl Search {
    /// Creates the options from these limits. The interrupt ends the searches.
    pub fn new(effort: &Effort, interrupt: &Interrupt, out: &mut Output<'_>) -> Result<Self, Refusal> {
        refuse_too_little_memory(effort)?;
        let options = Options {
            threads: effort.threads,
            max_states: effort.max_states,
            max_memory: memory_budget(effort.max_memory, memory::available_physical(), out),
            max_depth: depth(effort),
            max_time: effort.max_time,
            interrupt: Some(interrupt.flag()),
            progress: None,
            trace: None,
            shuffle: None,
        };
        Ok(Search { options })
    }

    /// Runs one search. `states` is the expected number of states, where that is known. Refuses a system that cannot be
    /// checked.
    pub fn run<T>(
        &self,
        title: &str,
        states: Option<u64>,
        search: impl FnOnce(&Options) -> Result<T, Refused>,
    ) -> Result<T, Refusal> {
        let progress = Arc::new(Progress::default());
        let options = Options { progress: Some(progress.clone()), ..self.options.clone() };
        Search::watch(title, states, &progress, || search(&options))
    }

    /// Returns the options of each search.
    pub fn options(&self) -> &Options {
        &self.options
    }

    /// Like [`Search::run`], for a search that has its options already and reports to `progress`.
    pub fn watch<T>(
        title: &str,
        states: Option<u64>,
        progress: &Progress,
        search: impl FnOnce() -> Result<T, Refused>,
    ) -> Result<T, Refusal> {
        let found = progress::show_while(title, states, progress, search);
        found.map_err(|refused| {
            let why = if refused.trace.is_some() { refused.to_string() } else { refused.why };
            Refusal(format!("{title} cannot be checked: {why}"))
        })
    }
}

/// Returns the limit on the depth, if there is one. Depth counts states, which is one more than steps.
fn depth(effort: &Effort) -> Option<usize> {
    effort.max_steps.map(|steps| steps.saturating_add(1))
}

/// The memory of the program itself, and the memory of each thread of a search beside the states; both measured.
const MEMORY_OF_PROGRAM: u64 = 8 << 20;
const MEMORY_OF_THREAD: u64 = 12 << 20;

/// Refuses a budget of memory that would be exceeded before the first states are found.
fn refuse_too_little_memory(effort: &Effort) -> Result<(), Refusal> {
    let cores = || available_parallelism().unwrap_or(NonZeroUsize::MIN);
    let threads = effort.threads.unwrap_or_else(cores).get() as u64;
    let least = MEMORY_OF_PROGRAM + threads * MEMORY_OF_THREAD;
    match effort.max_memory {
        Some(bytes) if bytes < least => Err(Refusal(format!(
            "--max-memory {} is too low: a search with {} needs at least {}MiB; raise it or lower --threads",
            text::memory(bytes).replace(' ', ""),
            text::counted(threads, "thread"),
            least >> 20
        ))),
        _ => Ok(()),
    }
}

/// Returns the requested limit on resident memory, or a lower one if that much is not available. Without a request, the
/// checker applies its default.
fn memory_budget(asked: Option<u64>, available: u64, out: &mut Output<'_>) -> Option<u64> {
    let asked = asked?;
    // A search notices the limit a little late, and the system kills a process that reaches its own.
    let most = available / 10 * 9;
    if asked > most {
        out.remark(format_args!(
            "--max-memory is too high: only {} is available, so searches will stop at {}",
            text::memory(available),
            text::memory(most)
        ));
    }
    Some(asked.min(most))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_budget_that_is_too_small_for_the_threads_is_refused() {
        let refused = |memory: u64, threads: usize| {
            let threads = NonZeroUsize::new(threads);
            refuse_too_little_memory(&Effort { threads, max_memory: Some(memory), ..Effort::default() })
        };
        assert_eq!(refused(104 << 20, 8), Ok(()));
        let why = "--max-memory 103MiB is too low: a search with 8 threads needs at least 104MiB; \
                   raise it or lower --threads";
        assert_eq!(refused(103 << 20, 8), Err(Refusal(why.to_string())));
        assert!(refused(1, 1).is_err());
    }

    #[test]
    fn the_depth_limit_is_one_more_than_max_steps() {
        let depth_of = |max_steps| depth(&Effort { max_steps, ..Effort::default() });
        assert_eq!([Some(7), Some(0), None].map(depth_of), [Some(8), Some(1), None]);
    }

    #[test]
    fn the_budget_stays_below_what_is_available() {
        let budget = |asked, available| Output::of(|out| memory_budget(asked, available, out));
        let silently = |budget: u64| (Some(budget), String::new(), String::new());
        assert_eq!(budget(None, 4000).0, None);
        assert_eq!(budget(Some(10), 4000), silently(10));
        let (bytes, _, remark) = budget(Some(8 << 30), 1 << 30);
        assert_eq!(bytes, Some((1 << 30) / 10 * 9));
        let why = "--max-memory is too high: only 1.0 GiB is available, so searches will stop at 922 MiB";
        assert_eq!(remark, format!("synod: {why}\n"));
    }
}

//! The Explorer's searches and their results.
//!
//! Each system has at most one search at a time. A report contains the trace of its first violation only; traces for
//! other properties are searched for on demand. A page polls the search that it shows, so a search that gets no
//! requests is interrupted.

use crate::judge;
use std::collections::{BTreeMap, HashMap};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;
use synod::check::{Limit, Options, Progress, PropertyReport, Report};
use synod::system::{AnySystem, Kind, NO_PANIC};
use synod_testkit::Case;
use synod_testkit::run::{self, Move};

/// How often a search checks that its results were requested since the last check. A page polls twice a second.
const WATCH_INTERVAL: Duration = Duration::from_secs(10);

/// Returns a system's properties in the order of reports: the declared ones, then "no panic".
pub fn properties(system: &AnySystem) -> Vec<(&'static str, Kind)> {
    system.properties().into_iter().chain([(NO_PANIC, Kind::Always)]).collect()
}

/// The results of the searches of a system.
#[derive(Clone, Default)]
pub struct Known {
    /// The report of the last search that had no limit of depth.
    pub report: Option<Arc<Report>>,
    /// Shortest runs that decide properties, by the places of the properties; or the reason why there is none.
    pub runs: BTreeMap<usize, Result<Run, String>>,
    /// The reason why the system cannot be searched.
    pub refused: Option<String>,
    /// The search that is running.
    pub search: Option<Search>,
}

/// A shortest run that decides a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The places of the initial state and of the steps.
    pub places: Vec<Move>,
    /// The continuation of an infinite run, in words.
    pub continuation: Option<String>,
}

/// A search that is running.
#[derive(Clone, Default)]
pub struct Search {
    /// The progress of the search.
    pub progress: Arc<Progress>,
    interrupt: Arc<AtomicBool>,
    is_watched: Arc<AtomicBool>,
}

impl Search {
    pub fn options(&self) -> Options {
        Options { interrupt: Some(self.interrupt.clone()), progress: Some(self.progress.clone()), ..Options::default() }
    }

    /// Interrupts the search, unless its results were requested since the last call.
    fn stop_unless_watched(&self) {
        if !self.is_watched.swap(false, Ordering::Relaxed) {
            self.interrupt.store(true, Ordering::Relaxed);
        }
    }
}

/// The results for all systems, by their full names.
#[derive(Default)]
pub struct Searches {
    known: Mutex<HashMap<String, Known>>,
    ended: Condvar,
    /// Replaces [`WATCH_INTERVAL`].
    watch_interval: Option<Duration>,
}

impl Searches {
    /// Returns the results for a system, and keeps its search running.
    pub fn known(&self, name: &str) -> Known {
        let known = self.lock().get(name).cloned().unwrap_or_default();
        if let Some(search) = &known.search {
            search.is_watched.store(true, Ordering::Relaxed);
        }
        known
    }

    /// Starts a search of a system, or for a run that decides the `wanted` property. Does nothing while another search
    /// is running.
    pub fn start(self: &Arc<Self>, name: &str, case: &Case, wanted: Option<usize>) {
        let case = Case { system: case.system.clone(), ..*case };
        self.spawn(name, Box::new(move |search, report| Look { case: &case, search, report }.look(wanted)));
    }

    /// Runs `work` on a thread of its own, with the last report. Does nothing while another search is running.
    pub fn spawn(self: &Arc<Self>, name: &str, work: Box<dyn FnOnce(&Search, Option<&Report>) -> Found + Send>) {
        let mut all = self.lock();
        let known = all.entry(name.to_string()).or_default();
        if known.search.is_some() {
            return;
        }
        let search = Search::default();
        known.search = Some(search.clone());
        let (report, searches, name) = (known.report.clone(), self.clone(), name.to_string());
        drop(all);
        // A browser has no threads. It runs each search in a worker of its own.
        if cfg!(target_family = "wasm") {
            let found = work(&search, report.as_deref());
            return self.lock().entry(name).or_default().learn(found);
        }
        let ((running, ended), watched) = (mpsc::channel::<()>(), search.clone());
        let interval = self.watch_interval.unwrap_or(WATCH_INTERVAL);
        thread::spawn(move || {
            while ended.recv_timeout(interval) == Err(RecvTimeoutError::Timeout) {
                watched.stop_unless_watched();
            }
        });
        thread::spawn(move || {
            let _running = running;
            let found = catch_unwind(AssertUnwindSafe(|| work(&search, report.as_deref())));
            let found = found.unwrap_or_else(|_| Found::refused("the checker panicked, which is a bug".to_string()));
            searches.lock().entry(name).or_default().learn(found);
            searches.ended.notify_all();
        });
    }

    /// Waits until the search of a system has ended, or the time is up.
    pub fn wait(&self, name: &str, at_most: Duration) {
        let goes_on = |all: &mut HashMap<String, Known>| all.get(name).is_some_and(|known| known.search.is_some());
        drop(self.ended.wait_timeout_while(self.lock(), at_most, goes_on));
    }

    /// Interrupts the search of a system.
    pub fn stop(&self, name: &str) {
        if let Some(search) = self.known(name).search {
            search.interrupt.store(true, Ordering::Relaxed);
        }
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<String, Known>> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Known {
    fn learn(&mut self, found: Found) {
        self.search = None;
        if found.report.is_some() {
            // The new report may know of runs that an earlier search did not reach.
            self.runs.retain(|_, run| run.is_ok());
        }
        self.report = found.report.map(Arc::new).or(self.report.take());
        self.runs.extend(found.runs);
        self.refused = found.refused;
    }
}

/// The results of one search.
#[derive(Default)]
pub struct Found {
    pub report: Option<Report>,
    pub runs: BTreeMap<usize, Result<Run, String>>,
    pub refused: Option<String>,
}

impl Found {
    pub fn refused(why: String) -> Self {
        Found { refused: Some(why), ..Found::default() }
    }
}

/// The input of one search.
struct Look<'a> {
    case: &'a Case,
    search: &'a Search,
    report: Option<&'a Report>,
}

impl Look<'_> {
    fn look(&self, wanted: Option<usize>) -> Found {
        let properties = properties(&self.case.system);
        let options = Options { trace: wanted.map(|wanted| properties[wanted].0.to_string()), ..self.search.options() };
        let mut steps = wanted.and_then(|wanted| self.first_steps(wanted));
        loop {
            let limited = steps.map_or(options.clone(), |steps| options.clone().max_steps(steps));
            let report = match self.case.try_check(&limited) {
                Ok(report) => report,
                Err(refused) => return Found::refused(refused.why.to_string()),
            };
            let mut runs = runs(&self.case.system, &report);
            let is_cut = report.limit == Some(Limit::Depth);
            match (wanted, steps) {
                (Some(wanted), Some(far)) if is_cut && !runs.contains_key(&wanted) => {
                    steps = Some(far + (far / 4).max(2));
                    continue;
                }
                // An interrupted search can be started again.
                (Some(wanted), _) if report.limit != Some(Limit::Interrupt) => {
                    runs.entry(wanted).or_insert_with(|| Err(no_run(&report)));
                }
                _ => {}
            }
            let is_news = !is_cut && (wanted.is_none() || self.report.is_none());
            return Found { report: is_news.then_some(report), runs, refused: None };
        }
    }

    /// The initial depth limit of a search for a run; `None` if the search must be complete. In a slow system the limit
    /// is raised until the run is found, which is faster than a complete search.
    fn first_steps(&self, wanted: usize) -> Option<usize> {
        let (_, kind) = properties(&self.case.system)[wanted];
        let known = self.report.and_then(|report| report.properties[wanted].steps);
        known.or(self.case.slow.then_some(4)).filter(|_| !kind.is_liveness())
    }
}

/// The runs in a report, by the indices of the properties that they decide.
fn runs(system: &AnySystem, report: &Report) -> BTreeMap<usize, Result<Run, String>> {
    let run = |(place, property): (usize, &PropertyReport)| {
        let trace = property.trace.as_ref()?;
        let run =
            run::Run::of(system, trace).map(|run| Run { places: run.moves(), continuation: trace.continuation() });
        Some((place, run.ok_or_else(|| "the Explorer cannot display this run; use the trace command".to_string())))
    };
    report.properties.iter().enumerate().filter_map(run).collect()
}

fn no_run(report: &Report) -> String {
    format!("the check found no such run: {}", judge::finding(report))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples;
    use synod_testkit::Expectation;

    const LONG: Duration = Duration::from_secs(60);

    fn case(name: &str) -> Case {
        let algorithms = samples::algorithms();
        algorithms.into_iter().flat_map(|algorithm| algorithm.systems).find(|case| case.name == name).expect("a sample")
    }

    /// The results of a search of a sample.
    fn searched(name: &str, wanted: Option<usize>) -> Known {
        let searches = Arc::new(Searches::default());
        searches.start(name, &case(name), wanted);
        searches.wait(name, LONG);
        let known = searches.known(name);
        assert!(known.search.is_none());
        known
    }

    fn steps(known: &Known, property: usize) -> Option<usize> {
        Some(known.runs.get(&property)?.as_ref().ok()?.places.len() - 1)
    }

    #[test]
    fn a_search_returns_the_run_of_the_first_violation() {
        let known = searched("fails", None);
        assert_eq!((known.report.as_ref().map(|report| report.unique), steps(&known, 0)), (Some(3), Some(2)));
    }

    #[test]
    fn a_requested_run_is_found_in_quick_and_slow_systems() {
        for name in ["holds", "slow"] {
            let known = searched(name, Some(2));
            assert_eq!(steps(&known, 2), Some(2), "{name}");
            let none = searched(name, Some(0));
            assert!(none.runs[&0].as_ref().is_err_and(|why| why == "the check found no such run: verified"), "{name}");
            assert!(none.report.is_some_and(|report| report.unique == 3), "{name}");
        }
    }

    /// A trace identifies its steps by text, and each algorithm contributes its own text.
    #[test]
    fn counterexamples_of_real_algorithms_can_be_replayed() {
        let all = synod_models::algorithms().into_iter().flat_map(|algorithm| algorithm.systems);
        let is_small = |case: &Case| case.unique < 1_000 && matches!(case.expects, Expectation::Violated { .. });
        let mut walked = 0;
        for case in all.filter(is_small) {
            let report = case.check(&Options::default());
            let first = report.first_violation().expect("it is expected").name;
            let place = report.properties.iter().position(|property| property.name == first).expect("it is there");
            let run = runs(&case.system, &report).remove(&place).expect("it has a run");
            let run = run.unwrap_or_else(|why| panic!("{}: {why}", case.name));
            let walk = run::Run::new(&case.system).unwrap().with_moves(&run.places).expect("it can be walked");
            let steps = Vec::from_iter(walk.moments.iter().filter_map(|moment| moment.trace().cloned()));
            assert_eq!(steps, case.system.trace(&walk.steps()).steps);
            walked += 1;
        }
        assert!(walked > 20, "{walked}");
    }

    #[test]
    fn an_uncheckable_system_reports_the_reason() {
        let refused = samples::refused();
        let searches = Arc::new(Searches::default());
        searches.start("refused", &refused[0].systems[1], None);
        searches.wait("refused", LONG);
        assert!(searches.known("refused").refused.is_some_and(|why| !why.is_empty()));
    }

    #[test]
    fn a_search_runs_only_while_its_results_are_requested() {
        let (searches, search) = (Searches::default(), Search::default());
        searches.lock().insert("watched".into(), Known { search: Some(search.clone()), ..Known::default() });
        for (requested, is_stopped) in [("watched", false), ("watched", false), ("another", true)] {
            searches.known(requested);
            search.stop_unless_watched();
            assert_eq!(search.interrupt.load(Ordering::Relaxed), is_stopped);
        }
    }

    #[test]
    fn an_endless_search_without_a_page_is_interrupted() {
        let raft = synod_models::algorithms().into_iter().find(|algorithm| algorithm.name == "raft").unwrap();
        let searches = Arc::new(Searches { watch_interval: Some(Duration::from_millis(1)), ..Searches::default() });
        searches.start("soak", raft.systems.iter().find(|case| case.name == "soak").unwrap(), None);
        searches.wait("soak", 10 * LONG);
        assert_eq!(searches.known("soak").report.unwrap().limit, Some(Limit::Interrupt));
    }
}

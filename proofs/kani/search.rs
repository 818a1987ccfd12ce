//! The search through all runs of a harness: depth first, by replay.
//!
//! A run is determined by the values of its choices. The search records the current run's sequence. The next run
//! replays it up to the last choice that has an untried value, takes that value, and takes the first value of every
//! later choice. Every run is therefore visited exactly once.

use std::any::Any;
use std::cell::RefCell;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

use crate::domain::Domain;
use crate::outcome::{Failure, Report};

/// The largest domain that one choice may have.
const DOMAIN_LIMIT: u64 = 1 << 16;

/// The maximum number of runs, accepted or pruned. Reaching it takes seconds, or half a minute if `assume` prunes every
/// run.
const RUN_LIMIT: u64 = 1 << 24;

thread_local! {
    /// The search for this thread's harness. A harness takes no arguments, so it can reach the search only through a
    /// thread-local.
    static SEARCH: RefCell<Option<Search>> = const { RefCell::new(None) };
}

/// A choice that the current run has made.
struct Choice {
    name: &'static str,
    domain: Domain,
    /// How many values the domain has.
    size: u64,
    /// The index of the chosen value, below `size`.
    taken: u64,
}

#[derive(Default)]
struct Search {
    /// The choices of the current run; beyond `position`, those that it will replay.
    path: Vec<Choice>,
    position: usize,
    accepted: u64,
    pruned: u64,
    bounds: Vec<(&'static str, Domain)>,
    /// The covers that a run has reached, and whether one has satisfied them.
    covers: Vec<(&'static str, bool)>,
}

/// Unwinds out of a run that an assumption ended.
struct Pruned;

/// Unwinds out of a harness that cannot be enumerated.
struct Refused(String);

/// Runs a harness with every sequence of choices.
pub(crate) fn explore(harness: impl Fn()) -> Result<Report, Failure> {
    let _running = Running::begin();
    loop {
        match catch_unwind(AssertUnwindSafe(&harness)) {
            Ok(()) => with_search(|search| search.accepted += 1),
            Err(payload) if payload.is::<Pruned>() => with_search(|search| search.pruned += 1),
            Err(payload) => return Err(failure(payload)),
        }
        let next = with_search(|search| search.end_of_run().map(|()| search.advance(0)));
        match next {
            Ok(true) => {}
            Ok(false) => return with_search(|search| search.report()),
            Err(reason) => return Err(Failure::Refused { reason }),
        }
    }
}

/// Chooses a value from a domain, and returns its index.
pub(crate) fn choose(name: &'static str, domain: Domain) -> u64 {
    with_search(|search| search.choose(name, domain)).unwrap_or_else(|reason| refuse(reason))
}

/// Notes that the harness bounds a choice, for its report.
pub(crate) fn note_bound(name: &'static str, domain: Domain) {
    with_search(|search| search.note_bound(name, domain));
}

/// Notes that the run has reached a cover. As in Kani, a later assumption does not undo that.
pub(crate) fn note_cover(name: &'static str, is_satisfied: bool) {
    with_search(|search| match search.covers.iter_mut().find(|(noted, _)| *noted == name) {
        Some((_, was_satisfied)) => *was_satisfied |= is_satisfied,
        None => search.covers.push((name, is_satisfied)),
    });
}

/// Returns an arbitrary result of `make` that satisfies `holds`.
///
/// Other values are skipped within the same run, at a hundredth of the cost of a new run.
pub(crate) fn any_such<T>(make: impl Fn() -> T, holds: impl Fn(&T) -> bool) -> T {
    let start = with_search(|search| search.position);
    loop {
        let value = make();
        if holds(&value) {
            return value;
        }
        let another = with_search(|search| search.pass_over(start));
        match another {
            Ok(true) => {}
            Ok(false) => prune(),
            Err(reason) => refuse(reason),
        }
    }
}

/// Abandons the run, which counts as pruned instead of accepted.
pub(crate) fn prune() -> ! {
    with_search(|_| ());
    // Unlike a panic, this calls no hook, so that it prints nothing and is cheap.
    resume_unwind(Box::new(Pruned))
}

/// Ends the search because the harness cannot be enumerated.
pub(crate) fn refuse(reason: String) -> ! {
    with_search(|_| ());
    resume_unwind(Box::new(Refused(reason)))
}

fn with_search<T>(act: impl FnOnce(&mut Search) -> T) -> T {
    SEARCH.with_borrow_mut(|search| act(search.as_mut().expect("kani's functions can be called in a harness only")))
}

/// Converts the panic payload of a harness into a failure.
fn failure(payload: Box<dyn Any + Send>) -> Failure {
    let payload = match payload.downcast::<Refused>() {
        Ok(refused) => return Failure::Refused { reason: refused.0 },
        Err(payload) => payload,
    };
    let message = payload
        .downcast_ref::<String>()
        .cloned()
        .or_else(|| payload.downcast_ref::<&str>().map(|text| String::from(*text)))
        .unwrap_or_else(|| String::from("a panic without a message"));
    with_search(|search| Failure::Refuted { message, choices: search.choices(), accepted: search.accepted })
}

/// A guard that clears this thread's search when it is dropped, however the search ends.
struct Running;

impl Running {
    fn begin() -> Self {
        SEARCH.with_borrow_mut(|search| {
            assert!(search.is_none(), "a harness cannot run another one");
            *search = Some(Search::default());
        });
        Self
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        SEARCH.with_borrow_mut(|search| *search = None);
    }
}

impl Search {
    fn choose(&mut self, name: &'static str, domain: Domain) -> Result<u64, String> {
        let taken = match self.path.get(self.position) {
            Some(choice) if choice.name == name && choice.domain == domain => choice.taken,
            Some(choice) => return Err(self.not_deterministic(name, domain, choice)),
            None => self.begin_choice(name, domain)?,
        };
        self.position += 1;
        Ok(taken)
    }

    /// Adds a new choice to the path, and takes its first value.
    fn begin_choice(&mut self, name: &'static str, domain: Domain) -> Result<u64, String> {
        let size = u64::try_from(domain.size()).ok().filter(|size| *size <= DOMAIN_LIMIT).ok_or_else(|| {
            format!("{name} has {} values, more than the {DOMAIN_LIMIT} that are tried: bound it", domain.size())
        })?;
        self.path.push(Choice { name, domain, size, taken: 0 });
        Ok(0)
    }

    fn not_deterministic(&self, name: &str, domain: Domain, before: &Choice) -> String {
        format!(
            "it is not deterministic: after the same choices, number {} was {} {} and is now {name} {domain}",
            self.position + 1,
            before.name,
            before.domain
        )
    }

    fn note_bound(&mut self, name: &'static str, domain: Domain) {
        match self.bounds.iter_mut().find(|(noted, _)| *noted == name) {
            Some((_, widest)) => *widest = widest.widened(domain),
            None => self.bounds.push((name, domain)),
        }
    }

    /// Moves on to the next sequence of choices that agrees with this one in the first `kept`: false if there is none.
    fn advance(&mut self, kept: usize) -> bool {
        while self.path.len() > kept {
            if let Some(last) = self.path.last_mut()
                && last.taken + 1 < last.size
            {
                last.taken += 1;
                self.position = kept;
                return true;
            }
            self.path.pop();
        }
        self.position = kept;
        false
    }

    /// Counts the values chosen since `start` as pruned and moves on to the next ones: false if these were the last,
    /// which the caller counts by pruning its run.
    fn pass_over(&mut self, start: usize) -> Result<bool, String> {
        self.end_of_run()?;
        let another = self.advance(start);
        self.pruned += u64::from(another);
        Ok(another)
    }

    /// Checks that the finished run has replayed all recorded choices, and that `RUN_LIMIT` is not exceeded.
    fn end_of_run(&self) -> Result<(), String> {
        if self.position < self.path.len() {
            return Err(format!(
                "it is not deterministic: after the same choices, it made {} and now only {}",
                self.path.len(),
                self.position
            ));
        }
        if self.accepted + self.pruned > RUN_LIMIT {
            return Err(format!("it takes more than {RUN_LIMIT} runs: bound its choices"));
        }
        Ok(())
    }

    fn choices(&self) -> Vec<String> {
        let made = self.path.iter().take(self.position);
        made.map(|choice| format!("{} = {}", choice.name, choice.domain.show(choice.taken))).collect()
    }

    fn report(&self) -> Result<Report, Failure> {
        let unsatisfied = self.covers.iter().find(|(_, is_satisfied)| !is_satisfied).map(|(name, _)| *name);
        if self.covers.is_empty() || unsatisfied.is_some() {
            return Err(Failure::Vacuous { unsatisfied });
        }
        let bounds = self.bounds.iter().map(|(name, domain)| format!("{name} {domain}")).collect();
        Ok(Report { accepted: self.accepted, pruned: self.pruned, bounds })
    }
}

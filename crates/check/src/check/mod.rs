//! The model checker: explores every reachable state of a [`System`](crate::system::System).
//!
//! ```
//! # use synod::broadcast::{Broadcast, best_effort::BestEffort};
//! # use synod::system::{Observation, Script, System};
//! use synod::check::check;
//! # let system = System::new(vec![BestEffort::<u8>::new(2); 2]).script(0, Script::at_any_time([Broadcast(7)]));
//! check(&system).unique_states(3).verified();
//! ```
//!
//! # Verdicts
//!
//! - [`Verdict::Verified`]: every reachable state was explored, every property holds and nothing panicked. Nothing
//!   holds vacuously: some state satisfies each premise, and with a `finally` every state can reach a quiescent one.
//! - [`Verdict::Violated`]: a property has a shortest counterexample (for liveness, a short run that ends in a cycle or
//!   stays in its last state), no state satisfies a `sometimes`, or a property is [vacuous](Vacuity).
//! - [`Verdict::Incomplete`]: the search reached a limit, or a liveness property is [undecided](Undecided). This proves
//!   nothing, and [`Check::verified`] fails.
//!
//! [`Report::assumptions`] lists the assumptions that make the system finite.
//!
//! The first violation ends the search, and leaves other properties undecided. [`Check::keep_going`] decides them too,
//! and [`Check::only`] selects some.
//!
//! stateright's [`ActorModel`](::stateright::actor::ActorModel)s can be checked unchanged: replace
//! `model.checker().spawn_bfs()` with `check(&model)`. See [`Check::reads`]. [`check_model`] takes any other model.
//!
//! # Large state spaces
//!
//! [`Check::swarm`] looks for bugs beyond the depth that an exhaustive search reaches. [`Check::max_steps`] bounds the
//! length of runs, and [`Check::walk`] makes random walks. If they find no violation, the verdict is
//! [`Verdict::Incomplete`] and the report says how far the search got.
//!
//! # How it works
//!
//! A step depends on one process and one event. Processes, messages and histories are therefore interned as small
//! integers, each reaction is computed once and cached, and a state is a short row of integers. The visited set is
//! exact: rows are looked up by hash and then compared. A property is evaluated once per distinct value of the part of
//! the state that it reads.
//!
//! Liveness is checked on the complete state graph, under the assumptions of
//! [`System::fairness`](crate::system::System::fairness).
//!
//! With [interchangeable] processes or a [normal form], each state is replaced by its class representative, and the
//! declaration is validated during the search. A counterexample is then rebuilt from the initial state, so it is a run
//! of the unreduced system. The same holds for [dead messages](crate::system::System::dead_messages), which the search
//! drops without a declaration.
//!
//! Counts, verdicts and counterexamples do not depend on threads, hash seeds or build flags. A search that finds a
//! violation finishes its breadth-first level, and reports the shortest counterexample that is least in step order.
//!
//! [interchangeable]: crate::system::System::interchangeable
//! [normal form]: crate::system::System::normalize
#![doc(alias = "model checker", alias = "model checking")]

mod arena;
mod assumptions;
mod barrier;
mod boundary;
mod claims;
mod common;
mod conditions;
mod conjuncts;
mod cover;
mod dead;
mod declared;
mod determinism;
mod direct;
mod engine;
mod expander;
mod findings;
mod goals;
mod graph;
mod growth;
mod hash;
mod hash_order;
mod interned;
mod judge;
mod ledger;
mod livelock;
mod liveness;
mod memo;
mod memory;
mod model;
mod moves;
mod options;
mod origins;
mod paths;
mod pool;
mod pools;
mod progress;
mod quotient;
mod refused;
mod report;
mod rows;
mod search;
mod selection;
mod share;
mod source;
mod state;
mod stateright;
mod subject;
mod swarm;
mod trace;
mod transitions;
mod treatment;
mod unread;
mod vacuity;
mod validate;
mod verdicts;
mod visited;
mod walk;
mod witnesses;

pub use cover::Cover;
pub use graph::{Edge, StateGraph};
pub use memory::{available as available_memory, resident as resident_memory};
#[doc(hidden)]
pub use model::{ActionText, Replay, Visit};
pub use model::{AnyModel, Symmetric, check_model};
pub use options::{Options, Progress};
pub use refused::Refused;
pub use report::{Limit, PropertyReport, Report, Undecided, Verdict, Walked, Walks};
#[doc(hidden)]
pub use stateright::actor_navigator;
pub use stateright::{History, Shareable};
pub use subject::{Inside, Subject};
pub use vacuity::Vacuity;

use crate::system::Reads;
use engine::{explore, explore_at_random, explore_in_swarm};
use refused::{refuse, unless_refused};
use selection::Scope;
use std::num::NonZeroUsize;
use subject::Form;

/// Prepares a check of `subject`. The methods of [`Check`] set options and expectations, and run it.
pub fn check<S: Subject>(subject: &S) -> Check<'_, S> {
    Check::new(subject)
}

/// A builder for a model-checking run, created by [`check()`].
#[must_use = "a check does nothing until it is run"]
pub struct Check<'a, S: Subject + ?Sized> {
    subject: &'a S,
    pub(crate) options: Options,
    scope: Scope,
    /// The parts of a state that properties read, as the user has declared them.
    reads: Vec<(String, Reads)>,
    skips_boundary: bool,
    unique: Option<u64>,
    generated: Option<u64>,
}

impl<S: Subject + ?Sized> Check<'_, S> {
    /// Sets all options at once.
    pub fn options(self, options: Options) -> Self {
        Check { options, ..self }
    }

    /// Sets the number of threads.
    ///
    /// # Panics
    ///
    /// Panics if `threads` is 0.
    pub fn threads(mut self, threads: usize) -> Self {
        self.options.threads = Some(NonZeroUsize::new(threads).expect("`threads` is 0 but must be at least 1"));
        self
    }

    /// Stops the search with [`Verdict::Incomplete`] after it finds more than `states` states.
    pub fn max_states(mut self, states: u64) -> Self {
        self.options.max_states = Some(states);
        self
    }

    /// Stops the search with [`Verdict::Incomplete`] when this process uses more than `bytes` bytes of memory.
    pub fn max_memory(mut self, bytes: u64) -> Self {
        self.options.max_memory = Some(bytes);
        self
    }

    /// Stops the search with [`Verdict::Incomplete`] after checking all states within `steps` steps. Any
    /// [violation](Check::violates) of up to that length is found.
    ///
    /// ```
    /// # use synod::broadcast::{Broadcast, best_effort::BestEffort};
    /// # use synod::system::{Observation, Script, System};
    /// # use synod::check::{Verdict, check};
    /// # let system = System::new(vec![BestEffort::<u8>::new(2); 2]).script(0, Script::at_any_time([Broadcast(7)]));
    /// let system = system.always("nothing arrives").everything(|view| {
    ///     view.messages.count() > 0 || view.processes.get(0.into()).asked == 0
    /// });
    /// check(&system).max_steps(2).violates("nothing arrives", 2);
    /// assert_eq!(check(&system).max_steps(1).run().verdict, Verdict::Incomplete);
    /// ```
    pub fn max_steps(mut self, steps: usize) -> Self {
        self.options = self.options.max_steps(steps);
        self
    }

    /// Requests the shortest run that decides this property, in addition to the first violation.
    pub fn trace(mut self, property: &str) -> Self {
        self.options.trace = Some(property.to_string());
        self
    }

    /// Continues after a violation until every property is decided. Each violated property gets its own shortest
    /// counterexample. A panic or a limit still ends the search.
    ///
    /// ```
    /// # use synod::broadcast::{Broadcast, best_effort::BestEffort};
    /// # use synod::system::{Script, System};
    /// # use synod::check::{Verdict, check};
    /// # let system = System::new(vec![BestEffort::<u8>::new(2); 2]).script(0, Script::at_any_time([Broadcast(7)]));
    /// let system = system.always("silent").messages(|all| all.count() == 0);
    /// let system = system.always("at most one").messages(|all| all.count() <= 1);
    /// assert_eq!(check(&system).run().property("at most one").verdict, Verdict::Incomplete);
    /// assert_eq!(check(&system).keep_going().run().property("at most one").verdict, Verdict::Verified);
    /// check(&system).only(["at most one"]).verified();
    /// ```
    #[doc(alias = "finish_when", alias = "continue")]
    pub fn keep_going(mut self) -> Self {
        self.scope.keeps_going = true;
        self
    }

    /// Checks only these properties and "no panic". The others are not evaluated, and the report omits them. The check
    /// is [refused](Refused) if a name is unknown, or if there is none.
    ///
    /// If they are all `always` or `sometimes`, and read only processes or only messages, a system may be searched
    /// [without its history](Report::skipped_history). To run the observer anyway, also name "no panic".
    pub fn only(mut self, properties: impl IntoIterator<Item: AsRef<str>>) -> Self {
        self.scope.only = Some(properties.into_iter().map(|name| name.as_ref().to_string()).collect());
        self
    }

    /// Neither counts nor checks the states just outside a [state constraint](crate::system::System::explore_while).
    /// They do not affect the verdict, but checking them can take a third of a search.
    /// [`Report::violations_outside_constraint`] then returns `None`.
    pub fn skip_excluded_states(self) -> Self {
        Check { skips_boundary: true, ..self }
    }

    /// Expects the system to have exactly this number of states.
    pub fn unique_states(mut self, count: u64) -> Self {
        self.unique = Some(count);
        self
    }

    /// Expects the search to generate exactly this number of states: the initial one, and one for each step.
    pub fn generated_states(mut self, count: u64) -> Self {
        self.generated = Some(count);
        self
    }

    /// Runs the check and returns the report.
    ///
    /// # Panics
    ///
    /// Panics if the system is [rejected](Refused).
    #[track_caller]
    pub fn run(self) -> Report {
        self.try_run().unwrap_or_else(|refused| panic!("{refused}"))
    }

    /// Runs the check and returns the report.
    ///
    /// # Errors
    ///
    /// Returns an error if the system's settings conflict, a declaration about it (such as a symmetry) is false, or a
    /// handler is not deterministic.
    pub fn try_run(self) -> Result<Report, Refused> {
        unless_refused(|| match self.inside() {
            Form::Actors(source) => explore(&*source, &self.options, &self.scope, self.skips_boundary),
            Form::Model(model) => model.decide(&self.options, &self.scope, None),
        })
    }

    /// Makes random walks and checks each state on them. Use it for systems too large to explore. The verdict is
    /// [`Verdict::Violated`], with a counterexample, or [`Verdict::Incomplete`]. A `sometimes` that is reached counts
    /// as verified.
    ///
    /// Walks run on one thread, obey the limits in [`Options`], and keep all visited states in memory. If
    /// [`Check::unique_states`] gives the total number of states, the report includes the fraction visited, unless
    /// the walks have met [dead messages](Walked::has_dead_messages).
    ///
    /// ```
    /// # use synod::broadcast::{Broadcast, best_effort::BestEffort};
    /// # use synod::system::{Observation, Script, System};
    /// use synod::check::{Verdict, Walks, check};
    /// # let system = System::new(vec![BestEffort::<u8>::new(3); 3]).script(0, Script::at_any_time([Broadcast(7)]));
    ///
    /// // One process sends to two others: 1 + 1 + 2 + 1 states, of which a single run sees all but one.
    /// let report = check(&system).unique_states(5).walk(Walks { seed: 7, count: 1, steps: 10 });
    /// assert_eq!((report.verdict, report.unique), (Verdict::Incomplete, 4));
    /// assert_eq!(report.walked.unwrap().share, Some(0.8));
    /// ```
    ///
    /// # Panics
    ///
    /// Panics if the system is [rejected](Refused), or has more states than expected.
    #[track_caller]
    pub fn walk(self, walks: Walks) -> Report {
        self.try_walk(walks).unwrap_or_else(|refused| panic!("{refused}"))
    }

    /// Like [`Check::walk`], but returns an error if the system is rejected.
    ///
    /// # Errors
    ///
    /// Returns an error if the system's settings conflict, or a declaration about it is false.
    ///
    /// # Panics
    ///
    /// Panics if the system has more states than expected.
    pub fn try_walk(self, walks: Walks) -> Result<Report, Refused> {
        let mut report = unless_refused(|| match self.inside() {
            Form::Actors(source) => explore_at_random(&*source, &self.options, &self.scope, walks),
            Form::Model(model) => model.decide(&self.options, &self.scope, Some(walks)),
        })?;
        if let Some(total) = self.unique
            && report.walked.is_some_and(|walked| !walked.has_dead_messages)
        {
            assert!(report.unique <= total, "expected {total} states in all, but {report}");
            let walked = report.walked.as_mut().expect("it is the report of walks");
            walked.share = Some(report.unique as f64 / total as f64);
        }
        Ok(report)
    }

    /// Looks for a violation of an `always` or `finally` property with a swarm of bounded searches, on all cores. Use
    /// it for a bug that is too deep for an exhaustive search. The verdict is [`Verdict::Violated`] or
    /// [`Verdict::Incomplete`]. A counterexample is shortened, but need not be a shortest one.
    ///
    /// Each search is breadth-first, but keeps only some states of each level: above all those in which local states
    /// and messages occur together for the first time. An odd seed keeps 16, and each factor of two in the seed doubles
    /// that, up to 65,536. So twice as many searches take a little more than twice the time, and 4,096 include every
    /// width. A search ends after about four million states.
    ///
    /// The result does not depend on the threads. The searches use no symmetry or normal form. [`Report::unique`] is
    /// the largest number of states in one search, and [`Check::max_states`] limits the sum over all searches.
    ///
    /// ```
    /// # use synod::broadcast::{Broadcast, best_effort::BestEffort};
    /// # use synod::system::{Observation, Script, System};
    /// use synod::check::{Walks, check};
    ///
    /// let system = System::new(vec![BestEffort::<u8>::new(9); 9])
    ///     .script(0, Script::at_any_time([1, 2, 3, 4].map(Broadcast)))
    ///     .observing(0, |delivered, seen| *delivered += u8::from(matches!(seen, Observation::Indication { .. })))
    ///     .always("some delivery is missing")
    ///     .history(|delivered| *delivered < 36);
    /// // There are more than four billion states.
    /// let report = check(&system).swarm(Walks { seed: 1, count: 100, steps: 1_000 });
    /// assert_eq!(report.first_violation().unwrap().steps, Some(36));
    /// ```
    ///
    /// # Panics
    ///
    /// Panics if the system is [rejected](Refused), or is a model without actors.
    #[track_caller]
    #[doc(alias = "beam search", alias = "bug hunting")]
    pub fn swarm(self, searches: Walks) -> Report {
        self.try_swarm(searches).unwrap_or_else(|refused| panic!("{refused}"))
    }

    /// Like [`Check::swarm`], but returns an error if the system is rejected.
    ///
    /// # Errors
    ///
    /// Returns an error if the system's settings conflict, a declaration about it is false, or it is a model without
    /// actors.
    pub fn try_swarm(self, searches: Walks) -> Result<Report, Refused> {
        unless_refused(|| match self.inside() {
            Form::Actors(source) => explore_in_swarm(&*source, &self.options, &self.scope, searches),
            Form::Model(_) => refuse("a swarm needs the local states of actors: for this model, use `walk`", ""),
        })
    }

    /// Runs the check and asserts that every property holds.
    ///
    /// # Panics
    ///
    /// Panics if a property is violated, the search is incomplete, or a state count differs from the expected one. The
    /// message contains the report.
    #[track_caller]
    pub fn verified(self) -> Report {
        let (unique, generated) = (self.unique, self.generated);
        let report = self.run();
        assert!(report.verdict == Verdict::Verified, "expected verified, but {report}");
        assert_counts(&report, unique, generated);
        report
    }

    /// Runs the check and asserts that `property` is violated first, by a run of exactly `steps` steps.
    ///
    /// # Panics
    ///
    /// Panics if it is not, or if a state count differs from the expected one. The message contains the report.
    #[track_caller]
    pub fn violates(mut self, property: &str, steps: usize) -> Report {
        let (unique, generated) = (self.unique, self.generated);
        self.options.trace = Some(property.to_string());
        let report = self.run();
        assert!(
            report.violates(property, steps),
            "expected \"{property}\" to be violated in {steps} steps, but {report}"
        );
        assert_counts(&report, unique, generated);
        report
    }

    /// Runs the check and asserts that `property` is violated first, by a run of any length.
    ///
    /// # Panics
    ///
    /// Panics if it is not, or if a state count differs from the expected one. The message contains the report.
    #[track_caller]
    pub fn violated(mut self, property: &str) -> Report {
        let (unique, generated) = (self.unique, self.generated);
        self.options.trace = Some(property.to_string());
        let report = self.run();
        let is_first = report.first_violation().is_some_and(|first| report.is_violated_in(property, first.steps));
        assert!(is_first, "expected \"{property}\" to be violated, but {report}");
        assert_counts(&report, unique, generated);
        report
    }
}

impl<'a, S: Subject + ?Sized> Check<'a, S> {
    fn new(subject: &'a S) -> Self {
        let (options, reads) = Default::default();
        Check { subject, options, scope: Scope::default(), reads, skips_boundary: false, unique: None, generated: None }
    }

    /// Returns the subject as the engine sees it, with the user's declarations.
    fn inside(&self) -> Form<'a> {
        let Inside(mut form) = self.subject.inside();
        if let Form::Actors(source) = &mut form {
            self.reads.iter().for_each(|(property, reads)| source.declare(property, *reads));
            source.skip_unread_history(&self.scope);
        }
        form
    }
}

impl Report {
    /// Returns whether `property` is violated by a run of exactly this number of steps, and no other property by a
    /// shorter one.
    pub fn violates(&self, property: &str, steps: usize) -> bool {
        let first = self.first_violation().and_then(|first| first.steps);
        first == Some(steps) && self.is_violated_in(property, first)
    }

    /// Returns whether `property` is violated by a shortest run of this number of steps; with `None`, without a run.
    fn is_violated_in(&self, property: &str, steps: Option<usize>) -> bool {
        self.find_property(property).is_some_and(|found| found.verdict == Verdict::Violated && found.steps == steps)
    }
}

#[track_caller]
fn assert_counts(report: &Report, unique: Option<u64>, generated: Option<u64>) {
    if let Some(unique) = unique {
        assert!(report.unique == unique, "expected {unique} states, but {report}");
    }
    if let Some(generated) = generated {
        assert!(report.generated == generated, "expected {generated} generated, but {report}");
    }
}

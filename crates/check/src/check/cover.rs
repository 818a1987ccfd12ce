//! Finds a small set of runs that together take every kind of step of a system.

use super::common::Common;
use super::engine::search_then;
use super::expander::Expander;
use super::hash::Map;
use super::paths::shortest_run;
use super::pools::Pools;
use super::refused::{Refused, unless_refused};
use super::report::{Limit, Report, Verdict};
use super::share::Explored;
use super::source::{NumberedStep, Reduction, Source, Values};
use super::visited::Place;
use super::{Check, Options};
use crate::event::{Data, Module};
use crate::sort::sort_by;
use crate::system::structure::Value;
use crate::system::{AnySystem, Behaviour, CrashKind, Death, Local, NO_PANIC, Step, System, Trace, step_kind};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::Ordering;

/// Runs that together take every kind of step of a system, created by [`Check::cover`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Cover {
    /// The runs, longest first, each with the kinds of step that it takes and no earlier run does.
    pub runs: Vec<(Trace, Vec<String>)>,
    /// Whether every state was examined. If a limit or a violation ended the search, other kinds of step may exist.
    pub complete: bool,
    /// The report of the search.
    pub report: Report,
}

impl<A: Module, H: Data> Check<'_, System<A, H>> {
    /// Runs the check, and returns a few short runs that together take every kind of step. Export them with
    /// [`System::itf`] to test another implementation.
    ///
    /// A kind of step is an action (such as `deliver`, `timeout`, `lose` or `crash`) with the enum variants of its
    /// message, request, timer or choice. Each partition and each way to crash during a step is a kind too. The runs
    /// do not cover every state or every branch of a handler.
    ///
    /// After the search, one thread visits every state again, and then searches the shorter runs for each result.
    ///
    /// # Errors
    ///
    /// Returns an error if the system's settings conflict, or a declaration about it is false.
    #[doc(alias = "model-based testing", alias = "test generation")]
    pub fn cover(self) -> Result<Cover, Refused> {
        cover(self.subject.erased(), &self.options)
    }
}

impl Check<'_, AnySystem> {
    /// Runs the check, and returns runs that together take every kind of step, as for a [`System`].
    ///
    /// # Errors
    ///
    /// Returns an error if the system's settings conflict, or a declaration about it is false.
    pub fn cover(self) -> Result<Cover, Refused> {
        cover(self.subject.system.clone(), &self.options)
    }
}

fn cover(system: Arc<dyn Behaviour>, options: &Options) -> Result<Cover, Refused> {
    let pools = Pools::new(system);
    unless_refused(|| {
        search_then(&pools, options, false, |common, explored, report| {
            let stopped = report.property(NO_PANIC).verdict != Verdict::Verified;
            // The last level of a search that stopped may include states of the next one.
            let levels = explored.shares[0].levels.len() - usize::from(stopped);
            let (runs, has_all) = Finder { pools: &pools, common, explored, levels, kinds: Map::default() }.runs();
            Cover { runs, complete: has_all && !stopped, report: Report { limit: common.limit(), ..report } }
        })
    })
}

/// The first level with states in which a kind of step is enabled, and those states.
type Nearest = (usize, Vec<Place>);

struct Finder<'a> {
    pools: &'a Pools,
    common: &'a Common<'a>,
    explored: &'a Explored,
    /// The number of levels to examine.
    levels: usize,
    kinds: Map<NumberedStep, Rc<str>>,
}

impl Finder<'_> {
    /// Returns the runs, and whether they take every kind of step that the explored states have.
    fn runs(&mut self) -> (Vec<(Trace, Vec<String>)>, bool) {
        let mut wanted: Vec<_> = self.nearest().into_iter().collect();
        // A long run takes many kinds of step on its way.
        sort_by(&mut wanted, |(_, (level, _)), (_, (other, _))| other.cmp(level));
        let (mut runs, mut covered) = (Vec::new(), BTreeSet::new());
        for (kind, nearest) in &wanted {
            if covered.contains(kind) || self.is_interrupted() {
                continue;
            }
            let Some(run) = self.run_to(kind, nearest) else { continue };
            let new = run.iter().map(|step| self.kind(step)).filter(|kind| covered.insert(kind.clone()));
            let new = new.map(|kind| kind.to_string()).collect();
            runs.push((self.pools.trace(&run), new));
        }
        (runs, !self.is_interrupted() && wanted.iter().all(|(kind, _)| covered.contains(kind)))
    }

    fn nearest(&mut self) -> BTreeMap<Rc<str>, Nearest> {
        let visited = &self.explored.visited;
        let (mut nearest, mut expander) = (BTreeMap::<_, Nearest>::new(), Expander::new(self.pools));
        for level in 0..self.levels {
            for place in self.explored.level(level).flat_map(|rows| visited.places(rows)) {
                if self.is_interrupted() {
                    return nearest;
                }
                expander.load(visited, place);
                for step in enabled(&mut expander) {
                    let (first, places) = nearest.entry(self.kind(&step)).or_insert((level, Vec::new()));
                    if *first == level && places.last() != Some(&place) {
                        places.push(place);
                    }
                }
            }
        }
        nearest
    }

    /// Returns a shortest run that ends in a step of this kind. There is none if a normal form changes kinds.
    fn run_to(&mut self, kind: &str, (level, places): &Nearest) -> Option<Vec<NumberedStep>> {
        let pools = self.pools;
        let mut run = shortest_run(pools, self.explored, *level, places.iter().copied());
        let mut expander = Expander::new(pools);
        expander.begin();
        run.iter().for_each(|step| expander.take(step));
        let candidates = enabled(&mut expander).into_iter().filter(|step| *self.kind(step) == *kind);
        run.push(candidates.min_by(|one, other| pools.compare(one, other))?);
        Some(run)
    }

    fn kind(&mut self, step: &NumberedStep) -> Rc<str> {
        self.kinds.entry(step.clone()).or_insert_with(|| kind(self.pools, step).into()).clone()
    }

    fn is_interrupted(&self) -> bool {
        let is_interrupted = self.common.options.interrupt.as_ref().is_some_and(|flag| flag.load(Ordering::Relaxed));
        if is_interrupted {
            self.common.reach_limit(Limit::Interrupt);
        }
        is_interrupted
    }
}

/// Returns the steps of the expander's current state, including those that change nothing.
fn enabled(expander: &mut Expander<'_>) -> Vec<NumberedStep> {
    expander.decode();
    let mut steps = Vec::new();
    expander.rules.enabled(&mut expander.cells, &expander.state, &mut steps);
    steps.into_iter().map(|enabled| enabled.step).collect()
}

/// Returns the kind of a step, such as "deliver Prepare" or "timeout Retry".
fn kind(pools: &Pools, step: &NumberedStep) -> String {
    let step = step.map(&|envelope| pools.envelope(*envelope), &|local| pools.local(*local));
    // A timer or a choice without variants is identified by its value, unless a reduction may change that.
    let names_or_value = |text: &str| match names(&Value::of(text)) {
        names if names.is_empty() && text != "()" && matches!(pools.reduction(), Reduction::None) => {
            vec![text.to_string()]
        }
        names => names,
    };
    let details = match (&step, step.local()) {
        (Step::Cut(partition), _) => vec![partition.to_string()],
        (_, Some(Local::Request(request))) => names(&Value::of(request)),
        (_, Some(Local::Timeout(timer))) => names_or_value(timer),
        (_, Some(Local::Random(key, value))) => [vec![key.clone()], names_or_value(value)].concat(),
        _ => step.envelope().map_or(Vec::new(), |envelope| names(&Value::of(&envelope.message))),
    };
    let crash = match step.death() {
        None => "",
        Some(Death::BeforeSave(_)) => " + crash before saving",
        Some(Death::AfterSave(CrashKind::Recovery, _)) => " + crash after saving",
        Some(Death::AfterSave(CrashKind::Stop, _)) => " + stop after saving",
    };
    [vec![step_kind(&step).to_string()], details].concat().join(" ") + crash
}

/// Returns the names of the variants and types in a value. Collections and the variants of `Option` count as data.
fn names(value: &Value<'_>) -> Vec<String> {
    if value.is_collection() {
        return Vec::new();
    }
    let is_name = value.head.starts_with(char::is_uppercase) && !["Some", "None"].contains(&value.head);
    let inner = value.parts.iter().flat_map(|part| names(&part.value));
    is_name.then(|| value.head.to_string()).into_iter().chain(inner).collect()
}

//! Holds actors against their TLA+ specifications, step by step: whatever the code can do, the spec allows.
//!
//! TLC checks the spec; this checks that the code does nothing that the spec does not know. Each algorithm has a
//! *conformance instance*: a small [`System`] with the constants of a run in which TLC has checked the spec, and a function
//! that maps its states to states of the spec. Every step of the system is mapped, and must either change nothing in the
//! spec's eyes or be a step of `Next`; its first state must satisfy `Init`.
//!
//! ```
//! use std::collections::BTreeSet;
//! use synod::broadcast::{Broadcast, best_effort::BestEffort};
//! use synod::system::{Limit, Network, Observation, Script, System};
//! use synod_models::conformance::{Conformance, value::*};
//!
//! // The constants of the run MCBestEffortDelivers: of three processes the first broadcasts "a", and none crashes.
//! let system = System::new(vec![BestEffort::<()>::new(3); 3])
//!     .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
//!     .script(0, Script::at_any_time([Broadcast(())]))
//!     .observing(vec![BTreeSet::new(); 3], |delivered, seen| {
//!         if let Observation::Indication { process, indication } = seen {
//!             delivered[usize::from(*process)].insert(indication.sender);
//!         }
//!     });
//! let report = Conformance::new("BestEffort", "MCBestEffortDelivers", system, |view| {
//!     let delivery = |sender| tuple([process(sender), string("a")]);
//!     variables([
//!         (
//!             "msgs",
//!             set(view.messages.iter().map(|sent| {
//!                 record([("from", process(sent.from)), ("to", process(sent.to)), ("payload", string("a"))])
//!             })),
//!         ),
//!         ("delivered", by_process(view.history.iter().map(|senders| set(senders.iter().copied().map(delivery))))),
//!         ("asked", by_process(view.processes.iter().map(|(_, process)| number(process.asked)))),
//!         ("crashed", set([])),
//!     ])
//! })
//! .explore();
//! report.is_not_refused();
//! // Before the broadcast, and afterwards: none of the two others has delivered it, either, or both.
//! assert_eq!((report.mapped, report.pairs), (1 + 4, 1 + 4));
//! ```
//!
//! # How an algorithm gets its suite
//!
//! - The network has unlimited duplication, so that the messages in flight are the spec's set `msgs`, which only grows.
//! - What the spec remembers of a process that has stopped for good, the system's history remembers: a dead process is
//!   erased.
//! - Where one step of an actor is several of the spec, [`Conformance::between`] gives the states in between; they are never
//!   searched for.
//! - A mapping that hides everything would pass, so [`Report::conform`] wants each action of `Next` taken, and the manifest
//!   holds the number of states that TLC finds beside the number of states that the actors reach. Where they are equal, the
//!   actors reach all that the spec allows.
//! - A [`RefusedMutant`] shows that the spec refuses something.

mod config;
mod explore;
mod follow;
mod judge;
mod manifest;
mod report;
#[cfg(test)]
mod tests;
mod trace;
pub mod value;
mod visited;

pub use follow::NotAStep;
pub use manifest::{Manifest, Run};
pub use report::{Refusal, Report};
pub use synod::check::Walks;
pub use trace::Trace;

use stateright::Model;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use synod::event::{Data, Module};
use synod::system::{AnyState, AnyStep, AnySystem, Death, System, View};
use tla_eval::{Modules, State as SpecState, Value};

type Map = Box<dyn Fn(&AnyState) -> SpecState + Send + Sync>;
type Between = Box<dyn Fn(&Transition<'_>) -> Vec<SpecState> + Send + Sync>;

/// A system, and how it is to be understood in terms of a spec.
pub struct Conformance {
    spec: &'static str,
    config: &'static str,
    constants: BTreeMap<String, Value>,
    system: AnySystem,
    map: Map,
    between: Between,
}

impl Conformance {
    /// Holds `system` against `SPEC.tla` with the constants of the run `CONFIG` in the manifest beside it; `map` gives the state
    /// of the spec for a state of the system. What the system claims is of no account here. Its cuts are: nothing is judged
    /// beyond them.
    ///
    /// # Panics
    ///
    /// When there is no such run, or its constants cannot be evaluated.
    pub fn new<A: Module, H: Data>(
        spec: &'static str,
        config: &'static str,
        system: System<A, H>,
        map: impl Fn(View<'_, A, H>) -> SpecState + Send + Sync + 'static,
    ) -> Self {
        Conformance {
            spec,
            config,
            constants: config::constants(Manifest::read().run(config)),
            system: system.into(),
            map: Box::new(move |state| state.view(&map)),
            between: Box::new(|_| Vec::new()),
        }
    }

    /// Another value for a constant than that of the run: for systems that are sampled.
    ///
    /// # Panics
    ///
    /// When the run has no such constant.
    pub fn constant(mut self, name: &str, value: Value) -> Self {
        let constant = self.constants.get_mut(name);
        *constant.unwrap_or_else(|| panic!("{} has no constant {name}", self.config)) = value;
        self
    }

    /// The states of the spec that lie between the state before a step and the state after it, at most three.
    pub fn between(self, between: impl Fn(&Transition<'_>) -> Vec<SpecState> + Send + Sync + 'static) -> Self {
        Conformance { between: Box::new(between), ..self }
    }

    /// A step of an actor is one of the spec for each of these variables that it changes, in this order, after one for all others.
    pub fn one_after_another(self, later: &'static [&'static str]) -> Self {
        self.between(move |step| {
            let holding_back = |first: usize| {
                let mut state = step.after().clone();
                state.extend(later[first..].iter().map(|name| (name.to_string(), step.before()[*name].clone())));
                state
            };
            let mut states: Vec<_> = (0..later.len()).map(holding_back).collect();
            states.dedup();
            states.retain(|state| state != step.before() && state != step.after());
            states
        })
    }
}

/// A step of a system, and what the spec sees of it.
pub struct Transition<'a> {
    conformance: &'a Conformance,
    state: &'a AnyState,
    step: &'a AnyStep,
    before: &'a SpecState,
    after: &'a SpecState,
}

impl Transition<'_> {
    /// What the spec sees before it.
    pub fn before(&self) -> &SpecState {
        self.before
    }

    /// What the spec sees after it.
    pub fn after(&self) -> &SpecState {
        self.after
    }

    /// When a process dies in the step, after it was durable: what the spec would see if it had not died.
    pub fn survived(&self) -> Option<SpecState> {
        let is_durable = matches!(self.step.death(), Some(Death::AfterSave(..)));
        is_durable.then(|| self.survived_in(&self.conformance.system))
    }

    /// What the spec would see after the step if it were one of `other`, a system of the same kind, and nobody died in the
    /// middle of it.
    pub fn survived_in(&self, other: &AnySystem) -> SpecState {
        let next = other.next_state(self.state, self.step.survived()).expect("every step leads somewhere");
        (self.conformance.map)(&next)
    }
}

impl Conformance {
    /// The specification.
    pub fn spec(&self) -> &'static str {
        self.spec
    }

    /// The configuration from which the constants are.
    pub fn config(&self) -> &'static str {
        self.config
    }

    /// The system takes so many distinct steps of the spec, those left out that change nothing.
    pub fn taking(self, steps: u64) -> Instance {
        Instance { conformance: self, steps, unseen: None }
    }
}

/// A system that is explored, and what is pinned of it.
///
/// The number of distinct steps is also the number of edges of the graph that TLC makes with the same constants (`-dump dot`), loops
/// and parallel edges left out, where nothing else is said. As all steps of the actors are among these, the actors then do all that
/// the spec allows, too.
pub struct Instance {
    /// The system, and how it is to be understood.
    pub conformance: Conformance,
    /// How many distinct steps of the spec it takes.
    pub steps: u64,
    /// What it does besides that is no step of the spec, if there is something.
    pub unseen: Option<&'static str>,
}

impl Instance {
    /// It does this besides, which is no step of the spec.
    pub fn besides(self, unseen: &'static str) -> Self {
        Instance { unseen: Some(unseen), ..self }
    }
}

/// How an algorithm is held against its TLA+ specification.
pub struct Suite {
    /// The systems that are explored: together they take every action of the spec.
    pub instances: Vec<Instance>,
    /// Larger systems, which are sampled by this many random walks each.
    pub sampled: Vec<Conformance>,
    /// How many walks.
    pub walks: u64,
    /// Known-wrong variants, which the spec refuses.
    pub mutants: Vec<RefusedMutant>,
}

impl Suite {
    /// One system is explored and a larger one sampled, against the specification of a problem, which knows nothing of messages.
    pub fn of(explored: Instance, sampled: Conformance) -> Self {
        Suite::in_full_view(explored.besides("the messages"), sampled)
    }

    /// The same, where each step of the explored system is one of the specification.
    pub fn in_full_view(explored: Instance, sampled: Conformance) -> Self {
        Suite { instances: vec![explored], walks: 100, sampled: vec![sampled], mutants: Vec::new() }
    }
}

/// A known-wrong variant of an algorithm, in an instance that the spec refuses.
pub struct RefusedMutant {
    /// Its name among the algorithm's mutants: "votes_below_promise".
    pub name: &'static str,
    /// The first step that is refused, in one word ("deliver"), and the action of the spec that comes closest to it, or one
    /// of those that come closest.
    pub refused: (&'static str, &'static str),
    /// The instance.
    pub instance: Conformance,
}

/// Whether the specs are there: a program may be used where it was not built.
pub fn is_there() -> bool {
    directory().is_dir()
}

/// Where the specs are, each in the folder of its family.
fn directory() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../tla")
}

/// The folders of the families: those with a manifest.
fn families() -> impl Iterator<Item = PathBuf> {
    let entries = directory().read_dir().unwrap_or_else(|error| panic!("{}: {error}", directory().display()));
    entries.filter_map(|entry| Some(entry.ok()?.path())).filter(|path| path.join("manifest.toml").is_file())
}

/// All specs, as one finds the other.
struct Library;

impl Modules for Library {
    fn source(&self, name: &str) -> Option<String> {
        families().find_map(|family| std::fs::read_to_string(family.join(format!("{name}.tla"))).ok())
    }
}

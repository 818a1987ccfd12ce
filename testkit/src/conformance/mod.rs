//! Conformance checking: verifies that every step of the actors is allowed by their TLA+ specification.
//!
//! TLC checks the specification; this module checks that the code refines it. Each algorithm has a *conformance
//! instance*: a small [`System`] with the constants of a TLC run, and a refinement mapping from its states to states of
//! the specification. The initial state must satisfy `Init`, and every step must be a stuttering step or satisfy
//! `Next`.
//!
//! ```
//! use std::collections::BTreeSet;
//! use synod::broadcast::{Broadcast, best_effort::BestEffort};
//! use synod::system::{Limit, Network, Observation, Script, System};
//! use synod_testkit::conformance::{Conformance, value::*};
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
//! # Writing a suite
//!
//! - Give the network unlimited duplication, so that the messages in flight match the specification's growing set
//!   `msgs`.
//! - The state of a permanently crashed process is erased. If the specification retains it, keep it in the system's
//!   history.
//! - If one step of an actor is several steps of the specification, supply the intermediate states with
//!   [`Conformance::between`]. The checker does not search for them.
//! - A mapping that hides everything would pass, so [`Report::conform`] requires every action of `Next` to be taken.
//!   The manifest also pins the number of states that TLC finds and the number that the actors reach. If they are
//!   equal, the actors reach every state that the specification allows.
//! - Add a [`RefusedMutant`] to show that the specification rejects something.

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
use std::sync::OnceLock;
use synod::event::{Data, Module};
use synod::system::{AnyState, AnyStep, AnySystem, Death, System, View};
use tla_eval::{Modules, State as SpecState, Value};

type Map = Box<dyn Fn(&AnyState) -> SpecState + Send + Sync>;
type Between = Box<dyn Fn(&Transition<'_>) -> Vec<SpecState> + Send + Sync>;

/// A system and its refinement mapping to a specification.
pub struct Conformance {
    spec: &'static str,
    config: &'static str,
    constants: BTreeMap<String, Value>,
    system: AnySystem,
    map: Map,
    between: Between,
}

impl Conformance {
    /// Creates a check of `system` against `SPEC.tla`, with the constants of the manifest's run `config`. `map` is the
    /// refinement mapping. The system's properties are ignored, but its cuts apply: states beyond them are not checked.
    ///
    /// # Panics
    ///
    /// Panics if there is no such run, or if its constants cannot be evaluated.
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

    /// Overrides one of the run's constants, for a larger system that is sampled.
    ///
    /// # Panics
    ///
    /// Panics if the run has no such constant.
    pub fn constant(mut self, name: &str, value: Value) -> Self {
        let constant = self.constants.get_mut(name);
        *constant.unwrap_or_else(|| panic!("{} has no constant {name}", self.config)) = value;
        self
    }

    /// Sets the function that returns a step's intermediate specification states, at most three.
    pub fn between(self, between: impl Fn(&Transition<'_>) -> Vec<SpecState> + Send + Sync + 'static) -> Self {
        Conformance { between: Box::new(between), ..self }
    }

    /// Makes every call of the system's code and of the refinement mapping through `scope`, which must call its
    /// argument once. Mutation testing uses this to select a mutant.
    pub fn scoped(self, scope: impl Fn(&mut dyn FnMut()) + Copy + Send + Sync + 'static) -> Self {
        let Conformance { system, map, between, .. } = self;
        let map: Map = Box::new(move |state| {
            let mut mapped = SpecState::default();
            scope(&mut || mapped = map(state));
            mapped
        });
        let between: Between = Box::new(move |step| {
            let mut states = Vec::new();
            scope(&mut || states = between(step));
            states
        });
        Conformance { system: system.scoped(scope), map, between, ..self }
    }

    /// Splits each step into specification steps: one for all other variables, then one for each changed variable in
    /// `later`, in that order.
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

/// A step of a system, with its mapped states.
pub struct Transition<'a> {
    conformance: &'a Conformance,
    state: &'a AnyState,
    step: &'a AnyStep,
    before: &'a SpecState,
    after: &'a SpecState,
}

impl Transition<'_> {
    /// Returns the specification state before the step.
    pub fn before(&self) -> &SpecState {
        self.before
    }

    /// Returns the specification state after the step.
    pub fn after(&self) -> &SpecState {
        self.after
    }

    /// If a process crashes in this step after persisting its state, returns the specification state without the crash.
    pub fn survived(&self) -> Option<SpecState> {
        let is_durable = matches!(self.step.death(), Some(Death::AfterSave(..)));
        is_durable.then(|| self.survived_in(&self.conformance.system))
    }

    /// Returns the specification state after `other`, a system of the same type, takes this step without crashing.
    pub fn survived_in(&self, other: &AnySystem) -> SpecState {
        let next = other.next_state(self.state, self.step.survived()).expect("every step leads somewhere");
        (self.conformance.map)(&next)
    }
}

impl Conformance {
    /// Returns the name of the specification.
    pub fn spec(&self) -> &'static str {
        self.spec
    }

    /// Returns the name of the TLC run that supplies the constants.
    pub fn config(&self) -> &'static str {
        self.config
    }

    /// Creates an instance that must take exactly `steps` distinct, non-stuttering steps of the specification.
    pub fn taking(self, steps: u64) -> Instance {
        Instance { conformance: self, steps, unseen: None }
    }
}

/// An exhaustively checked system and its pinned counts.
///
/// Unless noted otherwise, the number of distinct steps equals the number of edges in TLC's state graph for the same
/// constants (`-dump dot`), without self-loops and parallel edges. Every step of the actors is one of those edges, so
/// the actors also do everything that the specification allows.
pub struct Instance {
    /// The system and its mapping.
    pub conformance: Conformance,
    /// The expected number of distinct specification steps.
    pub steps: u64,
    /// A description of the system's stuttering steps, if it has any.
    pub unseen: Option<&'static str>,
}

impl Instance {
    /// Declares that the system has stuttering steps, and describes them.
    pub fn besides(self, unseen: &'static str) -> Self {
        Instance { unseen: Some(unseen), ..self }
    }
}

/// The checks of an algorithm's conformance to its TLA+ specification.
pub struct Suite {
    /// The systems checked exhaustively. Together they must take every action of the specification.
    pub instances: Vec<Instance>,
    /// Larger systems, sampled by random walks.
    pub sampled: Vec<Conformance>,
    /// The number of walks for each sampled system.
    pub walks: u64,
    /// Mutants that the specification must reject.
    pub mutants: Vec<RefusedMutant>,
}

impl Suite {
    /// Creates a suite of one exhaustive and one sampled system, for a problem specification, which has no messages.
    pub fn of(explored: Instance, sampled: Conformance) -> Self {
        Suite::in_full_view(explored.besides("the messages"), sampled)
    }

    /// Like [`Suite::of`], but declares no stuttering steps beyond those that `explored` declares itself.
    pub fn in_full_view(explored: Instance, sampled: Conformance) -> Self {
        Suite { instances: vec![explored], walks: 100, sampled: vec![sampled], mutants: Vec::new() }
    }
}

/// A mutant, in an instance that the specification must reject.
pub struct RefusedMutant {
    /// The mutant's name: "votes_below_promise".
    pub name: &'static str,
    /// The kind of the first rejected step ("deliver"), and one of the actions that come closest to allowing it.
    pub refused: (&'static str, &'static str),
    /// The instance.
    pub instance: Conformance,
}

static EMBEDDED: OnceLock<&[(&str, &str)]> = OnceLock::new();

/// Makes this process read specifications and manifests from `files` (path and contents) instead of from `tla/`.
///
/// Only the first call has an effect. This package does not embed the files itself, because every edit to a
/// specification would then recompile all models.
pub fn embed(files: &'static [(&'static str, &'static str)]) {
    EMBEDDED.get_or_init(|| files);
}

/// Returns `true` if the specifications are available, either [embedded](embed) or in the source checkout.
pub fn is_there() -> bool {
    EMBEDDED.get().is_some() || directory().is_dir()
}

/// Where the specs are, each in the folder of its family.
fn directory() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../tla")
}

/// Returns the path and contents of each family's file called `name`.
fn files(name: &str) -> Vec<(PathBuf, String)> {
    if let Some(embedded) = EMBEDDED.get() {
        let named = embedded.iter().filter(|(path, _)| Path::new(path).ends_with(name));
        return named.map(|(path, text)| (path.into(), text.to_string())).collect();
    }
    let entries = directory().read_dir().unwrap_or_else(|error| panic!("{}: {error}", directory().display()));
    let paths = entries.filter_map(|entry| Some(entry.ok()?.path().join(name))).filter(|path| path.is_file());
    let read = |path: PathBuf| {
        let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
        (path, text)
    };
    paths.map(read).collect()
}

/// All specs, as one finds the other.
struct Library;

impl Modules for Library {
    fn source(&self, name: &str) -> Option<String> {
        files(&format!("{name}.tla")).pop().map(|(_, text)| text)
    }
}

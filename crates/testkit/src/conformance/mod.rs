//! Conformance checking: verifies that every step of the actors is allowed by their TLA+ specification.
//!
//! TLC checks the specification; this module checks that the code refines it. A *conformance instance* is a small
//! [`System`], values for the specification's constants, and a refinement mapping from the system's states to states of
//! the specification. The initial state must satisfy `Init`, and every step must be a stuttering step or satisfy
//! `Next`.
//!
//! ```
//! use synod::broadcast::{Broadcast, best_effort::BestEffort};
//! use synod::system::{Script, System};
//! use synod_testkit::conformance::{Conformance, Report, value::*};
//!
//! const SENDERS: &str = r"---- MODULE Senders ----
//! EXTENDS Naturals
//! CONSTANT N
//! VARIABLE sent
//! Init == sent = [p \in 0 .. N-1 |-> 0]
//! Send(p) == sent' = [sent EXCEPT ![p] = @ + 1]
//! Next == \E p \in 0 .. N-1 : Send(p)
//! ====";
//!
//! let system = System::new(vec![BestEffort::<()>::new(2); 2]).script(0, Script::at_any_time([Broadcast(())]));
//! // For a file, use `Conformance::from_file("tla/Senders.tla", system, …)`.
//! let report = Conformance::from_modules("Senders", &[("Senders", SENDERS)], system, |view| {
//!     variables([("sent", by_process(view.processes.iter().map(|(_, process)| number(process.asked))))])
//! })
//! .constant("N", number(2))
//! .explore();
//! assert_eq!(report.actions, [("Send".to_string(), 1)]);
//! Report::conform(&[report]);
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
mod error;
mod explore;
mod follow;
mod judge;
mod manifest;
mod report;
mod source;
mod specification;
mod suite;
#[cfg(test)]
mod tests;
mod trace;
pub mod value;

pub use error::Error;
pub use follow::NotAStep;
pub use manifest::{Manifest, Run};
pub use report::{Refusal, Report};
pub use source::{embed, is_there, locate};
pub use suite::{Instance, RefusedMutant, Suite};
pub use synod::check::Walks;
pub use tla_eval::{State as SpecState, Value};
pub use trace::{Follower, Trace};

use error::or_panic;
use manifest::OrderedRun;
use source::Source;
use specification::Specification;
use stateright::Model;
use std::cell::{Cell, OnceCell};
use std::collections::BTreeMap;
use std::path::Path;
use synod::event::{Data, Module};
use synod::system::{AnyState, AnyStep, AnySystem, Death, System, View};

type Map = Box<dyn Fn(&AnyState) -> SpecState + Send + Sync>;
type Between = Box<dyn Fn(&Transition<'_>) -> Vec<SpecState> + Send + Sync>;
type Forget = Box<dyn Fn(&AnyState) -> AnyState + Send + Sync>;

/// A system and its refinement mapping to a specification.
pub struct Conformance {
    spec: &'static str,
    source: Source,
    config: &'static str,
    /// The manifest's run whose constants are read when the check starts.
    run: Option<&'static str>,
    /// The run whose constants [`Conformance::new`] has read.
    initial_run: Option<OrderedRun>,
    constants: BTreeMap<String, Value>,
    excluded: Vec<&'static str>,
    system: AnySystem,
    map: Map,
    between: Between,
    forget: Option<Forget>,
}

impl Conformance {
    /// Creates a check of `system` against `SPEC.tla`, with the constants of the manifest's run `config`. `map` is the
    /// refinement mapping. The system's properties are ignored, but its cuts apply: states beyond them are not checked.
    ///
    /// The specification and `manifest.toml` must be in `tla/` (see [`locate`]) or in its subdirectories.
    ///
    /// # Panics
    ///
    /// Panics if there is no such run, or if its constants cannot be evaluated.
    #[track_caller]
    pub fn new<A: Module, H: Data>(
        spec: &'static str,
        config: &'static str,
        system: System<A, H>,
        map: impl Fn(View<'_, A, H>) -> SpecState + Send + Sync + 'static,
    ) -> Self {
        Conformance::untyped(spec, Source::Default, system.into(), Box::new(move |state| state.view(&map)))
            .with_constants_of(config)
    }

    /// Creates a check of `system` against the TLA+ file at `path`, like [`Conformance::new`]. The modules that it
    /// extends must be in the same directory. [`locate`] resolves a relative path.
    ///
    /// Set the constants with [`constant`](Self::constant) or [`run`](Self::run). No file is read before the check
    /// starts.
    pub fn from_file<A: Module, H: Data>(
        path: impl AsRef<Path>,
        system: System<A, H>,
        map: impl Fn(View<'_, A, H>) -> SpecState + Send + Sync + 'static,
    ) -> Self {
        let path = locate(path);
        // Reports borrow the name for `'static`.
        let spec = path.file_stem().unwrap_or_default().to_string_lossy().into_owned().leak();
        Conformance::untyped(spec, Source::File(path), system.into(), Box::new(move |state| state.view(&map)))
    }

    /// Creates a check of `system` against the module `spec`, like [`Conformance::from_file`]. `modules` has the name
    /// and text of that module and of each that it uses, for example from `include_str!`.
    pub fn from_modules<A: Module, H: Data>(
        spec: &'static str,
        modules: &'static [(&'static str, &'static str)],
        system: System<A, H>,
        map: impl Fn(View<'_, A, H>) -> SpecState + Send + Sync + 'static,
    ) -> Self {
        Conformance::untyped(spec, Source::Modules(modules), system.into(), Box::new(move |state| state.view(&map)))
    }

    fn untyped(spec: &'static str, source: Source, system: AnySystem, map: Map) -> Self {
        let (constants, excluded, between) = (BTreeMap::new(), Vec::new(), Box::new(|_: &Transition<'_>| Vec::new()));
        Conformance {
            spec,
            source,
            config: "",
            run: None,
            initial_run: None,
            constants,
            excluded,
            system,
            map,
            between,
            forget: None,
        }
    }

    #[track_caller]
    fn with_constants_of(self, config: &'static str) -> Self {
        let run = or_panic(Manifest::find(&self.source, config));
        let constants = or_panic(config::constants(&run.run));
        Conformance { config, constants, initial_run: Some(run), ..self }
    }

    /// Takes the constants from the TLC run `name` in the `manifest.toml` beside the specification, so that TLC and
    /// this check use the same model. The mapping must give a model value as the [string](value::string) of its name.
    pub fn run(self, name: &'static str) -> Self {
        Conformance { config: name, run: Some(name), ..self }
    }

    /// Sets the name by which reports tell this check from others of the same specification.
    pub fn named(self, name: &'static str) -> Self {
        Conformance { config: name, ..self }
    }

    /// Sets a constant, or overrides one of the run's constants. As in TLC, it may also replace a definition without
    /// parameters, such as `None == CHOOSE v : v \notin Values`.
    ///
    /// # Panics
    ///
    /// Panics if the check was made by [`Conformance::new`], and its run has no such constant.
    #[track_caller]
    pub fn constant(mut self, name: &str, value: Value) -> Self {
        let is_new = self.constants.insert(name.to_string(), value).is_none();
        assert!(!(is_new && matches!(self.source, Source::Default)), "{} has no constant {name}", self.config);
        self
    }

    /// Excludes an action of `Next`: no step may take it, and none has to. Use this for an action that the system does
    /// not model, or one that only stutters.
    pub fn excluding(mut self, action: &'static str) -> Self {
        self.excluded.push(action);
        self
    }

    fn specification(&self) -> Result<Specification, Error> {
        let mut specification = Specification::read(&self.source, self.spec)?;
        self.excluded.iter().try_for_each(|action| specification.exclude(action))?;
        let named_run = self.run.map(|run| Manifest::find(&self.source, run)).transpose()?;
        for run in self.initial_run.iter().chain(&named_run) {
            config::check_model_values(&run.run, &specification.modules)?;
            specification.modules.configuration.extend(config::words(run));
        }
        Ok(specification)
    }

    fn constants(&self, specification: &Specification) -> Result<BTreeMap<String, Value>, Error> {
        let is_unknown = |name: &&String| !specification.modules.accepts_value(name);
        if !matches!(self.source, Source::Default)
            && let Some(name) = self.constants.keys().find(is_unknown)
        {
            return Err(Error::new(format!("{} has no constant {name}", self.spec)));
        }
        let mut constants = match self.run {
            Some(run) => config::constants(&Manifest::find(&self.source, run)?.run)?,
            None => BTreeMap::new(),
        };
        constants.extend(self.constants.clone());
        Ok(constants)
    }

    /// Sets the function that returns a step's intermediate specification states, at most three. Its result must
    /// depend only on its argument.
    pub fn between(self, between: impl Fn(&Transition<'_>) -> Vec<SpecState> + Send + Sync + 'static) -> Self {
        Conformance { between: Box::new(between), ..self }
    }

    /// Lets [`follow`](Self::follow) check a long run in linear time, although the specification remembers every
    /// message. Between two steps, it then removes the messages that the rest of the run does not deliver, and calls
    /// `forget` on the system's history. Other checks forget nothing.
    ///
    /// No guard of `Next` may read what is removed. A rule such as "no message of this ballot has been sent" would
    /// hold for a forgotten message, and a quorum of old messages would be missing.
    ///
    /// # Panics
    ///
    /// The check panics if `H` is not the system's history type.
    pub fn forgetting<H: Data>(self, forget: fn(&mut H)) -> Self {
        Conformance { forget: Some(Box::new(move |state| state.with_history(forget))), ..self }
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

    /// Sends each process's messages to itself over the network, so that a step runs only one handler. Use it if the
    /// specification treats these messages like all others.
    pub fn with_delayed_self_messages(self) -> Self {
        Conformance { system: self.system.with_delayed_self_messages(), ..self }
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
    before: OnDemand<'a>,
    after: OnDemand<'a>,
    /// Set once the step has been taken again, whose result depends on more than `before` and `after`.
    is_replayed: Cell<bool>,
}

/// A mapped state that is copied out of the check's store only if it is read.
type OnDemand<'a> = (&'a dyn Fn() -> SpecState, OnceCell<SpecState>);

impl Transition<'_> {
    /// Returns the specification state before the step.
    pub fn before(&self) -> &SpecState {
        let (copy, state) = &self.before;
        state.get_or_init(copy)
    }

    /// Returns the specification state after the step.
    pub fn after(&self) -> &SpecState {
        let (copy, state) = &self.after;
        state.get_or_init(copy)
    }

    /// If a process crashes in this step after persisting its state, returns the specification state without the crash.
    pub fn survived(&self) -> Option<SpecState> {
        crashes_after_saving(self.step).then(|| self.survived_in(&self.conformance.system))
    }

    /// Returns the specification state after `other`, a system of the same type, takes this step without crashing.
    pub fn survived_in(&self, other: &AnySystem) -> SpecState {
        self.is_replayed.set(true);
        let next = other.next_state(self.state, self.step.survived()).expect("every step leads somewhere");
        (self.conformance.map)(&next)
    }
}

fn crashes_after_saving(step: &AnyStep) -> bool {
    matches!(step.death(), Some(Death::AfterSave(..)))
}

impl Conformance {
    /// Returns the name of the specification.
    pub fn spec(&self) -> &'static str {
        self.spec
    }

    /// Returns the name of the check, which by default is that of the TLC run that supplies the constants.
    pub fn config(&self) -> &'static str {
        self.config
    }

    /// Creates an instance that must take exactly `steps` distinct, non-stuttering steps of the specification.
    pub fn taking(self, steps: u64) -> Instance {
        Instance { conformance: self, steps, unseen: None }
    }
}

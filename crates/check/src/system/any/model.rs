//! A type-erased system as a [`stateright::Model`].

use super::behaviour::{Behaviour, Claimed, Untyped, seen, typed};
use super::cells::{AnyCells, Lately, in_words};
use super::digested::{Digested, Kept, values};
use super::parameters::Resizable;
use super::twin::{erased_envelope, erased_local, typed_local};
use super::value::{any, copy, shared};
use crate::event::{Data, Module};
use crate::system::fault::Death;
use crate::system::global::{Cells, Standing, Step};
use crate::system::model::{NO_PANIC, UNCHECKED, Verdicts, conditions};
use crate::system::plain::{Action, State};
use crate::system::property::{Kind, Reads};
use crate::system::trace::{Trace, trace};
use crate::system::view::View;
use crate::system::words::{StepInWords, Words};
use crate::system::{System, diagram, format};
use stateright::{Model, Path};
use std::any::Any;
use std::fmt::{self, Debug, Formatter};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// A type-erased [`System`], created with `AnySystem::from`. Clones share the system.
///
/// It has the same states, steps and properties. Code that is generic over a stateright model, such as stateright's
/// checkers and Explorer, is compiled only once for all systems in this form.
///
/// ```
/// use synod::broadcast::{Broadcast, best_effort::BestEffort, eager::Eager};
/// use synod::stateright::{Checker, Model};
/// use synod::system::{AnySystem, Script, System};
///
/// let systems: [AnySystem; 2] = [
///     System::new(vec![BestEffort::<u8>::new(2); 2]).script(0, Script::at_any_time([Broadcast(7)])).into(),
///     System::new(vec![Eager::<u8>::new(2); 2]).script(0, Script::at_any_time([Broadcast(7)])).into(),
/// ];
/// let counts = systems.map(|system| system.exhaustive().checker().spawn_bfs().join().unique_state_count());
/// // Eager broadcast relays the message, which takes one more delivery.
/// assert_eq!(counts, [3, 4]);
/// ```
#[derive(Clone)]
pub struct AnySystem {
    pub(crate) system: Arc<dyn Behaviour>,
    lately: Arc<Lately>,
    claims: Arc<[Claimed]>,
    /// The parts of a state that the state constraints read.
    cuts: Arc<[Reads]>,
    pub(super) exhaustive: bool,
    counts_only: bool,
    pub(super) resizable: Option<Resizable>,
    /// The test kit's view of the processes. Derived systems inherit it.
    #[doc(hidden)]
    pub viewer: Option<Arc<dyn Any + Send + Sync>>,
    /// Whether stateright's web UI opens this system when only its algorithm is named.
    #[doc(hidden)]
    pub is_showcase: bool,
}

impl<A: Module, H: Data> From<System<A, H>> for AnySystem {
    fn from(system: System<A, H>) -> Self {
        AnySystem::new(system.erased())
    }
}

impl AnySystem {
    fn new(system: Arc<dyn Behaviour>) -> Self {
        AnySystem {
            lately: Arc::new(Lately::new()),
            claims: system.claims().into(),
            cuts: system.cuts().into(),
            exhaustive: false,
            counts_only: false,
            resizable: None,
            viewer: None,
            is_showcase: false,
            system,
        }
    }

    /// Returns the name and kind of each property, in declaration order.
    pub fn properties(&self) -> Vec<(&'static str, Kind)> {
        self.claims.iter().map(|claimed| (claimed.name, claimed.kind)).collect()
    }

    /// Returns the number of processes.
    pub fn process_count(&self) -> usize {
        self.system.rules().processes
    }

    /// Returns `true` for a [soak system](System::soak).
    pub fn is_soak(&self) -> bool {
        self.system.rules().soak
    }

    /// Returns `true` if the network may reorder the messages from one process to another.
    pub fn reorders_messages(&self) -> bool {
        !self.system.rules().network.is_fifo()
    }

    /// Returns `true` if a delivered message stays in flight, because duplication is unlimited.
    pub fn keeps_messages(&self) -> bool {
        self.system.rules().network.is_set()
    }

    /// Returns `true` if `step` delivers a message that its running receiver ignores, and nothing waits for that: no
    /// later message of a FIFO channel, no timer, and no fairness of a liveness property.
    pub fn is_unnoticed(&self, state: &AnyState, step: &AnyStep) -> bool {
        let Step::Deliver { envelope, .. } = &step.0 else { return false };
        let rules = self.system.rules();
        if rules.live || rules.ignoring_is_a_step(state.kept.spent.stable) {
            return false;
        }
        let mut cells = self.cells();
        let (_, to) = cells.ends(envelope);
        let receiver = &state.kept.processes[to];
        cells.standing(receiver) == Standing::Up && cells.notice(to, receiver, envelope).is_none()
    }

    /// Returns a word for each kind of fault that the system allows, such as "loss" or "restart".
    pub fn fault_kinds(&self) -> Vec<&'static str> {
        let rules = self.system.rules();
        let kinds = [
            ("loss", rules.network.loss.allows(0)),
            ("duplication", rules.network.duplication.allows(0)),
            ("partition", rules.network.cuts > 0 && !rules.network.partitions.is_empty()),
            ("omission", rules.omissions.possible()),
            ("crash", rules.stops.possible()),
            ("restart", rules.recoveries.possible()),
            ("Byzantine", rules.byzantine.possible()),
        ];
        kinds.into_iter().filter_map(|(kind, is_allowed)| is_allowed.then_some(kind)).collect()
    }

    /// Returns `true` if the system has a [filter](System::filter_messages), another [restriction](System::restriction)
    /// or a [state constraint](System::explore_while), or if no timer may fire.
    pub fn is_restricted(&self) -> bool {
        let rules = self.system.rules();
        !rules.restrictions.descriptions.is_empty() || !self.system.cuts().is_empty() || !rules.firings.allows(0)
    }

    /// Returns the system's assumptions and bounds, one per line.
    pub fn assumptions(&self) -> Vec<String> {
        let sizes = self.resized_to().map(|values| format!("resized to {values}"));
        sizes.into_iter().chain(self.system.assumptions()).collect()
    }

    /// Returns the system without state reduction. See [`System::without_reduction`].
    pub fn without_reduction(&self) -> Self {
        let resizable = self.resizable.as_ref().map(|sizes| sizes.around(|build| build().without_reduction()));
        let (exhaustive, viewer) = (self.exhaustive, self.viewer.clone());
        AnySystem { exhaustive, resizable, viewer, ..AnySystem::new(self.system.without_reduction()) }
    }

    /// Returns the system with each process's messages to itself sent over the network, as in stateright's
    /// `ActorModel`. Only its `always` properties remain. Step assertions do not, because the steps differ.
    ///
    /// Check it to find out whether an actor needs [`loopback`](crate::event::loopback) to be safe under other drivers.
    pub fn with_delayed_self_messages(&self) -> Self {
        AnySystem { viewer: self.viewer.clone(), ..AnySystem::new(self.system.with_delayed_self_messages()) }
    }

    /// Returns the system with every call of its handlers, observer and properties made through `scope`, which must
    /// call its argument once. Mutation testing uses this to select a mutant on the checker's threads. This is
    /// not a stable interface.
    #[doc(hidden)]
    pub fn scoped(self, scope: impl Fn(&mut dyn FnMut()) + Send + Sync + 'static) -> Self {
        self.in_scope(Arc::new(scope))
    }

    fn in_scope(self, scope: super::scoped::Scope) -> Self {
        let scoped = super::scoped::Scoped { system: self.system, scope: scope.clone() };
        let rebuild = move |build: &dyn Fn() -> AnySystem| {
            let mut built = None;
            scope(&mut || built = Some(build()));
            built.expect("a scope must call its argument exactly once").in_scope(scope.clone())
        };
        let resizable = self.resizable.map(|sizes| sizes.around(rebuild));
        AnySystem { exhaustive: self.exhaustive, resizable, viewer: self.viewer, ..AnySystem::new(Arc::new(scoped)) }
    }

    /// Makes stateright's checkers explore every state, instead of stopping once every property is decided.
    pub fn exhaustive(self) -> Self {
        AnySystem { exhaustive: true, ..self }
    }

    /// Hides the properties from stateright's checkers, which evaluate each in every state. This is not a stable
    /// interface.
    #[doc(hidden)]
    pub fn counts_only(self) -> Self {
        AnySystem { counts_only: true, ..self }
    }

    /// Returns the trace of the run that takes `steps`.
    ///
    /// # Panics
    ///
    /// Panics if a step is not enabled when it is taken.
    pub fn trace(&self, steps: &[AnyStep]) -> Trace {
        let kept: Vec<_> = steps.iter().map(|step| step.0.clone()).collect();
        trace(self.system.rules(), &mut self.cells(), &self.cells(), &kept)
    }

    pub(super) fn cells(&self) -> AnyCells<'_> {
        AnyCells { system: &*self.system, lately: &self.lately }
    }

    pub(crate) fn state(&self, kept: Kept) -> AnyState {
        AnyState { system: self.system.clone(), kept }
    }

    /// Returns whether a condition holds that reads these parts of a state.
    fn holds(&self, condition: usize, reads: Reads, state: &Kept) -> bool {
        let read = |part, all| if [part, Reads::Everything].contains(&reads) { values(all) } else { Vec::new() };
        let state = Untyped {
            processes: read(Reads::Processes, &state.processes),
            network: read(Reads::Messages, &state.network),
            history: state.history.value.clone(),
            aged: state.aged,
            spent: state.spent,
        };
        seen(&state, |seen| self.system.holds(condition, seen))
    }

    /// Returns the verdict of a property in stateright's sense, in which `finally` speaks of quiescent states alone.
    pub(super) fn as_stated(&self, property: usize, state: &AnyState) -> bool {
        let claimed = &self.claims[property];
        self.holds(property, claimed.reads, &state.kept)
            || (claimed.kind == Kind::Finally && !self.is_quiescent(&state.kept))
    }

    fn is_quiescent(&self, state: &Kept) -> bool {
        self.system.rules().quiescent(&mut self.cells(), state)
    }

    /// Returns the verdict of each property on a state, a line each.
    pub(super) fn verdicts(&self, state: &AnyState) -> Verdicts {
        let holds = |(place, claimed): (usize, &Claimed)| {
            (claimed.name, claimed.kind, self.holds(place, claimed.reads, &state.kept))
        };
        let holds = self.claims.iter().enumerate().map(holds).collect();
        let quiescent = self.is_quiescent(&state.kept);
        Verdicts { holds, quiescent, panicked: self.has_panicked(state) }
    }

    /// Returns `true` if a handler or the observer panicked on the way to `state`.
    pub fn has_panicked(&self, state: &AnyState) -> bool {
        let panicked = |process: &Digested| self.system.standing(&process.value) == Standing::Panicked;
        state.kept.spent.observer_panicked || state.kept.processes.iter().any(panicked)
    }

    pub(super) fn in_words(&self, step: &AnyStep) -> StepInWords {
        let cells = self.cells();
        step.0.map(&|envelope| cells.envelope(envelope), &|local| cells.local(local))
    }
}

/// A state of an [`AnySystem`].
#[derive(Clone)]
pub struct AnyState {
    system: Arc<dyn Behaviour>,
    pub(super) kept: Kept,
}

impl AnyState {
    /// Calls `look` with a view of the state.
    ///
    /// # Panics
    ///
    /// Panics if `A` and `H` are not the system's actor and history types.
    pub fn view<A: Module, H: Data, T>(&self, look: impl FnOnce(View<'_, A, H>) -> T) -> T {
        seen(&self.kept.untyped(), |seen| seen.view(look))
    }

    /// Returns `true` if the message that `step` delivers is in flight.
    pub fn has_message_of(&self, step: &AnyStep) -> bool {
        step.0.envelope().is_some_and(|envelope| self.kept.network.contains(envelope))
    }

    /// Returns the state with only some of its messages in flight. `keep` receives the [delivery](AnyStep::delivery) of
    /// each copy.
    pub fn with_messages(&self, mut keep: impl FnMut(&AnyStep) -> bool) -> Self {
        let mut state = self.clone();
        state.kept.retain_messages(|envelope, _| keep(&AnyStep::delivering(envelope)));
        state
    }

    /// Returns the state after `change` has been applied to its history.
    ///
    /// # Panics
    ///
    /// Panics if `H` is not the system's history type.
    pub fn with_history<H: Data>(&self, change: impl FnOnce(&mut H)) -> Self {
        let mut history = copy::<H>(&self.kept.history.value);
        change(&mut history);
        let mut state = self.clone();
        state.kept.history = any(history).into();
        state
    }

    /// Converts the state to its typed form.
    ///
    /// # Panics
    ///
    /// Panics if `A` and `H` are not the system's actor and history types.
    pub fn typed<A: Module, H: Data>(&self) -> State<A, H> {
        typed::<A, H>(&self.kept.untyped())
    }
}

impl PartialEq for AnyState {
    fn eq(&self, other: &Self) -> bool {
        self.kept == other.kept
    }
}

impl Eq for AnyState {}

impl Hash for AnyState {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.kept.hash(hasher);
    }
}

impl Debug for AnyState {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.write_str(&in_words(&*self.system, &self.kept.untyped()))
    }
}

/// A step of an [`AnySystem`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct AnyStep(pub(crate) Step<Digested, Digested>);

impl AnyStep {
    /// Erases the type of a step.
    pub fn of<A: Module>(step: &Action<A>) -> Self {
        AnyStep(step.map(&|envelope| erased_envelope::<A>((**envelope).clone()).into(), &|local| {
            erased_local((**local).clone()).into()
        }))
    }

    /// Converts the step to its typed form.
    ///
    /// # Panics
    ///
    /// Panics if `A` is not the system's actor type.
    pub fn typed<A: Module>(&self) -> Action<A> {
        self.0.map(&|envelope| shared(&envelope.value), &|local| typed_local(&local.value))
    }
}

impl AnyStep {
    /// Returns the crash that occurs during this step, if any.
    pub fn death(&self) -> Option<Death> {
        self.0.death()
    }

    /// If this step is a delivery, returns it without a duplication or a crash.
    pub fn delivery(&self) -> Option<Self> {
        if let Step::Deliver { envelope, .. } = &self.0 { Some(AnyStep::delivering(envelope)) } else { None }
    }

    fn delivering(envelope: &Digested) -> Self {
        AnyStep(Step::Deliver { envelope: envelope.clone(), kept: false, death: None })
    }

    /// Returns this step without its crash.
    pub fn survived(&self) -> Self {
        let mut step = self.0.clone();
        if let Step::Deliver { death, .. } | Step::Act { death, .. } | Step::Lie { death, .. } = &mut step {
            *death = None;
        }
        AnyStep(step)
    }
}

impl Model for AnySystem {
    type State = AnyState;
    type Action = AnyStep;

    fn init_states(&self) -> Vec<AnyState> {
        let rules = self.system.rules();
        assert_eq!(rules.contradiction(), None, "the system's settings conflict");
        vec![self.state(rules.initial(&mut self.cells()))]
    }

    fn actions(&self, state: &AnyState, actions: &mut Vec<AnyStep>) {
        let mut steps = Vec::new();
        self.system.rules().enabled(&mut self.cells(), &state.kept, &mut steps);
        actions.extend(steps.into_iter().map(|enabled| AnyStep(enabled.step)));
    }

    fn next_state(&self, last_state: &AnyState, action: AnyStep) -> Option<AnyState> {
        let mut next = last_state.kept.clone();
        self.system.rules().perform(&mut self.cells(), &mut next, &action.0);
        Some(self.state(next))
    }

    /// Returns the properties of the original [`System`].
    ///
    /// # Panics
    ///
    /// Panics if there are more than 32 properties.
    fn properties(&self) -> Vec<stateright::Property<Self>> {
        let conditions: [fn(&AnySystem, &AnyState) -> bool; _] = conditions!(AnySystem::as_stated);
        let claims = if self.counts_only { Vec::new() } else { AnySystem::properties(self) };
        let mut properties = crate::system::model::told(&claims, &conditions, UNCHECKED);
        properties.push(stateright::Property::always(NO_PANIC, |system: &AnySystem, state: &AnyState| {
            !system.has_panicked(state)
        }));
        if self.exhaustive {
            properties.push(stateright::Property::sometimes("never", |_, _| false));
        }
        properties
    }

    fn within_boundary(&self, state: &AnyState) -> bool {
        (self.claims.len()..).zip(&*self.cuts).all(|(cut, reads)| self.holds(cut, *reads, &state.kept))
    }

    fn format_action(&self, action: &AnyStep) -> String {
        format::action(&self.in_words(action), &self.system.rules().network)
    }

    fn format_step(&self, last_state: &AnyState, action: AnyStep) -> Option<String> {
        let next = self.next_state(last_state, action)?;
        Some(format!("{next:?}\n\n{}", self.verdicts(&next)))
    }

    /// Returns HTML with each property's result in the last state of `path`, and the path's space-time diagram.
    fn as_svg(&self, path: Path<AnyState, AnyStep>) -> Option<String> {
        let verdicts = self.verdicts(path.last_state()).to_string();
        Some(diagram::panel(&self.trace(&path.into_actions()), &[], &diagram::default_label, &verdicts))
    }
}

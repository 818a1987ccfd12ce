//! A [`System`] as a [`stateright::Model`]: for stateright's own checkers, and for its Explorer.

use super::format;
use super::plain::{self, Action, Plain, State};
use super::process::Life;
use super::property::Kind;
use super::view::{Messages, Processes, View};
use super::{System, diagram};
use crate::event::{Data, Module};
use stateright::{Model, Path};
use std::collections::BTreeSet;
use std::fmt;
use std::sync::{Mutex, PoisonError};

/// The name of the built-in property that no handler, observer or property panics.
pub const NO_PANIC: &str = "no panic";

/// Precedes the name of a liveness property, in the message with which `assert_properties` fails.
pub(super) const UNCHECKED: &str = "NOT CHECKED by stateright (use synod::check::check, or System::without_property)";

/// The largest number of properties that stateright can have: it takes function pointers, and each property needs one
/// of its own.
const PROPERTIES_MAX: usize = 32;

/// Makes a function for each possible property, which asks `$judge` for the property at its place.
macro_rules! conditions {
    ($judge:path) => {
        conditions!($judge: 0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31)
    };
    ($judge:path: $($place:literal)*) => { [$(|system, state| $judge(system, $place, state)),*] };
}
pub(super) use conditions;

/// Returns the properties of a system in the form that stateright takes. A liveness property becomes a `sometimes`
/// without an example, which stateright never reports as a success, and its name starts with `unchecked`.
///
/// # Panics
///
/// With more than 32 properties.
pub(super) fn told<M: Model>(
    claims: &[(&'static str, Kind)],
    conditions: &[fn(&M, &M::State) -> bool; PROPERTIES_MAX],
    unchecked: &str,
) -> Vec<stateright::Property<M>> {
    assert!(
        claims.len() <= PROPERTIES_MAX,
        "stateright's checkers support at most {PROPERTIES_MAX} properties per system"
    );
    let property = |((name, kind), condition): (&(&'static str, Kind), &fn(&M, &M::State) -> bool)| match kind {
        _ if kind.is_liveness() => {
            stateright::Property::sometimes(interned(format!("{unchecked}: {kind} {name}")), |_, _| false)
        }
        Kind::Sometimes => stateright::Property::sometimes(name, *condition),
        _ => stateright::Property::always(name, *condition),
    };
    claims.iter().zip(conditions).map(property).collect()
}

/// stateright needs static names, and requests the properties repeatedly during a search.
fn interned(name: String) -> &'static str {
    static NAMES: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());
    let mut names = NAMES.lock().unwrap_or_else(PoisonError::into_inner);
    let name = names.get(name.as_str()).copied().unwrap_or_else(|| name.leak());
    names.insert(name);
    name
}

/// The verdicts of the properties on a state, shown as a line each.
pub(super) struct Verdicts {
    /// Name, kind, and whether the state satisfies the property.
    pub holds: Vec<(&'static str, Kind, bool)>,
    pub quiescent: bool,
    pub panicked: bool,
}

impl Verdicts {
    /// Describes the result of a property in the state, given whether its condition holds.
    pub fn describe(&self, kind: Kind, holds: bool) -> &'static str {
        match (kind, holds) {
            (Kind::Sometimes, true) => "reached here",
            (_, true) => "holds here",
            (Kind::Always, false) => "VIOLATED here",
            (Kind::Finally, false) if self.quiescent => "VIOLATED here: the state is quiescent",
            (Kind::Finally, false) => "not yet",
            (_, false) => "not here",
        }
    }
}

impl fmt::Display for Verdicts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (name, kind, holds) in &self.holds {
            let verdict = self.describe(*kind, *holds);
            writeln!(f, "{kind} {name}: {verdict}")?;
        }
        if self.panicked {
            writeln!(f, "always {NO_PANIC}: VIOLATED here")?;
        }
        Ok(())
    }
}

impl<A: Module, H: Data> System<A, H> {
    /// Calls `look` with a view of `state`.
    pub fn view<T>(&self, state: &State<A, H>, look: impl FnOnce(View<'_, A, H>) -> T) -> T {
        let processes: Vec<_> = state.processes.iter().map(|process| &**process).collect();
        let messages: Vec<_> = state.network.iter().map(|envelope| &**envelope).collect();
        look(View {
            processes: Processes(&processes),
            messages: Messages::typed(&messages),
            history: &state.history,
            spent: &state.spent,
        })
    }

    /// Returns the verdict of a property in stateright's sense, in which `finally` speaks of quiescent states alone.
    fn as_stated(&self, property: usize, state: &State<A, H>) -> bool {
        let property = &self.properties[property];
        self.view(state, |view| property.predicate.holds(view))
            || (property.kind == Kind::Finally && !self.rules.quiescent(&mut Plain(self), state))
    }

    /// Returns whether a handler, the observer or a property has panicked.
    #[cfg(feature = "runtime")]
    pub(crate) fn has_panicked(&self, state: &State<A, H>) -> bool {
        Self::panicked(state)
    }

    fn panicked(state: &State<A, H>) -> bool {
        let panicked = |life: &Life<A::State>| matches!(life, Life::Panicked(_));
        state.spent.observer_panicked || state.processes.iter().any(|process| panicked(&process.life))
    }

    /// Returns the verdict of each property on a state, a line each.
    fn verdicts(&self, state: &State<A, H>) -> String {
        let holds = |property: &super::Property<A, H>| self.view(state, |view| property.predicate.holds(view));
        let judged = self.properties.iter().map(|property| (property.name, property.kind, holds(property)));
        let quiescent = self.rules.quiescent(&mut Plain(self), state);
        Verdicts { holds: judged.collect(), quiescent, panicked: Self::panicked(state) }.to_string()
    }
}

impl<A: Module, H: Data> Model for System<A, H> {
    type State = State<A, H>;
    type Action = Action<A>;

    fn init_states(&self) -> Vec<Self::State> {
        assert_eq!(self.rules.contradiction(), None, "the system's settings conflict");
        vec![self.rules.initial(&mut Plain(self))]
    }

    fn actions(&self, state: &Self::State, actions: &mut Vec<Self::Action>) {
        let mut steps = Vec::new();
        self.rules.enabled(&mut Plain(self), state, &mut steps);
        actions.extend(steps.into_iter().map(|enabled| enabled.step));
    }

    fn next_state(&self, last_state: &Self::State, action: Self::Action) -> Option<Self::State> {
        let mut next = last_state.clone();
        self.rules.perform(&mut Plain(self), &mut next, &action);
        Some(next)
    }

    /// Returns the properties in declaration order, followed by [`NO_PANIC`].
    ///
    /// stateright cannot check liveness on cyclic runs. Each such property is listed as "NOT CHECKED", and makes
    /// `assert_properties` fail. `finally` becomes an `always` over quiescent states. stateright checks states one at a
    /// time, so it does not detect a livelock, that no state is quiescent, or that a premise never holds.
    ///
    /// # Panics
    ///
    /// Panics if there are more than 32 properties.
    fn properties(&self) -> Vec<stateright::Property<Self>> {
        let claims: Vec<_> = self.properties.iter().map(|property| (property.name, property.kind)).collect();
        let mut properties = told(&claims, &conditions!(System::as_stated), UNCHECKED);
        properties.push(stateright::Property::always(NO_PANIC, |_, state| !Self::panicked(state)));
        properties
    }

    fn within_boundary(&self, state: &Self::State) -> bool {
        self.view(state, |view| self.cuts.iter().all(|(_, cut)| cut.holds(view)))
    }

    fn format_action(&self, action: &Self::Action) -> String {
        format::action(&plain::in_words::<A>(action), &self.rules.network)
    }

    fn format_step(&self, last_state: &Self::State, action: Self::Action) -> Option<String> {
        let next = self.next_state(last_state, action)?;
        Some(format!("{next:?}\n\n{}", self.verdicts(&next)))
    }

    /// Returns HTML with each property's result in the last state of `path`, and the path's space-time diagram.
    fn as_svg(&self, path: Path<Self::State, Self::Action>) -> Option<String> {
        let steps: Vec<_> = path.clone().into_actions();
        let verdicts = self.verdicts(path.last_state());
        Some(diagram::panel(&self.trace(&steps), &[], &diagram::default_label, &verdicts))
    }
}

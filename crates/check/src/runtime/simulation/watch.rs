//! Decides whether a replayed run violates one property, for shrinking.

use super::obligation::Obligation;
use crate::event::{Data, Module};
use crate::system::{Kind, Plain, Property, State, System, caught};
use stateright::Model;

/// One property, followed along a run.
pub(super) struct Watch<'a, A: Module, H: Data> {
    system: &'a System<A, H>,
    /// `None` stands for "no panic".
    property: Option<&'a Property<A, H>>,
    obligation: Option<Obligation>,
}

impl<'a, A: Module, H: Data> Watch<'a, A, H> {
    pub fn new(system: &'a System<A, H>, property: Option<&'a Property<A, H>>, first: &State<A, H>) -> Self {
        let obligation = property.and_then(|property| Obligation::of(property.kind));
        let mut watch = Watch { system, property, obligation };
        watch.follow(first);
        watch
    }

    /// Follows the run to its next state.
    pub fn follow(&mut self, state: &State<A, H>) {
        if let (Some(obligation), Some(property)) = (&mut self.obligation, self.property)
            && caught(|| obligation.follow(self.system, property, state)).is_err()
        {
            // Such a run violates "no panic" instead.
            obligation.is_met = true;
        }
    }

    /// Returns whether the run violates the property if it ends in `state`, to which it has been followed.
    pub fn is_violated(&self, state: &State<A, H>) -> bool {
        let system = self.system;
        match (self.property, self.obligation) {
            (None, _) => system.has_panicked(state) || a_property_panics(system, state),
            (_, Some(obligation)) => !obligation.is_met && system.rules.is_terminal(&mut Plain(system), state),
            (Some(property), None) => judged(system, property, state) == Ok(false),
        }
    }
}

/// Whether a property, a bound or the list of Byzantine messages panics in a state.
pub(super) fn a_property_panics<A: Module, H: Data>(system: &System<A, H>, state: &State<A, H>) -> bool {
    let premise_panics = |property: &Property<A, H>| {
        let premise = property.premise.as_ref();
        premise.is_some_and(|premise| caught(|| system.view(state, |view| premise.holds(view))).is_err())
    };
    system.properties().iter().any(|property| judged(system, property, state).is_err() || premise_panics(property))
        || caught(|| system.within_boundary(state)).is_err()
        || caught(|| system.actions(state, &mut Vec::new())).is_err()
}

/// Returns whether a property holds in a state, or its panic message. A `finally` applies only to quiescent states.
fn judged<A: Module, H: Data>(
    system: &System<A, H>,
    property: &Property<A, H>,
    state: &State<A, H>,
) -> Result<bool, String> {
    let holds = caught(|| system.view(state, |view| property.predicate.holds(view)));
    let is_early = || property.kind == Kind::Finally && !system.rules.quiescent(&mut Plain(system), state);
    if holds != Ok(true) && is_early() { Ok(true) } else { holds }
}

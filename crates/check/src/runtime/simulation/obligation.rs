//! What a finite run shows about each kind of property.

use crate::event::{Data, Module};
use crate::system::{Kind, Property, State, System};

/// How far a run has got, which determines the properties that it has checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Reach {
    /// No property is checked.
    Nothing,
    /// Its states were checked.
    States,
    /// One of them was quiescent.
    Quiescence,
    /// It has ended in a terminal state, and so stands for an infinite run.
    End,
    /// It is a soak run whose goals were checked.
    Goals,
}

impl Reach {
    /// Returns the names of the properties that a run with this reach has not checked.
    pub fn unchecked(self, properties: &mut dyn Iterator<Item = (&'static str, Kind)>) -> Vec<&'static str> {
        properties.filter(|(_, kind)| !self.checks(*kind)).map(|(name, _)| name).collect()
    }

    fn checks(self, kind: Kind) -> bool {
        match kind {
            Kind::Always | Kind::Sometimes => self >= Reach::States,
            Kind::Finally => self >= Reach::Quiescence,
            Kind::WithProbability(least) => self == Reach::Goals && least >= LEAST_PROBABILITY.into(),
            _ => self >= Reach::End,
        }
    }
}

/// A soak run checks no lower probability, because that would take too many runs.
pub(super) const LEAST_PROBABILITY: (u64, u64) = (1, 100);

/// A liveness property, followed along a run.
#[derive(Clone, Copy)]
pub(super) struct Obligation {
    kind: Kind,
    /// Whether the property holds if the run stays in its current state forever.
    pub is_met: bool,
}

impl Obligation {
    /// Returns `None` unless one infinite run can violate a property of this kind, although none of its states does.
    pub fn of(kind: Kind) -> Option<Self> {
        let is_of_one_run = kind.is_liveness() && !matches!(kind, Kind::WithProbability(_));
        is_of_one_run.then_some(Obligation { kind, is_met: kind == Kind::LeadsTo })
    }

    /// Follows the run to its next state.
    pub fn follow<A: Module, H: Data>(
        &mut self,
        system: &System<A, H>,
        property: &Property<A, H>,
        state: &State<A, H>,
    ) {
        self.is_met = system.view(state, |view| {
            let stays_met = match (self.kind, &property.premise) {
                (Kind::Eventually, _) => self.is_met,
                (Kind::LeadsTo, Some(premise)) => self.is_met && !premise.holds(view),
                _ => false,
            };
            stays_met || property.predicate.holds(view)
        });
    }
}

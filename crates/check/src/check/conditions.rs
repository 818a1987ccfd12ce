//! The conditions evaluated on each state: properties, state constraints and premises, by index.

use crate::system::{Each, Kind, Reads};
use std::ops::Range;

/// The conditions evaluated on each state: properties, then state constraints (cuts), then premises of properties.
#[derive(Default)]
pub(super) struct Conditions {
    /// The names of the properties.
    pub names: Vec<&'static str>,
    /// The kinds of the properties.
    pub properties: Vec<Kind>,
    /// The parts of a state that each condition reads.
    pub reads: Vec<Reads>,
    /// The properties that are conjunctions, each with the parts that it ranges over.
    pub conjunctions: Vec<(usize, Each)>,
    /// The indices of the state constraints.
    pub cuts: Range<usize>,
    /// The properties that have premises, each with the index of its premise.
    pub premises: Vec<(usize, usize)>,
    /// Whether `reads` is only declared, not enforced by types: then the declaration is tested.
    pub merely_declared: bool,
}

/// Returns whether one state decides a property. A liveness property is checked after all states are found.
pub(super) fn decides(kind: Kind, holds: bool) -> bool {
    !kind.is_liveness() && holds == (kind == Kind::Sometimes)
}

impl Conditions {
    /// Adds a property. Its `reads` is added separately, as for cuts and premises.
    pub fn add_property(&mut self, name: &'static str, kind: Kind) {
        self.names.push(name);
        self.properties.push(kind);
        self.cuts = self.names.len()..self.names.len();
    }

    /// Adds a state constraint. All properties must have been added first.
    pub fn add_cut(&mut self) {
        self.cuts.end += 1;
    }

    /// Adds the premise of a property. All state constraints must have been added first.
    pub fn add_premise(&mut self, property: usize) {
        self.premises.push((property, self.cuts.end + self.premises.len()));
    }

    /// Returns the name of a condition, as an error message shows it.
    pub fn name(&self, index: usize) -> String {
        self.names.get(index).map_or("a state constraint or a premise".to_string(), |name| format!("\"{name}\""))
    }

    /// Returns the conditions whose panics no property reports: state constraints and premises of liveness properties.
    pub fn apart(&self) -> Vec<usize> {
        let premises = self.premises.iter().filter(|(property, _)| self.properties[*property].is_liveness());
        self.cuts.clone().chain(premises.map(|(_, premise)| *premise)).collect()
    }

    /// Returns the properties of single states that are vacuous unless some state satisfies their premise, each with
    /// that premise.
    pub fn to_be_met(&self) -> Vec<(usize, usize)> {
        let of_states = |(property, _): &&(usize, usize)| !self.properties[*property].is_liveness();
        self.premises.iter().filter(of_states).copied().collect()
    }
}

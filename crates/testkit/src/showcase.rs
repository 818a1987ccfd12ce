//! Systems in stateright's web UI. This is not a stable interface.

use crate::view::{self, Viewer};
use crate::{Algorithm, Case, Expectation, run};
use stateright::Model;
use std::fmt::Debug;
use std::net::SocketAddr;
use std::sync::Arc;
use synod::system::{AnyState, AnySystem};

/// That UI repeats the whole run to each state, so it checks only some thousand states per second.
const STATES_MAX: u64 = 25_000;

/// Returns the system to open when only the algorithm is named: the marked one, or else the first small verified system
/// with at least three processes. Without such a system, it relaxes the last condition first.
pub fn of(algorithm: &Algorithm) -> Option<&Case> {
    algorithm.systems.iter().rev().max_by_key(|case| {
        let is_small = states_without_symmetry(case).is_some_and(|states| states <= STATES_MAX);
        let is_verified = case.expects == Expectation::Verified;
        (case.system.is_showcase, !case.slow, is_verified, is_small, case.system.process_count().min(3))
    })
}

/// Returns the number of states without symmetry, if no other reduction is declared. stateright finds at least as many.
fn states_without_symmetry(case: &Case) -> Option<u64> {
    let is_reduced = case.system.assumptions() != case.system.without_reduction().assumptions();
    let drops_messages = case.system.assumptions().iter().any(|line| line.contains("dead messages"));
    case.orbits.or(case.states().filter(|_| !is_reduced)).filter(|_| !drops_messages)
}

/// A property that an algorithm promises.
pub(crate) struct Guarantee {
    name: &'static str,
    /// The full name of the first verified system that checks it.
    checked_in: Option<String>,
}

/// Returns the properties of a system that state a guarantee.
pub fn properties_for(system: &AnySystem, guarantee: &str) -> Vec<&'static str> {
    let names = system.properties().into_iter().map(|(name, _)| name);
    names.filter(|name| matches!(name.strip_prefix(guarantee), Some("" | " (liveness)"))).collect()
}

impl Algorithm {
    /// Names the properties that the algorithm promises, as opposed to its internal invariants. stateright's web UI
    /// lists them first, in this order, for the systems added so far.
    ///
    /// `NAME` also stands for a property `NAME (liveness)`. If the open system has neither, the UI lists the guarantee
    /// as "NOT CHECKED here", and names a system that checks it.
    ///
    /// # Panics
    ///
    /// Panics if the algorithm has no systems yet.
    pub fn guarantees(mut self, names: &[&'static str]) -> Self {
        assert!(!self.systems.is_empty(), "{} has no systems yet: call `guarantees` after adding them", self.name);
        let guarantee = |name: &&'static str| {
            let mut verified = self.systems.iter().filter(|case| case.expects == Expectation::Verified);
            let case = verified.find(|case| !properties_for(&case.system, name).is_empty());
            Guarantee { name, checked_in: case.map(|case| format!("{}/{}", self.name, case.name)) }
        };
        let guarantees: Arc<[Guarantee]> = names.iter().map(guarantee).collect();
        for case in &mut self.systems {
            Viewer::change(&mut case.system, &|viewer| viewer.guarantees = guarantees.clone());
        }
        self
    }
}

/// Returns the model that the UI shows. Its first properties are the one that the case expects to be violated, if any,
/// and the guarantees.
pub fn model(
    case: &Case,
    title: &str,
) -> impl Model<State = AnyState, Action: Clone + Debug + PartialEq + Send + Sync> + Send + Sync + use<> {
    let mut ui = case.system.web_ui();
    ui.title = title.to_string();
    ui.label = view::short_label;
    ui.roles = run::roles;
    if let Expectation::Violated { property, .. } = case.expects {
        ui.first.push(property);
    }
    let guarantees = Viewer::of(&case.system).map_or(&[][..], |viewer| &viewer.guarantees);
    for Guarantee { name, checked_in } in guarantees {
        let properties = properties_for(&case.system, name);
        if properties.is_empty() {
            let other = checked_in.as_ref().map_or(String::new(), |system| format!(", but in {system}"));
            // stateright needs static names, and a process serves one system.
            ui.notes.push(format!("{name}: NOT CHECKED here{other}").leak());
        }
        ui.first.extend(properties);
    }
    ui
}

/// Serves the UI until the process exits.
pub fn serve(case: &Case, title: &str, address: SocketAddr) {
    model(case, title).checker().serve(address);
}

//! A system in stateright's web UI, arranged so that the next steps and the diagram are on the first screen.

use super::{AnyState, AnyStep, AnySystem};
use crate::system::model::{conditions, told};
use crate::system::{Kind, NO_PANIC, Trace, diagram, svg};
use stateright::{Expectation, Model, Path, Property};
use std::net::SocketAddr;

/// The number of invariants that are listed by name. A system declares its guarantees before its internal invariants.
const LISTED: usize = 3;

type Diagram = fn(&AnySystem, &Trace) -> String;

/// The UI shows the name of this type.
struct SynodSystem {
    system: AnySystem,
    title: String,
    diagram: Diagram,
    /// The indices of the invariants that share one entry, and its name.
    grouped: Vec<usize>,
    group_name: &'static str,
}

impl AnySystem {
    /// Serves stateright's Explorer until the process exits. It cannot check liveness properties, and lists them as
    /// "NOT CHECKED".
    ///
    /// # Panics
    ///
    /// Panics if the address cannot be bound.
    #[inline]
    pub fn serve(&self, address: SocketAddr) {
        self.serve_as(address, "Synod system", None, |_, trace| svg(trace));
    }

    /// Like [`AnySystem::serve`], with a title, a property that must be listed by name, and another diagram.
    // Inline, so that the caller compiles stateright's server: this crate's build is on the critical path.
    #[inline]
    #[doc(hidden)]
    pub fn serve_as(&self, address: SocketAddr, title: &str, featured: Option<&str>, diagram: Diagram) {
        SynodSystem::new(self, title, featured, diagram).checker().serve(address);
    }
}

impl SynodSystem {
    fn new(system: &AnySystem, title: &str, featured: Option<&str>, diagram: Diagram) -> Self {
        let invariants = system.properties().into_iter().enumerate().filter(|(_, (_, kind))| *kind == Kind::Always);
        let others = invariants.skip(LISTED).filter(|(_, (name, _))| Some(*name) != featured);
        let mut grouped = Vec::from_iter(others.map(|(index, _)| index));
        if grouped.len() == 1 {
            grouped.clear();
        }
        let group_name = format!("{} more invariants", grouped.len()).leak();
        SynodSystem { system: system.clone(), title: title.to_string(), diagram, grouped, group_name }
    }

    fn holds(&self, property: usize, state: &AnyState) -> bool {
        self.system.as_stated(property, state)
    }

    /// The UI has no settings, but inserts the diagram as HTML. This style names the model and bounds two lists.
    fn style(&self) -> String {
        let title = String::from_iter(self.title.chars().map(|letter| format!("\\{:06x}", u32::from(letter))));
        format!(
            "<style>nav>ul:first-of-type>li:first-child span{{display:none}}\
             nav>ul:first-of-type>li:first-child::after{{content:\"{title}\"}}\
             nav>h3{{margin:.3em 0}}nav>h3+ul{{max-height:27vh;overflow:auto}}\
             .path-list{{max-height:20vh;overflow:auto;margin:0}}</style>"
        )
    }
}

impl Model for SynodSystem {
    type State = AnyState;
    type Action = AnyStep;

    fn init_states(&self) -> Vec<AnyState> {
        self.system.init_states()
    }

    fn actions(&self, state: &AnyState, actions: &mut Vec<AnyStep>) {
        self.system.actions(state, actions);
    }

    fn next_state(&self, state: &AnyState, action: AnyStep) -> Option<AnyState> {
        self.system.next_state(state, action)
    }

    fn within_boundary(&self, state: &AnyState) -> bool {
        self.system.within_boundary(state)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let claims = self.system.properties();
        let all = told(&claims, &conditions!(SynodSystem::holds), "NOT CHECKED in this UI").into_iter().enumerate();
        let listed = all.filter(|(index, _)| !self.grouped.contains(index)).map(|(_, property)| property);
        let (mut invariants, examples): (Vec<_>, Vec<_>) = listed.partition(|it| it.expectation == Expectation::Always);
        if !self.grouped.is_empty() {
            let all_hold = |ui: &Self, state: &AnyState| ui.grouped.iter().all(|index| ui.holds(*index, state));
            invariants.push(Property::always(self.group_name, all_hold));
        }
        invariants.push(Property::always(NO_PANIC, |ui: &Self, state| !ui.system.has_panicked(state)));
        invariants.extend(examples);
        invariants
    }

    fn format_action(&self, action: &AnyStep) -> String {
        self.system.format_action(action)
    }

    fn as_svg(&self, path: Path<AnyState, AnyStep>) -> Option<String> {
        let verdicts = self.system.verdicts(path.last_state()).to_string();
        let svg = (self.diagram)(&self.system, &self.system.trace(&path.into_actions()));
        Some(self.style() + &diagram::with_verdicts(&svg, &verdicts))
    }
}

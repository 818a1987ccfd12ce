//! A system in stateright's web UI, arranged so that the next steps and the diagram are on the first screen.

use super::{AnyState, AnyStep, AnySystem};
use crate::system::model::{conditions, told};
use crate::system::words::{EnvelopeInWords, LocalInWords};
use crate::system::{Envelope, Local, NO_PANIC, Trace, diagram, format};
use stateright::{Expectation, Model, Path, Property};
use std::fmt;
use std::net::SocketAddr;
use std::sync::Arc;

/// A system with the settings of its page. The UI shows the name of this type. This is not a stable interface.
pub struct SynodSystem {
    system: AnySystem,
    /// The name of the system.
    pub title: String,
    /// The properties that are listed before all others, in this order.
    pub first: Vec<&'static str>,
    /// Entries that follow those properties, and are not checked.
    pub notes: Vec<&'static str>,
    /// Returns the short label of a message, a timer, a request or an indication.
    pub label: fn(&AnySystem, &str) -> String,
    /// Returns the lines of text under the name of each process.
    pub roles: fn(&AnySystem, &Trace) -> Vec<Vec<String>>,
}

/// One of the steps that a state enables. It keeps the others, because its text must differ from theirs.
#[derive(Clone)]
pub struct Choice {
    enabled: Arc<Vec<AnyStep>>,
    index: usize,
}

impl Choice {
    fn step(&self) -> &AnyStep {
        &self.enabled[self.index]
    }
}

impl PartialEq for Choice {
    fn eq(&self, other: &Self) -> bool {
        self.step() == other.step()
    }
}

impl fmt::Debug for Choice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.step().fmt(f)
    }
}

impl AnySystem {
    /// Serves stateright's Explorer until the process exits. It lists every property, invariants first. It cannot
    /// check liveness properties, and lists them as "NOT CHECKED".
    ///
    /// # Panics
    ///
    /// Panics if the address cannot be bound.
    // Inline, so that the caller compiles stateright's server: this crate's build is on the critical path.
    #[inline]
    pub fn serve(&self, address: SocketAddr) {
        self.web_ui().checker().serve(address);
    }

    /// Returns the model that [`AnySystem::serve`] serves.
    #[doc(hidden)]
    pub fn web_ui(&self) -> SynodSystem {
        SynodSystem {
            system: self.clone(),
            title: "Synod system".to_string(),
            first: Vec::new(),
            notes: Vec::new(),
            label: |_, text| diagram::default_label(text),
            roles: |_, _| Vec::new(),
        }
    }
}

impl SynodSystem {
    fn holds(&self, property: usize, state: &AnyState) -> bool {
        self.system.as_stated(property, state)
    }

    /// Describes a step with a label in place of its message, timer, request or chosen value.
    fn short_text(&self, step: &AnyStep) -> String {
        let label = |text: &str| diagram::cause_label(&|text| (self.label)(&self.system, text), text);
        let envelope = |full: &EnvelopeInWords| Envelope { message: label(&full.message), ..*full };
        let local = |full: &LocalInWords| match full {
            Local::Request(request) => Local::Request(label(request)),
            Local::Timeout(timer) => Local::Timeout(label(timer)),
            Local::Random(key, value) => Local::Random(key.clone(), label(value)),
            Local::Recover => Local::Recover,
        };
        format::action(&self.system.in_words(step).map(&envelope, &local), &self.system.system.rules().network)
    }

    /// The UI has no settings, but inserts the diagram as HTML. This style names the model, bounds two lists, and keeps
    /// a long word in the left column from displacing the diagram.
    fn style(&self) -> String {
        let title = String::from_iter(self.title.chars().map(|letter| format!("\\{:06x}", u32::from(letter))));
        format!(
            "<style>nav>ul:first-of-type>li:first-child span{{display:none}}\
             nav>ul:first-of-type>li:first-child::after{{content:\"{title}\"}}\
             nav>h3{{margin:.3em 0}}nav>h3+ul{{max-height:27vh;overflow:auto}}\
             .path-list{{max-height:20vh;overflow:auto;margin:0}}\
             main{{overflow-wrap:anywhere}}</style>"
        )
    }
}

impl Model for SynodSystem {
    type State = AnyState;
    type Action = Choice;

    fn init_states(&self) -> Vec<AnyState> {
        self.system.init_states()
    }

    fn actions(&self, state: &AnyState, actions: &mut Vec<Choice>) {
        let mut enabled = Vec::new();
        self.system.actions(state, &mut enabled);
        let enabled = Arc::new(enabled);
        actions.extend((0..enabled.len()).map(|index| Choice { enabled: enabled.clone(), index }));
    }

    fn next_state(&self, state: &AnyState, action: Choice) -> Option<AnyState> {
        self.system.next_state(state, action.step().clone())
    }

    fn within_boundary(&self, state: &AnyState) -> bool {
        self.system.within_boundary(state)
    }

    /// Returns the first properties, the notes, the other invariants, and the rest. No property is omitted.
    fn properties(&self) -> Vec<Property<Self>> {
        let claims = self.system.properties();
        let all = told(&claims, &conditions!(SynodSystem::holds), "NOT CHECKED in this UI");
        let mut remaining = Vec::from_iter(claims.iter().map(|(name, _)| *name).zip(all));
        let mut listed = Vec::new();
        for first in &self.first {
            if let Some(index) = remaining.iter().position(|(name, _)| name == first) {
                listed.push(remaining.remove(index).1);
            }
        }
        // stateright never reports a `sometimes` without an example as a success.
        listed.extend(self.notes.iter().map(|note| Property::sometimes(note, |_, _| false)));
        let remaining = remaining.into_iter().map(|(_, property)| property);
        let (invariants, rest): (Vec<_>, Vec<_>) = remaining.partition(|it| it.expectation == Expectation::Always);
        listed.extend(invariants);
        listed.push(Property::always(NO_PANIC, |ui: &Self, state| !ui.system.has_panicked(state)));
        listed.extend(rest);
        listed
    }

    /// Returns the short text of a step, or the full text if another enabled step has the same short one.
    fn format_action(&self, action: &Choice) -> String {
        let short = self.short_text(action.step());
        let mut others = action.enabled.iter().filter(|other| *other != action.step());
        if others.any(|other| self.short_text(other) == short) {
            self.system.format_action(action.step())
        } else {
            short
        }
    }

    fn as_svg(&self, path: Path<AnyState, Choice>) -> Option<String> {
        let verdicts = self.system.verdicts(path.last_state()).to_string();
        let steps = Vec::from_iter(path.into_actions().iter().map(|choice| choice.step().clone()));
        let trace = self.system.trace(&steps);
        let roles = (self.roles)(&self.system, &trace);
        Some(self.style() + &diagram::panel(&trace, &roles, &|text| (self.label)(&self.system, text), &verdicts))
    }
}

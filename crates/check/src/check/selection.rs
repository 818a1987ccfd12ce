//! The properties that a check decides, and the rule that ends its search. Both checkers share them.

use super::conditions::Conditions;
use super::refused::refuse;
use super::{PropertyReport, Verdict};
use crate::system::{Kind, NO_PANIC};

/// The properties that the user wants decided.
#[derive(Clone, Debug, Default)]
pub struct Scope {
    /// The names of the selected properties, or `None` for all.
    pub(super) only: Option<Vec<String>>,
    pub(super) keeps_going: bool,
    /// Whether every decided property needs its trace, as in the Explorer.
    pub(super) traces_all: bool,
}

impl Scope {
    /// Returns whether all properties are wanted, or "no panic" by name.
    pub(super) fn asks_for_panics(&self) -> bool {
        self.only.as_ref().is_none_or(|only| only.iter().any(|name| name == NO_PANIC))
    }
}

/// A [`Scope`], resolved against the properties of a subject. The index after the last property is "no panic".
#[derive(Clone)]
pub(super) struct Selection {
    /// The name and kind of each property, if it is selected.
    properties: Vec<Option<(&'static str, Kind)>>,
    keeps_going: bool,
    traces_all: bool,
    /// Whether the search ends when all properties are decided, although "no panic" is not.
    only_seeks: bool,
    /// The names of the properties that the user has selected, unless those are all.
    names: Option<Vec<&'static str>>,
}

impl Selection {
    /// Refuses the check if `scope` names no property, or an unknown one.
    pub fn new(scope: &Scope, properties: &[(&'static str, Kind)]) -> Self {
        let names = || properties.iter().map(|(name, _)| *name).chain([NO_PANIC]);
        let resolve = |wanted: &String| {
            names().find(|name| name == wanted).unwrap_or_else(|| {
                let known = Vec::from_iter(names()).join("\", \"");
                refuse(format!("there is no property \"{wanted}\": select one of \"{known}\""), "")
            })
        };
        let only = scope.only.as_ref().map(|only| Vec::from_iter(only.iter().map(resolve)));
        if only.as_ref().is_some_and(Vec::is_empty) {
            refuse("`only` selects no property: name at least one", "");
        }
        let is_selected = |(name, _): &(&str, Kind)| only.as_ref().is_none_or(|only| only.contains(name));
        let properties = Vec::from_iter(properties.iter().map(|property| Some(*property).filter(is_selected)));
        let names = properties.contains(&None).then(|| properties.iter().flatten().map(|(name, _)| *name).collect());
        Selection { properties, keeps_going: scope.keeps_going, traces_all: scope.traces_all, only_seeks: false, names }
    }

    /// Resolves `scope` against the engine's conditions. Each property that is not selected becomes an invariant, which
    /// [holds without evaluation](Selection::ignored), so that no later pass checks it.
    pub fn apply(scope: &Scope, conditions: &mut Conditions) -> Self {
        let properties = conditions.names.iter().copied().zip(conditions.properties.iter().copied());
        Selection::new(scope, &Vec::from_iter(properties)).retain(conditions, &|_| true)
    }

    /// Deselects the properties whose index `keeps` rejects.
    pub fn retain(mut self, conditions: &mut Conditions, keeps: &dyn Fn(usize) -> bool) -> Self {
        for (index, (property, kind)) in self.properties.iter_mut().zip(&mut conditions.properties).enumerate() {
            property.take_if(|_| !keeps(index));
            if property.is_none() {
                *kind = Kind::Always;
            }
        }
        self
    }

    /// Ends the search as soon as every selected property is decided.
    pub fn seeking(self) -> Self {
        Selection { only_seeks: true, ..self }
    }

    /// Returns whether this selection only looks for states that satisfy `sometimes` properties.
    pub fn only_seeks(&self) -> bool {
        self.only_seeks
    }

    pub fn contains(&self, property: usize) -> bool {
        self.properties.get(property).is_none_or(Option::is_some)
    }

    /// Returns the conditions that must not be evaluated: the properties that are not selected, and their premises.
    pub fn ignored(&self, conditions: &Conditions) -> Vec<usize> {
        let properties = (0..self.properties.len()).map(|property| (property, property));
        let all = properties.chain(conditions.premises.iter().copied());
        all.filter(|(property, _)| !self.contains(*property)).map(|(_, condition)| condition).collect()
    }

    /// Returns whether the search ends although states may be left. `is_decided` says whether a state has violated a
    /// property or, for `sometimes`, satisfied it.
    ///
    /// A panic always ends the search: the states after it are unknown, so nothing could be verified.
    pub fn ends_search(&self, is_decided: &dyn Fn(usize) -> bool) -> bool {
        let mut is_violated = false;
        let mut is_open = false;
        for (index, property) in self.properties.iter().enumerate() {
            match property {
                Some((_, kind)) if is_decided(index) => is_violated |= *kind != Kind::Sometimes,
                Some(_) => is_open = true,
                None => {}
            }
        }
        is_decided(self.properties.len())
            || (is_violated && !self.keeps_going)
            || (!is_open && (is_violated || self.only_seeks))
    }

    /// Returns whether a property needs its trace even if it is not violated first.
    pub fn needs_trace(&self, property: &PropertyReport) -> bool {
        self.traces_all || (self.keeps_going && property.verdict == Verdict::Violated)
    }

    /// Returns the line of the report that names the selected properties, unless all are selected.
    pub fn assumption(&self) -> Option<String> {
        let names = self.names.iter().flatten().copied().chain([NO_PANIC]);
        self.names.as_ref().map(|_| format!("only these properties are checked: {}", Vec::from_iter(names).join(", ")))
    }
}

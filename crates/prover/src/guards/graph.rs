//! The state graph that TLC writes in the DOT format.

use std::collections::{BTreeMap, HashMap};

/// The name of each action in TLC, followed by its index.
pub const ACTION: &str = "ProverAction";

#[derive(Default)]
pub struct Graph {
    /// By fingerprint, each state as one `variable = value` per variable.
    pub states: HashMap<String, Vec<String>>,
    initial: Vec<String>,
    steps: Vec<(String, usize, String)>,
}

/// A step, or an initial state.
pub struct Sample<'a> {
    /// The index of the action, and the state before it.
    pub from: Option<(usize, &'a [String])>,
    pub to: &'a [String],
}

impl Graph {
    pub fn read(dot: &str) -> Self {
        let mut graph = Self::default();
        for (subject, attributes) in dot.lines().filter_map(|line| line.split_once(" [label=\"")) {
            if let Some((from, to)) = subject.split_once(" -> ") {
                let action = attributes.strip_prefix(ACTION).and_then(|rest| rest.split('"').next()?.parse().ok());
                graph.steps.extend(action.map(|action| (from.into(), action, to.into())));
            } else if let Some((label, rest)) = attributes.rsplit_once('"') {
                let state = label.replace("\\n", " ").replace("\\\"", "\"").replace("\\\\", "\\");
                let equations = state.split("/\\ ").map(str::trim).filter(|equation| !equation.is_empty());
                graph.states.insert(subject.into(), equations.map(str::to_string).collect());
                graph.initial.extend(rest.contains("filled").then(|| subject.into()));
            }
        }
        graph
    }

    /// Returns an initial state, and for each action and each set of variables that it changes, the last such step.
    pub fn samples(&self) -> Vec<Sample<'_>> {
        let mut by_kind = BTreeMap::new();
        for (from, action, to) in self.steps.iter().filter(|(from, _, to)| from != to) {
            let (from, to) = (&self.states[from], &self.states[to]);
            let changed: Vec<_> = from.iter().zip(to).map(|(before, after)| before != after).collect();
            by_kind.insert((action, changed), Sample { from: Some((*action, from)), to });
        }
        let initial = self.initial.last().map(|state| Sample { from: None, to: &self.states[state] });
        initial.into_iter().chain(by_kind.into_values()).collect()
    }
}

//! Turns the results of a search into a verdict and a trace for each property.

use super::conditions::Conditions;
use super::liveness::Finding;
use super::selection::Selection;
use super::share::Explored;
use super::source::{NumberedStep, Source};
use super::{Limit, PropertyReport, Verdict, determinism, paths, quotient, trace};
use crate::system::{Kind, NO_PANIC, Trace, last_panic};

/// The results of all threads, from which the reports of the properties are made.
pub(super) struct Findings<'a> {
    pub source: &'a dyn Source,
    pub selection: &'a Selection,
    pub explored: &'a Explored,
    /// The limit that ended the search.
    pub limit: Option<Limit>,
    /// The results for the liveness properties, by property index; empty for those that were not checked.
    pub live: Vec<Option<Finding>>,
}

impl Findings<'_> {
    /// Returns whether every state was found and expanded. A violation may cut the search short.
    pub fn is_complete(&self) -> bool {
        self.limit.is_none() && !self.selection.ends_search(&|property| self.level(property).is_some())
    }

    /// Returns whether no state has satisfied the premise of a property.
    fn is_vacuous(&self, index: usize) -> bool {
        self.explored.shares.iter().all(|share| share.unmet.iter().any(|(property, _)| *property == index))
    }

    fn live(&self, index: usize) -> Option<&Finding> {
        self.live.get(index)?.as_ref()
    }

    pub fn properties(&self, wanted: Option<&str>) -> Vec<PropertyReport> {
        let Conditions { names, properties, .. } = self.source.conditions();
        let all: Vec<_> = names.into_iter().zip(properties).chain([(NO_PANIC, Kind::Always)]).collect();
        let complete = self.is_complete();
        let quiescent = self.explored.shares.iter().any(|share| share.quiescent);
        let mut reports: Vec<_> = all
            .iter()
            .enumerate()
            .map(|(index, (name, kind))| {
                let live = self.live(index).filter(|_| self.level(index).is_none());
                let steps = self.level(index).or(live.and_then(Finding::steps));
                let live_verdict = live.map_or(Verdict::Incomplete, |finding| finding.verdict);
                let verdict = match (kind, steps) {
                    _ if kind.is_liveness() => live_verdict,
                    (Kind::Sometimes, Some(_)) => Verdict::Verified,
                    (_, Some(_)) => Verdict::Violated,
                    _ if !complete => Verdict::Incomplete,
                    (Kind::Finally, None) if live.is_some() => live_verdict,
                    (Kind::Sometimes, None) => Verdict::Violated,
                    (Kind::Finally, None) if !quiescent => Verdict::Violated,
                    (Kind::Always, None) if self.is_vacuous(index) => Verdict::Violated,
                    (_, None) => Verdict::Verified,
                };
                let undecided = live.and_then(|finding| finding.undecided);
                let probability = live.and_then(|finding| finding.probability);
                PropertyReport { name, kind: *kind, verdict, undecided, steps, probability, trace: None }
            })
            .collect();
        self.add_traces(&mut reports, wanted);
        let selected = reports.into_iter().enumerate().filter(|(index, _)| self.selection.contains(*index));
        selected.map(|(_, report)| report).collect()
    }

    fn add_traces(&self, reports: &mut [PropertyReport], wanted: Option<&str>) {
        let violated = |(index, report): (usize, &PropertyReport)| {
            (report.verdict == Verdict::Violated && report.steps.is_some()).then_some((report.steps, index))
        };
        let first = reports.iter().enumerate().filter_map(violated).min();
        for (index, report) in reports.iter_mut().enumerate() {
            let is_first = first.is_some_and(|(_, first)| first == index);
            if is_first || wanted == Some(report.name) || self.selection.needs_trace(report) {
                report.trace = self.trace(index);
            }
            if report.trace.as_ref().is_some_and(|trace| !self.source.confirms_trace(index, trace.loop_start)) {
                determinism::refuse_unrepeatable();
            }
        }
    }

    fn level(&self, index: usize) -> Option<usize> {
        self.explored.deciding_level(index)
    }

    fn trace(&self, index: usize) -> Option<Trace> {
        let Some(level) = self.level(index) else { return self.live(index)?.trace(self.source) };
        let decided = self.explored.shares.iter().filter_map(|share| share.decided[index].as_ref());
        let targets = decided.filter(|(at, _)| *at == level).flat_map(|(_, places)| places.iter().copied());
        let run = paths::shortest_run(self.source, self.explored, level, targets);
        quotient::confirm(self.source, index, &run);
        let Some(kind) = self.source.conditions().properties.get(index).copied() else {
            let mut trace = self.source.trace(&run);
            if let Some(panic) = self.panic_after(&run) {
                trace.add_panic(&panic);
            }
            return Some(trace);
        };
        if self.source.holds(index, &trace::last_state(self.source, &run)) != Ok(kind == Kind::Sometimes) {
            determinism::refuse_unrepeatable();
        }
        Some(self.source.trace(&run))
    }

    /// Returns the place and the message of the panic of a property, or another condition, in the last state of a run.
    fn panic_after(&self, run: &[NumberedStep]) -> Option<String> {
        let state = trace::last_state(self.source, run);
        // The trace has the panics of handlers already.
        last_panic();
        let all = self.source.conditions();
        let ignored = self.selection.ignored(&all);
        let mut conditions = (0..all.reads.len()).filter(|condition| !ignored.contains(condition));
        conditions.find(|condition| self.source.holds(*condition, &state).is_err())?;
        last_panic()
    }
}

//! The report on a model's search.

use super::block::NodeId;
use super::search::Outcome;
use crate::check::assumptions::{BOUNDARY, PROGRESS};
use crate::check::liveness::Goal;
use crate::check::report::overall;
use crate::check::{Options, PropertyReport, Report, Undecided, Verdict, determinism};
use crate::system::{Kind, Trace, counted};

/// The nodes of a run, and the step at which its cycle starts.
pub(super) type Nodes = (Vec<NodeId>, Option<usize>);

/// Returns the report on a property. `trace_of` replays its run, and returns `None` if that reaches a limit.
pub(super) fn property(
    outcome: &Outcome,
    (name, kind): (&'static str, Kind),
    (verdict, run): (Verdict, Option<Nodes>),
    trace_of: &mut dyn FnMut(Nodes) -> Option<Trace>,
) -> PropertyReport {
    let undecided = (outcome.is_complete && verdict == Verdict::Incomplete).then_some(Undecided::Cut);
    let (verdict, trace) = match run.map(trace_of) {
        Some(None) => (Verdict::Incomplete, None),
        trace => (verdict, trace.flatten()),
    };
    let steps = trace.as_ref().map(|trace| trace.steps.len());
    PropertyReport { name, kind, verdict, undecided, steps, probability: None, trace }
}

/// Returns the report. `declared` are the assumptions that the user has added to the model.
pub(super) fn report(
    outcome: Outcome,
    options: &Options,
    properties: Vec<PropertyReport>,
    declared: Vec<String>,
    panic: Option<String>,
) -> Report {
    let Outcome { findings, initial, totals, depth, bytes, .. } = outcome;
    let mut assumptions = vec![counted(initial.len(), "initial state")];
    assumptions.extend(findings.leaves_boundary.then(|| BOUNDARY.to_string()));
    assumptions.extend(properties.iter().any(|it| it.kind == Kind::Eventually).then(|| PROGRESS.to_string()));
    assumptions.push(determinism::ASSUMPTION.to_string());
    assumptions.extend(declared);
    let unique = totals.unique.into_inner();
    let limit = totals.limit.into_inner();
    Report {
        verdict: overall(&properties, limit),
        properties,
        unique,
        interchangeable: 0,
        orbits: None,
        generated: totals.generated.into_inner(),
        depth,
        time: totals.started.elapsed(),
        bytes_per_state: bytes as f64 / unique.max(1) as f64,
        threads: options.thread_count(),
        assumptions,
        limit,
        handler_calls: 0,
        cells: [0; 3],
        quiescent: findings.has_terminal_state,
        panic,
        walked: None,
    }
}

/// Returns the verdict on a property, and the run that shows it.
pub(super) fn decide(
    outcome: &mut Outcome,
    index: usize,
    kind: Kind,
    ancestry: &dyn Fn(NodeId) -> Vec<NodeId>,
) -> (Verdict, Option<Nodes>) {
    let run = outcome.findings.decided[index].map(|(.., node)| (ancestry(node), None));
    match (kind, &run) {
        (Kind::Sometimes, Some(_)) => (Verdict::Verified, run),
        (_, Some(_)) => (Verdict::Violated, run),
        _ if !outcome.is_complete => (Verdict::Incomplete, None),
        (Kind::Sometimes, None) => (Verdict::Violated, None),
        (Kind::Eventually, None) => match outcome.findings.graph.check(index, &outcome.initial) {
            Goal::Reached => (Verdict::Verified, None),
            Goal::Undecided => (Verdict::Incomplete, None),
            Goal::Missed(nodes, loop_start) => (Verdict::Violated, Some((nodes, Some(loop_start)))),
        },
        (_, None) => (Verdict::Verified, None),
    }
}

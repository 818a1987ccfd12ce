//! The report on a model's search.

use super::index::NodeId;
use super::search::Outcome;
use super::{AnyModel, refuse_nondeterminism};
use crate::check::liveness::Goal;
use crate::check::stateright::{BOUNDARY, PROGRESS};
use crate::check::{Options, PropertyReport, Report, Undecided, Verdict, overall};
use crate::system::{Kind, NO_PANIC, counted};

/// The nodes of a run, and the step at which its cycle starts.
type Run = (Vec<NodeId>, Option<usize>);

/// Returns the report, and the path of each property's run. Every run has its trace.
pub(super) fn report(
    model: &dyn AnyModel,
    options: &Options,
    mut outcome: Outcome,
    ancestry: &dyn Fn(NodeId) -> Vec<NodeId>,
    path_of: &dyn Fn(&[NodeId]) -> Option<Vec<usize>>,
) -> (Report, Vec<Option<Vec<usize>>>) {
    let (mut properties, mut paths) = (Vec::new(), Vec::new());
    for (index, (name, kind)) in model.property_kinds().into_iter().chain([(NO_PANIC, Kind::Always)]).enumerate() {
        let (verdict, run) = decide(&mut outcome, index, kind, ancestry);
        let replay = |(nodes, loop_start): Run| {
            let path = path_of(&nodes)?;
            Some((model.replay(&path)?.trace(loop_start), path))
        };
        let (trace, path) = run.map(|run| replay(run).unwrap_or_else(|| refuse_nondeterminism())).unzip();
        let undecided = (outcome.is_complete && verdict == Verdict::Incomplete).then_some(Undecided::Cut);
        let steps = trace.as_ref().map(|trace| trace.steps.len());
        properties.push(PropertyReport { name, kind, verdict, undecided, steps, probability: None, trace });
        paths.push(path);
    }
    let Outcome { findings, initial, totals, depth, bytes, .. } = outcome;
    let mut assumptions = vec![counted(initial.len(), "initial state")];
    assumptions.extend(findings.leaves_boundary.then(|| BOUNDARY.to_string()));
    assumptions.extend(properties.iter().any(|it| it.kind == Kind::Eventually).then(|| PROGRESS.to_string()));
    assumptions.push(crate::check::determinism::ASSUMPTION.to_string());
    let (unique, limit) = (totals.unique.into_inner(), totals.limit.into_inner());
    let panicking = paths.last().and_then(|path| model.replay(path.as_ref()?));
    let report = Report {
        verdict: overall(&properties, limit),
        properties,
        unique,
        interchangeable: 0,
        orbits: None,
        generated: totals.generated.into_inner(),
        depth,
        time: totals.started.elapsed(),
        bytes_per_state: bytes as f64 / unique as f64,
        threads: options.thread_count(),
        assumptions,
        limit,
        handler_calls: 0,
        cells: [0; 3],
        quiescent: findings.has_terminal_state,
        panic: panicking.and_then(|mut replay| replay.visits.pop()?.panic),
        walked: None,
    };
    (report, paths)
}

fn decide(
    outcome: &mut Outcome,
    index: usize,
    kind: Kind,
    ancestry: &dyn Fn(NodeId) -> Vec<NodeId>,
) -> (Verdict, Option<Run>) {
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

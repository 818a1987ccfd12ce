//! Checks the recordings of nodes against their actors and against the TLA+ specifications.

mod abd;
mod broadcast;
mod cluster;
mod paxos;
mod perfect;
mod raft;
mod two_phase;

use cluster::Cluster;
use std::path::Path;
use synod::runtime::replay::Records;
use synod_models::conformance::Report;
use synod_replay::{Judge, Judgement, Verdict};

fn judged(judge: &dyn Judge, directory: &Path) -> Judgement {
    judge.judge(&Records::open([directory]).unwrap(), usize::MAX).unwrap()
}

/// Asserts that the specification allows the run, and that the run takes each of `actions`.
fn is_allowed(judgement: &Judgement, actions: &[&str]) {
    assert!(judgement.is_ok(), "{judgement:?}");
    let report = held(judgement);
    let taken = |action: &str| report.actions.iter().any(|(name, steps)| name == action && *steps > 0);
    actions.iter().for_each(|action| assert!(taken(action), "{action} is never taken: {report}"));
}

/// Asserts that the actors reproduce the recording, but the specification rejects a `kind` step, closest to `action`.
fn is_refused(judgement: &Judgement, kind: &str, action: &str) {
    assert!(judgement.nodes.iter().all(|node| node.difference.is_none()) && !judgement.is_ok(), "{judgement:?}");
    let report = held(judgement);
    let refusal = report.refusal.as_ref().expect("it is not fine");
    let is_close = refusal.closest.iter().any(|blocked| blocked.action.starts_with(action));
    assert!(refusal.kind == kind && is_close, "{report}");
}

/// Checks a recording as `synod replay` does. Returns the specification that allows it, and whether it covers all.
fn allowed_by(algorithm: &str, directory: &Path) -> (&'static str, bool) {
    let judge = synod_replay::judges().into_iter().find(|judge| judge.algorithm() == algorithm).unwrap();
    let judgement = judged(&*judge, directory);
    assert!(judgement.is_ok(), "{judgement:?}");
    (held(&judgement).spec, !judgement.is_incomplete())
}

fn held(judgement: &Judgement) -> &Report {
    match &judgement.spec {
        Verdict::Judged { report, .. } => report,
        other => panic!("{other:?}"),
    }
}

/// Asserts that the actors reproduce the recording, and that the specification check is skipped for `reason`.
fn is_not_judged(judgement: &Judgement, reason: &str) {
    assert!(judgement.is_ok(), "{judgement:?}");
    let Verdict::NotJudged(why) = &judgement.spec else { panic!("{:?}", judgement.spec) };
    assert_eq!(why, reason);
}

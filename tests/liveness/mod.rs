//! Liveness under fairness: the classic pitfalls as tiny systems, each with the reason for its verdict.

mod agreement;
mod fairness;
mod kinds;
mod lasso;
mod limits;
mod messages;
mod normal;
mod odds;
mod traps;

use synod::check::{Report, Verdict, check};
use synod::event::Data;
use synod::system::System;
use synod_tests::found::in_every_order;
use synod_tests::{Toy, keeps, with_stateright};

/// Checks a system with one, two and four threads. The results must be equal, including every lasso, and the counts
/// must match stateright's breadth-first checker.
#[track_caller]
fn judged<H: Data>(system: &System<Toy, H>) -> Report {
    let alone = check(system).threads(1).run();
    assert_eq!((alone.unique, alone.generated), with_stateright(system), "{alone}");
    for property in system.properties() {
        in_every_order(property.name, property.name, |options| check(system).options(options).run());
    }
    alone
}

/// Asserts that every property holds.
#[track_caller]
fn holds<H: Data>(system: System<Toy, H>) -> Report {
    let report = judged(&system);
    assert_eq!(report.verdict, Verdict::Verified, "{report}");
    report
}

/// Asserts that `property` is violated by a run with these step descriptions and this continuation.
#[track_caller]
fn fails<H: Data>(system: System<Toy, H>, property: &str, steps: &[&str], continuation: &str) -> Report {
    judged(&system);
    let report = check(&system).violates(property, steps.len());
    let trace = report.property(property).trace.as_ref().expect("the run that violates it");
    let sentences: Vec<_> = trace.steps.iter().map(|step| step.text.as_str()).collect();
    assert_eq!((sentences.as_slice(), trace.continuation().as_deref()), (steps, Some(continuation)), "{report}");
    report
}

const AT_REST: &str = "the run can stay in this state forever";

//! Checks the merged run of a cluster against a TLA+ specification.

use crate::conformance::{Conformance, NotAStep, Report};
use std::collections::BTreeSet;
use std::sync::Arc;
use synod::event::{Data, Module};
use synod::runtime::replay::{Merged, Place};
use synod::system::{Action, AnyStep, Limit, Local, LocalOf, Network, Script, Step, System};

/// The result of checking a run against the specification.
#[derive(Debug)]
pub struct SpecResult {
    /// The conformance report.
    pub report: Report,
    /// The location of the step that the specification rejects, if any.
    pub refused: Option<Place>,
}

/// Checks a run against a specification.
pub(super) type FollowSpec<A> = Arc<dyn Fn(&Merged<A>) -> Result<SpecResult, SpecError> + Send + Sync>;

/// The reason why a run was not checked against the specification, or only in part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SpecError {
    /// The run uses something that the specification does not model.
    Unknown(String),
    /// The run has a step that is not enabled in any system of these actors.
    Impossible {
        /// The location of the step in the recording.
        place: Place,
        /// A description of the step.
        step: String,
    },
}

impl SpecError {
    /// Creates the error for a run that uses something that the specification does not model.
    pub fn unknown(what: impl Into<String>) -> Self {
        SpecError::Unknown(what.into())
    }
}

/// Configures `system` to allow `run`: unlimited network faults, the recorded crashes, and the recorded requests as
/// scripts.
///
/// # Panics
///
/// Panics if the run has more than 255 crashes.
pub fn system_of<A: Module, H: Data>(system: System<A, H>, run: &Merged<A>) -> System<A, H> {
    let network = Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited);
    let system = system.network(network).crash_recovery(crashes(run));
    run.requests.iter().enumerate().fold(system, |system, (process, requests)| {
        system.script(process, Script::at_any_time(requests.iter().cloned()))
    })
}

/// Returns the number of crashes in `run`, as the budget of a system.
///
/// # Panics
///
/// Panics if the run has more than 255 crashes. A [`Replayer`](super::Replayer) ends its check before that.
pub fn crashes<A: Module>(run: &Merged<A>) -> u8 {
    u8::try_from(run.crashes).expect("a system allows at most 255 crashes")
}

/// Checks the steps of `run` against a specification.
///
/// # Errors
///
/// Fails if the system of `conformance` does not allow a step.
pub fn follow<A: Module>(conformance: &Conformance, run: &Merged<A>) -> Result<SpecResult, SpecError> {
    follow_steps(conformance, run, &Vec::from_iter(run.steps.iter().map(AnyStep::of::<A>)))
}

/// Checks `run` against a specification whose network is not known. `conformance` maps the systems that allow the run.
///
/// In one specification a delivery removes its message, and in another every message stays in flight forever. The run
/// is a run of a system with either network, so it conforms if it does as one of them. Otherwise the result is that of
/// the network with which the specification allows more of it.
pub(super) fn follow_on_either_network<A: Module>(
    system: System<A>,
    conformance: &dyn Fn(System<A>) -> Conformance,
    run: &Merged<A>,
) -> Result<SpecResult, SpecError> {
    let keeping = system_of(system, run);
    let removing = keeping.clone().network(Network::unordered().loss(Limit::Unlimited));
    let removed = follow_steps(&conformance(removing), run, &with_duplications(run));
    if removed.as_ref().is_ok_and(|result| result.report.refusal.is_none()) {
        return removed;
    }
    let kept = follow(&conformance(keeping), run);
    // A step that the system does not allow ends a check only after all earlier ones have conformed.
    let progress = |result: &Result<SpecResult, SpecError>| match result {
        Ok(SpecResult { report, .. }) => report.refusal.as_ref().map_or(usize::MAX, |refusal| refusal.place),
        Err(_) => usize::MAX - 1,
    };
    if progress(&removed) > progress(&kept) { removed } else { kept }
}

/// Returns the steps of `run`, in which a delivery keeps its message in flight if a later one delivers it again.
fn with_duplications<A: Module>(run: &Merged<A>) -> Vec<AnyStep> {
    let mut delivered_later = BTreeSet::new();
    let mut steps = Vec::new();
    for (step, origin) in run.steps.iter().zip(&run.origins).rev() {
        let mut step = step.clone();
        if let (Step::Deliver { envelope, kept, .. }, Some(origin)) = (&mut step, origin) {
            *kept = !delivered_later.insert((envelope.from, origin.step, origin.place));
        }
        steps.push(AnyStep::of::<A>(&step));
    }
    steps.reverse();
    steps
}

fn follow_steps<A: Module>(
    conformance: &Conformance,
    run: &Merged<A>,
    steps: &[AnyStep],
) -> Result<SpecResult, SpecError> {
    let held = conformance.follow(steps).map(|report| {
        let refused = report.refusal.as_ref().and_then(|refusal| run.places.get(refusal.place).cloned());
        SpecResult { report, refused }
    });
    held.map_err(|NotAStep { place, step }| match by_itself::<A>(&run.steps[place]) {
        // Only a missing response disables a request,
        Some(Local::Request(_)) => {
            SpecError::unknown("an application did not wait for a response, but the specification requires it")
        }
        // and only a limit on firings disables a timer.
        Some(Local::Timeout(_)) => SpecError::unknown("a timer fires more often than the specification check supports"),
        _ => SpecError::Impossible { place: run.places[place].clone(), step },
    })
}

fn by_itself<A: Module>(step: &Action<A>) -> Option<&LocalOf<A>> {
    if let Step::Act { local, .. } = step { Some(local) } else { None }
}

#[cfg(test)]
mod tests;

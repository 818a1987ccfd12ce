//! Checks the merged run of a cluster against a TLA+ specification.

use std::sync::Arc;
use synod::event::{Data, Module};
use synod::runtime::replay::{Merged, Place};
use synod::system::{Action, AnyStep, Limit, Local, LocalOf, Network, Script, Step, System};
use synod_models::conformance::{self, Conformance, NotAStep, Report};

/// The result of checking a run against the specification.
#[derive(Debug)]
pub struct Held {
    /// The conformance report.
    pub report: Report,
    /// The location of the step that the specification rejects, if any.
    pub refused: Option<Place>,
}

/// Holds a run against the spec.
pub(crate) type FollowSpec<A> = Arc<dyn Fn(&Merged<A>) -> Result<Held, Unheld> + Send + Sync>;

/// The reason why a run was not checked against the specification, or only in part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unheld {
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

impl Unheld {
    /// The spec does not know this.
    pub(crate) fn unknown(what: impl Into<String>) -> Self {
        Unheld::Unknown(what.into())
    }
}

/// The system of which this is a run: any network, as many crashes as there were, and applications that ask for what
/// was asked.
pub(crate) fn of_the_run<A: Module, H: Data>(system: System<A, H>, run: &Merged<A>) -> System<A, H> {
    let network = Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited);
    let system = system.network(network).crash_recovery(crashes(run));
    run.requests.iter().enumerate().fold(system, |system, (process, requests)| {
        system.script(process, Script::at_any_time(requests.iter().cloned()))
    })
}

/// The crashes of a run as a budget, because the specs count them.
pub(crate) fn crashes<A: Module>(run: &Merged<A>) -> u8 {
    u8::try_from(run.crashes).expect("no more crashes than a system has room for")
}

/// Holds the steps of a run against the spec.
pub(crate) fn follow<A: Module>(conformance: &Conformance, run: &Merged<A>) -> Result<Held, Unheld> {
    let steps: Vec<_> = run.steps.iter().map(AnyStep::of::<A>).collect();
    let held = conformance.follow(&steps).map(|report| {
        let refused = report.refusal.as_ref().and_then(|refusal| run.places.get(refusal.place).cloned());
        Held { report, refused }
    });
    held.map_err(|NotAStep { place, step }| match by_itself::<A>(&run.steps[place]) {
        // That an answer is missing is all that keeps an application from asking,
        Some(Local::Request(_)) => {
            Unheld::unknown("an application did not wait for a response, but the specification requires it")
        }
        // and a limit all that keeps a timer from running out.
        Some(Local::Timeout(_)) => Unheld::unknown("a timer fires more often than the specification check supports"),
        _ => Unheld::Impossible { place: run.places[place].clone(), step },
    })
}

fn by_itself<A: Module>(step: &Action<A>) -> Option<&LocalOf<A>> {
    if let Step::Act { local, .. } = step { Some(local) } else { None }
}

/// Makes conformance checks use the specifications that are compiled into this package.
pub(crate) fn embed_specifications() {
    conformance::embed(include!(concat!(env!("OUT_DIR"), "/tla.rs")));
}

//! A workload under the faults of a stage. This is the only part of the grader that is generic over the solution.

use super::Stage;
use stateright::{Expectation, Model, Property};
use std::hash::{DefaultHasher, Hash, Hasher};
use synod::event::{Data, Module};
use synod::system::{AnyState, AnyStep, AnySystem, Local, Step, System, View};

/// With more messages in flight, a sampled run adds no further ones by choice.
pub(super) const CONGESTED: usize = 48;

/// A progress property: its name, and whether a history owes nothing, given which processes are up.
///
/// It must hold whenever the requests made so far are served, because further requests may wait for it.
pub(super) type Goal<H> = (&'static str, fn(&H, &[bool]) -> bool);

/// What a scheduler needs to know about a step.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Deliver,
    Duplicate,
    Lose,
    Request,
    Timeout,
    Choose,
    Recover,
    /// A crash between two steps, or during one.
    Crash,
}

/// An enabled step.
pub(super) struct Choice {
    pub step: AnyStep,
    pub kind: Kind,
    /// The sender of the step's message, or else `process`.
    pub from: usize,
    /// The process that takes the step, or to which a lost message was sent.
    pub process: usize,
}

pub(super) struct Scenario {
    pub stage: Stage,
    /// The workload in words.
    pub about: &'static str,
    /// The system with only its safety properties. It has fewer states, because it needs no step to lose a message.
    pub safety: AnySystem,
    /// `safety` with a limit on the messages in flight, which keeps the steps of a simulation fast.
    pub uncongested: AnySystem,
    /// Restrictions of `safety` that can be searched more deeply.
    pub narrow: Vec<AnySystem>,
    /// The system with its goals too. It has all runs of `safety`.
    pub system: AnySystem,
    pub invariants: Vec<Property<AnySystem>>,
    /// Whether the goals are promised only if no timer ever fires early, so that there is no adversary.
    pub is_always_timely: bool,
    /// Whether solutions elect leaders, so that some runs should [interrupt them in turn](super::turns).
    pub has_leaders: bool,
    pub classify: fn(AnyStep) -> Choice,
    pub in_flight: fn(&AnyState) -> usize,
    /// A hash of the requests, indications and crashes that the properties have recorded.
    pub history_hash: fn(&AnyState) -> u64,
    pub unmet_goal: Box<dyn Fn(&AnyState) -> Option<&'static str> + Send + Sync>,
}

impl Scenario {
    pub fn new<A: Module, H: Data>(
        stage: Stage,
        about: &'static str,
        workload: System<A, H>,
        goals: &'static [Goal<H>],
    ) -> Self {
        let mut system = stage.add_faults(workload);
        let safety = AnySystem::from(system.clone());
        let uncongested = system.clone().explore_while("no congestion").messages(|all| all.count() <= CONGESTED);
        for (name, holds) in goals {
            system = system.eventually_always(name).everything(|view| holds(view.history, &up(&view)));
        }
        let unmet_goal = move |view: View<'_, A, H>| {
            let up = up(&view);
            goals.iter().find(|(_, holds)| !holds(view.history, &up)).map(|(name, _)| *name)
        };
        let system = AnySystem::from(system);
        Scenario {
            stage,
            about,
            safety,
            uncongested: uncongested.into(),
            narrow: Vec::new(),
            invariants: invariants(&system),
            system,
            is_always_timely: false,
            has_leaders: false,
            classify: classify::<A>,
            in_flight: |state| state.view(|view: View<'_, A, H>| view.messages.count()),
            history_hash: |state| state.view(|view: View<'_, A, H>| hash(view.history)),
            unmet_goal: Box::new(move |state| state.view(unmet_goal)),
        }
    }

    /// Returns a scenario for each stage and workload. Small workloads must come first, to keep failures short.
    pub fn all<A: Module, H: Data>(
        stages: &[Stage],
        workloads: &[(&'static str, System<A, H>)],
        goals: &'static [Goal<H>],
    ) -> Vec<Self> {
        let mut scenarios = Vec::new();
        for stage in stages {
            for (about, workload) in workloads {
                scenarios.push(Scenario::new(*stage, about, workload.clone(), goals));
            }
        }
        scenarios
    }
}

/// Creates the actors of a workload.
pub(super) fn actors<A>(new: &dyn Fn(usize) -> A, processes: usize) -> Vec<A> {
    (0..processes).map(|_| new(processes)).collect()
}

pub(super) fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

fn invariants(system: &AnySystem) -> Vec<Property<AnySystem>> {
    let mut properties = Model::properties(system);
    properties.retain(|property| property.expectation == Expectation::Always);
    properties
}

fn up<A: Module, H>(view: &View<'_, A, H>) -> Vec<bool> {
    view.processes.iter().map(|(_, process)| process.is_up()).collect()
}

fn classify<A: Module>(step: AnyStep) -> Choice {
    let (kind, from, process) = match step.typed::<A>() {
        Step::Deliver { envelope, kept: false, .. } => (Kind::Deliver, envelope.from, envelope.to),
        Step::Deliver { envelope, kept: true, .. } => (Kind::Duplicate, envelope.from, envelope.to),
        Step::Lose(envelope) => (Kind::Lose, envelope.from, envelope.to),
        Step::Crash(process, _) => (Kind::Crash, process, process),
        Step::Act { process, local, .. } => match *local {
            Local::Request(_) => (Kind::Request, process, process),
            Local::Timeout(_) => (Kind::Timeout, process, process),
            Local::Random(..) => (Kind::Choose, process, process),
            Local::Recover => (Kind::Recover, process, process),
        },
        _ => unreachable!("no stage has other steps"),
    };
    let kind = if step.death().is_some() { Kind::Crash } else { kind };
    Choice { step, kind, from: from.into(), process: process.into() }
}

//! A run in progress. It takes only steps that its system enables, and checks safety after each.

use super::scenario::{Choice, Scenario};
use stateright::Model;
use synod::system::AnyStep;
use synod::system::cursor::Cursor;

/// The work of taking a step, in units of the work of listing one.
const STEP_WORK: u64 = 8;

/// How a run fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Violation {
    /// The last state violates this property.
    Safety(&'static str),
    /// This goal is unmet, and no step is left.
    Stuck(&'static str),
    /// This goal is still unmet at the limit of the run.
    Starved(&'static str),
    /// Messages multiply although there are no faults.
    Flood,
}

impl Violation {
    pub const BOUNDED_TRAFFIC: &str = "bounded traffic";

    pub fn property(self) -> &'static str {
        match self {
            Violation::Safety(name) | Violation::Stuck(name) | Violation::Starved(name) => name,
            Violation::Flood => Violation::BOUNDED_TRAFFIC,
        }
    }
}

#[derive(Clone)]
pub(super) struct Run<'a> {
    pub scenario: &'a Scenario,
    pub cursor: Cursor,
    pub steps: Vec<AnyStep>,
    /// The number of steps before the faults ended.
    pub faulty_steps: usize,
    /// The number of steps up to the last request after that.
    pub requested_steps: usize,
    /// A measure of the time that the run has taken, which is the same on every machine.
    pub work: u64,
    /// The last count of the messages in flight.
    in_flight: usize,
}

impl<'a> Run<'a> {
    pub fn new(scenario: &'a Scenario) -> Self {
        let cursor = Cursor::new(&scenario.system).expect("the settings of a stage do not conflict");
        Run { scenario, cursor, steps: Vec::new(), faulty_steps: 0, requested_steps: 0, work: 1, in_flight: 0 }
    }

    pub fn enabled(&mut self) -> Vec<AnyStep> {
        let mut steps = Vec::new();
        self.scenario.system.actions(&self.cursor.state(), &mut steps);
        self.work += steps.len() as u64 + 1;
        steps
    }

    pub fn choices(&mut self) -> Vec<Choice> {
        self.enabled().into_iter().map(self.scenario.classify).collect()
    }

    pub fn in_flight(&mut self) -> usize {
        self.in_flight = (self.scenario.in_flight)(&self.cursor.state());
        self.in_flight
    }

    pub fn history_hash(&self) -> u64 {
        (self.scenario.history_hash)(&self.cursor.state())
    }

    pub fn unmet_goal(&self) -> Option<&'static str> {
        (self.scenario.unmet_goal)(&self.cursor.state())
    }

    /// Takes a step, which must be enabled.
    pub fn take(&mut self, step: &AnyStep) -> Result<(), Violation> {
        self.cursor.take_silently(step);
        self.steps.push(step.clone());
        // Each step copies the messages in flight.
        self.work += STEP_WORK + self.in_flight as u64 / 16;
        let state = self.cursor.state();
        let Scenario { system, invariants, .. } = self.scenario;
        match invariants.iter().find(|invariant| !(invariant.condition)(system, &state)) {
            Some(invariant) => Err(Violation::Safety(invariant.name)),
            None => Ok(()),
        }
    }
}

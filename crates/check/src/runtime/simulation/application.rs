//! Applications that take the place of scripts in a soak run.

use super::{Run, Simulation};
use crate::event::{Data, Module};
use crate::random::Random;
use crate::system::{AnyData, Local, Observation, erased_local, known, typed_observations};
use stateright::actor::Id;

/// The applications of all processes in a soak run, with requests `R` and indications `I`.
///
/// Unlike a [script](crate::system::Script), an application can derive its requests from the indications so far. It is
/// not part of the system's state, so it may keep a long history at no cost, but it cannot be model-checked.
pub trait Application<R, I> {
    /// Is called before each step, and repeatedly while no step is enabled. Returns `true` while there is work left.
    ///
    /// The run waits for that work without a limit, so the application must give up if it makes no progress after the
    /// faults have ended. Once it has returned `false`, it is only asked to observe.
    fn poll(&mut self, faults_have_ended: bool) -> bool;

    /// Returns the next request of a running process, if there is one. The run may postpone it for any number of steps.
    /// The request has been made when it is observed.
    fn next_request(&self, process: Id) -> Option<&R>;

    /// Handles a request, an indication or a fault.
    fn observe(&mut self, observation: Observation<R, I>);

    /// Is called after a crash is observed, if the process will not recover.
    fn on_permanent_crash(&mut self, _process: Id) {}
}

/// An [`Application`] without its types.
pub(super) trait AnyApplication {
    fn poll(&mut self, faults_have_ended: bool) -> bool;
    /// Returns the next request as a local event.
    fn next_request(&self, process: Id) -> Option<AnyData>;
    /// Handles all observations of a step.
    fn observe(&mut self, seen: &AnyData);
    fn on_permanent_crash(&mut self, process: Id);
}

impl<R: Data, I: Data> AnyApplication for &mut dyn Application<R, I> {
    fn poll(&mut self, faults_have_ended: bool) -> bool {
        (**self).poll(faults_have_ended)
    }

    fn next_request(&self, process: Id) -> Option<AnyData> {
        Some(erased_local(Local::<R, (), ()>::Request((**self).next_request(process)?.clone())))
    }

    fn observe(&mut self, seen: &AnyData) {
        typed_observations(seen).for_each(|observation| (**self).observe(observation));
    }

    fn on_permanent_crash(&mut self, process: Id) {
        (**self).on_permanent_crash(process);
    }
}

impl<A: Module, H: Data> Simulation<A, H> {
    /// Runs a soak system once, with the requests of `application`. The run ends when the
    /// application has no work left and the system's goals are met, or after `events` events.
    ///
    /// A seed reproduces its run if the application is deterministic. A process can make at most 65,535 requests.
    ///
    /// # Panics
    ///
    /// Panics if the system is not a soak system, if it has a script, or if it was type-erased.
    pub fn run_application(
        &self,
        mut application: &mut dyn Application<A::Request, A::Indication>,
        seed: u64,
        events: u64,
    ) -> Run<H> {
        assert!(self.system.rules.soak, "an application needs a soak system: call `System::soak`");
        assert!(self.original.is_none(), "an application needs the typed system, not an `AnySystem`");
        let has_script = |id| !self.system.requests(id, 0).is_empty();
        assert!(!(0..self.system.process_count()).any(has_script), "an application replaces the scripts: remove them");
        let mut runner = self.runner();
        runner.application = Some(&mut application);
        let run = runner.run(seed, Random::new(Random::new(seed).next_number()), events, &[]);
        let history = known::<H>(&*run.history).clone();
        run.with_history(history)
    }
}

//! The exchange between a soak run and its [application](crate::runtime::simulation::Application).

use super::cache::{Reaction, State};
use super::event::{Class, Event};
use super::{Candidate, Runner};
use crate::system::{Cause, Cells, Duty, Standing, Step, last_panic};

impl<'a> Runner<'a> {
    /// Reports the indications with which the processes have started.
    pub(super) fn report_start(&mut self) {
        let unborn = self.cache.unborn();
        for id in 0..self.rules.processes {
            let reaction = self.cache.react(id, &unborn, Cause::Start);
            self.report(id, &reaction, 0);
        }
    }

    /// Reports an outcome of a step of process `id`.
    pub(super) fn report(&mut self, id: usize, reaction: &Reaction, which: usize) {
        let (Some(application), Some(seen)) = (&mut self.application, &reaction[which].seen) else { return };
        application.observe(seen.value());
        if self.cache.standing(&reaction[which].process) == Standing::Stopped {
            application.on_permanent_crash(id.into());
        }
    }

    /// Adds a step for the next request of each running process.
    pub(super) fn list_requests(&mut self, state: &State<'a>, steps: &mut Vec<Candidate<'a>>, events: &mut Vec<Event>) {
        let Some(application) = &self.application else { return };
        for (id, process) in state.processes.iter().enumerate() {
            let is_up = self.cache.standing(process) == Standing::Up;
            let Some(request) = is_up.then(|| application.next_request(id.into())).flatten() else { continue };
            let step = Step::Act { process: id.into(), local: self.cache.part(request), death: None };
            let step = Candidate { step, duty: Duty::Due, reaction: None };
            events.push(Event { class: Class::Request, ..Event::of(&step, state, &mut self.cache) });
            steps.push(step);
        }
    }

    /// Returns the message of the panic in `state`. A run with an application is not repeated to find it.
    pub(super) fn panic_in(&mut self, state: &State<'a>) -> String {
        let panicked = state.processes.iter().find(|process| self.cache.standing(process) == Standing::Panicked);
        let of_handler = panicked.map(|process| self.cache.system.process_in_words(process.value()).state);
        of_handler.or_else(last_panic).unwrap_or_default()
    }
}

//! The properties of mutual exclusion, over a history that all algorithms of the family share.

use synod::event::Module;
use synod::mutex::{Indication, Place, Request};
use synod::quorum::ProcessSet;
use synod::rename::Rename;
use synod::system::{Observation, ObservationOf, Script, System, history};

pub mod central;
pub mod evicting_queue;
pub mod lamport;
pub mod queue;
pub mod ricart_agrawala;
pub mod runs;
pub mod spec;
pub mod token;

/// The algorithms of the family.
pub fn algorithms() -> Vec<crate::Algorithm> {
    vec![
        central::algorithm(),
        token::algorithm(),
        ricart_agrawala::algorithm(),
        lamport::algorithm(),
        queue::algorithm(),
        evicting_queue::algorithm(),
    ]
}

/// An actor that keeps a critical section: one of the library's, or a mutant of it.
pub trait Excluding: Module<Request = Request, Indication = Indication> {}
impl<A: Module<Request = Request, Indication = Indication>> Excluding for A {}

/// What the properties of mutual exclusion read of a run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Visits {
    /// Where each application is, by the id of its process; outside, if that has stopped.
    #[rename(indexed)]
    pub places: Vec<Place>,
    /// Who has stopped.
    pub stopped: ProcessSet,
    /// The number of the last entry, if there was one.
    pub number: Option<u64>,
    /// Whether an entry had no larger number than the one before.
    pub is_out_of_order: bool,
    /// Whether an application was let in that had not asked for it.
    pub is_unasked: bool,
}

impl Visits {
    /// Among so many processes, before anything happens.
    pub fn among(processes: usize) -> Self {
        Visits {
            places: vec![Place::Outside; processes],
            stopped: ProcessSet::new(),
            number: None,
            is_out_of_order: false,
            is_unasked: false,
        }
    }

    /// Adds what an observer sees.
    pub fn observe<A: Excluding>(&mut self, seen: &ObservationOf<A>) {
        let (Observation::Request { process, .. }
        | Observation::Indication { process, .. }
        | Observation::Crash { process }
        | Observation::Recovery { process }
        | Observation::Corruption { process }) = seen;
        let place = &mut self.places[usize::from(*process)];
        match (seen, *place) {
            (Observation::Request { request: Request::Enter, .. }, Place::Outside) => *place = Place::Waiting,
            (Observation::Request { request: Request::Leave, .. }, Place::Inside) => *place = Place::Outside,
            (Observation::Indication { indication: Indication::Entered { number }, .. }, before) => {
                *place = Place::Inside;
                self.is_unasked |= before != Place::Waiting;
                self.is_out_of_order |= self.number >= Some(*number);
                self.number = Some(*number);
            }
            (Observation::Indication { indication: Indication::Left, .. }, _) => *place = Place::Outside,
            (Observation::Crash { .. }, _) => {
                *place = Place::Outside;
                self.stopped.insert(*process);
            }
            _ => {}
        }
    }

    /// How many applications are at such a place.
    pub fn count(&self, place: Place) -> usize {
        self.places.iter().filter(|other| **other == place).count()
    }
}

/// Closes actors off and states what mutual exclusion promises always.
pub fn system<A: Excluding>(actors: impl IntoIterator<Item = A>) -> System<A, Visits> {
    let actors: Vec<A> = actors.into_iter().collect();
    let first = Visits::among(actors.len());
    let some_inside = || history(|visits: &Visits| visits.count(Place::Inside) > 0);
    System::new(actors)
        .observing(first, |visits: &mut Visits, seen| visits.observe::<A>(seen))
        .always("mutual exclusion")
        .given(some_inside())
        .history(|visits| visits.count(Place::Inside) <= 1)
        .always("growing numbers")
        .given(some_inside())
        .history(|visits| !visits.is_out_of_order)
        .always("nobody is let in unasked")
        .given(some_inside())
        .history(|visits| !visits.is_unasked)
}

/// Claims: who asks to enter is inside in the end, or was. For systems in which everybody leaves.
pub fn entry<A: Excluding>(system: System<A, Visits>) -> System<A, Visits> {
    system.finally("entry").history(|visits| visits.count(Place::Waiting) == 0)
}

/// Claims the same of whole runs: from some moment on nobody waits.
pub fn entry_eventually<A: Excluding>(system: System<A, Visits>) -> System<A, Visits> {
    system.eventually_always("entry eventually").history(|visits| visits.count(Place::Waiting) == 0)
}

/// The application above a process enters so often, and leaves each time. It waits for the answers.
pub fn visiting<A: Excluding>(system: System<A, Visits>, process: usize, times: usize) -> System<A, Visits> {
    system.script(process, script(times))
}

/// The script of an application that enters so often, and leaves each time.
pub fn script(times: usize) -> Script<Request, Indication> {
    let requests = [Request::Enter, Request::Leave].into_iter().cycle().take(2 * times);
    let answers = |request: &Request, answer: &Indication| {
        matches!((request, answer), (Request::Enter, Indication::Entered { .. }) | (Request::Leave, Indication::Left))
    };
    Script::in_turn(requests, answers)
}

//! Models of mutual exclusion: its properties, and the history that all mutual exclusion algorithms share.

#[macro_use]
extern crate synod_testkit;

use synod::event::Module;
use synod::mutex::{Indication, LockClient, Place, Request};
use synod::quorum::ProcessSet;
use synod::rename::Rename;
use synod::stateright::actor::Id;
use synod::system::{Observation, ObservationOf, Script, System, history};
use synod::time::lamport::Timestamp;

pub mod causality;
pub mod central;
pub mod evicting_queue;
pub mod lamport;
#[doc(hidden)]
pub mod pictures;
pub mod queue;
pub mod ricart_agrawala;
pub mod runs;
pub mod spec;
pub mod token;
pub mod total_order;

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<synod_testkit::Algorithm> {
    vec![
        central::algorithm(),
        token::algorithm(),
        ricart_agrawala::algorithm(),
        lamport::algorithm(),
        queue::algorithm().view(pictures::replicated),
        evicting_queue::algorithm().view(pictures::replicated),
    ]
}

/// An actor that implements mutual exclusion: one of the library's, or a mutant of it.
pub trait Excluding: Module<Request = Request, Indication = Indication> {}
impl<A: Module<Request = Request, Indication = Indication>> Excluding for A {}

/// The history of a run, as the mutual exclusion properties need it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Visits {
    /// The position of each application, indexed by process ID. A crashed process counts as outside.
    #[rename(indexed)]
    pub places: Vec<Place>,
    /// The processes that have crashed.
    pub stopped: ProcessSet,
    /// The number of the last entry, if there was one.
    pub number: Option<u64>,
    /// Whether an entry's number was not larger than that of the previous entry.
    pub is_out_of_order: bool,
    /// Whether an application entered without having requested it.
    pub is_unasked: bool,
}

impl Visits {
    /// Creates an empty history for `processes` processes.
    pub fn among(processes: usize) -> Self {
        Visits {
            places: vec![Place::Outside; processes],
            stopped: ProcessSet::new(),
            number: None,
            is_out_of_order: false,
            is_unasked: false,
        }
    }

    /// Records an observation.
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

    /// Returns the number of applications at `place`.
    pub fn count(&self, place: Place) -> usize {
        self.places.iter().filter(|other| **other == place).count()
    }
}

/// Creates a system of `actors` with the safety properties of mutual exclusion.
pub fn system<A: Excluding>(actors: impl IntoIterator<Item = A>) -> System<A, Visits> {
    let actors: Vec<A> = actors.into_iter().collect();
    let first = Visits::among(actors.len());
    let some_inside = || history(|visits: &Visits| visits.count(Place::Inside) > 0);
    System::new(actors)
        .observing(first, |visits: &mut Visits, seen| visits.observe::<A>(seen))
        .always("mutual exclusion")
        .given(some_inside())
        .history(|visits| visits.count(Place::Inside) <= 1)
        .always("fencing tokens increase")
        .given(some_inside())
        .history(|visits| !visits.is_out_of_order)
        .always("no grant without a request")
        .given(some_inside())
        .history(|visits| !visits.is_unasked)
}

/// Adds the invariants that tie a process to its application. `visitor` returns the process's record of it.
pub fn tracked<A: Excluding>(system: System<A, Visits>, visitor: fn(&A::State) -> LockClient) -> System<A, Visits> {
    system
        .always("indications match the recorded lock status")
        .everything(move |view| {
            view.processes.states().all(|(id, state)| visitor(state).place == view.history.places[usize::from(id)])
        })
        .always("a release is acknowledged at once")
        .everything(|view| {
            let mut unanswered = view.processes.iter().filter(|(_, it)| it.is_up() && it.waiting.is_some());
            unanswered.all(|(id, _)| view.history.places[usize::from(id)] == Place::Waiting)
        })
}

/// Adds the property that every process is idle in a final state without crashes, holders or waiters.
pub fn cleaned_up<A: Excluding>(system: System<A, Visits>, is_idle: fn(&A::State) -> bool) -> System<A, Visits> {
    system.finally("no request state remains after all releases").everything(move |view| {
        let is_over = view.history.stopped.is_empty() && view.history.count(Place::Outside) == view.processes.count();
        !is_over || view.processes.states().all(|(_, state)| is_idle(state))
    })
}

/// Adds the property that requests are granted in timestamp order: the last entry has the timestamp of the holder's
/// request as its number, and every waiting request is later. `pending` returns the timestamp of a process's request.
pub fn in_timestamp_order<A: Excluding>(
    system: System<A, Visits>,
    pending: fn(Id, &A::State) -> Option<Timestamp>,
) -> System<A, Visits> {
    let is_contended = |visits: &Visits| visits.number.is_some() && visits.count(Place::Waiting) > 0;
    system.always("timestamp order").given(history(is_contended)).everything(move |view| {
        view.processes.states().all(|(id, state)| {
            let number = pending(id, state).map(|request| request.number(view.processes.count()));
            match view.history.places[usize::from(id)] {
                Place::Outside => true,
                Place::Waiting => number > view.history.number,
                Place::Inside => number == view.history.number,
            }
        })
    })
}

/// Adds the property that in every final state, each request to enter has been granted. For systems in which every
/// process leaves.
pub fn entry<A: Excluding>(system: System<A, Visits>) -> System<A, Visits> {
    system.finally("starvation freedom").history(|visits| visits.count(Place::Waiting) == 0)
}

/// Adds starvation freedom as a liveness property: from some point on, no process waits.
pub fn entry_eventually<A: Excluding>(system: System<A, Visits>) -> System<A, Visits> {
    system.eventually_always("starvation freedom (liveness)").history(|visits| visits.count(Place::Waiting) == 0)
}

/// Makes the application of `process` enter and leave `times` times. It waits for each response.
pub fn visiting<A: Excluding>(system: System<A, Visits>, process: usize, times: usize) -> System<A, Visits> {
    system.script(process, script(times))
}

/// Returns the script of an application that enters and leaves `times` times.
pub fn script(times: usize) -> Script<Request, Indication> {
    let requests = [Request::Enter, Request::Leave].into_iter().cycle().take(2 * times);
    let answers = |request: &Request, answer: &Indication| {
        matches!((request, answer), (Request::Enter, Indication::Entered { .. }) | (Request::Leave, Indication::Left))
    };
    Script::in_turn(requests, answers)
}

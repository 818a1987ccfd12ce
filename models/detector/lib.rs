//! The properties of failure detectors, over a history that all algorithms of the family share.

#[macro_use]
extern crate synod_testkit;

use synod::detector::Indication;
use synod::quorum::ProcessSet;
use synod::rename::Rename;
use synod::stateright::actor::Id;
use synod::system::{Observation, ObservationOf, System, Timing, history};

pub mod eventually_perfect;
pub mod oracle;
mod pictures;
pub mod ping;
pub mod spec;

/// Returns the family's algorithms.
pub fn algorithms() -> Vec<synod_testkit::Algorithm> {
    vec![
        ping::algorithm().view(pictures::heartbeats),
        eventually_perfect::algorithm().view(pictures::heartbeats),
        oracle::algorithm(),
    ]
}

pub use synod_models_common::detector::{DELAY, Detecting};

/// The history that the properties of failure detectors are checked against.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Suspicions {
    /// The processes that each process suspects, indexed by ID. Empty for a crashed process.
    #[rename(indexed)]
    pub suspected: Vec<ProcessSet>,
    /// The crashed processes.
    pub stopped: ProcessSet,
    /// Whether a process received a redundant `Suspect` or `Restore` indication.
    pub is_told_twice: bool,
}

impl Suspicions {
    /// Records an observed event.
    pub fn observe<A: Detecting>(&mut self, seen: &ObservationOf<A>) {
        match seen {
            Observation::Indication { process, indication: Indication::Suspect(other) } => {
                self.is_told_twice |= !self.suspected[usize::from(*process)].insert(*other);
            }
            Observation::Indication { process, indication: Indication::Restore(other) } => {
                self.is_told_twice |= !self.suspected[usize::from(*process)].remove(*other);
            }
            Observation::Crash { process } => {
                self.stopped.insert(*process);
                self.suspected[usize::from(*process)] = ProcessSet::new();
            }
            Observation::Recovery { process } => _ = self.stopped.remove(*process),
            _ => {}
        }
    }

    /// Returns `true` if any process is suspected.
    pub fn some(&self) -> bool {
        self.suspected.iter().any(|suspected| !suspected.is_empty())
    }

    /// Returns `true` if every suspected process has crashed.
    pub fn are_accurate(&self) -> bool {
        self.suspected.iter().all(|suspected| suspected.is_subset(self.stopped))
    }

    /// Returns `true` if every live process suspects every crashed process.
    pub fn are_complete(&self) -> bool {
        let is_up = |id: &usize| !self.stopped.contains(Id::from(*id));
        (0..self.suspected.len()).filter(is_up).all(|id| self.stopped.is_subset(self.suspected[id]))
    }
}

/// Builds a system of `actors` in which a message takes at most one tick, with the properties common to all failure
/// detectors: completeness, and no redundant indications.
pub fn system<A: Detecting>(actors: impl IntoIterator<Item = A>) -> System<A, Suspicions> {
    let actors: Vec<A> = actors.into_iter().collect();
    let suspected = vec![ProcessSet::new(); actors.len()];
    let first = Suspicions { suspected, stopped: ProcessSet::new(), is_told_twice: false };
    System::new(actors)
        .timing(Timing::Ticks { unit: DELAY })
        .observing(first, |suspicions: &mut Suspicions, seen| suspicions.observe::<A>(seen))
        .eventually_always("completeness")
        .history(Suspicions::are_complete)
        .always("no duplicate indication")
        .given(history(Suspicions::some))
        .history(|suspicions| !suspicions.is_told_twice)
}

/// Adds the invariant that each process has indicated exactly the suspicions that `suspected` finds in its state.
pub fn tracked<A: Detecting>(
    system: System<A, Suspicions>,
    suspected: fn(&A::State) -> ProcessSet,
) -> System<A, Suspicions> {
    system.always("indications match the recorded suspicions").everything(move |view| {
        view.processes.states().all(|(id, state)| suspected(state) == view.history.suspected[usize::from(id)])
    })
}

/// Adds strong accuracy: only crashed processes are suspected.
pub fn accurate<A: Detecting>(system: System<A, Suspicions>) -> System<A, Suspicions> {
    system.always("accuracy").given(history(Suspicions::some)).history(Suspicions::are_accurate)
}

/// Adds eventual strong accuracy: from some point on, only crashed processes are suspected.
pub fn accurate_in_the_end<A: Detecting>(system: System<A, Suspicions>) -> System<A, Suspicions> {
    system.eventually_always("eventual accuracy").history(Suspicions::are_accurate)
}

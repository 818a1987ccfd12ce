//! The properties of failure detectors, over a history that all algorithms of the family share.

use std::time::Duration;
use synod::detector::{Indication, Request};
use synod::event::Module;
use synod::quorum::ProcessSet;
use synod::rename::Rename;
use synod::stateright::actor::Id;
use synod::system::{Observation, ObservationOf, System, Timing, history};

pub mod eventually_perfect;
pub mod oracle;
pub mod ping;
pub mod spec;

/// The algorithms of the family.
pub fn algorithms() -> Vec<crate::Algorithm> {
    vec![ping::algorithm(), eventually_perfect::algorithm(), oracle::algorithm()]
}

/// An actor that suspects others: one of the library's, or a mutant of it.
pub trait Detecting: Module<Request = Request, Indication = Indication> {}
impl<A: Module<Request = Request, Indication = Indication>> Detecting for A {}

/// What a message takes at most: the time between two ticks.
pub const DELAY: Duration = Duration::from_secs(1);

/// What the properties of failure detectors read of a run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Suspicions {
    /// Whom each process suspects, by its id; nobody, if it has stopped.
    #[rename(indexed)]
    pub suspected: Vec<ProcessSet>,
    /// Who has stopped.
    pub stopped: ProcessSet,
    /// Whether a process was told what it knew.
    pub is_told_twice: bool,
}

impl Suspicions {
    /// Adds what an observer sees.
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

    /// Whether somebody suspects a process.
    pub fn some(&self) -> bool {
        self.suspected.iter().any(|suspected| !suspected.is_empty())
    }

    /// Whether everyone suspected has stopped.
    pub fn are_accurate(&self) -> bool {
        self.suspected.iter().all(|suspected| suspected.is_subset(self.stopped))
    }

    /// Whether everyone who is up suspects whoever has stopped.
    pub fn are_complete(&self) -> bool {
        let is_up = |id: &usize| !self.stopped.contains(Id::from(*id));
        (0..self.suspected.len()).filter(is_up).all(|id| self.stopped.is_subset(self.suspected[id]))
    }
}

/// Closes actors off, where a message takes at most one tick, and states what every detector promises: completeness,
/// and that nothing is told twice.
pub fn system<A: Detecting>(actors: impl IntoIterator<Item = A>) -> System<A, Suspicions> {
    let actors: Vec<A> = actors.into_iter().collect();
    let suspected = vec![ProcessSet::new(); actors.len()];
    let first = Suspicions { suspected, stopped: ProcessSet::new(), is_told_twice: false };
    System::new(actors)
        .timing(Timing::Ticks { unit: DELAY })
        .observing(first, |suspicions: &mut Suspicions, seen| suspicions.observe::<A>(seen))
        .eventually_always("completeness")
        .history(Suspicions::are_complete)
        .always("nothing is told twice")
        .given(history(Suspicions::some))
        .history(|suspicions| !suspicions.is_told_twice)
}

/// Claims accuracy: only who has stopped is suspected.
pub fn accurate<A: Detecting>(system: System<A, Suspicions>) -> System<A, Suspicions> {
    system.always("accuracy").given(history(Suspicions::some)).history(Suspicions::are_accurate)
}

/// Claims accuracy from some moment on.
pub fn accurate_in_the_end<A: Detecting>(system: System<A, Suspicions>) -> System<A, Suspicions> {
    system.eventually_always("accuracy in the end").history(Suspicions::are_accurate)
}

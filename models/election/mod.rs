//! The properties of leader election, over a history that all algorithms of the family share.

use crate::detector::DELAY;
use synod::election::Leads;
use synod::event::Module;
use synod::quorum::ProcessSet;
use synod::rename::Rename;
use synod::stateright::actor::Id;
use synod::system::{Observation, ObservationOf, System, Timing};

pub mod bully;
pub mod monarch;
pub mod ring;
pub mod spec;

/// The algorithms of the family.
pub fn algorithms() -> Vec<crate::Algorithm> {
    vec![monarch::algorithm(), ring::algorithm(), bully::algorithm()]
}

/// An actor that elects leaders: one of the library's, or a mutant of it.
pub trait Electing: Module<Indication = Leads> {}
impl<A: Module<Indication = Leads>> Electing for A {}

/// What the properties of leader election read of a run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Reigns {
    /// Whom each process names, by its id; nobody, if it has stopped.
    #[rename(indexed)]
    pub leaders: Vec<Option<Id>>,
    /// Who has stopped.
    pub stopped: ProcessSet,
    /// Whether a process named another while the one that it had named before was up.
    pub is_usurped: bool,
}

impl Reigns {
    /// Adds what an observer sees.
    pub fn observe<A: Electing>(&mut self, seen: &ObservationOf<A>) {
        match seen {
            Observation::Indication { process, indication: Leads(leader) } => {
                let before = self.leaders[usize::from(*process)].replace(*leader);
                self.is_usurped |= before.is_some_and(|before| !self.stopped.contains(before));
            }
            Observation::Crash { process } => {
                self.stopped.insert(*process);
                self.leaders[usize::from(*process)] = None;
            }
            _ => {}
        }
    }

    /// Whether everyone who is up names the same process, which is up.
    pub fn are_settled(&self) -> bool {
        let is_up = |id: &Id| !self.stopped.contains(*id);
        let mut named = (0..self.leaders.len()).filter(|id| is_up(&Id::from(*id))).map(|id| self.leaders[id]);
        let Some(first) = named.next() else { return true };
        first.as_ref().is_some_and(is_up) && named.all(|other| other == first)
    }

    /// How many processes take themselves for the leader.
    pub fn count(&self) -> usize {
        self.leaders.iter().enumerate().filter(|(id, leader)| **leader == Some(Id::from(*id))).count()
    }
}

/// Closes actors off and states what every election promises: eventual leadership.
pub fn system<A: Electing>(actors: impl IntoIterator<Item = A>) -> System<A, Reigns> {
    let actors: Vec<A> = actors.into_iter().collect();
    let first = Reigns { leaders: vec![None; actors.len()], stopped: ProcessSet::new(), is_usurped: false };
    System::new(actors)
        .observing(first, |reigns: &mut Reigns, seen| reigns.observe::<A>(seen))
        .eventually_always("eventual leadership")
        .history(Reigns::are_settled)
}

/// The same where time passes in ticks, of which a message takes one at most.
pub fn in_ticks<A: Electing>(actors: Vec<A>) -> System<A, Reigns> {
    system(actors).timing(Timing::Ticks { unit: DELAY })
}

/// Claims that leaders are followed by others: the highest process but one leads at some time, and one is named that
/// has stopped, whom another replaces in the end.
pub fn succeeded<A: Electing>(system: System<A, Reigns>) -> System<A, Reigns> {
    let next = system.process_count() - 2;
    system
        .sometimes("the next one leads")
        .history(move |reigns| reigns.leaders[next] == Some(Id::from(next)))
        .sometimes("a leader has stopped, and is not yet missed")
        .history(|reigns| reigns.leaders.iter().flatten().any(|leader| reigns.stopped.contains(*leader)))
}

/// Claims what only elections with a perfect detector promise: a leader is replaced when it has stopped, and nobody
/// leads beside it.
pub fn orderly<A: Electing>(system: System<A, Reigns>) -> System<A, Reigns> {
    one_at_a_time(system.always("succession").history(|reigns| !reigns.is_usurped))
}

/// Claims that no two processes take themselves for the leader.
pub fn one_at_a_time<A: Electing>(system: System<A, Reigns>) -> System<A, Reigns> {
    system.always("one leader at a time").history(|reigns| reigns.count() <= 1)
}

//! Models of distributed snapshots. Processes pay each other coins, and no snapshot may lose a coin or count one twice.

#[macro_use]
extern crate synod_testkit;

use std::collections::BTreeMap;
use synod::event::Module;
use synod::rename::Rename;
use synod::snapshot::{Indication, Request, Snapshot};
use synod::system::{Observation, ObservationOf, Script, System, history};

pub mod chandy_lamport;
pub mod purse;

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<synod_testkit::Algorithm> {
    vec![chandy_lamport::algorithm()]
}

/// An actor that takes snapshots of purses: one of the library's, or a mutant of it.
pub trait Recording: Module<Request = Request<()>, Indication = Indication<(), u8, purse::Coin>> {}
impl<A: Module<Request = Request<()>, Indication = Indication<(), u8, purse::Coin>>> Recording for A {}

/// One process's part of a snapshot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Part {
    /// The coins in its purse.
    pub coins: u8,
    /// The coins that were in flight to it.
    pub under_way: u8,
}

/// The history of a run, as the snapshot properties need it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Snapshots {
    /// The number of snapshots requested.
    pub asked: usize,
    /// The parts of each snapshot, indexed by process ID.
    pub parts: BTreeMap<Snapshot, Vec<Option<Part>>>,
}

impl Snapshots {
    /// Records an observation of a system of `processes` processes.
    pub fn observe<A: Recording>(&mut self, processes: usize, seen: &ObservationOf<A>) {
        match seen {
            Observation::Request { request: Request::Record, .. } => self.asked += 1,
            Observation::Indication { process, indication: Indication::Recorded { snapshot, state, under_way } } => {
                let part = Part { coins: *state, under_way: under_way.len() as u8 };
                let parts = self.parts.entry(*snapshot).or_insert_with(|| vec![None; processes]);
                parts[usize::from(*process)] = Some(part);
            }
            _ => {}
        }
    }

    /// The snapshots of which every process has recorded its part.
    fn complete(&self) -> impl Iterator<Item = Vec<Part>> {
        self.parts.values().filter_map(|parts| parts.iter().copied().collect())
    }
}

/// Creates a system of `actors` with the snapshot properties, consistency and completeness. `coins` is the total in all
/// purses. Each entry of `asked` requests one snapshot from that process.
pub fn system<A: Recording, const N: usize>(
    actors: impl IntoIterator<Item = A>,
    coins: u8,
    asked: [usize; N],
) -> System<A, Snapshots> {
    let actors: Vec<A> = actors.into_iter().collect();
    let processes = actors.len();
    let mut system = System::new(actors)
        .observing(Snapshots { asked: 0, parts: BTreeMap::new() }, move |snapshots: &mut Snapshots, seen| {
            snapshots.observe::<A>(processes, seen)
        });
    for process in 0..processes {
        let times = asked.iter().filter(|other| **other == process).count();
        if times > 0 {
            system = system.script(process, Script::at_any_time(vec![Request::Record; times]));
        }
    }
    system
        .always("consistency")
        .given(history(|snapshots: &Snapshots| snapshots.complete().next().is_some()))
        .history(move |snapshots| {
            snapshots.complete().all(|parts| parts.iter().map(|part| part.coins + part.under_way).sum::<u8>() == coins)
        })
        .eventually_always("completeness")
        .history(|snapshots| snapshots.asked == N && snapshots.complete().count() == N)
        .sometimes("a snapshot is complete")
        .history(|snapshots| snapshots.complete().next().is_some())
}

/// Requires a snapshot that records a coin in flight.
pub fn late<A: Recording>(system: System<A, Snapshots>) -> System<A, Snapshots> {
    system
        .sometimes("a snapshot records a coin in transit")
        .history(|snapshots| snapshots.complete().any(|parts| parts.iter().any(|part| part.under_way > 0)))
}

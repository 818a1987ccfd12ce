//! States that coloring alone cannot distinguish: each process points at another, so states are graphs.

use super::agrees;
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use synod::check::check;
use synod::event::{Event, others};
use synod::system::System;

/// Chooses whom to point at, once.
#[derive(Clone)]
struct Pointer(usize);

impl Actor for Pointer {
    type Msg = Event<(), (), ()>;
    type State = Option<Id>;
    type Storage = ();
    type Timer = ();
    type Random = Id;

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> Option<Id> {
        out.choose_random("whom", others(self.0, id).collect());
        None
    }

    fn on_random(&self, _: Id, state: &mut Cow<Option<Id>>, whom: &Id, _: &mut Out<Self>) {
        *state.to_mut() = Some(*whom);
    }
}

fn pointers(count: usize) -> System<Pointer> {
    System::new(vec![Pointer(count); count])
        .sometimes("all in one ring")
        .processes(move |p| {
            let next = |id: &Id| *p.get(*id).state()?;
            let ring = std::iter::successors(Some(Id::from(0)), next).skip(1).take(count);
            ring.enumerate().all(|(place, id)| (usize::from(id) == 0) == (place + 1 == count))
                && p.states().all(|(_, whom)| whom.is_some())
        })
        .sometimes("all in pairs")
        .processes(|p| p.states().all(|(id, whom)| whom.is_some_and(|whom| *p.get(whom).state().unwrap() == Some(id))))
}

#[test]
fn pointer_graphs_match_brute_force() {
    for count in 2..=5 {
        let all: Vec<usize> = (0..count).collect();
        let system = pointers(count).always("nobody points at itself");
        let system = system.processes(|p| p.states().all(|(id, whom)| *whom != Some(id)));
        if count % 2 == 0 {
            agrees(&system, &[&all], &|system| system.interchangeable(0..count));
        }
        // Each of the n processes points at none yet, or at one of n - 1.
        let report = check(&system.interchangeable(0..count)).run();
        assert_eq!(report.orbits, Some((count as u128).pow(count as u32)));
    }
}

#[test]
fn class_counts_match_the_number_of_functional_graphs() {
    // Treat a missing pointer as a self-loop. The classes are then the functional graphs on n vertices up to
    // isomorphism: 1, 3, 7, 19, 47, 130, 343 (OEIS A001372). Coloring cannot distinguish their rings and pairs.
    for (count, graphs) in [(2, 3), (3, 7), (4, 19), (5, 47), (6, 130), (7, 343)] {
        let report = check(&pointers(count).interchangeable(0..count)).run();
        assert_eq!((report.unique, report.orbits), (graphs, Some((count as u128).pow(count as u32))), "{report}");
    }
}

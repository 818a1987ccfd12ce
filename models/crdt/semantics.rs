//! The properties of CRDTs whose value is a known function of the edits that a replica has seen.

use crate::Edits;
use crate::replicas::{Locate, is_saved};
use std::time::Duration;
use synod::crdt::state_based::StateBased;
use synod::crdt::{Crdt, Dot, Indication, Mergeable, Request, Versioned};
use synod::event::Module;
use synod::system::{Observation, Script, System, View};
use synod::time::vector::VectorClock;
use synod_testkit::conformance::value::*;
use tla_eval::{State, Value};

/// A plain counter or set, as a number or as one bit per element.
pub type Plain = i128;

/// An edit, with its ID and the version on which it was made.
pub type Issued<E> = (Dot, E, VectorClock);

/// What a type means.
pub struct Semantics<T: Crdt> {
    /// Returns the value after these edits.
    pub expected: fn(&[Issued<T::Edit>]) -> Plain,
    /// Returns the value of a replica.
    pub actual: fn(&T) -> Plain,
    /// Applies an indicated change.
    pub changed: fn(Plain, &T::Change) -> Plain,
}

/// The edits, sorted by ID, and each replica's version and value according to its indications.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct History<E> {
    edits: Vec<Issued<E>>,
    mirrors: Vec<(VectorClock, Plain)>,
}

impl<E> History<E> {
    /// Returns `true` if every replica has indicated this value.
    pub fn all_have(&self, value: Plain) -> bool {
        self.mirrors.iter().all(|mirror| mirror.1 == value)
    }
}

/// The name of the main property.
pub const EXPECTED: &str = "the value reflects exactly the edits that it has seen";

/// Builds a system in which each process makes its `edits`.
pub fn system<T: Crdt, A: Module<Request = Request<T::Edit>, Indication = Indication<T, T::Change>>>(
    actors: Vec<A>,
    copy: Locate<A, T>,
    Semantics { expected, actual, changed }: Semantics<T>,
    edits: Edits<T::Edit>,
) -> System<A, History<T::Edit>> {
    let first = History { edits: Vec::new(), mirrors: vec![Default::default(); actors.len()] };
    let mut system = System::new(actors).observing(first, move |history, seen| observe::<T>(history, seen, changed));
    for (id, edits) in edits.into_iter().enumerate() {
        system = system.script(id, script::<T>(edits));
    }
    system
        .always(EXPECTED)
        .history(move |history| {
            history.mirrors.iter().all(|(version, value)| {
                let mut seen = history.edits.clone();
                seen.retain(|(dot, ..)| dot.is_in(version));
                expected(&seen) == *value
            })
        })
        .always("indications match the replica's state")
        .everything(move |view| {
            view.processes.states().all(|(id, state)| {
                let (version, value) = &view.history.mirrors[usize::from(id)];
                copy(state).version == *version && actual(&copy(state).value) == *value
            })
        })
        .sometimes("all replicas have a value")
        .history(|history| history.mirrors.iter().all(|(_, value)| *value != 0))
}

fn script<T: Crdt>(edits: Vec<Vec<T::Edit>>) -> Script<Request<T::Edit>, Indication<T, T::Change>> {
    Script::choosing(
        (1..).zip(edits).map(|(number, edits)| edits.into_iter().map(move |edit| Request::Edit { number, edit })),
    )
}

fn observe<T: Crdt>(
    history: &mut History<T::Edit>,
    seen: &Observation<Request<T::Edit>, Indication<T, T::Change>>,
    changed: fn(Plain, &T::Change) -> Plain,
) {
    match seen {
        Observation::Request { process, request: Request::Edit { edit, .. } } => {
            let version = history.mirrors[usize::from(*process)].0.clone();
            let dot = Dot { author: *process, number: version.get(*process) + 1 };
            match history.edits.binary_search_by_key(&dot, |issued| issued.0) {
                // A crash has cut off the earlier edit.
                Ok(place) => history.edits[place] = (dot, edit.clone(), version),
                Err(place) => history.edits.insert(place, (dot, edit.clone(), version)),
            }
        }
        Observation::Indication { process, indication: Indication::Changed { version, changes } } => {
            let mirror = &mut history.mirrors[usize::from(*process)];
            mirror.0 = version.clone();
            for change in changes {
                let value = changed(mirror.1, change);
                assert!(std::mem::replace(&mut mirror.1, value) != value, "a change must change the value");
            }
        }
        Observation::Crash { process } => history.mirrors[usize::from(*process)] = Default::default(),
        _ => {}
    }
}

/// Builds a system of replicas that exchange full states.
pub fn merging<T: Mergeable + Default>(
    semantics: Semantics<T>,
    edits: Edits<T::Edit>,
) -> System<StateBased<T>, History<T::Edit>> {
    let actors = vec![StateBased::new(edits.len(), T::default(), Duration::from_millis(10)); edits.len()];
    system(actors, |copy| copy, semantics, edits).durable(is_saved).assert_steps(|step| {
        let value = &step.after().value;
        assert!(T::from_parts(&value.parts()) == *value, "a restored snapshot must equal its original");
    })
}

/// Requires that all replicas eventually become identical, including their metadata.
pub fn converging<T: Mergeable>(
    system: System<StateBased<T>, History<T::Edit>>,
) -> System<StateBased<T>, History<T::Edit>> {
    system
        .eventually_always("replicas converge")
        .processes(|all| all.states().is_sorted_by(|one, next| one.1 == next.1))
}

/// Maps state-based replicas to the variables `replica` and `msgs`.
pub fn state<T: Mergeable>(
    view: View<'_, StateBased<T>, History<T::Edit>>,
    map: fn(&Versioned<T>, usize) -> Value,
) -> State {
    let n = view.processes.count();
    variables([
        ("replica", by_process(view.processes.states().map(|(_, copy)| map(copy, n)))),
        ("msgs", set(view.messages.iter().map(|sent| map(&sent.message, n)))),
    ])
}

/// Returns a version vector of the specifications.
pub fn version(clock: &VectorClock, processes: usize) -> Value {
    by_process((0..processes).map(|id| number(clock.get(id.into()))))
}

//! The properties of CRDTs that read the replicas themselves, and not only their indications.

use super::Copies;
use synod::broadcast::durable_causal::DurableCausal;
use synod::crdt::state_based::StateBased;
use synod::crdt::{Crdt, Mergeable, Replica, Versioned};
use synod::event::Module;
use synod::stack::Stack;
use synod::stateright::actor::Actor;
use synod::system::System;

/// Finds the replica in the state of a process.
pub type Locate<A, T> = fn(&<A as Actor>::State) -> &Versioned<T>;

/// Lists the letters of a value, in the order of the history.
pub type Letters<T> = fn(&T) -> Vec<char>;

/// A replica on a log with snapshots.
pub type OnLog<T> = Stack<Replica<T>, DurableCausal<<T as Crdt>::Update, <T as Mergeable>::Part>>;

/// Adds the invariant that an application which applies all indicated changes has its replica's version and value.
pub fn mirrored<A: Module, T: Crdt>(
    system: System<A, Copies>,
    copy: Locate<A, T>,
    letters: Letters<T>,
) -> System<A, Copies> {
    system.always("indications match the replica's state").everything(move |view| {
        view.processes.states().all(|(id, state)| {
            let (copy, editor) = (copy(state), &view.history.editors[usize::from(id)]);
            copy.version == editor.version && letters(&copy.value) == editor.letters
        })
    })
}

/// Adds [`mirrored`], and the property that in a final state, replicas with equal versions are equal, including their
/// timestamps, positions and tombstones.
pub fn identical<A: Module, T: Crdt>(
    system: System<A, Copies>,
    copy: Locate<A, T>,
    letters: Letters<T>,
) -> System<A, Copies> {
    mirrored(system, copy, letters).finally(IDENTICAL).processes(move |all| {
        let copies = || all.states().map(|(_, state)| copy(state));
        copies().all(|one| copies().all(|other| one.version != other.version || one == other))
    })
}

const IDENTICAL: &str = "replicas with the same edits end identical";

/// Replaces the properties of final states with liveness: from some point on, all replicas are identical.
pub fn eventually_identical<A: Module, T: Crdt>(system: System<A, Copies>, copy: Locate<A, T>) -> System<A, Copies> {
    let system = system.without_property(IDENTICAL).without_property("all live replicas have seen the same edits");
    system
        .eventually_always("replicas converge")
        .processes(move |all| all.states().all(|(_, one)| all.states().all(|(_, other)| copy(one) == copy(other))))
}

/// Returns `true` if a state-based replica is saved, or has no edits to save.
pub fn is_saved<T: Crdt>(copy: &Versioned<T>, saved: Option<&Versioned<T>>) -> bool {
    saved.map_or(copy.version.events() == 0, |saved| saved == copy)
}

/// Adds the properties of replicas that exchange full states.
pub fn state_based<T: Mergeable>(
    system: System<StateBased<T>, Copies>,
    letters: Letters<T>,
) -> System<StateBased<T>, Copies> {
    identical(system, |copy| copy, letters).durable(is_saved)
}

/// Adds the properties of replicas on a log.
pub fn log_based<T: Mergeable>(system: System<OnLog<T>, Copies>, letters: Letters<T>) -> System<OnLog<T>, Copies> {
    identical(system, |state| &state.layer.copy, letters).durable(is_logged::<T>)
}

/// Returns `true` if the saved log has exactly the edits of the replica.
pub fn is_logged<T: Mergeable>(
    state: &<OnLog<T> as Actor>::State,
    saved: Option<&<OnLog<T> as Actor>::Storage>,
) -> bool {
    match saved.and_then(|saved| saved.below.as_deref()) {
        Some(log) => *log == state.below.log && log.version == state.layer.copy.version,
        None => state.layer.copy.version.events() == 0,
    }
}

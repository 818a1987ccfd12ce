//! The check that a snapshot has the whole state of a state machine.

use synod::consensus::replicated_log::StateMachine;

/// Asserts that a lagging replica in the state `earlier` has the state `current` after it restores a snapshot of that.
/// States are compared by their `Debug` output, which omits caches.
pub fn assert_restores<M: StateMachine>(earlier: &M, current: &M) {
    let mut restored = earlier.clone();
    restored.restore(Vec::from_iter(current.parts()).iter());
    assert_eq!(format!("{restored:?}"), format!("{current:?}"), "a restored snapshot must equal its origin");
}

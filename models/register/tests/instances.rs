//! An instance for each key behaves like the actor itself.

use synod::check::check;
use synod::consistency::Operation::{Read, Write};
use synod::quorum::Majority;
use synod_models_register::algorithms;
use synod_models_register::{abd, atomic, operating};

/// Instances number their incarnations as a single register numbers its queries, and nothing else differs.
#[test]
fn dropping_idle_instances_does_not_change_the_state_count() {
    let register = operating(atomic(abd::owned(Majority::new(3))), 0, &[Write(1)]);
    // The pinned system has invariants that read the messages in flight, so it keeps the dead ones.
    let states = check(&operating(register, 1, &[Read, Read]).without_reduction()).verified().unique;
    let algorithms = algorithms();
    let systems = algorithms.iter().find(|algorithm| algorithm.name == "abd").map(|abd| &abd.systems);
    let at_rest = systems.and_then(|systems| systems.iter().find(|case| case.name == "idle_instances_dropped"));
    assert_eq!(at_rest.map(|case| case.unique), Some(states));
}

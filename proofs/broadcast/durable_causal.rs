//! Logged broadcast: a response contains every update that the process lacks, once each and in causal order.

use crate::choices::any_within;
use synod::broadcast::durable_causal::{Log, Update, lacking};
use synod::stateright::actor::Id;
use synod::time::vector::VectorClock;

/// A log in which each update's payload is the vector clock of its dependencies.
type Causes = Log<VectorClock, ()>;

fn an_answer_brings_a_process_up_to_date(answer: fn(&Causes, VectorClock) -> Vec<&Update<VectorClock>>) {
    let (mut log, mut versions) = (Causes::new(0), <[VectorClock; 3]>::default());
    for _ in 0..4 {
        let (sender, heard) = (any_within("sender", 0..=2), versions[any_within("heard", 0..=2)].clone());
        versions[sender].merge(&heard);
        let causes = versions[sender].clone();
        versions[sender].tick(Id::from(sender));
        log.append(&Update::last_of(Id::from(sender), &versions[sender], causes));
    }
    let has = &mut versions[any_within("asker", 0..=2)];
    for update in answer(&log, has.clone()) {
        assert!(update.payload.at_most(has), "an update comes before its causes");
        has.tick(update.sender);
    }
    assert!(*has == log.version, "an update is missing, or comes again");
    kani::cover!((0..3).all(|sender| log.version.get(Id::from(sender)) > 0), "all processes send updates");
}

#[cfg(not(kani))]
#[kani::enumerate]
fn what_is_lacking_comes_in_causal_order() {
    an_answer_brings_a_process_up_to_date(|log, has| lacking(log, has).collect());
}

#[cfg(all(test, not(kani)))]
#[test]
fn ordering_updates_by_sender_violates_causal_order() {
    kani::stand_in::assert_refuted("an update comes before its causes", || {
        an_answer_brings_a_process_up_to_date(|log, has| {
            log.updates.values().filter(|update| update.number > has.get(update.sender)).collect()
        });
    });
}

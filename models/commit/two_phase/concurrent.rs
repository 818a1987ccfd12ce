//! Small systems of two-phase commit with two transactions, in which progress is required.

use super::{INTERVAL, TIMEOUT, checked, checked_scalable, group, properties};
use crate::runs::{independent, two_transactions};
use crate::{Committing, Outcomes};
use synod::commit::two_phase::TwoPhase;
use synod::commit::two_phase::scalable::Scalable;
use synod::system::System;
use synod_testkit::live::over_fair_links;
use synod_testkit::soak;

systems! {
    /// two coordinators use the same number, and only one of the two transactions gets a no
    same_transaction_number: verified(213, checked(crossed(group(2))));
    /// as `same_transaction_number`, with the scalable state
    same_transaction_number_scalable: verified(213, checked_scalable(crossed(scalable())));
    /// two transactions of one coordinator, and a restart at any time: every process eventually decides both
    two_transactions_restart: verified(125_715, properties::everyone_acknowledges(checked(restarts(group(2)))));
    /// as `two_transactions_restart`, with the scalable state and a retransmission window of one decision
    two_transactions_restart_scalable: verified(122_773, checked_scalable(restarts(scalable())));
    /// three processes run nine overlapping transactions, with restarts, loss and duplication
    soak: soak(checked_scalable(soaked(TwoPhase::new(TIMEOUT, INTERVAL).scalable().max_inflight_decisions(2))));
    /// the reference version runs nine overlapping transactions, with restarts, loss and duplication
    soak_reference: soak(properties::everyone_acknowledges(checked(soaked(TwoPhase::new(TIMEOUT, INTERVAL)))));
}

fn scalable() -> Vec<Scalable> {
    vec![TwoPhase::new(TIMEOUT, INTERVAL).scalable().max_inflight_decisions(1); 2]
}

fn crossed<A: Committing>(actors: Vec<A>) -> System<A, Outcomes> {
    independent(two_transactions(actors, [0, 1], &[0, 1]), [0, 1]).firings(0)
}

fn restarts<A: Committing>(actors: Vec<A>) -> System<A, Outcomes> {
    let system = two_transactions(actors, [0, 0], &[1]);
    properties::everyone_decides_eventually(over_fair_links(system).crash_recovery(1).fair_recovery())
}

fn soaked<A: Committing + Clone>(process: A) -> System<A, Outcomes> {
    properties::everyone_decides(soak::restarting(crate::runs::soak(vec![process; 3])))
}

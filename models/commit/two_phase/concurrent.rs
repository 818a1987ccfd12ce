//! Small systems of two-phase commit with two transactions, in which progress is required.

use super::{INTERVAL, TIMEOUT, Variant, checked, group, properties, reference, steps};
use crate::runs::{independent, two_transactions};
use crate::{Committing, Outcomes};
use synod::commit::two_phase::TwoPhase;
use synod::commit::two_phase::scalable::Scalable;
use synod::system::System;
use synod_testkit::live::over_fair_links;
use synod_testkit::soak;

systems! {
    /// two coordinators use the same number, and only one of the two transactions gets a no
    same_transaction_number: verified(139, timed(crossed(group(2))));
    /// two transactions of one coordinator, a window of one decision, and a restart: every process decides both
    two_transactions_restart: verified(122_773, checked(restarts(vec![windowed(1); 2])));
    /// as `two_transactions_restart`, in the reference version, which has no window
    two_transactions_reference: verified(125_715, timed(restarts(reference(2))));
    /// three processes with different windows run nine overlapping transactions, with restarts, loss and duplication
    soak: soak(steps::checked(checked(soaked(steps::WINDOWS.map(windowed).to_vec()))));
    /// the reference version runs nine overlapping transactions, with restarts, loss and duplication
    soak_reference: soak(timed(soaked(reference(3))));
}

fn windowed(decisions: usize) -> Scalable {
    TwoPhase::new(TIMEOUT, INTERVAL).scalable().max_inflight_decisions(decisions)
}

fn timed<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    properties::whoever_waits_has_a_timer(checked(system))
}

fn crossed<A: Committing>(actors: Vec<A>) -> System<A, Outcomes> {
    independent(two_transactions(actors, [0, 1], &[0, 1]), [0, 1]).firings(0)
}

fn restarts<A: Variant>(actors: Vec<A>) -> System<A, Outcomes> {
    let system = properties::everyone_acknowledges(two_transactions(actors, [0, 0], &[1]));
    properties::everyone_decides_eventually(over_fair_links(system).crash_recovery(1).fair_recovery())
}

fn soaked<A: Variant>(processes: Vec<A>) -> System<A, Outcomes> {
    let system = soak::restarting(crate::runs::soak(processes));
    properties::everyone_acknowledges(properties::everyone_decides(system))
}

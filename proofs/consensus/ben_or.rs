//! Ben-Or: a value that is unanimous at one process reaches every process in the same phase.

use crate::choices::{any_set, any_within};
use synod::consensus::ben_or::tally;
use synod::quorum::majority;

const PROCESSES: usize = 5;

fn unanimity_reaches_all(threshold: fn(usize) -> usize) {
    let (n, value, are_reports): (_, bool, bool) = (any_within("n", 1..=PROCESSES), kani::any(), kani::any());
    // A report always has a value, and the proposals of a round have at most one.
    let (supporters, other) = (any_set("supporters", n), are_reports.then_some(!value));
    let [(unanimous, _), (second, any)] = [(); 2].map(|()| {
        let (senders, mut votes) = (any_set("senders", n), [None; PROCESSES]);
        kani::assume(senders.len() == threshold(n));
        for (vote, sender) in votes.iter_mut().zip(senders.iter()) {
            *vote = if supporters.contains(sender) { Some(value) } else { other };
        }
        tally(&votes[..senders.len()])
    });
    if unanimous == Some(value) {
        assert!(second != Some(!value) && (are_reports || any == Some(value)), "a process misses the unanimous value");
    }
    kani::cover!(unanimous == Some(value) && second.is_none(), "only one of two quorums is unanimous");
}

#[kani::proof]
#[kani::unwind(7)]
fn one_value_is_proposed_and_a_decided_value_is_adopted() {
    unanimity_reaches_all(majority);
}

#[cfg(all(test, not(kani)))]
mod mutants {
    use super::*;
    use kani::stand_in::assert_refuted;

    #[test]
    fn half_is_not_enough() {
        assert_refuted("a process misses the unanimous value", || unanimity_reaches_all(|n| n.div_ceil(2)));
    }
}

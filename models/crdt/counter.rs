//! The systems of [`synod::crdt::counter`]. The grow-only counter is the same code, with unsigned amounts.

use crate::semantics::{self, EXPECTED, History, Semantics, converging};
use crate::{Edits, runs};
use synod::crdt::counter::PnCounter;
use synod::crdt::state_based::StateBased;
use synod::crdt::{Indication, Mergeable, Refusal, Request, Versioned};
use synod::event::Module;
use synod::system::{Faults, Network, System};
use synod_models_common::pictures::each;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::live::{any_network, over_fair_links};
use synod_testkit::{Algorithm, soak};
use tla_eval::Value;

/// Returns the registry entry for the counters.
pub fn algorithm() -> Algorithm {
    Algorithm::new("counter")
        .family("crdt")
        .summary("counter CRDTs: the value is the sum of all increments and decrements")
        .cases(Systems::all())
        .conformance("Counter.tla", suite)
        .known_as("grow-only and positive-negative counters", &["g-counter", "pn-counter"])
        .view(|p| {
            let sums = each(p.get("sums"), &|it| [0, 1].map(|side| it.item(side).number().unwrap_or(0) as i128));
            let cells = sums.iter().zip(1..).map(|([up, down], color)| (format!("+{up} −{down}"), color)).collect();
            crate::pictures::replica(p).row("value", sums.iter().map(|[up, down]| up - down).sum::<i128>()).log(
                "sums, by author",
                cells,
                &[],
            )
        })
}

systems! {
    /// three processes broadcast increments and decrements, on FIFO links
    operation_based: verified(3_918, broadcasting(&[&[1, -2], &[4], &[-8]]).network(Network::fifo()));
    /// updates arrive in any order, so a version does not identify them: the replicas still end with the sum
    reordering: verified(743, reordered());
    /// two processes exchange states with loss and duplication, and one restarts
    state_based: verified(524, merging(&[&[1, -2], &[4]]).network(any_network()).crash_recovery(1));
    /// liveness: the author of an edit may crash, and the other two replicas converge
    crash_liveness: verified(
        138, converging(over_fair_links(merging(&[&[1], &[], &[]]))).crash_stop(Faults::at_most(1).among([0])),
    );
    /// the broadcast duplicates an update: expects that it is counted twice
    duplicate_counts_twice: violated(
        5, EXPECTED, 3, broadcasting(&[&[1], &[]]).network(Network::unordered().duplication(1)),
    );
    /// three replicas add random amounts and exchange states, with all faults
    soak: soak(soaked());
    /// the decrements of one process reach their limit, and its next one is refused; another process still decrements
    sum_limit: verified(207, sum_limit());
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let check = |amounts: &[&[i64]]| {
        Conformance::new("Counter", "MCCounter", merging(amounts).network(any_network()), |view| {
            semantics::state(view, replica)
        })
        .one_after_another(&["msgs"])
    };
    Suite::in_full_view(
        check(&[&[1, -1], &[1]]).taking(167).besides("sending a state that is in flight"),
        check(&[&[1, -1], &[-1, -1], &[1]]).constant("N", number(3)),
    )
}

fn replica(copy: &Versioned<PnCounter>, n: usize) -> Value {
    let sums = copy.value.parts().concat();
    let side = |side: usize| by_process((0..n).map(|id| number(sums.get(id).map_or(0, |sums| sums[side]))));
    record([("up", side(0)), ("down", side(1))])
}

const SUM: Semantics<PnCounter> = Semantics {
    expected: |edits| edits.iter().map(|(_, amount, _)| i128::from(*amount)).sum(),
    actual: PnCounter::get,
    changed: |_, value| *value,
};

fn adding(amounts: &[&[i64]]) -> Edits<i64> {
    amounts.iter().map(|own| own.iter().map(|amount| vec![*amount]).collect()).collect()
}

fn broadcasting(amounts: &[&[i64]]) -> System<impl Module + use<>, History<i64>> {
    semantics::system(
        runs::unordered(amounts.len(), PnCounter::default()),
        |state| &state.layer.copy,
        SUM,
        adding(amounts),
    )
}

fn reordered() -> System<impl Module, History<i64>> {
    broadcasting(&[&[1, -2, 4], &[-8, 16]])
        .without_property(EXPECTED)
        .finally("convergence")
        .history(|it| it.all_have(11))
}

fn merging(amounts: &[&[i64]]) -> System<StateBased<PnCounter>, History<i64>> {
    semantics::merging(SUM, adding(amounts))
}

fn sum_limit() -> System<StateBased<PnCounter>, History<i64>> {
    merging(&[&[i64::MIN, -i64::MAX, -1], &[-1]])
        .network(any_network())
        .assert_steps(|step| {
            let is_beyond = matches!(step.request(), Some(Request::Edit { number: 3, .. }));
            let is_refused = step.indications().any(|it| matches!(it, Indication::Refused(_, Refusal::Overflow)));
            assert_eq!(is_refused, is_beyond, "exactly an amount that would overflow its author's sum must be refused");
        })
        .sometimes("an edit is refused, and the value exceeds the limit of one process")
        .everything(|view| view.processes.get(0.into()).asked == 3 && view.history.all_have(-1 << u64::BITS))
}

fn soaked() -> System<StateBased<PnCounter>, History<i64>> {
    let system = converging(semantics::merging(SUM, vec![vec![vec![-5, -1, 0, 1, 3]; 8]; 3]));
    soak::patching(soak::restarting(system)).crash_stop(1)
}

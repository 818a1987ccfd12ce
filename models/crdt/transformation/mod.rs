//! The systems of [`synod::crdt::transformation`].

mod protocol;

use super::replicas::mirrored;
use super::runs;
use super::runs::{splicing, typing};
use super::spec::{LOSSLESS, held};
use super::{Copies, Edits, list};
use synod::broadcast::sequencer::Sequencer;
use synod::crdt::transformation::{Transformed, Update};
use synod::crdt::{OnBroadcast, Replica, Splice};
use synod::stack::Stack;
use synod::system::{Faults, Network, System};
use synod_models_common::pictures::each;
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;

/// Returns the registry entry for operational transformation (OT).
pub fn algorithm() -> Algorithm {
    Algorithm::new("transformation")
        .family("crdt")
        .summary("operational transformation (OT) over total order: indices are adjusted for concurrent edits")
        .cases(Systems::all())
        .conformance("Transformation.tla", suite)
        .known_as("operational transformation (OT)", &["ot", "operational-transformation"])
        .view(|p| {
            crate::pictures::replica(p)
                .log("text", each(p.get("text"), &|it| (crate::pictures::character(it), 0)), &[])
                .rows(p, &["pending"])
        })
}

systems! {
    /// two processes insert anywhere in "BC", one of them twice: without deletions, the order is unique
    concurrent_inserts: verified(1_360, editing("BC", 3, &["x", "ab"]));
    /// two processes insert and delete
    edits_at_any_position: verified(
        9_337, editing("BC", 3, &["-a", "x-"]).without_property("replicas agree on the order of elements"),
    );
    /// three processes: one deletes "x", and the others insert before or after it
    inserts_around_deletion: verified(
        2_404, editing("x", 2, &["-", "b", "a"]).without_property("replicas agree on the order of elements"),
    );
    /// as `concurrent_inserts`, and either process may crash: replicas with the same edits are equal
    crash: verified(
        4_983,
        editing("BC", 3, &["x", "ab"]).without_property("all live replicas have seen the same edits").crash_stop(1),
    );
    /// one process deletes "x", and two others insert before and after it: expects "ax", "xb", and then "ba"
    deletion_reorders_inserts: violated(
        836, "replicas agree on the order of elements", 5, editing("x", 2, &["-", "b", "a"]),
    );
    /// edits insert, replace and delete two characters at once, so updates of several operations cross
    range_edits: verified(869, checked("BCD", splicing()).without_property("replicas agree on the order of elements"));
    /// three processes; two that do not order the updates each have two of them pending
    two_pending_updates: verified(
        2_888, editing("B", 1, &["", "ab", "x-"]).without_property("replicas agree on the order of elements"),
    );
    /// liveness of `concurrent_inserts`: the replicas eventually have the same text
    liveness: verified(1_360, eventually_equal());
    /// three editors make random range edits, and all but the sequencer may crash
    soak: soak(soaked());
    /// one of three editors may crash: the others eventually have the same text
    crash_liveness: verified(393, crashing());
}

/// Returns the checks of conformance to the protocol, and of the indications to `Convergence.tla`.
pub fn suite() -> Suite {
    let held = |words| held(LOSSLESS, editing("", 1, words));
    let problem = Suite::of(held(&["a-", "b"]).taking(32), held(&["a-", "b-", "c"]));
    protocol::suite().and(problem)
}

type Editors = System<Stack<Replica<Transformed, OnBroadcast>, Sequencer<Update>>, Copies>;

fn editing(first: &str, places: usize, words: &[&str]) -> Editors {
    checked(first, typing(places, words))
}

fn checked(first: &str, edits: Edits<Splice>) -> Editors {
    let n = edits.len();
    let process = |id| Stack::new(Replica::on_broadcast(Transformed::new(id, n, first)), Sequencer::new(n));
    let system = list(synod::event::processes(n).map(process).collect(), first, edits).network(Network::fifo());
    mirrored(system, |state| &state.layer.copy, |text| text.to_string().chars().collect())
}

/// `concurrent_inserts` checks the same runs with the invariants that would report a divergence sooner.
fn eventually_equal() -> Editors {
    editing("BC", 3, &["x", "ab"])
        .without_property("convergence")
        .without_property("replicas agree on the order of elements")
        .eventually_always("replicas converge")
        .history(|copies| copies.texts().all(|one| copies.texts().all(|other| one == other)))
}

fn soaked() -> Editors {
    checked("123", runs::random_splices())
        .without_property("replicas agree on the order of elements")
        .without_property("every edit reaches every replica")
        .crash_stop(Faults::at_most(2).among([1, 2]))
}

fn crashing() -> Editors {
    editing("B", 2, &["", "a", "x"])
        .crash_stop(Faults::at_most(1).among([2]))
        .eventually_always("replicas converge")
        .history(|copies| copies.texts().next() == copies.texts().nth(1))
}

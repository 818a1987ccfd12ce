//! The systems of [`synod::crdt::multi_value`].

use super::replicas::{eventually_identical, identical, log_based, state_based};
use super::runs;
use super::runs::{briefly, causal, logged, lossy, putting, restarting, unordered, whole};
use super::semantics::version;
use super::spec::{LOSSLESS, held, of_map, with_words};
use super::{Copies, lossless, map};
use synod::crdt::MergeableMap;
use synod::crdt::multi_value::MultiValue;
use synod::crdt::state_based::StateBased;
use synod::event::Module;
use synod::system::System;
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::live::over_fair_links;

/// Returns the registry entry for the multi-value register (MVR) map.
pub fn algorithm() -> Algorithm {
    Algorithm::new("multi_value")
        .family("crdt")
        .summary("multi-value map CRDT: concurrent writes to a key are all kept")
        .cases(Systems::all())
        .conformance("MultiValue.tla", suite)
        .known_as("multi-value register (MVR) map", &["mvr", "mv-register"])
}

systems! {
    /// three processes write one key and one removes it, in causal order
    three_writers: verified(4_146, broadcasting(&["a-", "b", "c"]));
    /// two processes over a log with snapshots; one restarts
    log_based_recovers: verified(
        7_643, briefly(log_based(lossless(map(logged(empty()), putting(&["a-", "b"]))), letters)),
    );
    /// without causal order: expects that a value arrives after the write that replaced it, and survives
    reordering_revives_value: violated(
        45, "removed values stay removed", 5, map(unordered(3, empty()), putting(&["a", "b"])),
    );
    /// two processes write both keys, and one overwrites two concurrent values; they exchange full states
    full_state_exchange: verified(1_309, lossy(merging(&["ac-", "Bb"])));
    /// two processes exchange full states over lossy links, and one restarts: the replicas eventually converge
    state_based_restarts: verified(3_498, eventually_identical(restarting(merging(&["a-", "B"])), |copy| copy));
    /// as `state_based_restarts`, but no process crashes
    liveness: verified(525, eventually_identical(over_fair_links(merging(&["a-", "B"])), |copy| copy));
    /// three replicas on a compacted log make random edits, with all faults
    soak: soak(runs::soak(log_based(lossless(map(runs::three_logged(empty()), runs::random_puts())), letters)));
    /// three state-based replicas, of which two edit concurrently and one may restart
    three_replicas_restart: verified(928, runs::recovering(three_replicas(&["a", "b"])));
    /// the author of an edit may crash: the other two replicas converge
    crash_liveness: verified(139, eventually_identical(runs::crashing(three_replicas(&["a"])), |copy| copy));
    /// three replicas make random edits and exchange full states, with all faults
    soak_state_based: soak(soaked_states());
}

/// Returns the checks of conformance to the protocol, and of the indications to `Convergence.tla`.
pub fn suite() -> Suite {
    const UNSEEN: &str = "states that bring nothing new";
    let writing = |words: &[&str]| held(LOSSLESS, broadcasting(words));
    let problem = Suite::of(writing(&["a-", "b"]).taking(50), writing(&["a-", "b-", "c"]));
    let explored = protocol("MCMultiValue", merging(&["a-", "b"])).taking(220).besides(UNSEEN);
    let two_keys = protocol("MCMultiValueOneWriter", merging(&["aB", ""])).taking(14).besides(UNSEEN);
    let words = ["aA-", "Bb-", "c"];
    let sampled = with_words(protocol("MCMultiValue", three_replicas(&words)), &words);
    Suite::in_full_view(explored, sampled).exhaustive(two_keys).and(problem)
}

/// Maps the replicas to `tla/crdt/MultiValue.tla`.
fn protocol(run: &'static str, system: System<StateBased<Map>, Copies>) -> Conformance {
    of_map("MultiValue", run, system, |copy, n| {
        let mut siblings = Vec::new();
        for (key, values) in copy.value.entries().iter() {
            for (dot, letter) in values {
                siblings.push(record([
                    ("key", number(*key)),
                    ("value", string(&letter.to_string())),
                    ("author", process(dot.author)),
                    ("number", number(dot.number)),
                ]));
            }
        }
        record([("version", version(&copy.version, n)), ("siblings", set(siblings))])
    })
}

type Map = MultiValue<bool, char>;

fn empty() -> Map {
    MultiValue::default()
}

fn letters(map: &Map) -> Vec<char> {
    [map.get(&true), map.get(&false)].concat()
}

fn broadcasting(words: &[&str]) -> System<impl Module + use<>, Copies> {
    identical(lossless(map(causal(words.len(), empty()), putting(words))), |state| &state.layer.copy, letters)
}

fn merging(words: &[&str]) -> System<StateBased<Map>, Copies> {
    state_based(lossless(map(whole(empty()), putting(words))), letters)
}

fn three_replicas(words: &[&str]) -> System<StateBased<Map>, Copies> {
    state_based(lossless(map(runs::three_merging(empty()), putting(words))), letters)
}

fn soaked_states() -> System<StateBased<Map>, Copies> {
    let system = lossless(map(runs::three_merging(empty()), runs::random_puts()));
    runs::restorable(eventually_identical(runs::soak(state_based(system, letters)), |copy| copy))
}

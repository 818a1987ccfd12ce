//! The systems of [`synod::crdt::last_writer`].

use super::replicas::{eventually_identical, identical, log_based, state_based};
use super::runs;
use super::runs::{briefly, logged, lossy, putting, restarting, unordered, whole};
use super::semantics::version;
use super::spec::{LOSSY, elements, held, of_map, with_words};
use super::{Copies, lossless, single_valued};
use synod::crdt::MergeableMap;
use synod::crdt::last_writer::LastWriter;
use synod::crdt::state_based::StateBased;
use synod::event::Module;
use synod::system::{Network, System};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::live::over_fair_links;

/// Returns the registry entry for the last-writer-wins (LWW) map.
pub fn algorithm() -> Algorithm {
    Algorithm::new("last_writer")
        .family("crdt")
        .summary("last-writer-wins (LWW) map CRDT: the write with the highest timestamp wins")
        .cases(Systems::all())
        .conformance("LastWriter.tla", suite)
        .known_as("last-writer-wins (LWW) map", &["lww", "lww-map", "last-writer-wins"])
}

/// The states of `different_keys`. The keys differ, so the replicas do not depend on the order: each edit is not made,
/// in flight, or delivered. The history also records if either edit was made after the other's delivery; it is then in
/// flight or delivered.
const PAIR: u64 = 3 * 3 + 2 * 2;

systems! {
    /// two processes write different keys; the state count is derived by hand
    different_keys: verified(PAIR, lossless(broadcasting(&["a", "B"])));
    /// three processes write one key, over an unordered broadcast
    three_writers: verified(605, broadcasting(&["a", "b", "c"]));
    /// as `three_writers`, but one process also removes the key, and links are FIFO
    concurrent_remove: verified(3_918, broadcasting(&["a-", "b", "c"]).network(Network::fifo()));
    /// two processes exchange full states, with loss and duplication
    full_state_exchange: verified(107, lossy(merging(&["a-", "b"])));
    /// two processes over a log with snapshots; one restarts
    log_based_recovers: verified(
        7_643, briefly(log_based(single_valued(logged(empty()), putting(&["a-", "b"])), letters)),
    );
    /// expects that one of two concurrent writes is lost
    concurrent_write_lost: violated(13, "no added element is lost", 3, lossless(broadcasting(&["a", "b"])));
    /// two processes write both keys, one of them again after a removal, and exchange full states
    two_keys: verified(2_665, lossy(merging(&["a-c", "Bb"])));
    /// two processes exchange full states over lossy links, and one restarts: the replicas eventually converge
    state_based_restarts: verified(5_562, eventually_identical(restarting(merging(&["a-", "B"])), |copy| copy));
    /// as `state_based_restarts`, but no process crashes
    liveness: verified(853, eventually_identical(over_fair_links(merging(&["a-", "B"])), |copy| copy));
    /// three replicas on a compacted log make random edits, with all faults
    soak: soak(runs::soak(log_based(single_valued(runs::three_logged(empty()), runs::random_puts()), letters)));
    /// three state-based replicas, of which two edit concurrently and one may restart
    three_replicas_restart: verified(928, runs::recovering(three_replicas(&["a", "b"])));
    /// the author of an edit may crash: the other two replicas converge
    crash_liveness: verified(139, eventually_identical(runs::crashing(three_replicas(&["a"])), |copy| copy));
    /// three replicas make random edits and exchange full states, with all faults
    soak_state_based: soak(soaked_states());
}

/// Returns the checks of conformance to the protocol, and of the indications to `Convergence.tla`.
pub fn suite() -> Suite {
    let writing = |words: &[&str]| held(LOSSY, broadcasting(words).network(Network::fifo()));
    let problem = Suite::in_full_view(writing(&["a-", "b"]).taking(46), writing(&["a-", "bB-", "c"]));
    let explored = protocol(merging(&["a-", "b"]), &[false]).taking(224).besides("states that bring nothing new");
    let words = ["aA-", "Bb-", "c"];
    Suite::in_full_view(explored, with_words(protocol(three_replicas(&words), &[false, true]), &words)).and(problem)
}

/// Maps replicas that write `keys` to `tla/crdt/LastWriter.tla`.
fn protocol(system: System<StateBased<Map>, Copies>, keys: &'static [bool]) -> Conformance {
    of_map("LastWriter", "MCLastWriter", system, move |copy, n| {
        let write = |key| {
            let write = copy.value.entries().get(key);
            record([
                ("time", number(write.map_or(0, |it| it.timestamp.time))),
                ("author", write.map_or(number(0), |it| process(it.timestamp.process))),
                ("value", elements(write.and_then(|it| it.value.as_ref()))),
            ])
        };
        // The keys are numbered from 0, like processes.
        record([("version", version(&copy.version, n)), ("writes", by_process(keys.iter().map(write)))])
    })
}

type Map = LastWriter<bool, char>;

fn empty() -> Map {
    LastWriter::default()
}

fn letters(map: &Map) -> Vec<char> {
    [true, false].iter().filter_map(|key| map.get(key).copied()).collect()
}

fn broadcasting(words: &[&str]) -> System<impl Module + use<>, Copies> {
    identical(single_valued(unordered(words.len(), empty()), putting(words)), |state| &state.layer.copy, letters)
}

fn merging(words: &[&str]) -> System<StateBased<Map>, Copies> {
    state_based(single_valued(whole(empty()), putting(words)), letters)
}

fn three_replicas(words: &[&str]) -> System<StateBased<Map>, Copies> {
    state_based(single_valued(runs::three_merging(empty()), putting(words)), letters)
}

fn soaked_states() -> System<StateBased<Map>, Copies> {
    let system = single_valued(runs::three_merging(empty()), runs::random_puts());
    runs::restorable(eventually_identical(runs::soak(state_based(system, letters)), |copy| copy))
}

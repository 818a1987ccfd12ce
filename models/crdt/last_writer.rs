//! The systems of [`synod::crdt::last_writer`].

use super::runs::{briefly, logged, lossy, putting, unordered, whole};
use super::spec::{LOSSY, held};
use super::{lossless, map};
use crate::Algorithm;
use crate::conformance::Suite;
use synod::crdt::last_writer::LastWriter;
use synod::system::Network;

/// Returns the registry entry for the last-writer-wins (LWW) map.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "last_writer",
        family: "crdt",
        summary: "last-writer-wins (LWW) map CRDT: the write with the highest timestamp wins",
        spec: "Convergence.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

/// The states of `pair`. The keys differ, so nothing depends on the order: each edit is not made, under way, or
/// delivered.
const PAIR: u64 = 3 * 3;

systems! {
    /// two processes write different keys; the state count is derived by hand
    pair: verified(PAIR, lossless(map(unordered(2, empty()), putting(&["a", "B"]))));
    /// three processes write one key, over an unordered broadcast
    three_writers: verified(509, map(unordered(3, empty()), putting(&["a", "b", "c"])));
    /// as `three_writers`, but one process also removes the key, and links are FIFO
    removal: verified(2_857, map(unordered(3, empty()), putting(&["a-", "b", "c"])).network(Network::fifo()));
    /// two processes exchange full states, with loss and duplication
    states: verified(285, lossy(map(whole(empty()), putting(&["a-", "b"]))));
    /// two processes over a log with snapshots; one restarts
    recovers: verified(7_664, briefly(map(logged(empty()), putting(&["a-", "b"]))));
    /// expects that one of two concurrent writes is lost
    lost_write: violated(13, "nothing is lost", 3, lossless(map(unordered(2, empty()), putting(&["a", "b"]))));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let writing =
        |words: &[&str]| held(LOSSY, map(unordered(words.len(), empty()), putting(words)).network(Network::fifo()));
    Suite::in_full_view(writing(&["a-", "b"]).taking(46), writing(&["a-", "b-", "c"]))
}

fn empty() -> LastWriter<bool, char> {
    LastWriter::default()
}

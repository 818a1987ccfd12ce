//! The systems of [`synod::crdt::multi_value`].

use super::runs::{briefly, causal, logged, putting, unordered};
use super::spec::{LOSSLESS, held};
use super::{lossless, map};
use crate::Algorithm;
use crate::conformance::Suite;
use synod::crdt::multi_value::MultiValue;

/// Returns the registry entry for the multi-value register (MVR) map.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "multi_value",
        family: "crdt",
        summary: "multi-value map CRDT: concurrent writes to a key are all kept",
        spec: "Convergence.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// three processes write one key and one removes it, in causal order
    three_writers: verified(4_146, lossless(map(causal(3, empty()), putting(&["a-", "b", "c"]))));
    /// two processes over a log with snapshots; one restarts
    recovers: verified(7_664, briefly(lossless(map(logged(empty()), putting(&["a-", "b"])))));
    /// without causal order: expects that a value arrives after the write that replaced it, and survives
    any_order: violated(45, "nothing comes back", 5, map(unordered(3, empty()), putting(&["a", "b"])));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let writing = |words: &[&str]| held(LOSSLESS, map(causal(words.len(), empty()), putting(words)));
    Suite::of(writing(&["a-", "b"]).taking(50), writing(&["a-", "b-", "c"]))
}

fn empty() -> MultiValue<bool, char> {
    MultiValue::default()
}

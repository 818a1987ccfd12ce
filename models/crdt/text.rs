//! The systems of [`synod::crdt::text`].

use super::runs::{briefly, causal, logged, lossy, typing, whole};
use super::spec::{LOSSLESS, held};
use super::{Copies, Edits, list};
use crate::Algorithm;
use crate::conformance::Suite;
use synod::crdt::Splice;
use synod::crdt::text::Text;
use synod::event::Module;
use synod::system::System;

/// Returns the registry entry for the text (sequence) CRDT.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "text",
        family: "crdt",
        summary: "text CRDT: each character has an immutable position in a dense order",
        spec: "Convergence.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// two processes make two edits each, anywhere in "BC"
    anywhere: verified(6_774, editing("BC", typing(3, &["ab", "x-"])));
    /// two processes insert at the same position, and then between the two new characters
    crowded: verified(925, editing("", typing(2, &["ab", "xy"])));
    /// one process deletes a character and inserts another, while the other process also deletes
    retyped: verified(52, editing("", typing(1, &["a-b", "-"])));
    /// three processes: one deletes "x", and the others insert before or after it
    three: verified(2_301, editing("x", typing(2, &["-", "b", "a"])));
    /// two processes exchange full states, with loss and duplication
    states: verified(1_785, lossy(list(whole(Text::from("B")), "B", typing(2, &["a-", "x"]))));
    /// two processes over a log with snapshots; one restarts
    recovers: verified(60_387, briefly(list(logged(Text::from("B")), "B", typing(2, &["a-", "x"]))));
    /// one process types "ab" character by character, and the other types "x" at the same position: expects "axb"
    interleaved: violated(35, "whole words", 4, interleaved());
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let held = |words| held(LOSSLESS, editing("", typing(1, words)));
    Suite::of(held(&["a-b", "-"]).taking(42), held(&["a-", "b-", "c"]))
}

fn editing(first: &str, edits: Edits<Splice>) -> System<impl Module + use<>, Copies> {
    list(causal(edits.len(), Text::from(first)), first, edits)
}

fn interleaved() -> System<impl Module, Copies> {
    let typed = |index, letter| vec![Splice::insert(index, letter)];
    editing("", vec![vec![typed(0, 'a'), typed(1, 'b')], vec![typed(0, 'x')]])
        .always("whole words")
        .history(|copies| copies.texts().all(|text| text != "axb"))
}

//! Conformance of CRDTs to the problem specification `tla/crdt/Convergence.tla`.

use super::{Copies, Editor};
use synod::event::{Module, processes};
use synod::system::System;
use synod::time::vector::VectorClock;
use synod_testkit::conformance::Conformance;
use synod_testkit::conformance::value::*;
use tla_eval::Value;

/// The TLC configuration in which no edit is lost.
pub const LOSSLESS: &str = "MCConvergence";
/// The TLC configuration in which concurrent edits to one key may overwrite each other. It needs a
/// [`single_valued`](super::single_valued) system.
pub const LOSSY: &str = "MCConvergenceLossy";

/// Returns a check that `system` conforms to the TLC configuration `run`. Replicas must start empty, the letters must
/// be `a` to `c` or `B`, and no process may crash.
pub fn held<A: Module>(run: &'static str, system: System<A, Copies>) -> Conformance {
    let count = system.process_count();
    Conformance::new("Convergence", run, system, move |view| {
        let editors = || view.history.editors.iter();
        let counts = |version: &VectorClock| by_process(processes(count).map(|id| number(version.get(id))));
        let edit = |editor: &Editor, index: usize| {
            let (added, removed) = &editor.edits[index];
            let (added, removed) = (("added", elements(added)), ("removed", elements(removed)));
            match editor.writes.get(index) {
                Some((key, after)) => record([added, removed, ("key", number(*key)), ("after", counts(after))]),
                None => record([added, removed]),
            }
        };
        let issued = |editor: &Editor| tuple((0..editor.edits.len()).map(|index| edit(editor, index)));
        variables([
            ("issued", by_process(editors().map(issued))),
            ("seen", by_process(editors().map(|editor| counts(&editor.version)))),
            ("value", by_process(editors().map(|editor| elements(&editor.letters)))),
        ])
    })
    .constant("N", number(count))
    .constant("Elements", elements(&['a', 'b', 'c', 'B']))
    .constant("Keys", set([0, 1].map(number)))
    .constant("Edits", number(u8::MAX))
}

fn elements<'a>(letters: impl IntoIterator<Item = &'a char>) -> Value {
    set(letters.into_iter().map(|letter| string(&letter.to_string())))
}

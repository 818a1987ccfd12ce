//! Conformance of CRDTs to the problem specification `tla/crdt/Convergence.tla`.

use super::Copies;
use crate::conformance::Conformance;
use crate::conformance::value::*;
use synod::event::{Module, processes};
use synod::system::System;
use tla_eval::Value;

/// The TLC configuration in which no edit is lost.
pub const LOSSLESS: &str = "MCConvergence";
/// The TLC configuration in which concurrent edits may overwrite each other.
pub const LOSSY: &str = "MCConvergenceLossy";

/// Returns a check that `system` conforms to the TLC configuration `run`. Replicas must start empty, the letters must
/// be `a` to `c`, and no process may crash.
pub fn held<A: Module>(run: &'static str, system: System<A, Copies>) -> Conformance {
    let count = system.process_count();
    Conformance::new("Convergence", run, system, move |view| {
        let editors = || view.history.editors.iter();
        variables([
            (
                "issued",
                by_process(editors().map(|editor| {
                    tuple(
                        editor.edits.iter().map(|(added, removed)| {
                            record([("added", elements(added)), ("removed", elements(removed))])
                        }),
                    )
                })),
            ),
            (
                "seen",
                by_process(
                    editors().map(|editor| by_process(processes(count).map(|id| number(editor.version.get(id))))),
                ),
            ),
            ("value", by_process(editors().map(|editor| elements(&editor.letters)))),
        ])
    })
    .constant("N", number(count))
    .constant("Elements", elements(&['a', 'b', 'c']))
    .constant("Edits", number(u8::MAX))
}

fn elements<'a>(letters: impl IntoIterator<Item = &'a char>) -> Value {
    set(letters.into_iter().map(|letter| string(&letter.to_string())))
}

//! Conformance of CRDTs to the problem specification `tla/crdt/Convergence.tla`, and what the mappings of maps to their
//! protocols share.

use super::semantics::version;
use super::{Copies, Editor};
use synod::crdt::state_based::StateBased;
use synod::crdt::{Mergeable, Versioned};
use synod::event::Module;
use synod::system::System;
use synod_testkit::conformance::Conformance;
use synod_testkit::conformance::value::*;
use synod_testkit::live::any_network;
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
        variables([
            ("issued", issued(view.history)),
            ("seen", by_process(editors().map(|editor| version(&editor.version, count)))),
            ("value", by_process(editors().map(|editor| elements(&editor.letters)))),
        ])
    })
    .constant("N", number(count))
    .constant("Elements", elements(&['a', 'b', 'c', 'B']))
    .constant("Keys", set([0, 1].map(number)))
    .constant("Edits", number(u8::MAX))
}

/// Returns the variable `issued`: the edits of each process.
pub fn issued(copies: &Copies) -> Value {
    let edit = |editor: &Editor, index: usize| {
        let (added, removed) = &editor.edits[index];
        let (added, removed) = (("added", elements(added)), ("removed", elements(removed)));
        match editor.writes.get(index) {
            Some((key, after)) => {
                record([added, removed, ("key", number(*key)), ("after", version(after, copies.editors.len()))])
            }
            None => record([added, removed]),
        }
    };
    by_process(copies.editors.iter().map(|editor| tuple((0..editor.edits.len()).map(|index| edit(editor, index)))))
}

/// Creates a check of state-based replicas of a map against the protocol `spec`.
///
/// `replica` maps a state, given the number of processes.
pub fn of_map<T: Mergeable>(
    spec: &'static str,
    run: &'static str,
    system: System<StateBased<T>, Copies>,
    replica: impl Fn(&Versioned<T>, usize) -> Value + Send + Sync + 'static,
) -> Conformance {
    Conformance::new(spec, run, system.network(any_network()), move |view| {
        let n = view.processes.count();
        variables([
            ("replica", by_process(view.processes.states().map(|(_, copy)| replica(copy, n)))),
            ("msgs", set(view.messages.iter().map(|sent| replica(&sent.message, n)))),
            ("issued", issued(view.history)),
        ])
    })
}

/// Sets the constants of a check by [`of_map`] for the edits of [`putting`](super::runs::putting), on both keys.
pub fn with_words(check: Conformance, words: &[&str]) -> Conformance {
    let letters = |word: &&str| elements(&Vec::from_iter(word.chars().filter(|letter| *letter != '-')));
    check
        .constant("Keys", set([0, 1].map(number)))
        .constant("Letters", tuple(words.iter().map(letters)))
        .constant("Edits", tuple(words.iter().map(|word| number(word.len()))))
}

/// Returns a set of letters.
pub fn elements<'a>(letters: impl IntoIterator<Item = &'a char>) -> Value {
    set(letters.into_iter().map(|letter| string(&letter.to_string())))
}

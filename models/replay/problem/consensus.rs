//! Consensus, checked against `tla/consensus/Consensus.tla`.

use super::{Entry, Mapped, Numbering, Unmapped, numbers, numbers_by_process, step, translated, typed};
use std::collections::BTreeSet;
use synod::consensus::{Decide, Propose};
use synod::runtime::replay::Observed;
use synod_models::conformance::Trace;
use synod_models::conformance::value::{number, variables};
use synod_nodes::Payload;

/// The events of a consensus.
pub type History = Vec<Entry<Propose<Payload>, Decide<Payload>>>;

/// Returns the history of a consensus. Binary values become the payloads with the numbers 0 and 1.
pub fn history(binary: bool, history: &[Entry]) -> History {
    if !binary {
        return typed(history);
    }
    let bit = |value: bool| Payload::numbered(value.into(), 0);
    translated(
        history,
        |_, request| Some(Propose(bit(request.get::<Propose<bool>>().0))),
        |indication| [Decide(bit(indication.get::<Decide<bool>>().0))],
    )
}

/// Maps a history without restarts.
///
/// # Errors
///
/// When a process decides twice.
pub fn map(n: usize, history: &[Entry<Propose<Payload>, Decide<Payload>>]) -> Result<Mapped, Unmapped> {
    let state = |proposed: &BTreeSet<usize>, decided: &[BTreeSet<usize>], crashed: &BTreeSet<usize>| {
        variables([
            ("proposed", numbers(proposed.iter().copied())),
            ("decided", numbers_by_process(decided)),
            ("crashed", numbers(crashed.iter().copied())),
        ])
    };
    let (mut proposed, mut decided, mut crashed) = (BTreeSet::new(), vec![BTreeSet::new(); n], BTreeSet::new());
    let mut values = Numbering::default();
    let mut trace = Trace::new("Consensus", state(&proposed, &decided, &crashed));
    for entry in history {
        match &entry.event {
            Observed::Request(Propose(value)) => _ = proposed.insert(values.of(value)),
            Observed::Indication(Decide(value)) => {
                if !decided[entry.node].insert(values.of(value)) {
                    return Err(Unmapped::Impossible(entry.at, "a process decides twice"));
                }
            }
            _ => _ = crashed.insert(entry.node),
        }
        step(&mut trace, entry, state(&proposed, &decided, &crashed));
    }
    Ok(Mapped::whole(trace.constant("N", number(n)).constant("Values", numbers(1..=values.len()))))
}

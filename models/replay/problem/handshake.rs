//! Handshakes, checked against `tla/link/Handshake.tla`.

use super::{Entry, Mapped, Numbering, Unmapped, numbers, step};
use std::collections::BTreeSet;
use synod::link::handshake::{Open, Opened};
use synod::runtime::replay::Observed;
use synod_models::conformance::Trace;
use synod_models::conformance::value::{number, variables};

/// Maps a history without restarts.
///
/// # Errors
///
/// When a connection is accepted twice.
pub fn map(history: &[Entry<Open, Opened>]) -> Result<Mapped, Unmapped> {
    let state = |asked: usize, opened: usize, accepted: &BTreeSet<usize>| {
        let accepted = numbers(accepted.iter().copied());
        variables([("asked", number(asked)), ("opened", number(opened)), ("accepted", accepted)])
    };
    let (mut asked, mut opened, mut accepted) = (0, 0, BTreeSet::new());
    let mut connections = Numbering::default();
    let mut trace = Trace::new("Handshake", state(asked, opened, &accepted));
    for entry in history {
        match &entry.event {
            Observed::Request(_) => asked += 1,
            Observed::Indication(Opened::Asked { to, connection }) => {
                connections.of(&(entry.node, usize::from(*to), *connection));
                opened += 1;
            }
            Observed::Indication(Opened::Accepted { from, connection }) => {
                if !accepted.insert(connections.of(&(usize::from(*from), entry.node, *connection))) {
                    return Err(Unmapped::Impossible(entry.at, "a connection is accepted twice"));
                }
            }
            _ => continue,
        }
        step(&mut trace, entry, state(asked, opened, &accepted));
    }
    Ok(Mapped::whole(trace.constant("Requests", number(asked))))
}

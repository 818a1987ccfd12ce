//! Copies another process's log in pieces of bounded size. Only the entries that differ are sent.

use super::{Entries, Log, Settings};
use crate::broadcast::raft_broadcast::Order;
use crate::consensus::replicated_log::Position;
use crate::event::Data;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// A copy in progress. The source's log may only grow meanwhile.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Transfer<P> {
    pub source: Id,
    /// A position in the source's log that the copy must reach.
    target: Position,
    /// The entries so far. The next request must carry the last position.
    pub copy: Log<P>,
}

/// The response to a request for entries.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Piece<P> {
    requested: Position,
    /// The last position of the source's log that the requester may have. `entries` follow it.
    previous: Position,
    entries: Entries<P>,
}

impl<P: Data> Piece<P> {
    pub fn of(log: &Log<P>, requested: Position, settings: &Settings) -> Self {
        let previous = last_within(log, requested);
        let (entries, _) = settings.limits.entries::<Order<P>>(log, previous.index, log.last().index);
        Piece { requested, previous, entries }
    }
}

impl<P: Data> Transfer<P> {
    pub fn new(own: &Log<P>, source: Id, target: Position) -> Self {
        let mut copy = own.clone();
        copy.truncate(last_within(own, target).index);
        Transfer { source, target, copy }
    }

    pub fn is_complete(&self) -> bool {
        self.copy.last() >= self.target
    }

    /// Adds a piece. Returns `false` if it does not respond to the last request.
    pub fn receive(&mut self, from: Id, piece: Piece<P>) -> bool {
        let is_redundant = piece.previous == piece.requested && piece.entries.is_empty();
        if from != self.source || piece.requested != self.copy.last() || is_redundant {
            return false;
        }
        let common = last_within(&self.copy, piece.previous);
        self.copy.truncate(common.index);
        if common == piece.previous {
            self.copy.append(piece.entries);
        }
        true
    }
}

/// Returns the last position of `log` that a log which ends at `end` may contain too.
fn last_within<P>(log: &Log<P>, end: Position) -> Position {
    let (mut low, mut high) = (0, end.index.min(log.last().index));
    while low < high {
        let middle = (low + high).div_ceil(2);
        if log.term_at(middle) <= Some(end.term) { low = middle } else { high = middle - 1 }
    }
    log.position_at(low).expect("the log is never compacted")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::consensus::replicated_log::{Entry, Payload};

    fn log(terms: &[u64]) -> Log<u8> {
        let mut log = Log::default();
        log.append(terms.iter().map(|&term| Entry { term, payload: Payload::Nothing }).collect());
        log
    }

    #[test]
    fn any_log_becomes_a_copy_of_any_other() {
        let logs =
            [&[][..], &[0], &[0, 0, 0, 0], &[0, 1, 1], &[0, 0, 2, 2], &[0, 1, 3], &[0, 0, 2, 4, 4], &[5]].map(log);
        let (settings, peer) = (Settings::default().with_message_bytes(0), Id::from(1));
        for (own, source) in logs.iter().flat_map(|own| logs.iter().map(move |source| (own, source))) {
            let (mut transfer, mut pieces) = (Transfer::new(own, peer, source.last()), 0);
            while !transfer.is_complete() {
                let piece = Piece::of(source, transfer.copy.last(), &settings);
                assert!(piece.entries.len() <= 1 && !transfer.receive(Id::from(2), piece.clone()));
                assert!(transfer.receive(peer, piece.clone()) && !transfer.receive(peer, piece));
                pieces += 1;
            }
            assert_eq!(transfer.copy, *source);
            assert!(!transfer.receive(peer, Piece::of(source, source.last(), &settings)));
            // Finding the common prefix of these logs takes at most two round trips.
            assert!(pieces <= source.last().index - source.agrees_up_to(own) + 2);
        }
    }

    #[test]
    fn a_piece_without_entries_still_removes_a_conflict() {
        let (settings, peer) = (Settings::default(), Id::from(1));
        let mut transfer = Transfer::new(&log(&[0, 1]), peer, log(&[0, 2]).last());
        assert!(transfer.receive(peer, Piece::of(&log(&[0]), transfer.copy.last(), &settings)));
        assert_eq!(transfer.copy, log(&[0]));
    }

    #[test]
    fn the_piece_that_finds_the_common_prefix_also_extends_it() {
        let (source, peer) = (log(&[0, 2]), Id::from(1));
        let mut transfer = Transfer::new(&log(&[0, 1]), peer, source.last());
        assert!(transfer.receive(peer, Piece::of(&source, transfer.copy.last(), &Settings::default())));
        assert_eq!(transfer.copy, source);
    }
}

//! Snapshots, which replace a log prefix, and their transfer to a follower in parts.
//!
//! A server takes a snapshot of the applied entries and discards them ([`Log::compact`]). A follower that needs
//! compacted entries receives the leader's snapshot instead, and replaces its own log prefix with it
//! ([`Log::begin_after`]).

use super::client_sessions::Client;
use super::configuration::Configuration;
use super::entry::Position;
use super::log::Log;
use super::parts::Parts;
use super::proposal_order::Sessions;
use crate::quorum::ProcessSet;
use crate::rename::{Rename, Renaming};
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::fmt::{self, Debug, Formatter};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// The largest number of parts in flight.
const PARTS: u64 = 4096;

/// The metadata of a snapshot: its log position, configuration and last proposals.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Header {
    /// The last entry that the snapshot covers, which is committed.
    pub last: Position,
    /// The configuration in effect at that entry.
    pub configuration: Configuration,
    /// The last proposal of each process among the covered entries. It prevents a retransmitted proposal from being
    /// applied twice.
    pub sessions: Sessions,
}

/// The content of one part of a snapshot, for a state machine with parts `P` and outputs `O`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Piece<P, O> {
    /// A batch of client sessions. They prevent a retried command from being applied twice.
    Clients(Vec<(u64, Client<O>)>),
    /// A part of the state machine.
    Machine(P),
}

/// A snapshot being sent to a follower.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Transfer<P> {
    /// The snapshot.
    pub snapshot: Arc<Snapshot<P>>,
    /// The number of the part that the follower needs next.
    pub number: u64,
}

/// The flow control state of a [`Transfer`], beside the number of the first unacknowledged part.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub(super) struct Cursor {
    /// The number of parts that were sent after the first unacknowledged one.
    pub(super) ahead: u64,
    pub(super) parity: bool,
    /// The heartbeats without progress since the snapshot became outdated.
    pub(super) stalled: u8,
}

/// Returns the number of parts that may be in flight when this many are acknowledged.
pub(super) fn window(acknowledged: u64) -> u64 {
    acknowledged.clamp(1, PARTS)
}

/// The state machine and all other replicated state as of one log position. Clones share the parts.
///
/// Invariant: there is at least one part.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
#[serde(bound(deserialize = "P: Deserialize<'de>"))]
pub struct Snapshot<P> {
    /// The metadata of the snapshot.
    pub header: Header,
    /// The state, in parts of a size that fits into a message.
    parts: Parts<P>,
    #[serde(skip)]
    next: Next<P>,
    /// Used only in the copy that a [`Transfer`] owns, because that type cannot get a field without breaking its users.
    #[serde(skip)]
    pub(super) cursor: Cursor,
}

/// The next snapshot, if one is taken but not yet in effect. A store that sees it writes it in advance.
///
/// It is derived from the rest of the server's state: its position from the weight applied since, and its content from
/// the entries up to there. It is therefore ignored in comparisons, and is not saved.
#[derive(Clone)]
struct Next<P>(Option<Arc<Snapshot<P>>>);

/// A part of a snapshot, as sent in a message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Part<P> {
    /// The header of the snapshot.
    pub header: Header,
    /// The number of the part, starting at 0.
    pub number: u64,
    /// The total number of parts.
    pub of: u64,
    /// The content of the part.
    pub part: Arc<P>,
}

impl<P> Snapshot<P> {
    /// Creates a snapshot from its parts.
    ///
    /// # Panics
    ///
    /// Panics if there are no parts. Represent an empty state by one empty part.
    pub fn new(header: Header, parts: impl IntoIterator<Item = P>) -> Self {
        let parts: Vec<_> = parts.into_iter().map(Arc::new).collect();
        assert!(!parts.is_empty(), "a snapshot has at least one part");
        Snapshot { header, parts: parts.into(), next: Next::default(), cursor: Cursor::default() }
    }

    /// Creates a snapshot whose parts are created lazily. There must be at least one.
    pub(super) fn made_by(header: Header, parts: impl Iterator<Item = P> + Send + 'static) -> Self {
        Snapshot { header, parts: Parts::made_by(parts), next: Next::default(), cursor: Cursor::default() }
    }

    /// Returns the parts, in order.
    pub fn parts(&self) -> impl ExactSizeIterator<Item = &P> {
        self.parts.all().iter().map(|part| &**part)
    }

    /// Returns part `number` in the form in which it is sent, or `None` if there is no such part.
    pub fn part(&self, number: u64) -> Option<Part<P>> {
        let parts = self.parts.all();
        let part = parts.get(usize::try_from(number).ok()?)?.clone();
        Some(Part { header: self.header.clone(), number, of: parts.len() as u64, part })
    }

    /// Returns the content of the part with this number. The parts after it are not created.
    pub(super) fn piece(&self, number: usize) -> Option<Arc<P>> {
        self.parts.get(number)
    }

    /// Returns the estimated byte offset of each part, followed by the total size.
    pub(super) fn offsets(&self) -> &[u64]
    where
        P: Hash,
    {
        self.parts.offsets()
    }

    /// Returns the snapshot without its parts, which can be [added](Self::add) again.
    pub(super) fn without_parts(&self) -> Self {
        Snapshot {
            header: self.header.clone(),
            parts: Vec::new().into(),
            next: Next::default(),
            cursor: Cursor::default(),
        }
    }

    /// Adds a part at the end.
    pub(super) fn add(&mut self, part: Arc<P>) {
        self.parts.push(part);
    }

    /// Returns a copy of this snapshot that announces `next`.
    pub(super) fn followed_by(&self, next: Arc<Self>) -> Self {
        Snapshot { parts: self.parts.clone(), next: Next(Some(next)), ..self.without_parts() }
    }

    /// Returns this snapshot as a restart finds it: without the next one, even if the store does not serialize.
    #[doc(hidden)]
    pub fn recovered(self: Arc<Self>) -> Arc<Self> {
        match self.next() {
            Some(_) => Arc::new(Snapshot { parts: self.parts.clone(), ..self.without_parts() }),
            None => self,
        }
    }

    /// Returns the next snapshot, if it is taken.
    pub(super) fn next(&self) -> Option<&Arc<Self>> {
        self.next.0.as_ref()
    }
}

impl<P: Debug> Debug for Snapshot<P> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        f.debug_struct("Snapshot").field("header", &self.header).field("parts", &self.parts).finish()
    }
}

impl<P> Default for Next<P> {
    fn default() -> Self {
        Next(None)
    }
}

impl<P> PartialEq for Next<P> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<P> Eq for Next<P> {}

impl<P> PartialOrd for Next<P> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<P> Ord for Next<P> {
    fn cmp(&self, _: &Self) -> Ordering {
        Ordering::Equal
    }
}

impl<P> Hash for Next<P> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl<P: Rename + Ord> Rename for Next<P> {
    fn rename(&self, to: &Renaming) -> Self {
        Next(self.0.as_ref().map(|next| next.rename(to)))
    }
}

/// A partially received snapshot.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Arrival<P> {
    snapshot: Option<Snapshot<P>>,
    /// The parts that arrived out of order, by number.
    early: BTreeMap<u64, Arc<P>>,
    /// The parity of the probes of a Multi-Paxos candidate that waits for entries or parts.
    #[doc(hidden)]
    pub parity: bool,
    /// On a leader, the followers that are catching up from its snapshot. Stored here because adding a field to the
    /// server state types would be a breaking change.
    pub(super) catching_up: ProcessSet,
}

impl<P: Debug> Debug for Arrival<P> {
    /// Omits the fields that are idle.
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let mut fields = f.debug_struct("Arrival");
        fields.field("snapshot", &self.snapshot);
        if !self.early.is_empty() {
            fields.field("early", &self.early);
        }
        if self.parity {
            fields.field("parity", &self.parity);
        }
        if !self.catching_up.is_empty() {
            fields.field("catching_up", &self.catching_up);
        }
        fields.finish()
    }
}

/// The result of receiving a part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Arrived<P> {
    /// The snapshot is incomplete, and the part with this number is needed next.
    Needs(u64),
    /// The snapshot is complete.
    Whole(Snapshot<P>),
}

impl<P> Default for Arrival<P> {
    fn default() -> Self {
        Arrival { snapshot: None, early: BTreeMap::new(), parity: false, catching_up: ProcessSet::new() }
    }
}

impl<P> Arrival<P> {
    /// Accepts a part that is next in order, or within the sender's window. The first part of a newer snapshot replaces
    /// a partially received older one. Any other part is ignored.
    pub fn take(&mut self, part: Part<P>) -> Arrived<P> {
        let Part { header, number, of, part } = part;
        if number == 0 && self.snapshot.as_ref().is_none_or(|begun| begun.header.last < header.last) {
            let (next, cursor) = Default::default();
            self.snapshot = Some(Snapshot { header: header.clone(), parts: Vec::new().into(), next, cursor });
            self.early.clear();
        }
        let arrived = |begun: &Snapshot<P>| begun.parts.all().len() as u64;
        if let Some(begun) = self.snapshot.as_mut().filter(|begun| begun.header == header) {
            if number.checked_sub(arrived(begun)).is_some_and(|ahead| ahead < window(arrived(begun))) {
                self.early.insert(number, part);
            }
            while let Some(part) = self.early.remove(&arrived(begun)) {
                begun.add(part);
            }
        }
        match self.snapshot.take_if(|begun| begun.header == header && arrived(begun) == of) {
            Some(whole) => Arrived::Whole(whole),
            None => Arrived::Needs(self.snapshot.as_ref().filter(|begun| begun.header == header).map_or(0, arrived)),
        }
    }
}

impl<T: Clone> Log<T> {
    /// Discards the entries up to `last`, which a snapshot replaces. If the log contains the entry at `last`, the
    /// entries after it are kept; otherwise they are removed too.
    pub fn begin_after(&mut self, last: Position) {
        if last.index <= self.base().index {
            return;
        }
        if self.position_at(last.index) == Some(last) {
            self.compact(last.index);
        } else {
            *self = Log::after(last);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::consensus::replicated_log::Entry;
    use proptest::prelude::*;

    fn snapshot(index: u64, parts: &[char]) -> Snapshot<char> {
        let configuration = Configuration::new(ProcessSet::all(3)).expect("there are voters");
        let last = Position { term: 1, index };
        Snapshot::new(Header { last, configuration, sessions: Sessions::default() }, parts.iter().copied())
    }

    fn log(terms: &[u64]) -> Log<()> {
        let mut log = Log::default();
        log.append(terms.iter().map(|term| Entry { term: *term, payload: () }).collect());
        log
    }

    #[test]
    fn parts_in_order_complete_a_snapshot() {
        let sent = snapshot(5, &['a', 'b', 'c']);
        let mut arrival = Arrival::default();
        assert_eq!(arrival.take(sent.part(0).unwrap()), Arrived::Needs(1));
        assert_eq!(arrival.take(sent.part(1).unwrap()), Arrived::Needs(2));
        assert_eq!(arrival.take(sent.part(2).unwrap()), Arrived::Whole(sent.clone()));
        assert_eq!(arrival, Arrival::default());
        assert_eq!(sent.part(3), None);
        assert!(sent.parts().eq(&['a', 'b', 'c']));
    }

    #[test]
    fn a_later_snapshot_replaces_a_partial_earlier_one() {
        let (earlier, later) = (snapshot(5, &['a', 'b']), snapshot(7, &['x', 'y']));
        let mut arrival = Arrival::default();
        arrival.take(earlier.part(0).unwrap());
        assert_eq!(arrival.take(later.part(0).unwrap()), Arrived::Needs(1));
        assert_eq!(arrival.take(earlier.part(1).unwrap()), Arrived::Needs(0));
        assert_eq!(arrival.take(earlier.part(0).unwrap()), Arrived::Needs(0));
        assert_eq!(arrival.take(later.part(1).unwrap()), Arrived::Whole(later));
    }

    /// Rudder §2.3.5, figure 2.15: a snapshot replaces the committed entries up to 5, and entry 6 is kept.
    #[test]
    fn entries_after_a_matching_snapshot_are_kept() {
        let mut follower = log(&[1, 1, 1, 2, 3, 3]);
        follower.begin_after(Position { term: 3, index: 5 });
        assert_eq!((follower.base(), follower.len()), (Position { term: 3, index: 5 }, 1));
        follower.begin_after(Position { term: 1, index: 2 });
        assert_eq!(follower.base().index, 5, "an earlier snapshot changes nothing");
        follower.begin_after(Position { term: 3, index: 6 });
        assert!(follower.is_empty());
    }

    #[test]
    fn a_log_that_conflicts_with_a_snapshot_is_discarded() {
        for last in [Position { term: 4, index: 5 }, Position { term: 4, index: 9 }] {
            let mut follower = log(&[1, 1, 1, 2, 3, 3]);
            follower.begin_after(last);
            assert_eq!((follower.base(), follower.len()), (last, 0));
        }
    }

    proptest! {
        /// Parts may be duplicated and reordered arbitrarily.
        #[test]
        fn reassembly_yields_the_sent_snapshot(parts in proptest::collection::vec((any::<bool>(), 0..3_u64), 0..30)) {
            let sent = [snapshot(5, &['a', 'b']), snapshot(7, &['x', 'y', 'z'])];
            let mut arrival = Arrival::default();
            for (later, number) in parts {
                let snapshot = &sent[usize::from(later)];
                let Some(part) = snapshot.part(number) else { continue };
                match arrival.take(part) {
                    Arrived::Whole(whole) => prop_assert_eq!(&whole, snapshot),
                    Arrived::Needs(next) => prop_assert!(next < 3),
                }
            }
        }
    }
}

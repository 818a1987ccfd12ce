//! The durable state of a server, and its changes.

use super::client_sessions::Operation;
use super::configuration::Configuration;
use super::log::{Entry, Log, Position, Run};
use super::proposal_order::Turn;
use super::snapshot::Snapshot;
use crate::patch::Patch;
use crate::rename::Rename;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize};
use stateright::actor::Id;
use std::sync::Arc;

/// The content of a log entry.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Payload<C> {
    /// A no-op. A new leader starts its term with one, to commit the entries of earlier terms.
    Nothing,
    /// An operation proposed by a process.
    Command(Proposal<C>),
    /// A configuration, which takes effect at this entry.
    Configuration(Configuration),
}

/// An operation, and the process that proposes it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Proposal<C> {
    /// The process whose application proposed it.
    pub process: Id,
    /// The proposal's sequence number within that process.
    pub turn: Turn,
    /// The proposed operation.
    pub operation: Operation<C>,
}

/// The current term of a process, and its vote in that term.
///
/// Invariants: the term never decreases, and a vote never changes within a term. Both hold across crashes, because
/// every change is saved before it is sent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Ballot {
    /// The highest term that the process has seen.
    pub term: u64,
    /// The candidate that the process voted for in this term, if any.
    pub vote: Option<Id>,
}

/// The durable state of a process. Clones share the log and the snapshot.
///
/// Invariant: the snapshot covers at least all compacted entries.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
#[serde(bound(serialize = "C: Serialize, P: Serialize", deserialize = "C: Deserialize<'de>, P: Deserialize<'de>"))]
pub struct Durable<C, P> {
    /// The incarnation number: how many times the process has started. It never decreases.
    pub incarnation: u64,
    /// The term of the process, and its vote in that term.
    pub ballot: Ballot,
    /// The snapshot that replaces the log prefix.
    pub snapshot: Option<Arc<Snapshot<P>>>,
    /// The log.
    pub log: Log<Payload<C>>,
}

impl<C, P> Default for Durable<C, P> {
    fn default() -> Self {
        Durable { incarnation: 0, ballot: Ballot::default(), snapshot: None, log: Log::default() }
    }
}

/// The change from one durable state to a later one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(bound(serialize = "C: Serialize, P: Serialize", deserialize = "C: Deserialize<'de>, P: Deserialize<'de>"))]
pub struct Change<C, P> {
    /// The incarnation number: how many times the process has started.
    pub incarnation: u64,
    /// The term, and the vote in that term.
    pub ballot: Ballot,
    /// The new snapshot, if there is one.
    pub snapshot: Option<Arc<Snapshot<P>>>,
    /// The last compacted entry.
    pub base: Position,
    /// The index of the last entry that is kept from the earlier log.
    pub kept: u64,
    /// The entries appended after `kept`.
    pub appended: Run<Payload<C>>,
}

/// A save takes time proportional to the entries appended since the previous save, plus time logarithmic in the number
/// of appends. The pieces are the parts of the snapshot.
impl<C, P> Patch for Durable<C, P>
where
    C: Clone + PartialEq + Serialize + DeserializeOwned,
    P: Clone + PartialEq + Serialize + DeserializeOwned,
{
    type Change = Change<C, P>;

    /// Returns `None` if `before` is compacted further, or has a snapshot while this value has none.
    fn change_since(&self, before: &Self) -> Option<Change<C, P>> {
        let base = self.log.base();
        if base.index < before.log.base().index || before.snapshot.is_some() && self.snapshot.is_none() {
            return None;
        }
        let goes_on = before.log.position_at(base.index) == Some(base);
        let kept = if goes_on { self.log.agrees_up_to(&before.log) } else { base.index };
        Some(Change {
            snapshot: self.snapshot.clone().filter(|_| !self.has_pieces_of(before)),
            incarnation: self.incarnation,
            ballot: self.ballot,
            base,
            kept,
            appended: self.log.run(kept + 1, self.log.last().index),
        })
    }

    fn apply(&mut self, change: Change<C, P>) {
        self.incarnation = change.incarnation;
        self.ballot = change.ballot;
        self.snapshot = change.snapshot.or(self.snapshot.take());
        let log = &mut self.log;
        log.truncate(change.kept.max(log.base().index));
        if log.position_at(change.base.index) == Some(change.base) {
            log.compact(change.base.index);
        } else if change.base.index >= log.base().index {
            *log = Log::after(change.base);
        }
        let (appended, mut term) = (change.appended, log.last().term);
        let fits = |entry: &&Entry<_>| std::mem::replace(&mut term, entry.term) <= entry.term;
        let fitting = appended.iter().take_while(fits).count();
        log.append(if fitting == appended.len() { appended } else { appended[..fitting].into() });
    }

    fn follow(&mut self, now: &Self, _: Change<C, P>) {
        *self = now.clone();
    }

    fn piece(&self, number: usize) -> Option<impl Serialize> {
        self.snapshot.as_ref()?.piece(number)
    }

    fn without_pieces(&self) -> Self {
        let snapshot = self.snapshot.as_ref().map(|snapshot| Arc::new(snapshot.without_parts()));
        Durable { snapshot, ..self.clone() }
    }

    fn add_piece<'d, D: Deserializer<'d>>(&mut self, piece: D) -> Result<(), D::Error> {
        let part = Arc::deserialize(piece)?;
        if let Some(snapshot) = &mut self.snapshot {
            Arc::make_mut(snapshot).add(part);
        }
        Ok(())
    }

    fn has_pieces_of(&self, other: &Self) -> bool {
        match (&self.snapshot, &other.snapshot) {
            (Some(one), Some(other)) => Arc::ptr_eq(one, other) || one == other,
            (one, other) => one.is_none() && other.is_none(),
        }
    }

    /// Returns the state as it will be with the next snapshot, without the entries that the snapshot covers. Changes
    /// may still contain those entries.
    fn coming(&self) -> Option<Self> {
        let next = self.snapshot.as_ref()?.next()?;
        let mut log = self.log.clone();
        log.begin_after(next.header.last);
        Some(Durable { snapshot: Some(next.clone()), log, ..self.clone() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::consensus::replicated_log::Sessions;
    use crate::consensus::replicated_log::snapshot::Header;
    use crate::quorum::ProcessSet;
    use proptest::prelude::*;

    fn entries(terms: &[u64]) -> Run<Payload<u8>> {
        terms.iter().map(|term| Entry { term: *term, payload: Payload::Nothing }).collect()
    }

    fn durable(terms: &[u64]) -> Durable<u8, char> {
        let mut log = Log::default();
        log.append(entries(terms));
        Durable { log, ..Durable::default() }
    }

    #[test]
    fn the_change_of_an_append_contains_only_the_new_entries() {
        let before = durable(&[1, 1, 2]);
        let mut now = before.clone();
        now.log.append(entries(&[3, 3]));
        let change = now.change_since(&before).unwrap();
        assert_eq!((change.kept, change.appended), (3, entries(&[3, 3])));
    }

    #[test]
    fn the_change_of_a_truncation_records_the_last_kept_index() {
        let before = durable(&[1, 1, 2]);
        let mut now = before.clone();
        now.log.truncate(1);
        now.log.append(entries(&[3]));
        let change = now.change_since(&before).unwrap();
        assert_eq!((change.kept, change.appended), (1, entries(&[3])));
    }

    #[test]
    fn compaction_rewrites_no_entries() {
        let before = durable(&[1, 1, 2, 3]);
        let mut now = before.clone();
        now.log.compact(3);
        let change = now.change_since(&before).unwrap();
        assert_eq!((change.base.index, change.kept, change.appended), (3, 4, entries(&[])));
    }

    #[test]
    fn change_since_a_further_compacted_value_returns_none() {
        let mut before = durable(&[1, 1, 2]);
        let now = before.clone();
        before.log.compact(2);
        assert_eq!(now.change_since(&before), None);
    }

    fn snapshot(index: u64) -> Option<Arc<Snapshot<char>>> {
        let configuration = Configuration::new(ProcessSet::all(3)).expect("there are voters");
        let last = Position { term: 4, index };
        let header = Header { last, configuration, sessions: Sessions::default() };
        (index > 0).then(|| Arc::new(Snapshot::new(header, ['a', 'b'])))
    }

    /// An installed snapshot replaces the whole log, so the change contains only the snapshot.
    #[test]
    fn a_snapshot_is_written_once() {
        let before = durable(&[1, 1, 2]);
        let mut now =
            Durable { snapshot: snapshot(9), log: Log::after(Position { term: 4, index: 9 }), ..before.clone() };
        let change = now.change_since(&before).unwrap();
        assert_eq!((&change.snapshot, change.kept, change.appended.len()), (&now.snapshot, 9, 0));
        let mut stored = before;
        stored.apply(change);
        assert_eq!(stored, now);
        now.log.append(entries(&[4]));
        let change = now.change_since(&stored).unwrap();
        assert_eq!((change.snapshot, change.kept, change.appended.len()), (None, 9, 1));
    }

    /// A background snapshot is taken, entries are appended, and then the snapshot takes effect. Applying the changes
    /// since it was taken to the value that was written in advance yields the final value.
    #[test]
    fn a_background_snapshot_can_be_written_in_advance() {
        let taken = durable(&[1, 1, 2, 4, 4]);
        let next = snapshot(4).expect("it is of something");
        let last = snapshot(2).expect("it is of something").followed_by(next.clone());
        let taken = Durable { snapshot: Some(Arc::new(last)), ..taken };
        let coming = taken.coming().expect("it was announced");
        assert_eq!((coming.log.base(), coming.log.len()), (next.header.last, 1));
        let mut later = taken.clone();
        later.log.append(entries(&[5]));
        let mut now = Durable { snapshot: Some(next), ..later.clone() };
        now.log.append(entries(&[6]));
        now.log.compact(4);
        let expected = now.clone();
        let change = now.change_since(&later.coming().expect("it was announced")).expect("it goes on");
        assert_eq!((&change.snapshot, change.base.index, change.kept, change.appended.len()), (&None, 4, 6, 1));
        let mut stored = coming;
        stored.apply(later.change_since(&taken).expect("it goes on"));
        stored.apply(change);
        assert_eq!(stored, expected);
        assert!(now.coming().is_none() && durable(&[1]).coming().is_none());
    }

    #[test]
    fn a_value_is_rebuilt_from_its_pieces() {
        let whole = Durable { snapshot: snapshot(3), ..durable(&[1, 1]) };
        let mut made = whole.without_pieces();
        assert!(made.piece(0).is_none() && !made.has_pieces_of(&whole));
        let mut number = 0;
        while let Some(piece) = whole.piece(number) {
            let written = serde_json::to_string(&piece).expect("it can be written");
            made.add_piece(&mut serde_json::Deserializer::from_str(&written)).expect("it is a piece");
            number += 1;
        }
        assert_eq!((number, &made), (2, &whole));
        assert!(made.has_pieces_of(&whole));
        assert!(!durable(&[1, 1]).has_pieces_of(&whole));
    }

    fn terms() -> impl Strategy<Value = Vec<u64>> {
        proptest::collection::vec(1..4_u64, 0..8).prop_map(|mut terms| {
            terms.sort_unstable();
            terms
        })
    }

    proptest! {
        #[test]
        fn a_change_turns_one_value_into_the_other(
            ours in terms(),
            theirs in terms(),
            forgotten in (0..8_u64, 0..8_u64),
            ballot in (0..9_u64, proptest::option::of(0..3_usize)),
            snapshots in (0..3_u64, 0..3_u64),
        ) {
            let (mut before, mut now) = (durable(&ours), durable(&theirs));
            before.log.compact(forgotten.0.min(before.log.last().index));
            now.log.compact(forgotten.1.min(now.log.last().index));
            now.ballot = Ballot { term: ballot.0, vote: ballot.1.map(Id::from) };
            now.incarnation = 3;
            (before.snapshot, now.snapshot) = (snapshot(snapshots.0), snapshot(snapshots.1));
            if let Some(change) = now.change_since(&before) {
                let mut stored = before.clone();
                let mut follower = before;
                follower.follow(&now, change.clone());
                prop_assert_eq!(&follower, &now);
                stored.apply(change);
                prop_assert_eq!(stored, now);
            }
        }

        /// A corrupted store may return any change.
        #[test]
        fn applying_a_mismatched_change_keeps_the_log_terms_sorted(
            ours in terms(),
            base in (0..4_u64, 0..9_u64),
            kept in 0..9_u64,
            appended in proptest::collection::vec(0..4_u64, 0..4),
        ) {
            let mut stored = durable(&ours);
            stored.log.compact(stored.log.last().index / 2);
            let base = Position { term: base.0, index: base.1 };
            let appended = entries(&appended);
            let change = Change { incarnation: 1, ballot: Ballot::default(), snapshot: None, base, kept, appended };
            stored.apply(change);
            prop_assert!(stored.log.iter().is_sorted_by_key(|entry| entry.term));
        }
    }
}

//! Postpones a leader's compaction while a follower catches up from a snapshot.
//!
//! Sending a large snapshot can take longer than the interval between two compactions. If the leader discarded the
//! entries after that snapshot meanwhile, the follower would need the next one, and so on for ever. So the leader keeps
//! its log from the follower's first acknowledgment until the follower has nearly all of it.
//!
//! Compaction resumes when the entries applied since the last snapshot outweigh the state machine, because a new
//! snapshot is then cheaper to send. This bounds the log if the follower stops, and leaves machines that report no
//! [size](super::StateMachine::size) unaffected.

use super::Durable;
use super::snapshot::{Arrival, Transfer};
use crate::quorum::ProcessSet;
use stateright::actor::Id;
use std::collections::BTreeMap;

/// A follower has caught up when it lacks at most `1 / NEARLY_ALL` of the log's entries.
const NEARLY_ALL: u64 = 64;

/// The parts of a server's state that decide whether it may compact its log.
pub struct CatchUp<'a, C, P> {
    pub durable: &'a Durable<C, P>,
    pub transfers: &'a mut BTreeMap<Id, Transfer<P>>,
    /// Holds the set of followers that are catching up.
    pub arrival: &'a mut Arrival<P>,
    /// The index of the last applied entry.
    pub applied: u64,
    /// The weight of the entries applied since the last snapshot.
    pub uncompacted: u64,
    /// The size of the state machine.
    pub size: u64,
}

impl<C, P> CatchUp<'_, C, P> {
    /// Returns whether compaction must wait. `matched` returns a follower's match index, or `None` on a non-leader.
    #[inline]
    pub fn postpones_compaction(self, matched: impl Fn(Id) -> Option<u64>) -> bool {
        let CatchUp { durable, transfers, arrival, applied, uncompacted, size } = self;
        if transfers.is_empty() && arrival.catching_up.is_empty() || uncompacted >= size {
            return false;
        }
        let base = durable.log.base().index;
        let lags = |index: u64| index >= base && applied.saturating_sub(index) > (applied - base) / NEARLY_ALL;
        let replaying = arrival.catching_up.iter().filter(|follower| matched(*follower).is_some_and(lags));
        let mut catching_up: ProcessSet = replaying.collect();
        for (follower, transfer) in transfers {
            match &durable.snapshot {
                // The log does not continue this snapshot, so the follower would need the latest one afterwards.
                Some(latest) if transfer.snapshot.header.last.index < base => {
                    *transfer = Transfer { snapshot: latest.clone(), number: 0 };
                }
                _ if transfer.number > 0 => _ = catching_up.insert(*follower),
                _ => {}
            }
        }
        arrival.catching_up = catching_up;
        !catching_up.is_empty()
    }
}

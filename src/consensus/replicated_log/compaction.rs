//! Log compaction: when a server takes a snapshot, what it contains, and how much of the log it replaces.

use super::client_sessions::Clients;
use super::entry::Position;
use super::operations::{fitting, weight_of_entry};
use super::snapshot::{Header, Piece, Snapshot};
use super::{DurableOf, SnapshotOf, StateMachine};
use crate::size;
use stateright::actor::Id;
use std::sync::Arc;

/// The largest number of client sessions in one part of a snapshot.
const CLIENTS: usize = 256;

/// A background snapshot takes effect only after entries of at least `1 / AHEAD` of the state machine's size have been
/// applied. The smaller that fraction, the more of the snapshot a store must write with each entry.
const AHEAD: u64 = 12;

/// A background snapshot is due once entries of `1 / OFTEN` of the state machine's size have been applied since the
/// last. The smaller that fraction, the fewer overwritten values are held in memory. The interval also depends on the
/// server's ID, so that servers rarely write their snapshots at the same time.
const OFTEN: u64 = 7;

/// With background snapshots, the first one is due after `1 / FIRST` of the usual interval. It should be small, because
/// no earlier snapshot can announce it to the store.
const FIRST: u64 = 16;

/// A restart discards a background snapshot, so a server that restarts often would never compact its log. A snapshot
/// takes effect at once if the entries that it covers exceed both their usual weight and the state by this factor.
const OVERDUE: u64 = 2;

/// The compaction policy. All three fields are total [weights](StateMachine::weight) of entries.
#[derive(Clone, Copy, Debug)]
pub struct Compaction {
    /// The minimum weight applied between two snapshots.
    pub after: u64,
    /// The weight retained in the log, for servers that lag only slightly.
    pub keep: u64,
    /// The weight applied while storage writes a snapshot [in the
    /// background](crate::consensus::raft::Raft::snapshots_ahead). With 0, a snapshot takes effect immediately.
    pub ahead: u64,
}

/// The state that results from a server's applied entries.
pub struct Applied<'a, M: StateMachine> {
    /// The index of the last applied entry.
    pub index: u64,
    /// The state machine.
    pub machine: &'a M,
    /// The client sessions.
    pub clients: &'a Clients<M::Output>,
    /// The weight of the entries applied since the last snapshot.
    pub uncompacted: &'a mut u64,
}

impl Compaction {
    /// Takes a snapshot at server `id` if one is due. When a snapshot takes effect, returns its last index; the caller
    /// must then save `durable`.
    pub fn compact<M: StateMachine>(
        self,
        id: Id,
        durable: &mut DurableOf<M>,
        applied: Applied<'_, M>,
        header: impl FnOnce(Position) -> Header,
    ) -> Option<u64> {
        let (size, snapshot) = (applied.machine.size(), durable.snapshot.as_deref());
        if let Some(next) = snapshot.and_then(Snapshot::next).cloned() {
            let is_written = *applied.uncompacted >= self.ahead.max(size / AHEAD);
            return is_written.then(|| self.begin_log_after(next, durable, &applied));
        }
        let due = match (self.ahead, snapshot) {
            (0, _) => self.after.max(size / 2),
            (_, None) => self.after / FIRST,
            (_, Some(_)) => {
                let due = self.after.max(size / OFTEN);
                due.saturating_add(due / 8 * (usize::from(id) as u64 % 3))
            }
        };
        if *applied.uncompacted < due {
            return None;
        }
        let last = durable.log.position_at(applied.index).expect("the log has what was applied last");
        let taken = Arc::new(applied.snapshot(header(last)));
        let is_overdue = *applied.uncompacted / OVERDUE >= size.max(due.saturating_add(self.ahead));
        *applied.uncompacted = 0;
        match &durable.snapshot {
            // The store learns of it with the next save.
            Some(last) if self.ahead > 0 && !is_overdue => {
                durable.snapshot = Some(Arc::new(last.followed_by(taken)));
                None
            }
            _ => Some(self.begin_log_after(taken, durable, &applied)),
        }
    }

    /// Replaces the log prefix with a snapshot that this server has taken, and returns its last index.
    fn begin_log_after<M: StateMachine>(
        self,
        snapshot: Arc<SnapshotOf<M>>,
        durable: &mut DurableOf<M>,
        applied: &Applied<'_, M>,
    ) -> u64 {
        let last = snapshot.header.last.index;
        durable.snapshot = Some(snapshot);
        // The entries after the snapshot may already weigh `keep`.
        let forgotten = if *applied.uncompacted >= self.keep {
            last
        } else {
            self.last_forgotten::<M>(durable, applied.index).min(last)
        };
        durable.log.compact(forgotten);
        last
    }

    /// Returns the last index that may be compacted while retaining a weight of `keep` up to the applied `index`.
    fn last_forgotten<M: StateMachine>(self, durable: &DurableOf<M>, index: u64) -> u64 {
        let base = durable.log.base().index;
        let applied = || durable.log.entries(base + 1..=index);
        let mut after: u64 = applied().map(|entry| weight_of_entry::<M>(&entry)).sum();
        let may_go = |entry: &&_| {
            after -= weight_of_entry::<M>(entry);
            after >= self.keep
        };
        base + applied().take_while(may_go).count() as u64
    }
}

impl<M: StateMachine> Applied<'_, M> {
    fn snapshot(&self, header: Header) -> SnapshotOf<M> {
        let sessions: Vec<_> = self.clients.iter().collect();
        let (mut rest, mut clients) = (&sessions[..], Vec::new());
        while !rest.is_empty() {
            let some = fitting(M::session_part_bytes(), rest.iter().take(CLIENTS), size::of);
            let some: Vec<_> = some.map(|&(session, client)| (session, client.clone())).collect();
            rest = &rest[some.len()..];
            clients.push(Piece::Clients(some));
        }
        let mut pieces = clients.into_iter().chain(self.machine.parts().map(Piece::Machine)).peekable();
        match pieces.peek() {
            Some(_) => Snapshot::made_by(header, pieces),
            None => Snapshot::new(header, [Piece::Clients(Vec::new())]),
        }
    }
}

/// Restores `machine` from a snapshot, and returns the snapshot's client sessions.
pub fn restore<M: StateMachine>(machine: &mut M, snapshot: &SnapshotOf<M>) -> Clients<M::Output> {
    machine.restore(snapshot.parts().filter_map(|piece| match piece {
        Piece::Machine(part) => Some(part),
        Piece::Clients(_) => None,
    }));
    let clients = snapshot.parts().filter_map(|piece| match piece {
        Piece::Clients(some) => Some(some.iter().cloned()),
        Piece::Machine(_) => None,
    });
    clients.flatten().collect()
}

//! The start of a store from a backup.
//!
//! The old cluster went on issuing versions after the backup was taken, and clients still hold them: as fencing tokens,
//! in preconditions, and as positions of watches. A restored store therefore skips ahead before it is used. The new
//! version comes from a clock, so it enters through the log, as [`Action::Advance`](super::Action::Advance).

use super::super::KeyValue;
use super::history::{HISTORY, History};
use super::{Keyspace, Reply};

impl Keyspace {
    /// Creates a store with the keys of a backup. It [awaits](Keyspace::awaits_advance) a new version.
    pub fn restored(map: KeyValue) -> Self {
        let history = History::new(HISTORY, map.version());
        Keyspace { map, history, is_extended: true, awaits_advance: true, ..Keyspace::default() }
    }

    /// Returns `true` if the store was restored and has not applied an [`Advance`](super::Action::Advance) yet. Until
    /// then it must not be offered to clients, because it would reuse versions.
    pub fn awaits_advance(&self) -> bool {
        self.awaits_advance
    }

    pub(super) fn advance(&mut self, to: u64) -> Reply {
        if std::mem::take(&mut self.awaits_advance) {
            let version = to.max(self.map.version() + 1);
            self.map = std::mem::take(&mut self.map).with_version(version);
            // Earlier versions may be the old cluster's, whose changes are unknown.
            self.history = History::new(self.history.limit(), version);
        }
        Reply::Done { version: self.map.version() }
    }
}

#[cfg(test)]
mod tests {
    use super::super::super::Condition;
    use super::super::{Action, Gone};
    use super::*;
    use crate::consensus::replicated_log::StateMachine;

    #[test]
    fn a_restored_store_advances_once_also_after_a_snapshot() {
        let put = Action::Put { key: "a".into(), value: "1".into(), condition: Condition::Always };
        let mut old = Keyspace::default();
        old.apply(&put);
        let mut store = Keyspace::default();
        store.restore(Keyspace::restored(old.lasting()).snapshot().iter());
        assert!(store.awaits_advance());
        for to in [100, 200] {
            assert_eq!(store.apply(&Action::Advance { to }), Reply::Done { version: 100 });
        }
        assert_eq!(store.apply(&put), Reply::Done { version: 101 });
        assert_eq!(store.at(50), Err(Gone(100)));
        old.restore(store.snapshot().iter());
        assert!(old == store && !old.awaits_advance());
    }
}

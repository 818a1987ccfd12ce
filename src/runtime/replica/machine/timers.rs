//! The commands that a machine has [scheduled](super::Context::schedule).

use super::elapsed::Elapsed;
use crate::runtime::codec::Digest;
use crate::runtime::replica::values::encoding::Blob;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Timer {
    /// The elapsed time at which it is due, in milliseconds.
    pub due: u64,
    /// It has the program's version, so its bytes may differ between replicas.
    pub command: Blob,
}

#[derive(Default)]
pub(crate) struct Timers {
    by_name: BTreeMap<Arc<str>, Timer>,
    by_due: BTreeSet<(u64, Arc<str>)>,
    /// The sum of the timers' checksums, so that comparing states costs nothing for each timer.
    checksum: u64,
}

/// What a leader must know to fire timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Agenda {
    pub elapsed: Elapsed,
    pub next_due: Option<u64>,
}

impl Timers {
    pub fn is_empty(&self) -> bool {
        self.by_name.is_empty()
    }

    pub fn next_due(&self) -> Option<u64> {
        self.by_due.first().map(|(due, _)| *due)
    }

    /// Replaces or cancels the timer with this name.
    pub fn set(&mut self, name: Arc<str>, timer: Option<Timer>) {
        self.remove(&name);
        if let Some(timer) = timer {
            self.checksum = self.checksum.wrapping_add(checksum(&name, timer.due));
            self.by_due.insert((timer.due, name.clone()));
            self.by_name.insert(name, timer);
        }
    }

    /// Removes the first timer if it is due before `now`. Readings are rounded down, so an equal one may be too early.
    pub fn take_due(&mut self, now: u64) -> Option<Blob> {
        let (_, name) = self.by_due.first().filter(|(due, _)| *due < now)?.clone();
        self.remove(&name).map(|timer| timer.command)
    }

    fn remove(&mut self, name: &str) -> Option<Timer> {
        let (name, timer) = self.by_name.remove_entry(name)?;
        self.checksum = self.checksum.wrapping_sub(checksum(&name, timer.due));
        self.by_due.remove(&(timer.due, name));
        Some(timer)
    }

    /// Returns a digest of the names and the times.
    pub fn digest(&self) -> Digest {
        Digest::from_number(self.checksum)
    }

    pub fn to_vec(&self) -> Vec<(Arc<str>, Timer)> {
        Vec::from_iter(self.by_name.iter().map(|(name, timer)| (name.clone(), timer.clone())))
    }
}

fn checksum(name: &str, due: u64) -> u64 {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(name.as_bytes());
    hasher.update(&due.to_le_bytes());
    hasher.finalize().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn timers(changes: &[(&str, Option<u64>)]) -> Timers {
        let mut timers = Timers::default();
        for (name, due) in changes {
            timers.set((*name).into(), due.map(|due| Timer { due, command: name.as_bytes().into() }));
        }
        timers
    }

    #[test]
    fn the_digest_depends_only_on_the_pending_timers() {
        let mut long_way = timers(&[("a", Some(9)), ("b", Some(1)), ("c", Some(2)), ("a", Some(5)), ("c", None)]);
        assert_eq!(long_way.take_due(1), None);
        assert_eq!(long_way.take_due(2), Some(b"b"[..].into()));
        assert_eq!(long_way.digest(), timers(&[("a", Some(5))]).digest());
        assert_ne!(long_way.digest(), timers(&[("a", Some(6))]).digest());
        assert_ne!(long_way.digest(), timers(&[("b", Some(5))]).digest());
    }
}

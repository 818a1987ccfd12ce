//! The one table of the requests that the engine has, and has not answered.

use crate::runtime::env::invariant;
use crate::runtime::replica::packs::pack::Pack;
use std::collections::BTreeMap;

/// The reason for a request of the driver itself. At most one is pending for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Purpose {
    /// The next configuration of Raft.
    Reconfigure,
    /// A command of the replica, such as a report of its version.
    OwnCommand,
    /// The read that compares the machine's index with the cluster's.
    Verify,
    Transfer,
}

pub(super) enum Pending {
    /// A pack, with the place in its queue to which a refusal returns it.
    Pack {
        place: u64,
        pack: Pack,
    },
    Own(Purpose),
}

pub(super) struct Requests {
    by_number: BTreeMap<u64, Pending>,
    /// An index of the table, which may hold thousands of packs.
    by_purpose: BTreeMap<Purpose, u64>,
    next: u64,
}

impl Requests {
    pub fn new() -> Self {
        Requests { by_number: BTreeMap::new(), by_purpose: BTreeMap::new(), next: 0 }
    }

    /// Returns the number that the next request gets.
    pub fn next_number(&self) -> u64 {
        self.next
    }

    /// Adds a request, and returns its number. It takes the place of an earlier one with the same purpose.
    pub fn add(&mut self, pending: Pending) -> u64 {
        let number = self.next;
        self.next += 1;
        if let Pending::Own(purpose) = pending {
            self.forget(purpose);
            self.by_purpose.insert(purpose, number);
        }
        self.by_number.insert(number, pending);
        number
    }

    /// Removes the request with this purpose, so that its answer is ignored.
    pub fn forget(&mut self, purpose: Purpose) {
        if let Some(number) = self.by_purpose.remove(&purpose) {
            self.by_number.remove(&number);
        }
    }

    pub fn remove(&mut self, number: u64) -> Option<Pending> {
        let pending = self.by_number.remove(&number)?;
        if let Pending::Own(purpose) = pending {
            let indexed = self.by_purpose.remove(&purpose);
            invariant!(indexed == Some(number), "request {number} must be the one for {purpose:?}");
        }
        Some(pending)
    }

    /// Removes the requests from this number on.
    pub fn remove_from(&mut self, first: u64) -> impl Iterator<Item = Pending> + use<> {
        self.by_purpose.retain(|_, number| *number < first);
        self.by_number.split_off(&first).into_values()
    }

    pub fn get(&self, number: u64) -> Option<&Pending> {
        self.by_number.get(&number)
    }

    pub fn has(&self, purpose: Purpose) -> bool {
        self.by_purpose.contains_key(&purpose)
    }

    /// Returns the number of requests that count towards the engine's window.
    pub fn in_window(&self) -> usize {
        self.by_number.len() - self.by_purpose.len() + usize::from(self.has(Purpose::OwnCommand))
    }

    /// Returns each pack with its place.
    pub fn packs(&self) -> impl Iterator<Item = (u64, &Pack)> {
        self.by_number.values().filter_map(|pending| match pending {
            Pending::Pack { place, pack } => Some((*place, pack)),
            Pending::Own(_) => None,
        })
    }
}

//! The one table of the requests that the engine has, and has not answered.

use crate::runtime::env::invariant;
use crate::runtime::replica::shared::call::Call;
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

pub(super) enum Pending<O> {
    /// A call, with the place in the queue to which a refusal returns it.
    Call {
        place: u64,
        call: Call<O>,
    },
    Own(Purpose),
}

pub(super) struct Requests<O> {
    by_number: BTreeMap<u64, Pending<O>>,
    /// An index of the table, which may hold thousands of calls.
    by_purpose: BTreeMap<Purpose, u64>,
    next: u64,
}

impl<O> Requests<O> {
    pub fn new() -> Self {
        Requests { by_number: BTreeMap::new(), by_purpose: BTreeMap::new(), next: 0 }
    }

    /// Returns the number that the next request gets.
    pub fn next_number(&self) -> u64 {
        self.next
    }

    /// Adds a request, and returns its number. It takes the place of an earlier one with the same purpose.
    pub fn add(&mut self, pending: Pending<O>) -> u64 {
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

    pub fn remove(&mut self, number: u64) -> Option<Pending<O>> {
        let pending = self.by_number.remove(&number)?;
        if let Pending::Own(purpose) = pending {
            let indexed = self.by_purpose.remove(&purpose);
            invariant!(indexed == Some(number), "request {number} must be the one for {purpose:?}");
        }
        Some(pending)
    }

    /// Removes the requests from this number on.
    pub fn remove_from(&mut self, first: u64) -> impl Iterator<Item = Pending<O>> + use<O> {
        self.by_purpose.retain(|_, number| *number < first);
        self.by_number.split_off(&first).into_values()
    }

    pub fn get(&self, number: u64) -> Option<&Pending<O>> {
        self.by_number.get(&number)
    }

    pub fn has(&self, purpose: Purpose) -> bool {
        self.by_purpose.contains_key(&purpose)
    }

    /// Returns the number of requests that count towards the engine's window.
    pub fn in_window(&self) -> usize {
        self.by_number.len() - self.by_purpose.len() + usize::from(self.has(Purpose::OwnCommand))
    }

    /// Returns each call with its place.
    pub fn calls(&self) -> impl Iterator<Item = (u64, &Call<O>)> {
        self.by_number.values().filter_map(|pending| match pending {
            Pending::Call { place, call } => Some((*place, call)),
            Pending::Own(_) => None,
        })
    }
}

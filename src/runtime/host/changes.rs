//! The desired membership, which is replicated data, and the steps by which a leader reaches it.

use crate::consensus::replicated_log::Configuration;
use crate::consensus::replicated_log::configuration::has_majority;
use crate::quorum::ProcessSet;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The address of each added or moved node, and `None` for each removed one. Unchanged founders are omitted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Changes {
    nodes: BTreeMap<usize, Option<String>>,
    #[serde(skip)]
    version: u64,
}

impl FromIterator<(usize, Option<String>)> for Changes {
    fn from_iter<I: IntoIterator<Item = (usize, Option<String>)>>(changes: I) -> Self {
        Changes { nodes: changes.into_iter().collect(), version: 0 }
    }
}

impl Changes {
    /// Returns a number that increases with each change, or 0 if it is unknown.
    pub fn version(&self) -> u64 {
        self.version
    }

    /// Returns the same changes with this version.
    pub fn at(self, version: u64) -> Self {
        Changes { version, ..self }
    }

    /// Returns each changed node with its address, or `None` if it was removed.
    pub fn iter(&self) -> impl Iterator<Item = (usize, Option<&String>)> {
        self.nodes.iter().map(|(id, address)| (*id, address.as_ref()))
    }

    /// Returns the change to a node, if there is one.
    pub fn of(&self, id: usize) -> Option<&Option<String>> {
        self.nodes.get(&id)
    }

    /// Returns whether the node was removed.
    pub fn removes(&self, id: usize) -> bool {
        self.of(id) == Some(&None)
    }

    /// Gives a node an address, or removes it.
    pub fn set(&mut self, id: usize, address: Option<String>) {
        self.nodes.insert(id, address);
    }

    /// Applies the changes to the founders' addresses, and returns the addresses by ID. A removed node's is empty.
    pub fn applied_to(&self, founders: &[String]) -> Vec<String> {
        let mut addresses = founders.to_vec();
        for (id, address) in &self.nodes {
            addresses.resize(addresses.len().max(id + 1), String::new());
            addresses[*id] = address.clone().unwrap_or_default();
        }
        addresses
    }
}

/// Returns the next configuration on the way from `current` to these `voters` and `members`, or `None` if no step is
/// possible now. `ready` holds the leader, and the followers that are running and have caught up.
///
/// A future voter is a learner until it is ready, so one that never starts holds up nothing. The voters change only if
/// a majority of the new ones is ready, because a change that has begun cannot be undone without that majority.
pub fn next_configuration(
    current: Configuration,
    voters: ProcessSet,
    members: ProcessSet,
    ready: ProcessSet,
) -> Option<Configuration> {
    let (before, promoted) = (current.voters(), voters.intersection(ready));
    let staying = before.intersection(voters);
    // Removals come first, since the leader may still wait for a promoted learner to get the latest entries.
    [staying, staying.union(promoted), before.union(promoted), before]
        .into_iter()
        .filter(|after| *after == before || has_majority(*after, ready))
        .filter_map(|after| Configuration::with_learners(after, members.difference(after)).ok())
        .find(|next| *next != current)
}

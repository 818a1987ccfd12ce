//! The desired membership, which is replicated data.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The address of each added or moved node, and `None` for each removed one. Unchanged founders are omitted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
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

    /// Returns the founders and the added nodes, unless they were removed.
    pub(super) fn members(&self, founders: usize) -> impl Iterator<Item = usize> {
        (0..founders).chain(self.nodes.range(founders..).map(|(id, _)| *id)).filter(|id| !self.removes(*id))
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

//! The membership changes since the cluster was bootstrapped. They are replicated with the data, so all nodes agree.
//!
//! They are stored under the empty key, which clients cannot access.

use super::Refused;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use synod::quorum::ProcessSet;
use synod::service::key_value::{Bytes, KeyValue};

/// The key under which the changes are kept.
pub const KEY: &str = "";

/// The address of each added or moved node, and `None` for each removed one. Unchanged founders are omitted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Changes {
    nodes: BTreeMap<usize, Option<String>>,
    /// The version of the key that holds these changes, or 0 if it is unknown.
    #[serde(skip)]
    pub version: u64,
}

impl FromIterator<(usize, Option<String>)> for Changes {
    fn from_iter<I: IntoIterator<Item = (usize, Option<String>)>>(changes: I) -> Self {
        Changes { nodes: changes.into_iter().collect(), version: 0 }
    }
}

/// Returns the membership changes in the store, if there are any.
pub fn changes_in(store: &KeyValue) -> Option<Changes> {
    store.get(KEY).and_then(|held| Some(Changes::read(&held.value)?.at(held.version)))
}

/// One change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Change {
    /// Adds a node with this address and the next ID.
    Add(String),
    /// A node gets another address. With `force`, that is recorded even if the other nodes have no reachable majority.
    Move { node: usize, address: String, force: bool },
    /// Removes a node. With `force`, the removal is recorded even if the other nodes have no reachable majority.
    Remove { node: usize, force: bool },
}

impl Changes {
    /// Decodes the key's value.
    pub fn read(value: &[u8]) -> Option<Self> {
        serde_json::from_slice(value).ok()
    }

    /// Returns the same changes with this version.
    pub fn at(self, version: u64) -> Self {
        Changes { version, ..self }
    }

    /// Returns each changed node with its address, or `None` if it was removed.
    pub fn iter(&self) -> impl Iterator<Item = (usize, Option<&String>)> {
        self.nodes.iter().map(|(id, address)| (*id, address.as_ref()))
    }

    /// Returns whether the node was removed.
    pub fn removes(&self, id: usize) -> bool {
        self.of(id) == Some(&None)
    }

    /// Encodes the changes as the key's value.
    pub fn write(&self) -> Bytes {
        Bytes::from(serde_json::to_vec(self).expect("numbers and text can be written"))
    }

    /// Applies the changes to the founders' addresses, and returns the addresses by ID. A removed node's is empty.
    pub fn applied_to(&self, founders: &[String]) -> Vec<String> {
        let mut addresses = founders.to_vec();
        for (id, address) in &self.nodes {
            if *id >= addresses.len() {
                addresses.resize(id + 1, String::new());
            }
            addresses[*id] = address.clone().unwrap_or_default();
        }
        addresses
    }

    /// Returns the change to a node, if there is one.
    pub fn of(&self, id: usize) -> Option<&Option<String>> {
        self.nodes.get(&id)
    }

    /// Applies a change to the members with these addresses, and returns the affected node's ID.
    pub fn make(&mut self, change: &Change, addresses: &[String]) -> Result<usize, Refused> {
        let there = |id: usize| match addresses.get(id) {
            Some(address) if !address.is_empty() => Ok(id),
            Some(_) => Err(Refused(format!("node {id} has already been removed"))),
            None => Err(Refused(format!("node {id} does not exist"))),
        };
        let free = |wanted: &String| match addresses.iter().position(|address| address == wanted) {
            Some(id) => Err(Refused(format!("node {id} already has the address {wanted}"))),
            None => Ok(()),
        };
        let (id, address) = match change {
            Change::Add(address) => {
                free(address)?;
                if addresses.len() >= ProcessSet::LIMIT {
                    let limit = ProcessSet::LIMIT;
                    return Err(Refused(format!(
                        "all {limit} node IDs are used (removed nodes count); restore a backup into a new cluster"
                    )));
                }
                (addresses.len(), Some(address.clone()))
            }
            Change::Move { node: id, address, .. } if addresses.get(*id) == Some(address) => {
                (there(*id)?, Some(address.clone()))
            }
            Change::Move { node: id, address, .. } => {
                free(address)?;
                (there(*id)?, Some(address.clone()))
            }
            Change::Remove { node: id, .. } if addresses.iter().filter(|address| !address.is_empty()).count() == 1 => {
                return Err(Refused(format!("node {} is the last member and cannot be removed", there(*id)?)));
            }
            Change::Remove { node: id, .. } => (there(*id)?, None),
        };
        self.nodes.insert(id, address);
        Ok(id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_come_move_and_go_and_no_id_comes_again() {
        let founders = ["a:1".to_string()];
        let mut changes = Changes::default();
        let mut make = |change| {
            let addresses = changes.applied_to(&founders);
            let made = changes.make(&change, &addresses).map_err(|refused| refused.0);
            (made, changes.applied_to(&founders).join(" "))
        };
        let remove = |node| Change::Remove { node, force: false };
        let relocate = |node, address: &str| Change::Move { node, address: address.to_string(), force: false };
        let add = |address: &str| Change::Add(address.to_string());
        assert_eq!(make(remove(0)).0, Err("node 0 is the last member and cannot be removed".to_string()));
        assert_eq!(make(add("b:1")), (Ok(1), "a:1 b:1".to_string()));
        assert_eq!(make(add("a:1")).0, Err("node 0 already has the address a:1".to_string()));
        assert_eq!(make(remove(1)), (Ok(1), "a:1 ".to_string()));
        assert_eq!(make(remove(1)).0, Err("node 1 has already been removed".to_string()));
        assert_eq!(make(add("b:1")), (Ok(2), "a:1  b:1".to_string()));
        assert_eq!(make(relocate(0, "c:1")), (Ok(0), "c:1  b:1".to_string()));
        assert_eq!(make(relocate(3, "d:1")).0, Err("node 3 does not exist".to_string()));
        assert_eq!(Changes::read(&changes.write()), Some(changes));
    }
}

//! The membership changes since the cluster was bootstrapped. They are replicated with the data, so all nodes agree.
//!
//! They are stored under the empty key, which clients cannot access.

use super::Changes;
use synod::quorum::ProcessSet;
use synod::service::key_value::{Bytes, KeyValue};

/// The key under which the changes are kept.
pub const KEY: &str = "";

/// Returns the membership changes in the store, if there are any.
pub fn changes_in(store: &KeyValue) -> Option<Changes> {
    store.get(KEY).and_then(|held| Some(decode(&held.value)?.at(held.version)))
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

/// Decodes the key's value.
pub fn decode(value: &[u8]) -> Option<Changes> {
    serde_json::from_slice(value).ok()
}

/// Encodes the changes as the key's value.
pub fn encode(changes: &Changes) -> Bytes {
    Bytes::from(serde_json::to_vec(changes).expect("numbers and text can be written"))
}

impl Change {
    /// Adds this change to `changes`, under which the members have these addresses. Returns the affected node's ID.
    pub fn add_to(&self, changes: &mut Changes, addresses: &[String]) -> Result<usize, String> {
        let there = |id: usize| match addresses.get(id) {
            Some(address) if !address.is_empty() => Ok(id),
            Some(_) => Err(format!("node {id} has already been removed")),
            None => Err(format!("node {id} does not exist")),
        };
        let free = |wanted: &String| match addresses.iter().position(|address| address == wanted) {
            Some(id) => Err(format!("node {id} already has the address {wanted}")),
            None => Ok(()),
        };
        let (id, address) = match self {
            Change::Add(address) => {
                free(address)?;
                if addresses.len() >= ProcessSet::LIMIT {
                    let limit = ProcessSet::LIMIT;
                    return Err(format!(
                        "all {limit} node IDs are used (removed nodes count); restore a backup into a new cluster"
                    ));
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
                return Err(format!("node {} is the last member and cannot be removed", there(*id)?));
            }
            Change::Remove { node: id, .. } => (there(*id)?, None),
        };
        changes.set(id, address);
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
        let mut make = |change: Change| {
            let addresses = changes.applied_to(&founders);
            let made = change.add_to(&mut changes, &addresses);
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
        assert_eq!(decode(&encode(&changes)), Some(changes));
    }
}

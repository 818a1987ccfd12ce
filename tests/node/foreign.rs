//! Store ownership: a node starts with its own store, and never modifies another node's.

use super::kept::Kept;
use super::puppet::Puppet;
use super::soon;
use super::wire::Wire;
use std::path::Path;
use synod::runtime::node::Error;
use synod::runtime::store::{Disk, Owner};
use synod::runtime::{Config, Node, Store};
use synod::stateright::actor::Id;

fn owner(cluster: &str, node: usize) -> Owner {
    Owner { cluster: cluster.to_string(), node: Id::from(node), algorithm: "puppet".to_string() }
}

/// Starts a node with a store created for `owner`, and returns its incarnation.
async fn start(config: Config, owner: &Owner, directory: &Path) -> Result<u64, Error> {
    let store: Disk<u64> = Disk::create(directory.join("store"), owner).unwrap();
    let node = Node::builder(Puppet::default()).config(config).transport(Wire::new()).store(store).start().await?;
    let incarnation = node.status().incarnation;
    soon(node.shutdown()).await.unwrap();
    Ok(incarnation)
}

fn config(cluster: Option<&str>) -> Config {
    let mut config = Config::new(1, ["a:1", "b:1", "c:1"]);
    if let Some(cluster) = cluster {
        config.cluster = cluster.to_string();
    }
    config
}

#[tokio::test]
async fn another_nodes_store_is_refused_before_its_incarnation_advances() {
    let others = [(owner("dairy", 2), Some("dairy")), (owner("bakery", 1), Some("dairy")), (owner("synod", 0), None)];
    for (owner, cluster) in others {
        let directory = tempfile::tempdir().unwrap();
        let error = start(config(cluster), &owner, directory.path()).await.unwrap_err();
        let own = cluster.unwrap_or("synod");
        let said = format!(
            "the storage belongs to {owner}, but this is node 1 of cluster {own:?}; use this node's own storage"
        );
        assert_eq!(error.to_string(), said);
        let mut store: Disk<u64> = Disk::open(directory.path().join("store"), &owner).unwrap();
        assert_eq!(store.start().unwrap(), (1, None));
    }
}

/// A program may name its cluster only where it creates the store.
#[tokio::test]
async fn a_nodes_own_store_is_accepted() {
    for (owner, cluster) in [(owner("dairy", 1), Some("dairy")), (owner("dairy", 1), None), (owner("synod", 1), None)] {
        let directory = tempfile::tempdir().unwrap();
        assert_eq!(start(config(cluster), &owner, directory.path()).await.unwrap(), 1);
    }
    // This store has no owner.
    assert_eq!(Store::<u64>::owner(&Kept::new().store()), None);
}

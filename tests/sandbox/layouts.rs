//! The nodes of a group compare their layouts, with their directories and with one another.

use std::time::Duration;
use synod::link::{self, perfect::PerfectLinks};
use synod::replication::group::{Group, Indication, Layout};
use synod::runtime::node::Error;
use synod::runtime::{Config, Handle, Node, replica::Sandbox, store::disk::Changes};
use tokio::time::timeout;

type Member = Handle<link::Send<u8>, Indication<link::Send<u8>, link::Deliver<u8>>>;

async fn open(sandbox: &Sandbox, id: usize, layout: &Layout) -> Result<Member, Error> {
    let config = Config::new(id, (0..3).map(|id| sandbox.address(id)));
    let node = Node::builder(Group::raft(PerfectLinks::new(), layout, id.into())).config(config);
    sandbox.run(id, node.open_as::<Changes>(sandbox.directory(id), "links")).await
}

/// Returns whether the node takes a step within a minute of simulated time.
async fn serves(node: &Member) -> bool {
    let request = node.request(link::Send { to: 0.into(), message: 7 });
    matches!(timeout(Duration::from_secs(60), request).await, Ok(Ok(())))
}

/// Layouts of three nodes that differ from one group of three voters.
fn others() -> [Layout; 3] {
    [Layout::new().group(2).single(), Layout::new().group_with_learners(2, 1), Layout::new().singles(3)]
}

#[tokio::test(start_paused = true)]
async fn a_cluster_is_founded_only_once_its_layouts_agree() {
    let layout = Layout::new().group(3);
    for other in others() {
        let sandbox = Sandbox::new(3);
        let nodes = [open(&sandbox, 0, &layout).await.unwrap(), open(&sandbox, 1, &layout).await.unwrap()];
        let odd = open(&sandbox, 2, &other).await.unwrap();
        assert!(!serves(&odd).await && !serves(&nodes[0]).await);
        odd.shutdown().await.unwrap();
        let corrected = open(&sandbox, 2, &layout).await.unwrap();
        assert!(serves(&corrected).await && serves(&nodes[0]).await);
    }
}

#[tokio::test(start_paused = true)]
async fn a_directory_refuses_other_nodes_for_a_process_but_accepts_a_further_process() {
    let sandbox = Sandbox::new(3);
    let layout = Layout::new().group(3);
    let mut nodes = Vec::new();
    for id in 0..3 {
        nodes.push(open(&sandbox, id, &layout).await.unwrap());
    }
    assert!(serves(&nodes[0]).await);
    nodes[0].shutdown().await.unwrap();
    for other in others() {
        let error = open(&sandbox, 0, &other).await.err().unwrap();
        assert!(matches!(error, Error::Config(_)) && error.to_string().contains("layout of process 0"), "{error}");
    }
    assert!(serves(&open(&sandbox, 0, &layout.single()).await.unwrap()).await);
}

//! Three nodes reach consensus with Paxos, over TCP.

use synod::consensus::{Decide, Propose, paxos::Paxos};
use synod::quorum::Majority;
use synod::runtime::{Node, transport::tcp::Tcp};

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut ports = Vec::new();
    for _ in 0..3 {
        ports.push(Tcp::bind("127.0.0.1:0").await?); // any free port
    }
    let addresses: Vec<String> = ports.iter().map(|port| port.address().to_string()).collect();
    let directory = tempfile::tempdir()?; // in production, use a permanent directory
    let mut nodes = Vec::new();
    for (id, port) in ports.into_iter().enumerate() {
        let node = Node::builder(Paxos::new(Majority::new(3))).id(id).addresses(&addresses);
        nodes.push(node.transport(port).open(directory.path().join(id.to_string()), "paxos").await?);
    }
    let Decide(value) = nodes[0].call(Propose("tea".to_string()), |_, _| true).await?;
    println!("decided: {value}");
    for node in nodes {
        node.shutdown().await?;
    }
    Ok(())
}

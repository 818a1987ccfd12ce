//! Leader election with failure detectors: three nodes agree on a leader, and elect another when it stops.

use std::time::Duration;
use synod::detector::eventually_perfect::EventuallyPerfect;
use synod::election::{Leads, monarch::Monarch};
use synod::runtime::{Node, store::Memory, transport::tcp::Tcp};
use synod::stack::Stack;
use synod::stateright::actor::Id;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let mut ports = Vec::new();
    for _ in 0..3 {
        ports.push(Tcp::bind("127.0.0.1:0").await?);
    }
    let addresses: Vec<String> = ports.iter().map(|port| port.address().to_string()).collect();
    let mut nodes = Vec::new();
    for (id, port) in ports.into_iter().enumerate() {
        // A node is suspected after 50 ms of silence. False suspicions raise the timeout, up to one second.
        let detector = EventuallyPerfect::new(3, Duration::from_millis(50), Duration::from_secs(1));
        let node = Node::builder(Stack::new(Monarch::new(3), detector)).id(id).addresses(&addresses);
        nodes.push(node.transport(port).store(Memory::new()).start().await?);
    }
    for leader in [2, 1] {
        for node in &nodes {
            let mut told = node.indications();
            // A suspicion may be false and later withdrawn, so wait for the expected leader.
            while told.next().await.ok_or("a node has ended")? != Leads(Id::from(leader)) {}
        }
        println!("{leader} leads");
        nodes.remove(leader).shutdown().await?;
    }
    Ok(())
}

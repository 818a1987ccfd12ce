use arbiter::Arbiter;
use synod::consensus::{Decide, Propose};
use synod::runtime::Node;
use synod::runtime::transport::tcp::Tcp;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let value: u8 = std::env::args().nth(1).ok_or("usage: cluster VALUE")?.parse()?;
    let mut ports = Vec::new();
    for _ in 0..3 {
        ports.push(Tcp::bind("127.0.0.1:0").await?); // any free port
    }
    let addresses: Vec<String> = ports.iter().map(|port| port.address().to_string()).collect();

    let mut nodes = Vec::new();
    for (id, port) in ports.into_iter().enumerate() {
        let node = Node::builder(Arbiter).id(id).addresses(&addresses).transport(port);
        let node = node.recorded_as("arbiter").record_in("data/records");
        nodes.push(node.open(format!("data/node-{id}"), "arbiter").await?);
    }

    let Decide(decision) = nodes[1].call(Propose(value), |_, _| true).await?;
    println!("proposed {value}, decided {decision}");
    for node in nodes {
        node.shutdown().await?;
    }
    Ok(())
}

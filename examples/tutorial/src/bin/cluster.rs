use arbiter::Arbiter;
use std::path::Path;
use synod::consensus::{Decide, Propose};
use synod::runtime::Node;
use synod::runtime::store::{self, Disk, Owner};
use synod::runtime::transport::tcp::Tcp;
use synod::stateright::actor::Id;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let value: u8 = std::env::args().nth(1).ok_or("usage: cluster VALUE")?.parse()?;
    let mut ports = Vec::new();
    for _ in 0..3 {
        ports.push(Tcp::bind("127.0.0.1:0").await?); // any free port
    }
    let addresses: Vec<String> = ports.iter().map(|port| port.address().to_string()).collect();

    let is_new = !Path::new("data").exists();
    let mut nodes = Vec::new();
    for (id, port) in ports.into_iter().enumerate() {
        let directory = format!("data/node-{id}");
        let owner = Owner { cluster: "tutorial".into(), node: Id::from(id), algorithm: "arbiter".into() };
        if is_new {
            Disk::<u8>::create(&directory, &owner)?;
        }
        let node = Node::builder(Arbiter).id(id).addresses(&addresses).transport(port);
        let node = node.store(store::open(&directory, &owner)?).recorded_as("arbiter").record_in("data/records");
        nodes.push(node.start().await?);
    }

    let Decide(decision) = nodes[1].call(Propose(value), |_, _| true).await?;
    println!("proposed {value}, decided {decision}");
    for node in nodes {
        node.shutdown().await?;
    }
    Ok(())
}

//! Authenticated links on nodes.

use super::soon;
use synod::link::authenticated::AuthenticatedLinks;
use synod::link::deduplication::Deduplication;
use synod::link::hmac::SharedKeys;
use synod::link::stubborn::StubbornLinks;
use synod::link::{Deliver, Send};
use synod::runtime::Node;
use synod::runtime::store::Memory;
use synod::runtime::transport::memory::Hub;
use synod::stack::Stack;
use synod::stateright::actor::Id;

/// The third node's keys are derived from a different secret.
#[tokio::test]
async fn messages_from_a_node_with_other_keys_are_dropped() {
    let hub = Hub::default();
    let mut nodes = Vec::new();
    for (id, secret) in [[7; 32], [7; 32], [8; 32]].iter().enumerate() {
        let keys = SharedKeys::deal(secret, Id::from(id), 3);
        let process = Stack::new(Deduplication::new(), Stack::new(AuthenticatedLinks::new(keys), StubbornLinks::new()));
        let node = Node::builder(process).id(id).processes(3).transport(hub.transport()).store(Memory::new());
        nodes.push(node.start().await.unwrap());
    }
    let send = |message: &str| Send { to: Id::from(1), message: message.to_string() };
    nodes[2].request(send("it is me")).await.unwrap();
    let mut heard = nodes[1].indications();
    for message in ["hello", "hello", "good-bye"] {
        nodes[0].request(send(message)).await.unwrap();
        let delivered = Deliver { from: Id::from(0), message: message.to_string() };
        assert_eq!(soon(heard.next()).await, Some(delivered));
    }
}

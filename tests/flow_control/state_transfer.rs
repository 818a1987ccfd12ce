//! A new member of a view receives a large state over TCP, with default settings.

use super::{Blob, Blobs};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;
use synod::consensus::raft::StateMachine;
use synod::link::perfect::PerfectLinks;
use synod::replication::chain::Link;
use synod::replication::primary_backup::{InViews, Primary, Scheme};
use synod::replication::view::{Indication, Request, View};
use synod::runtime::{Node, store::Memory, transport::tcp::Tcp};
use synod::stack::Stack;

const CHUNK: usize = 1 << 16;

/// The command `n` appends `n` numbered chunks. The output is a digest of all chunks.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Chunks(Blobs);

impl StateMachine for Chunks {
    type Command = usize;
    type Output = u64;
    type Part = Blob;

    fn apply(&mut self, count: &usize) -> u64 {
        self.0.0.extend((0..*count).map(|number| format!("{number:08}").repeat(CHUNK / 8).into()));
        let mut hasher = DefaultHasher::new();
        self.0.0.iter().for_each(|chunk| (chunk.len(), &chunk[..8], &chunk[CHUNK - 8..]).hash(&mut hasher));
        hasher.finish()
    }

    fn snapshot(&self) -> Vec<Blob> {
        self.0.snapshot()
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Blob>) {
        self.0.restore(parts);
    }
}

async fn transfers<S: Scheme<Chunks>>(bytes: usize) {
    let ports = [Tcp::bind("127.0.0.1:0").await.unwrap(), Tcp::bind("127.0.0.1:0").await.unwrap()];
    let addresses = ports.each_ref().map(|port| port.address().to_string());
    let mut nodes = Vec::new();
    for (id, port) in ports.into_iter().enumerate() {
        let layer = InViews::<Chunks, S>::new(2, View::new(0, [0]), Chunks::default()).unwrap();
        let node = Node::builder(Stack::new(layer, PerfectLinks::new().in_order())).id(id).addresses(&addresses);
        nodes.push(node.transport(port).store(Memory::new()).start().await.unwrap());
    }
    let call = async |id: usize, request| {
        nodes[id].request(request).await.unwrap();
        let mut indications = nodes[id].indications();
        tokio::time::timeout(Duration::from_secs(600), indications.next()).await.expect("the transfer has stalled")
    };
    let digest = call(0, Request::Apply { number: 1, command: bytes / CHUNK }).await;
    assert!(matches!(digest, Some(Indication::Answered(1, _))));
    assert_eq!(call(1, Request::View(View::new(1, [0, 1]))).await, Some(Indication::Joined(1)));
    assert_eq!(call(1, Request::View(View::new(2, [1]))).await, Some(Indication::Joined(2)));
    assert_eq!(call(1, Request::Apply { number: 1, command: 0 }).await, digest);
    let sent = nodes[0].status().traffic.peers[&1].sent.bytes as usize;
    assert!(sent <= bytes / 5 * 6, "{sent} bytes were sent for {bytes}");
}

#[tokio::test]
async fn a_new_member_receives_a_state_larger_than_the_queues_of_the_transport() {
    transfers::<Primary<Chunks>>(64 << 20).await;
    transfers::<Link>(64 << 20).await;
}

#[tokio::test]
#[ignore = "takes gigabytes of memory"]
async fn a_new_member_receives_a_gigabyte() {
    transfers::<Primary<Chunks>>(1 << 30).await;
    transfers::<Link>(1 << 30).await;
}

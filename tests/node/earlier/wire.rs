//! A node built from commit 2b2d7bf is refused, whichever side dials.
//!
//! The bytes were captured by a socket acting as the peer of `synod serve`, with `cluster = "kitchen"` and `engine =
//! "abd"`, while a client wrote the key "greeting".

use crate::node::soon;
use synod::event::Module;
use synod::runtime::transport::counters::Refusal;
use synod::runtime::transport::tcp::Tcp;
use synod::runtime::transport::{Counters, Identity, Inbound, Outbox, Transport};
use synod::service::key_value::Replica;
use synod::stateright::actor::Id;
use synod_test_support::wait::until_some;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};

type Wire = <Replica as Module>::Wire;

/// The handshake that node 0 sends to node 1, both in their first incarnation.
const HELLO: &[u8] = b"SYNOD\n\0\x02\0\x0b\x07kitchen\0\x01\x01";

/// The reply of node 1.
const WELCOME: &[u8] = b"SYNOD\n\0\x02\0\x0b\0\x07kitchen\x01\x01";

/// The first message of node 0.
const ASK: &[u8] = b"\0\0\0\x11\0\x08greeting\0\x81\x80\x80\x80\x10\x01";

/// Starts the current transport as node `id`, with its peer at `peer`.
async fn node(id: usize, tcp: Tcp, peer: String) -> (impl Outbox<Wire>, mpsc::Receiver<Inbound<Wire>>) {
    let addresses = [(Id::from(id), tcp.address().to_string()), (Id::from(1 - id), peer)].into();
    let (inbox, letters) = mpsc::channel(10);
    let identity = Identity { cluster: "kitchen".to_string(), node: Id::from(id), incarnation: 1 };
    (tcp.start(identity, watch::Sender::new(addresses).subscribe(), inbox).await.unwrap(), letters)
}

async fn wait_for_refusal(counters: &Counters) {
    until_some(|| counters.snapshot().refused.get(&Refusal::Version).copied().filter(|count| *count > 0)).await;
    assert!(Refusal::Version.to_string().contains("stop all nodes before you upgrade them"));
}

#[tokio::test]
async fn its_welcome_is_refused() {
    let port = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let tcp = Tcp::bind("127.0.0.1:0").await.unwrap();
    let counters = Transport::<Wire>::counters(&tcp);
    let _node = node(0, tcp, port.local_addr().unwrap().to_string()).await;
    let (mut connection, _) = soon(port.accept()).await.unwrap();
    let mut hello = vec![0; HELLO.len()];
    soon(connection.read_exact(&mut hello)).await.unwrap();
    assert_eq!(hello, HELLO);
    connection.write_all(WELCOME).await.unwrap();
    wait_for_refusal(&counters).await;
}

#[tokio::test]
async fn its_first_message_is_refused() {
    let tcp = Tcp::bind("127.0.0.1:0").await.unwrap();
    let counters = Transport::<Wire>::counters(&tcp);
    let mut connection = TcpStream::connect(tcp.address()).await.unwrap();
    let silent = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (_outbox, mut letters) = node(1, tcp, silent.local_addr().unwrap().to_string()).await;
    connection.write_all(&[HELLO, ASK].concat()).await.unwrap();
    wait_for_refusal(&counters).await;
    assert!(letters.try_recv().is_err());
}

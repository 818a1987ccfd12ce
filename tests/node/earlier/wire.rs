//! Wire compatibility with nodes built from commit 2b2d7bf, in both directions.
//!
//! The bytes were captured by a socket acting as the peer of `synod serve`, with `cluster = "kitchen"` and `engine =
//! "abd"`, while a client wrote the key "greeting".

use crate::node::soon;
use synod::event::Module;
use synod::runtime::transport::tcp::Tcp;
use synod::runtime::transport::tcp::frame::{self, HEADER, SIGN_OF_LIFE};
use synod::runtime::transport::{Identity, Inbound, Outbox, Transport};
use synod::service::key_value::Replica;
use synod::stateright::actor::Id;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};

type Wire = <Replica as Module>::Wire;

/// The handshake that node 0 sends to node 1, both in their first incarnation.
const HELLO: &[u8] = b"SYNOD\n\0\x02\0\x0b\x07kitchen\0\x01\x01";

/// The reply of node 1.
const WELCOME: &[u8] = b"SYNOD\n\0\x02\0\x0b\0\x07kitchen\x01\x01";

/// The current reply of node 1, which encodes the length of the name in two bytes.
const PADDED_WELCOME: &[u8] = b"SYNOD\n\0\x02\0\x0c\0\x87\0kitchen\x01\x01";

/// The first message of node 0.
const ASK: &[u8] = b"\0\0\0\x11\0\x08greeting\0\x81\x80\x80\x80\x10\x01";

/// [`ASK`], decoded.
fn ask() -> Wire {
    let written = r#"{"key":"greeting","what":{"Ask":{"query":{"incarnation":4294967297,"number":1}}}}"#;
    serde_json::from_str(written).unwrap()
}

/// Starts the current transport as node `id`, with its peer at `peer`.
async fn node(id: usize, tcp: Tcp, peer: String) -> (impl Outbox<Wire>, mpsc::Receiver<Inbound<Wire>>) {
    let addresses = [(Id::from(id), tcp.address().to_string()), (Id::from(1 - id), peer)].into();
    let (inbox, letters) = mpsc::channel(10);
    let identity = Identity { cluster: "kitchen".to_string(), node: Id::from(id), incarnation: 1 };
    (tcp.start(identity, watch::Sender::new(addresses).subscribe(), inbox).await.unwrap(), letters)
}

async fn hears(connection: &mut TcpStream, expected: &[u8]) {
    let mut heard = vec![0; expected.len()];
    soon(connection.read_exact(&mut heard)).await.unwrap();
    assert_eq!(heard, expected);
}

#[tokio::test]
async fn a_node_sends_the_same_bytes_as_the_old_release() {
    let port = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let tcp = Tcp::bind("127.0.0.1:0").await.unwrap();
    let (mut outbox, _letters) = node(0, tcp, port.local_addr().unwrap().to_string()).await;
    let (mut connection, _) = soon(port.accept()).await.unwrap();
    hears(&mut connection, HELLO).await;
    connection.write_all(WELCOME).await.unwrap();
    outbox.send(Id::from(1), 0, ask());
    outbox.flush();
    let (header, rest) = ASK.split_at(HEADER);
    let mut heard = SIGN_OF_LIFE;
    while heard == SIGN_OF_LIFE {
        soon(connection.read_exact(&mut heard)).await.unwrap();
    }
    assert_eq!(heard, header);
    hears(&mut connection, rest).await;
}

#[tokio::test]
async fn a_node_accepts_the_bytes_of_the_old_release() {
    let tcp = Tcp::bind("127.0.0.1:0").await.unwrap();
    let (address, silent) = (tcp.address(), TcpListener::bind("127.0.0.1:0").await.unwrap());
    let (_outbox, mut letters) = node(1, tcp, silent.local_addr().unwrap().to_string()).await;
    let mut connection = TcpStream::connect(address).await.unwrap();
    connection.write_all(HELLO).await.unwrap();
    hears(&mut connection, PADDED_WELCOME).await;
    // Decodes a reply as that commit does: kind, cluster, node, incarnation, and no trailing bytes.
    let read = |answer: &'static [u8]| frame::decode::<(String, u64, u64)>(&answer[10..]).unwrap();
    assert_eq!(read(PADDED_WELCOME), read(WELCOME));
    connection.write_all(ASK).await.unwrap();
    let letter = soon(letters.recv()).await.unwrap();
    assert_eq!(letter, Inbound { from: Id::from(0), incarnation: 1, number: 0, message: ask() });
}

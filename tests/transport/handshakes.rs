//! The bytes of each kind of handshake, which every release must send and accept. `replica/earlier/wire.rs` has those
//! that need a host: introductions and joins.

use super::common::*;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use synod::runtime::store::{History, Moment};
use synod::runtime::transport::tcp::{Fingerprints, PeerRegistry, StoreNumber, Tcp};
use synod::runtime::transport::{Identity, Transport};
use synod::stateright::actor::Id;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};

const NAME: &[u8] = b"\x05dairy";
const NAME_AND_ORIGIN: &[u8] = b"\x16dairy\x000000000000c0ffee";

// Each number has a storage ID above its low 32 bits. Node 0 has storage 10, and node 1 has storage 11.
const INCARNATION_3_OF_STORAGE_10: &[u8] = b"\x83\x80\x80\x80\xa0\x01";
const INCARNATION_3_OF_STORAGE_11: &[u8] = b"\x83\x80\x80\x80\xb0\x01";
const QUERY_OF_STORAGE_10: &[u8] = b"\x80\x80\x80\x80\xa0\x01";
const QUERY_OF_STORAGE_12: &[u8] = b"\x80\x80\x80\x80\xc0\x01";
const NODE_1_WITH_STORAGE_11: &[u8] = b"\x81\x80\x80\x80\xb0\x01";
const NODE_1_WITH_STORAGE_12: &[u8] = b"\x81\x80\x80\x80\xc0\x01";
const NO_NODE: &[u8] = b"\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01";

const CONNECTED: &[u8] = b"\x02";
const REFUSED_CLUSTER: &[u8] = b"\x01\x02";
const REFUSED_NODE: &[u8] = b"\x01\x03";
const REFUSED_STORE: &[u8] = b"\x01\x0d";

const VIEW: &[u8] = b"\0\0\0\x04view";

fn store(node: usize) -> StoreNumber {
    StoreNumber::new(node as u32 + 10).unwrap()
}

/// A registry that knows the storage of every node, and keeps the views that it hears.
#[derive(Debug, Default)]
struct Registry {
    views: Mutex<Vec<(Id, Vec<u8>)>>,
}

impl PeerRegistry for Registry {
    fn store_of(&self, peer: Id) -> Option<StoreNumber> {
        Some(store(peer.into()))
    }

    fn meet(&self, peer: Id, theirs: StoreNumber) -> bool {
        theirs == store(peer.into())
    }

    fn last_seen(&self, _: Id) -> Option<Moment> {
        None
    }

    fn see(&self, _: Id, _: Moment) {}

    fn refused_by(&self, _: Id) {}

    fn membership(&self) -> Option<Vec<u8>> {
        Some(b"view".into())
    }

    fn merge_membership(&self, from: Id, view: &[u8]) {
        self.views.lock().unwrap().push((from, view.into()));
    }
}

/// One of two nodes, in its third incarnation, and the port of the other.
struct Setup {
    node: Node,
    address: std::net::SocketAddr,
    registry: Arc<Registry>,
    peer: TcpListener,
}

impl Setup {
    async fn new(id: usize, origin: Option<u64>) -> Self {
        let registry = Arc::new(Registry::default());
        let tcp = port(quick()).await.with_store(store(id), History::default(), registry.clone());
        let address = tcp.address();
        let peer = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let mut all = [peer.local_addr().unwrap(); 2];
        all[id] = address;
        let node = Node::start(tcp.with_fingerprints(Fingerprints::new(origin)), id, 3, addresses(all)).await;
        Setup { node, address, registry, peer }
    }

    /// Dials the node, and returns the connection and the reply to this payload.
    async fn dial(&self, hello: &[&[u8]]) -> (TcpStream, Vec<u8>) {
        let mut stream = TcpStream::connect(self.address).await.unwrap();
        send(&mut stream, hello).await;
        let reply = receive(&mut stream).await;
        (stream, reply)
    }

    /// Returns the node's first connection that begins with this payload. Any other must begin with `otherwise`.
    async fn accept(&self, hello: &[&[u8]], otherwise: &[&[u8]]) -> TcpStream {
        loop {
            let (mut stream, _) = soon(self.peer.accept()).await.unwrap();
            let received = receive(&mut stream).await;
            if received == hello.concat() {
                return stream;
            }
            assert_eq!(received, otherwise.concat());
        }
    }
}

async fn send(stream: &mut TcpStream, payload: &[&[u8]]) {
    let payload = payload.concat();
    let length = (payload.len() as u16).to_be_bytes();
    stream.write_all(&[b"SYNOD\n\0\x02", &length[..], &payload].concat()).await.unwrap();
}

async fn receive(stream: &mut TcpStream) -> Vec<u8> {
    expect(stream, b"SYNOD\n\0\x02").await;
    let mut payload = vec![0; stream.read_u16().await.unwrap().into()];
    stream.read_exact(&mut payload).await.unwrap();
    payload
}

async fn expect(stream: &mut TcpStream, expected: &[u8]) {
    let mut received = vec![0; expected.len()];
    soon(stream.read_exact(&mut received)).await.unwrap();
    assert_eq!(received, expected);
}

#[tokio::test]
async fn a_node_dials_with_both_storage_ids_and_its_origin_and_gossips_with_incarnation_0() {
    for (origin, name) in [(None, NAME), (Some(0xc0ffee), NAME_AND_ORIGIN)] {
        let setup = Setup::new(0, origin).await;
        let peer = [name, b"\0", NODE_1_WITH_STORAGE_11, INCARNATION_3_OF_STORAGE_10];
        let query = [name, b"\0", NODE_1_WITH_STORAGE_11, QUERY_OF_STORAGE_10];
        setup.accept(&peer, &query).await;

        let mut stream = setup.accept(&query, &peer).await;
        send(&mut stream, &[CONNECTED]).await;
        expect(&mut stream, VIEW).await;
    }
}

#[tokio::test]
async fn a_query_without_gossip_names_only_its_own_storage() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let settings = quick();
    let ask =
        Tcp::knows_another(&settings, (CLUSTER, 0.into()), store(0), (1.into(), &address), Duration::from_secs(60));
    let answer = async {
        let (mut stream, _) = listener.accept().await.unwrap();
        assert_eq!(receive(&mut stream).await, [NAME, b"\0\x01", QUERY_OF_STORAGE_10].concat());
        send(&mut stream, &[REFUSED_STORE]).await;
    };
    assert!(tokio::join!(ask, answer).0.unwrap());
}

#[tokio::test]
async fn each_kind_of_opening_gets_its_reply() {
    let welcome = [b"\0\x85\0dairy\x01", INCARNATION_3_OF_STORAGE_11].concat();
    let cases: [(&str, [&[u8]; 4], &[u8]); 12] = [
        ("a peer", [NAME_AND_ORIGIN, b"\0", NODE_1_WITH_STORAGE_11, INCARNATION_3_OF_STORAGE_10], &welcome),
        ("a peer without storage", [NAME_AND_ORIGIN, b"\0", b"\x01", b"\x03"], &welcome),
        ("an offer to a node without a host", [b"\x96\0", &NAME_AND_ORIGIN[1..], b"\0\x01", b"\x03"], &welcome),
        ("no origin", [NAME, b"\0", b"\x01", b"\x03"], REFUSED_CLUSTER),
        ("a longer name", [b"\x06dairy2", b"\0", b"\x01", b"\x03"], REFUSED_CLUSTER),
        ("a malformed origin", [b"\x0cdairy\0c0ffee", b"\0", b"\x01", b"\x03"], REFUSED_CLUSTER),
        ("another node", [NAME_AND_ORIGIN, b"\0", b"\x02", INCARNATION_3_OF_STORAGE_10], b"\x03\x01"),
        ("another node, from a node without a storage ID", [NAME_AND_ORIGIN, b"\0", b"\x02", b"\x03"], REFUSED_NODE),
        ("other storage", [NAME_AND_ORIGIN, b"\0", NODE_1_WITH_STORAGE_12, INCARNATION_3_OF_STORAGE_10], REFUSED_NODE),
        ("a query, which needs no origin", [NAME, b"\0", b"\x01", QUERY_OF_STORAGE_10], CONNECTED),
        ("a query of replaced storage", [NAME, b"\0", b"\x01", QUERY_OF_STORAGE_12], REFUSED_STORE),
        ("a join to a node without a host", [NAME, NO_NODE, NO_NODE, b"\0"], REFUSED_NODE),
    ];
    for (case, hello, reply) in cases {
        let setup = Setup::new(1, Some(0xc0ffee)).await;
        assert_eq!(setup.dial(&hello).await.1, reply, "{case}");
    }
}

#[tokio::test]
async fn a_query_may_go_on_to_gossip() {
    let setup = Setup::new(1, None).await;
    // Node 2 is not a peer.
    let (mut stream, reply) = setup.dial(&[NAME, b"\x02", NODE_1_WITH_STORAGE_11, QUERY_OF_STORAGE_12]).await;
    assert_eq!(reply, CONNECTED);
    stream.write_all(b"\0\0\0\x03new").await.unwrap();
    expect(&mut stream, VIEW).await;
    assert_eq!(*setup.registry.views.lock().unwrap(), [(Id::from(2), b"new".to_vec())]);
    assert!(!setup.node.with(2).connected);
}

#[tokio::test]
async fn a_dialing_node_begins_with_a_control_frame() {
    let peer = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let tcp = port(quick()).await;
    let all = addresses([tcp.address(), peer.local_addr().unwrap()]);
    let _node = Node::start(tcp, 0, 3, all).await;
    let (mut stream, _) = soon(peer.accept()).await.unwrap();
    assert_eq!(receive(&mut stream).await, [NAME, b"\0\x01\x03"].concat());
    send(&mut stream, &[b"\0\x85\0dairy\x01\x01"]).await;
    expect(&mut stream, FIRST_FRAME).await;
}

#[tokio::test]
async fn the_redundant_byte_follows_a_length_of_two_bytes() {
    let name = "n".repeat(130);
    let tcp = port(quick()).await;
    let address = tcp.address();
    let all = watch::Sender::new(addresses([vacant().await, address]));
    let (inbox, _messages) = mpsc::channel(1);
    let identity = Identity { cluster: name.clone(), node: 1.into(), incarnation: 3 };
    let _outbox = Transport::<String>::start(tcp, identity, all.subscribe(), inbox).await.unwrap();

    let mut stream = TcpStream::connect(address).await.unwrap();
    send(&mut stream, &[b"\x82\x01", name.as_bytes(), b"\0\x01\x01"]).await;
    assert_eq!(receive(&mut stream).await, [b"\0\x82\x81\0", name.as_bytes(), b"\x01\x03"].concat());
}

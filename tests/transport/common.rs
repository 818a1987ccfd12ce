//! Test nodes, and a raw connection that speaks the protocol byte by byte.

use std::collections::BTreeMap;
use std::time::Duration;
use synod::runtime::transport::counters::{PeerTraffic, Refusal};
use synod::runtime::transport::tcp::frame::{decode, encode};
use synod::runtime::transport::tcp::{Settings, Tcp};
use synod::runtime::transport::{Addresses, Counters, Identity, Inbound, Outbox, Traffic, Transport};
use synod::stateright::actor::Id;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::time::timeout;

pub use synod_test_support::wait::{soon, until};

pub const CLUSTER: &str = "dairy";

/// Returns settings with fast retries, and timeouts long enough for a loaded machine.
pub fn quick() -> Settings {
    Settings {
        keep_alive: Duration::from_millis(50),
        idle_timeout: Duration::from_secs(20),
        handshake_timeout: Duration::from_secs(20),
        write_timeout: Duration::from_secs(20),
        backoff: Duration::from_millis(5),
        backoff_limit: Duration::from_millis(50),
        ..Settings::default()
    }
}

/// A transport without an actor. The test decides what it sends.
pub struct Node {
    pub id: Id,
    pub addresses: watch::Sender<Addresses>,
    pub letters: mpsc::Receiver<Inbound<String>>,
    counters: std::sync::Arc<Counters>,
    pub outbox: Box<dyn Outbox<String>>,
    sent: u64,
}

impl Node {
    pub async fn start(transport: impl Transport<String>, id: usize, incarnation: u64, addresses: Addresses) -> Node {
        Self::with_inbox(transport, id, incarnation, addresses, 100_000).await
    }

    pub async fn with_inbox(
        transport: impl Transport<String>,
        id: usize,
        incarnation: u64,
        addresses: Addresses,
        room: usize,
    ) -> Node {
        let id = Id::from(id);
        let identity = Identity { cluster: CLUSTER.into(), node: id, incarnation };
        let counters = transport.counters();
        let addresses = watch::Sender::new(addresses);
        let (inbox, letters) = mpsc::channel(room);
        let outbox = transport.start(identity, addresses.subscribe(), inbox).await;
        let outbox = Box::new(outbox.expect("the transport starts"));
        Node { id, addresses, letters, counters, outbox, sent: 0 }
    }

    pub fn send(&mut self, to: usize, message: impl Into<String>) {
        self.outbox.send(Id::from(to), self.sent, message.into());
        self.sent += 1;
    }

    pub fn flush(&mut self) {
        self.outbox.flush();
    }

    pub fn send_now(&mut self, to: usize, message: impl Into<String>) {
        self.send(to, message);
        self.flush();
    }

    /// Sends a message to `other` until it arrives, and then the same message back.
    pub async fn exchange(&mut self, other: &mut Node, message: &str) {
        self.reach(other, message).await;
        other.reach(self, message).await;
    }

    /// Retransmits a message until it arrives, because links are fair-loss.
    pub async fn reach(&mut self, other: &mut Node, message: &str) -> Inbound<String> {
        let attempts = async {
            loop {
                self.send_now(usize::from(other.id), message);
                let arrives = async {
                    loop {
                        let letter = other.letters.recv().await.expect("the transport runs");
                        if letter.from == self.id && letter.message == message {
                            return letter;
                        }
                    }
                };
                if let Ok(letter) = timeout(Duration::from_millis(200), arrives).await {
                    return letter;
                }
            }
        };
        soon(attempts).await
    }

    pub async fn next(&mut self) -> Inbound<String> {
        soon(self.letters.recv()).await.expect("the transport runs")
    }

    pub fn traffic(&self) -> Traffic {
        self.counters.snapshot()
    }

    pub fn with(&self, peer: u64) -> PeerTraffic {
        self.traffic().peers.get(&peer).cloned().unwrap_or_default()
    }

    pub fn refused(&self, why: Refusal) -> u64 {
        self.traffic().refused.get(&why).copied().unwrap_or(0)
    }
}

/// Binds a free port on IPv4 loopback.
pub async fn port(settings: Settings) -> Tcp {
    Tcp::bind("127.0.0.1:0").await.expect("a port is free").with_settings(settings)
}

/// Assigns IDs to addresses, starting from zero.
pub fn addresses<S: ToString>(all: impl IntoIterator<Item = S>) -> Addresses {
    (0..).map(Id::from).zip(all.into_iter().map(|address| address.to_string())).collect::<BTreeMap<_, _>>()
}

/// Starts two nodes that know each other and an absent third, which the test can impersonate.
pub async fn pair(settings: Settings) -> (Node, Node, std::net::SocketAddr) {
    let (zero, one) = (port(settings.clone()).await, port(settings).await);
    let target = zero.address();
    let all = addresses([zero.address(), one.address(), vacant().await]);
    (Node::start(zero, 0, 1, all.clone()).await, Node::start(one, 1, 1, all).await, target)
}

/// Returns an address without a listener.
pub async fn vacant() -> std::net::SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port is free");
    listener.local_addr().expect("it has an address")
}

/// The control frame with which a dialing node begins.
pub const FIRST_FRAME: &[u8] = b"\0\0\0\x0b\x80\0\x02\0\0\0\0\0\0\0\0";

/// Returns whether this is the content of a frame with a message, and not a keep-alive or a control frame.
pub fn is_message(frame: &[u8]) -> bool {
    !frame.is_empty() && !frame.starts_with(&[0x80, 0])
}

/// A raw connection on which the test writes every byte.
pub struct Hand(pub TcpStream);

impl Hand {
    pub async fn dial(target: std::net::SocketAddr) -> Hand {
        Hand(TcpStream::connect(target).await.expect("the node listens"))
    }

    /// Sends the handshake as node `from`. Returns the first byte of the reply (0 welcome, 1 refused, 2 already
    /// connected) and the second, or 0 if there is none.
    pub async fn hello(&mut self, from: u8, to: u8, incarnation: u8) -> (u8, u8) {
        self.0.write_all(&hello(CLUSTER, from, to, incarnation)).await.expect("the node reads");
        let answer = self.answer().await;
        if answer.0 == 0 {
            self.0.write_all(FIRST_FRAME).await.expect("the node reads");
        }
        answer
    }

    /// Accepts a connection and answers the handshake as `node`.
    pub async fn accept(listener: &TcpListener, node: u8) -> Hand {
        let dialled = soon(listener.accept()).await;
        let (mut stream, _) = dialled.expect("the node dials");
        stream.read_exact(&mut [0; 19]).await.expect("the node says hello");
        stream.write_all(&welcome(CLUSTER, node, 1)).await.expect("the node reads");
        Hand(stream)
    }

    pub async fn send(&mut self, number: u64, message: &str) {
        let mut frame = Vec::new();
        encode(number, &message, 1_000, &mut frame).expect("it is short");
        self.0.write_all(&frame).await.expect("the node reads");
    }

    /// Returns the next message, skipping other frames.
    pub async fn message(&mut self) -> String {
        let mut frame = Vec::new();
        while !is_message(&frame) {
            let length = soon(self.0.read_u32()).await.expect("the node writes");
            frame = vec![0; length as usize];
            self.0.read_exact(&mut frame).await.expect("all of it");
        }
        decode::<String>(&frame).expect("it can be read").1
    }

    pub async fn answer(&mut self) -> (u8, u8) {
        let mut head = [0; 10];
        soon(self.0.read_exact(&mut head)).await.expect("the node answers");
        assert_eq!(head[..9], *b"SYNOD\n\0\x02\0");
        let mut answer = vec![0; head[9].into()];
        self.0.read_exact(&mut answer).await.expect("all of it");
        (answer[0], answer.get(1).copied().unwrap_or(0))
    }

    /// Waits until the node hangs up.
    pub async fn hung_up(&mut self) {
        let mut bytes = [0; 1_024];
        let reading = async { while matches!(self.0.read(&mut bytes).await, Ok(length) if length > 0) {} };
        soon(reading).await;
    }
}

/// Encodes the handshake of the dialing node. All numbers must be below 128, so that each takes one byte.
pub fn hello(cluster: &str, from: u8, to: u8, incarnation: u8) -> Vec<u8> {
    let length = cluster.len() as u8;
    let body = [&[length], cluster.as_bytes(), &[from, to, incarnation]].concat();
    [b"SYNOD\n\0\x02\0", &[body.len() as u8][..], &body].concat()
}

/// Encodes the reply of the accepting node. A redundant byte in the length signals support for control frames.
pub fn welcome(cluster: &str, node: u8, incarnation: u8) -> Vec<u8> {
    let length = cluster.len() as u8;
    let body = [&[0, length | 0x80, 0], cluster.as_bytes(), &[node, incarnation]].concat();
    [b"SYNOD\n\0\x02\0", &[body.len() as u8][..], &body].concat()
}

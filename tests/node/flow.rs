//! Flow control over TCP with default settings: bursts, slow links, slow receivers, absent peers and large requests.

use super::{soon, until};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use synod::event::Module;
use synod::link::fair_loss::FairLossLinks;
use synod::link::fifo_link::FifoLinks;
use synod::link::perfect::PerfectLinks;
use synod::link::rpc::{Answer, Call, Rpc};
use synod::link::{Deliver, Send};
use synod::runtime::node::{Builder, Error, Named, REQUEST_LIMIT};
use synod::runtime::store::Memory;
use synod::runtime::transport::tcp::Tcp;
use synod::runtime::{Handle, Node, Runnable};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::sleep;

const SIZE: usize = 64_000;

/// A proxy on the way from node 0 to node 1.
#[derive(Default)]
struct Proxy {
    /// The bytes that have passed towards node 1.
    bytes: AtomicU64,
    /// Breaks the present connection.
    cut: watch::Sender<()>,
}

impl Proxy {
    /// Passes at most `per_tick` bytes each 10 ms.
    async fn run(self: Arc<Self>, port: TcpListener, target: SocketAddr, per_tick: usize) {
        while let Ok((inward, _)) = port.accept().await {
            let (mut from, mut back) = inward.into_split();
            let (mut answers, mut to) = TcpStream::connect(target).await.unwrap().into_split();
            let (mut buffer, mut cut) = (vec![0; per_tick], self.cut.subscribe());
            let forward = async {
                while let Ok(length @ 1..) = from.read(&mut buffer).await
                    && to.write_all(&buffer[..length]).await.is_ok()
                {
                    self.bytes.fetch_add(length as u64, Relaxed);
                    sleep(Duration::from_millis(10)).await;
                }
            };
            tokio::select! {
                () = forward => {}
                _ = tokio::io::copy(&mut answers, &mut back) => {}
                _ = cut.changed() => {}
            }
        }
    }

    /// Asserts that little more than `payload` has passed.
    fn has_carried(&self, payload: usize) {
        let bytes = self.bytes.load(Relaxed) as usize;
        assert!((payload..payload + payload / 20).contains(&bytes), "{bytes} bytes for a payload of {payload}");
    }
}

type Unstarted<A> = Builder<A, Named<Tcp>, Memory<<A as stateright::actor::Actor>::Storage>>;

/// Two nodes, and the proxy between them.
async fn pair<A: Runnable + Clone>(actor: A, per_tick: usize) -> ([Unstarted<A>; 2], Arc<Proxy>) {
    let [zero, one] = [Tcp::bind("127.0.0.1:0").await.unwrap(), Tcp::bind("127.0.0.1:0").await.unwrap()];
    let (port, proxy) = (TcpListener::bind("127.0.0.1:0").await.unwrap(), Arc::new(Proxy::default()));
    let addresses = [zero.address(), port.local_addr().unwrap()].map(|address| address.to_string());
    tokio::spawn(proxy.clone().run(port, one.address(), per_tick));
    let node =
        |(id, tcp)| Node::builder(actor.clone()).id(id).addresses(&addresses).transport(tcp).store(Memory::new());
    ([(0, zero), (1, one)].map(node), proxy)
}

type Link = Handle<Send<String>, Deliver<String>>;

async fn started<A: Runnable + Clone>(actor: A, per_tick: usize) -> ([HandleOf<A>; 2], Arc<Proxy>) {
    let ([zero, one], proxy) = pair(actor, per_tick).await;
    let nodes = [zero.start().await.unwrap(), one.start().await.unwrap()];
    until(|| nodes[0].status().traffic.peers[&1].connected).await;
    (nodes, proxy)
}

type HandleOf<A> = Handle<<A as Module>::Request, <A as Module>::Indication>;

/// Ordered links whose timer fires far too often.
fn impatient() -> FifoLinks<String> {
    PerfectLinks::new().interval(Duration::from_millis(10)..Duration::from_millis(20)).in_order()
}

fn text(number: usize, size: usize) -> String {
    format!("{number:08}") + &"x".repeat(size - 8)
}

/// Callers that wait for room in the node's queue may overtake one another, so no more call at once than fit.
fn burst(node: &Link, count: usize, size: usize) {
    const AT_ONCE: usize = 500;
    let node = node.clone();
    tokio::spawn(async move {
        for first in (0..count).step_by(AT_ONCE) {
            let request = |number| {
                let node = node.clone();
                async move { node.request(Send { to: 1.into(), message: text(number, size) }).await }
            };
            JoinSet::from_iter((first..count.min(first + AT_ONCE)).map(request)).join_all().await;
        }
    });
}

async fn receives(node: &Link, numbers: std::ops::Range<usize>, size: usize) {
    for number in numbers {
        assert!(soon(node.indications().next()).await.unwrap().message == text(number, size), "message {number}");
    }
}

#[tokio::test]
async fn a_slow_link_carries_each_message_once() {
    for (count, size, per_tick) in [(100, SIZE, 100_000), (10, SIZE, 10_000), (2, 5 << 20, 1 << 20)] {
        let ([zero, one], proxy) = started(impatient(), per_tick).await;
        burst(&zero, count, size);
        receives(&one, 0..count, size).await;
        proxy.has_carried(count * size);
    }
}

#[tokio::test]
async fn a_stalled_receiver_gets_each_message_once() {
    let ([zero, one], proxy) = started(impatient(), 1 << 20).await;
    burst(&zero, 3_000, 1_000);
    until(|| one.status().stalled).await;
    let copies = || zero.status().traffic.peers[&1].dropped_copies;
    let before = copies();
    until(|| copies() > before + 20).await;
    receives(&one, 0..3_000, 1_000).await;
    proxy.has_carried(3_000 * 1_000);
}

#[tokio::test]
async fn an_absent_peer_costs_one_window_and_a_broken_connection_loses_nothing() {
    let ([zero, one], proxy) = pair(impatient(), 200_000).await;
    let zero = zero.start().await.unwrap();
    burst(&zero, 150, SIZE);
    until(|| zero.status().traffic.peers[&1].dropped_copies > 10).await;
    assert!(zero.status().traffic.peers[&1].queued.bytes < 3 << 20);
    let one = one.start().await.unwrap();
    receives(&one, 0..50, SIZE).await;
    proxy.cut.send_replace(());
    receives(&one, 50..150, SIZE).await;
    assert!(proxy.bytes.load(Relaxed) < 150 * SIZE as u64 + (3 << 20));
}

#[tokio::test]
async fn a_burst_waits_for_the_link_even_without_retransmission() {
    let ([zero, one], _) = started(FairLossLinks::new(), 1 << 20).await;
    burst(&zero, 600, SIZE);
    receives(&one, 0..600, SIZE).await;
}

#[tokio::test]
async fn calls_cross_a_slow_link_once() {
    let calls = Rpc::exactly_once((), |_, text: &String| text.len());
    let ([zero, _one], proxy) =
        started(calls.interval(Duration::from_millis(20)..Duration::from_millis(40)), 100_000).await;
    let number_of = |answer: &Answer<usize>| match answer {
        Answer::Returned { number, .. } | Answer::Unknown { number } => Some(*number),
    };
    let mut open = tokio::task::JoinSet::new();
    for number in 0..100 {
        let (zero, call) = (zero.clone(), Call { to: 1.into(), number, command: text(0, SIZE) });
        open.spawn(async move { (number, zero.call_numbered(call, number, number_of).await.unwrap()) });
    }
    for (number, answer) in soon(open.join_all()).await {
        assert_eq!(answer, Answer::Returned { number, output: SIZE });
    }
    proxy.has_carried(100 * SIZE);
}

#[tokio::test]
async fn a_request_above_the_limit_is_refused_and_has_no_effect() {
    let ([zero, one], _) = pair(impatient(), 1 << 20).await;
    let (zero, one) = (zero.request_limit(109).start().await.unwrap(), one.start().await.unwrap());
    let send = |size| Send { to: 1.into(), message: text(0, size) };
    let refused = zero.request(send(101)).await.unwrap_err();
    assert_eq!(
        refused.to_string(),
        "request of 110 bytes exceeds the limit of 109 bytes and had no effect; split it, or, on a node that you \
         build yourself, raise Builder::request_limit"
    );
    assert!(matches!(zero.call(send(200), |_, _| true).await, Err(Error::TooLarge { size: 209, limit: 109 })));
    assert!(matches!(one.request(send(64 << 20)).await, Err(Error::TooLarge { limit: REQUEST_LIMIT, .. })));
    zero.request(send(100)).await.unwrap();
    receives(&one, 0..1, 100).await;
}

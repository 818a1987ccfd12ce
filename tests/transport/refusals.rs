//! Misbehaving peers are refused and counted, without disturbing legitimate traffic.

use super::common::*;
use std::time::Duration;
use synod::runtime::transport::counters::Refusal;
use synod::runtime::transport::tcp::Settings;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;

/// Returns the handshake reply for a refusal.
fn refused(why: Refusal) -> (u8, u8) {
    (1, why as u8)
}

/// A node that is connected with an honest one, and the address at which it is attacked.
async fn under_attack(settings: Settings) -> (Node, Node, std::net::SocketAddr) {
    let (mut zero, mut one, target) = pair(settings).await;
    one.exchange(&mut zero, "before").await;
    (zero, one, target)
}

/// Asserts that exactly one refusal was counted, for `why`, and that the legitimate connections are intact.
async fn unharmed(mut zero: Node, mut one: Node, why: Refusal) {
    until(|| zero.refused(why) > 0).await;
    assert_eq!(zero.traffic().refused.into_iter().collect::<Vec<_>>(), [(why, 1)]);
    one.exchange(&mut zero, "after").await;
    assert_eq!((zero.with(1).reconnections, one.with(0).reconnections), (0, 0));
    assert_eq!(zero.with(2).received.messages, 0);
}

/// Sends `bytes` instead of a handshake. The node must hang up, and count the reason.
async fn hangs_up_on(settings: Settings, bytes: &[u8], why: Refusal) {
    let (zero, one, target) = under_attack(settings).await;
    let mut hand = Hand::dial(target).await;
    hand.0.write_all(bytes).await.expect("the node reads");
    hand.hung_up().await;
    unharmed(zero, one, why).await;
}

/// Sends `bytes` as a handshake. The node must answer with the reason, and count it.
async fn refuses(bytes: &[u8], why: Refusal) {
    let (zero, one, target) = under_attack(quick()).await;
    let mut hand = Hand::dial(target).await;
    hand.0.write_all(bytes).await.expect("the node reads");
    assert_eq!(hand.answer().await, refused(why));
    unharmed(zero, one, why).await;
}

#[tokio::test]
async fn garbage_is_refused() {
    hangs_up_on(quick(), b"GET / HTTP/1.1\r\nHost: dairy\r\n\r\n", Refusal::Garbage).await;
}

#[tokio::test]
async fn an_oversized_handshake_is_refused() {
    hangs_up_on(quick(), b"SYNOD\n\0\x02\xff\xff", Refusal::Garbage).await;
}

/// A length that disagrees with the content makes the whole handshake untrustworthy.
#[tokio::test]
async fn a_handshake_with_trailing_bytes_is_refused() {
    let mut longer = hello(CLUSTER, 2, 0, 1);
    longer.push(0);
    longer[9] += 1;
    hangs_up_on(quick(), &longer, Refusal::Garbage).await;
}

#[tokio::test]
async fn another_protocol_version_is_refused() {
    refuses(b"SYNOD\n\0\x03\0\x07whatnot", Refusal::Version).await;
}

#[tokio::test]
async fn another_cluster_is_refused() {
    refuses(&hello("bakery", 2, 0, 1), Refusal::Cluster).await;
}

#[tokio::test]
async fn a_handshake_for_another_node_is_refused() {
    refuses(&hello(CLUSTER, 2, 1, 1), Refusal::Node).await;
}

#[tokio::test]
async fn a_peer_that_uses_the_nodes_own_id_is_refused() {
    refuses(&hello(CLUSTER, 0, 0, 1), Refusal::Node).await;
}

#[tokio::test]
async fn an_unknown_node_is_refused() {
    refuses(&hello(CLUSTER, 3, 0, 1), Refusal::Stranger).await;
}

#[tokio::test]
async fn an_older_incarnation_is_refused() {
    let (zero, one, target) = under_attack(quick()).await;
    let mut newer = Hand::dial(target).await;
    assert_eq!(newer.hello(2, 0, 8).await.0, 0);
    assert_eq!(Hand::dial(target).await.hello(2, 0, 7).await, refused(Refusal::Incarnation));
    // The newer incarnation stays connected.
    until(|| zero.with(2).heard).await;
    unharmed(zero, one, Refusal::Incarnation).await;
}

#[tokio::test]
async fn an_oversized_message_is_refused() {
    let (zero, one, target) = under_attack(Settings { frame_limit: 1_000, ..quick() }).await;
    let mut hand = Hand::dial(target).await;
    assert_eq!(hand.hello(2, 0, 1).await.0, 0);
    hand.0.write_all(&1_001_u32.to_be_bytes()).await.expect("the node reads");
    hand.hung_up().await;
    unharmed(zero, one, Refusal::Oversized).await;
}

#[tokio::test]
async fn a_malformed_message_is_refused() {
    let (zero, one, target) = under_attack(quick()).await;
    let mut hand = Hand::dial(target).await;
    assert_eq!(hand.hello(2, 0, 1).await.0, 0);
    // Number 5, and a text that announces 2^63 bytes.
    let lie = [&[0, 0, 0, 11, 5][..], &[0x80; 9], &[1]].concat();
    hand.0.write_all(&lie).await.expect("the node reads");
    hand.hung_up().await;
    unharmed(zero, one, Refusal::Malformed).await;
}

#[tokio::test]
async fn an_incomplete_handshake_times_out() {
    hangs_up_on(
        Settings { handshake_timeout: Duration::from_millis(300), ..quick() },
        &hello(CLUSTER, 2, 0, 1)[..13],
        Refusal::Slow,
    )
    .await;
}

#[tokio::test]
async fn an_idle_connection_times_out() {
    let settings = Settings { idle_timeout: Duration::from_secs(1), ..quick() };
    let (zero, one, target) = under_attack(settings).await;
    let mut hand = Hand::dial(target).await;
    assert_eq!(hand.hello(2, 0, 1).await.0, 0);
    hand.hung_up().await;
    unharmed(zero, one, Refusal::Silent).await;
}

#[tokio::test]
async fn many_half_open_connections_do_not_lock_out_a_peer() {
    let (mut zero, one, target) = under_attack(Settings { max_handshakes: 4, ..quick() }).await;
    let mut crowd = Vec::new();
    for _ in 0..50 {
        crowd.push(Hand::dial(target).await);
    }
    until(|| zero.refused(Refusal::Crowded) == 46).await;
    // A node that starts only now gets in at once.
    let addresses = one.addresses.borrow().clone();
    drop(one);
    let mut again = Node::start(port(quick()).await, 1, 2, addresses).await;
    assert_eq!(again.reach(&mut zero, "here I am").await.incarnation, 2);
    drop(crowd);
}

#[tokio::test]
async fn a_bad_handshake_reply_is_refused() {
    for (answer, why) in [
        (b"HTTP/1.1 400 Bad Request\r\n\r\n".to_vec(), Refusal::Garbage),
        (welcome("bakery", 1, 1), Refusal::Cluster),
        (welcome(CLUSTER, 2, 1), Refusal::Node),
    ] {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port is free");
        let transport = port(quick()).await;
        let all = addresses([transport.address(), listener.local_addr().expect("it has an address")]);
        let node = Node::start(transport, 0, 1, all).await;
        let (mut stream, _) = listener.accept().await.expect("the node dials");
        let mut heard = [0; 19];
        stream.read_exact(&mut heard).await.expect("the node says hello");
        assert_eq!(heard[..], hello(CLUSTER, 0, 1, 1));
        stream.write_all(&answer).await.expect("the node reads");
        until(|| node.refused(why) == 1 && node.with(1).failed_dials > 0).await;
        assert!(!node.with(1).connected);
    }
}

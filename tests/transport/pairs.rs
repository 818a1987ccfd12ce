//! Two nodes share one connection for both directions, which the node with the smaller ID dials.

use super::common::*;
use super::flow::cut_after;
use synod::runtime::transport::tcp::Tcp;
use tokio::net::{TcpListener, TcpStream};

#[tokio::test]
async fn the_larger_id_dials_only_until_the_smaller_id_connects() {
    // The test is node 0.
    let (listener, one) = (TcpListener::bind("127.0.0.1:0").await.expect("a port is free"), port(quick()).await);
    let (zero, target) = (listener.local_addr().expect("it has an address"), one.address());
    let mut one = Node::start(one, 1, 1, addresses([zero, target])).await;
    let mut bridge = Hand::accept(&listener, 0).await;
    one.send_now(0, "first");
    assert_eq!(bridge.message().await, "first");

    let mut common = Hand::dial(target).await;
    assert_eq!(common.hello(0, 1, 1).await.0, 0);
    // Node 1 closes the connection that it dialed, at a frame boundary.
    bridge.hung_up().await;
    drop(bridge);
    for message in ["second", "third"] {
        one.send_now(0, message);
        assert_eq!(common.message().await, message);
        common.send(7, "answer").await;
        let letter = one.next().await;
        assert_eq!((letter.from, letter.incarnation, letter.number), (0.into(), 1, 7));
    }
    assert_eq!(one.with(0).reconnections, 0);
    assert!(one.with(0).connected && one.with(0).heard);

    // It dials again as soon as the common connection is gone, and not before.
    drop(common);
    let mut bridge = Hand::accept(&listener, 0).await;
    one.send_now(0, "fourth");
    assert_eq!(bridge.message().await, "fourth");
    assert_eq!(one.with(0).reconnections, 1);
}

#[tokio::test]
async fn messages_flow_both_ways_if_only_the_smaller_id_can_dial() {
    let (zero, one) = (port(quick()).await, port(quick()).await);
    let (known, unknown) = (addresses([zero.address(), one.address()]), addresses([vacant().await, one.address()]));
    let (mut zero, mut one) = (Node::start(zero, 0, 1, known).await, Node::start(one, 1, 1, unknown).await);
    zero.reach(&mut one, "there").await;
    one.reach(&mut zero, "and back").await;
}

#[tokio::test]
async fn messages_of_the_larger_id_arrive_if_only_it_can_dial() {
    let (zero, one) = (port(quick()).await, port(quick()).await);
    let (known, unknown) = (addresses([zero.address(), one.address()]), addresses([zero.address(), vacant().await]));
    let (mut zero, mut one) = (Node::start(zero, 0, 1, unknown).await, Node::start(one, 1, 1, known).await);
    one.reach(&mut zero, "here I am").await;
    assert!(!zero.with(1).connected && zero.with(1).heard);
}

#[tokio::test]
async fn messages_flow_both_ways_after_a_reconnection() {
    let (zero, one) = (port(quick()).await, port(quick()).await);
    let proxy = TcpListener::bind("127.0.0.1:0").await.expect("a port is free");
    let through = addresses([zero.address(), proxy.local_addr().expect("it has an address")]);
    let none = addresses([vacant().await, one.address()]);
    let cuts = tokio::spawn(cut_after(proxy, one.address(), 1_000));
    let (mut zero, mut one) = (Node::start(zero, 0, 1, through).await, Node::start(one, 1, 1, none).await);
    while zero.with(1).reconnections < 5 || one.with(0).reconnections < 5 {
        zero.reach(&mut one, "what is sent again and again arrives").await;
        one.reach(&mut zero, "and what is answered").await;
    }
    cuts.abort();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn when_both_dial_at_once_nothing_is_lost_and_the_order_stays() {
    for _ in 0..50 {
        dial_at_once(port(quick()).await, port(quick()).await).await;
    }
}

/// Node 1 has dialled when node 0 starts, which answers and dials at the same time. Meanwhile they talk.
pub async fn dial_at_once(zero: Tcp, one: Tcp) {
    let proxy = TcpListener::bind("127.0.0.1:0").await.expect("a port is free");
    let through = addresses([proxy.local_addr().expect("it has an address"), one.address()]);
    let (target, direct) = (zero.address(), addresses([zero.address(), one.address()]));
    let mut one = Node::start(one, 1, 1, through).await;
    let (mut inward, _) = proxy.accept().await.expect("the node dials");
    let passing = tokio::spawn(async move {
        let mut outward = TcpStream::connect(target).await.expect("the port is open");
        tokio::io::copy_bidirectional(&mut inward, &mut outward).await
    });
    let mut zero = Node::start(zero, 0, 1, direct).await;
    for number in 0..200 {
        zero.send_now(1, number.to_string());
        one.send_now(0, number.to_string());
        tokio::task::yield_now().await;
    }
    for number in 0..200 {
        assert_eq!(one.next().await.number, number);
        assert_eq!(zero.next().await.number, number);
    }
    assert_eq!((zero.with(1).reconnections, one.with(0).reconnections), (0, 0));
    // The connection that the larger ID dialed is closed.
    let _ = passing.await.expect("it does not panic");
}

/// As when both have dialled at once and the smaller id was quicker.
#[tokio::test]
async fn a_duplicate_connection_is_declined_and_not_counted_as_a_refusal() {
    let (mut zero, mut one, target) = pair(quick()).await;
    zero.reach(&mut one, "before").await;
    assert_eq!(Hand::dial(target).await.hello(1, 0, 1).await, (2, 0));
    one.reach(&mut zero, "after").await;
    assert_eq!((zero.traffic().refused.len(), zero.with(1).reconnections), (0, 0));
}

//! Messages above `frame_limit`, retransmissions, and peers of earlier releases.

use super::common::*;
use std::panic::{RefUnwindSafe, UnwindSafe};
use synod::runtime::transport::counters::Refusal;
use synod::runtime::transport::tcp::{Settings, Tcp};
use tokio::io::AsyncWriteExt;

const _: () = {
    const fn is_unwind_safe<T: UnwindSafe + RefUnwindSafe>() {}
    is_unwind_safe::<Tcp>();
};

fn small_frames() -> Settings {
    Settings { frame_limit: 1_000, queue_bytes: 100_000, ..quick() }
}

fn text(length: usize) -> String {
    ('a'..='w').cycle().take(length).collect()
}

#[tokio::test]
async fn messages_above_the_frame_limit_and_the_queue_arrive_in_order_both_ways() {
    let (mut zero, mut one, _) = pair(small_frames()).await;
    let messages = [5, 997, 998, 1_991, 0, 250_000, 7, 110_000, 9].map(text);
    for message in &messages {
        zero.send(1, message);
        one.send(0, message);
    }
    zero.flush();
    one.flush();
    for message in &messages {
        assert!(one.next().await.message == *message && zero.next().await.message == *message);
    }
    until(|| zero.with(1).sent == one.with(0).received).await;
    assert_eq!(zero.with(1).queued, Default::default());
}

#[tokio::test]
async fn a_large_message_arrives_where_only_the_larger_id_can_dial() {
    let (zero, one) = (port(small_frames()).await, port(small_frames()).await);
    let (known, unknown) = (addresses([zero.address(), one.address()]), addresses([zero.address(), vacant().await]));
    let (mut zero, mut one) = (Node::start(zero, 0, 1, unknown).await, Node::start(one, 1, 1, known).await);
    one.send_now(0, text(5_000));
    assert_eq!(zero.next().await.message, text(5_000));
}

#[tokio::test]
async fn fragments_beyond_the_message_limit_are_refused() {
    let (zero, _one, target) = pair(Settings { frame_limit: 100, ..quick() }).await;
    let mut hand = Hand::dial(target).await;
    assert_eq!(hand.hello(2, 0, 1).await.0, 0);
    let fragment = [&[0, 0, 0, 100, 0x80, 0, 0][..], &[1; 97]].concat();
    hand.0.write_all(&fragment.repeat(256 * 100 / 97 + 1)).await.expect("the node reads");
    hand.hung_up().await;
    until(|| zero.refused(Refusal::Oversized) == 1).await;
}

#[tokio::test]
async fn a_timer_repeats_a_message_only_once_the_peer_has_handled_it() {
    let (mut zero, mut one, _) = pair(quick()).await;
    one.outbox.handled(&Default::default());
    let repeat = |zero: &mut Node| {
        zero.outbox.send_from_timer(1.into(), 0, text(10_000));
        zero.flush();
    };
    repeat(&mut zero);
    one.next().await;
    (0..5).for_each(|_| repeat(&mut zero));
    assert_eq!((zero.with(1).dropped_copies, zero.with(1).sent.messages), (5, 1));
    one.outbox.handled(&[(zero.id, 1)].into());
    while one.letters.is_empty() {
        repeat(&mut zero);
        tokio::task::yield_now().await;
    }
}

#[tokio::test]
async fn the_inbox_is_bounded_in_bytes() {
    let (mut zero, mut one, _) = pair(Settings { frame_limit: 100_000, queue_bytes: 200_000, ..quick() }).await;
    one.outbox.handled(&Default::default());
    for sent in 1..=4 {
        zero.send_now(1, text(90_000));
        until(|| zero.with(1).queued.messages == 0).await;
        until(|| one.letters.len() >= sent.min(3)).await;
    }
    one.reach(&mut zero, "meanwhile").await;
    assert_eq!(one.letters.len(), 3);
    one.outbox.handled(&[(zero.id, 3)].into());
    until(|| one.letters.len() == 4).await;
}

//! A step's save is durable before any of its outputs is released or acknowledged.

use super::kept::Kept;
use super::puppet::{Do, Said, builder, one_and_a_batch, start};
use super::wire::Wire;
use super::{soon, until};
use std::num::NonZeroUsize;
use std::sync::atomic::{AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Mutex};

/// A request whose step saves, sends and indicates the same number.
fn everything(number: u64) -> Vec<Do> {
    vec![Do::Send(1, number), Do::Say(number), Do::Save(number)]
}

/// Sequential and concurrent requests. At each message, indication and acknowledgement, the store holds the value of
/// that step or a newer one.
#[tokio::test]
async fn nothing_leaves_before_it_is_durable() {
    const REQUESTS: u64 = 300;
    let kept = Kept::new();
    let (durable, late) = (kept.clone(), Arc::new(Mutex::new(Vec::new())));
    let seen = late.clone();
    let wire = Wire::new().witness(move |number| {
        if durable.value() < Some(number) {
            seen.lock().unwrap().push(number);
        }
    });
    let node = builder(&wire, &kept).batch(NonZeroUsize::new(16).unwrap()).start().await.unwrap();

    let (mut told, durable) = (node.indications(), kept.clone());
    let reader = tokio::spawn(async move {
        for number in 0..REQUESTS {
            assert_eq!(soon(told.next()).await, Some(Said::Word(number)));
            assert!(durable.value() >= Some(number), "{number} was indicated before it was durable");
        }
    });
    let acknowledged = Arc::new(AtomicUsize::new(0));
    let mut requests = Vec::new();
    for number in 0..REQUESTS {
        let (node, kept, acknowledged) = (node.clone(), kept.clone(), acknowledged.clone());
        let request = async move {
            node.request(everything(number)).await.unwrap();
            assert!(kept.value() >= Some(number), "{number} was acknowledged before it was durable");
            acknowledged.fetch_add(1, SeqCst);
        };
        if number < 20 { request.await } else { requests.push(request) }
    }
    // On one thread, tasks start in spawn order, so the numbers increase.
    let requests: Vec<_> = requests.into_iter().map(tokio::spawn).collect();
    for request in requests {
        soon(request).await.unwrap();
    }
    soon(reader).await.unwrap();
    assert_eq!(acknowledged.load(SeqCst) as u64, REQUESTS);
    assert_eq!(*late.lock().unwrap(), Vec::<u64>::new(), "these left before they were durable");
    let sent: Vec<_> = (0..REQUESTS).map(|number| (1, number, number)).collect();
    assert_eq!(wire.sent(), sent, "messages are numbered from 0, in the order in which they were sent");
}

#[tokio::test]
async fn requests_that_arrive_during_a_save_share_one_commit() {
    let kept = Kept::new();
    kept.hold();
    let wire = Wire::new();
    let node = start(&wire, &kept).await;
    let requests = one_and_a_batch(&node, &kept, 9, everything).await;
    assert_eq!((wire.sent().len(), node.indications().try_next()), (0, None));
    kept.allow();
    until(|| kept.begun() == 2).await;
    assert_eq!((wire.sent().len(), node.indications().try_next()), (1, Some(Said::Word(0))));
    kept.allow();
    for request in requests {
        soon(request).await.unwrap().unwrap();
    }
    assert_eq!((kept.begun(), kept.value(), wire.sent().len()), (2, Some(9), 10));
    let done = node.status().done;
    assert_eq!((done.steps, done.commits, done.sent), (11, 2, 10), "the start is a step, too");
}

/// The limit keeps later requests from delaying earlier ones indefinitely.
#[tokio::test]
async fn a_batch_has_no_more_steps_than_its_limit() {
    let kept = Kept::new();
    kept.hold();
    let node = builder(&Wire::new(), &kept).batch(NonZeroUsize::new(3).unwrap()).start().await.unwrap();
    let requests = one_and_a_batch(&node, &kept, 9, everything).await;
    kept.release();
    for request in requests {
        soon(request).await.unwrap().unwrap();
    }
    assert_eq!(node.status().done.commits, 1 + 3);
}

//! Outputs released before their batch is durable: those that depend only on durable state, and those that
//! `sending_early` allows.

use super::kept::Kept;
use super::puppet::{Do, Said, builder, spawn_request, start};
use super::wire::Wire;
use super::{soon, until};
use std::sync::{Arc, Mutex};

fn is_even(_: Option<&u64>, number: &u64) -> bool {
    number.is_multiple_of(2)
}

/// A step that saves and sends. Only the first two messages may leave early; the fourth must not overtake the third.
fn two_and_more() -> Vec<Do> {
    vec![Do::Send(1, 2), Do::Send(1, 4), Do::Send(1, 5), Do::Send(1, 6), Do::Say(1), Do::Save(1)]
}

#[tokio::test]
async fn messages_that_need_no_save_leave_while_the_disk_writes() {
    let (kept, wire) = (Kept::new(), Wire::new());
    kept.hold();
    let node = builder(&wire, &kept).sending_early(is_even).start().await.unwrap();
    let request = spawn_request(&node, two_and_more());
    until(|| kept.begun() == 1).await;
    assert_eq!(wire.sent(), [(1, 0, 2), (1, 1, 4)]);
    assert!(node.indications().try_next().is_none() && !request.is_finished());
    kept.allow();
    soon(request).await.unwrap().unwrap();
    assert_eq!(wire.sent(), [(1, 0, 2), (1, 1, 4), (1, 2, 5), (1, 3, 6)], "numbers and order are as ever");
    assert_eq!(node.indications().try_next(), Some(Said::Word(1)));
}

/// The callback gets the value that was durable before the batch, even from an earlier incarnation.
#[tokio::test]
async fn sending_early_sees_the_durable_value() {
    let (kept, wire, told) = (Kept::new(), Wire::new(), Arc::new(Mutex::new(Vec::new())));
    for value in [1, 3] {
        let hears = told.clone();
        let node = builder(&wire, &kept).sending_early(move |durable, _| {
            hears.lock().unwrap().push(durable.copied());
            true
        });
        let node = node.start().await.unwrap();
        for value in [value, value + 1] {
            soon(node.request(vec![Do::Send(1, value), Do::Save(value)])).await.unwrap();
        }
        soon(node.shutdown()).await.unwrap();
    }
    assert_eq!(*told.lock().unwrap(), [None, Some(1), Some(2), Some(3)]);
}

/// Two requests wait for the disk and form one batch. The outputs of the first do not depend on the second's save.
#[tokio::test]
async fn outputs_before_the_first_save_of_a_batch_do_not_wait() {
    let (kept, wire) = (Kept::new(), Wire::new());
    kept.hold();
    let node = start(&wire, &kept).await;
    let request = |list| spawn_request(&node, list);
    let first = request(vec![Do::Save(1)]);
    until(|| kept.begun() == 1).await;
    let second = request(vec![Do::Say(2), Do::Send(1, 2)]);
    until(|| node.status().waiting.requests == 1).await;
    let third = request(vec![Do::Say(3), Do::Send(1, 3), Do::Save(3)]);
    until(|| node.status().waiting.requests == 2).await;
    kept.allow();
    until(|| kept.begun() == 2).await;
    assert_eq!((wire.sent(), node.indications().try_next()), (vec![(1, 0, 2)], Some(Said::Word(2))));
    assert!(node.indications().try_next().is_none() && !third.is_finished());
    kept.allow();
    for request in [first, second, third] {
        soon(request).await.unwrap().unwrap();
    }
    assert_eq!((wire.sent().len(), node.indications().try_next()), (2, Some(Said::Word(3))));
}

/// A recording implies that the step of each sent message was durable.
#[tokio::test]
async fn a_recording_node_sends_nothing_early() {
    let (kept, wire, directory) = (Kept::new(), Wire::new(), tempfile::tempdir().unwrap());
    kept.hold();
    let node = builder(&wire, &kept).sending_early(is_even).recorded_as("puppet").record_in(directory.path());
    let node = node.start().await.unwrap();
    let request = spawn_request(&node, two_and_more());
    until(|| kept.begun() == 1).await;
    assert_eq!(wire.sent(), []);
    kept.allow();
    soon(request).await.unwrap().unwrap();
    assert_eq!(wire.sent().len(), 4);
}

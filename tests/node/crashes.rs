//! Crashes at every point of a batch. Everything sent is durable, and everything acknowledged survives the restart.

use super::kept::{Fate, Kept};
use super::puppet::{Do, Puppeteer, Said, one_and_a_batch, spawn_request, start};
use super::wire::Wire;
use super::{soon, until};
use synod::runtime::node::Error;
use tokio::task::JoinHandle;

/// The number of requests in the interrupted batch.
const BATCH: u64 = 3;

/// Makes one request, then several that form one batch. Returns the results in order.
async fn a_request_and_a_batch(node: &Puppeteer, kept: &Kept<u64>) -> Vec<Result<(), Error>> {
    kept.hold();
    let list = |number| vec![Do::Send(1, number), Do::Save(number), Do::Say(number)];
    let requests = one_and_a_batch(node, kept, BATCH, list).await;
    released(kept, requests).await
}

/// Unblocks all saves, and returns the results of the requests in order.
async fn released(kept: &Kept<u64>, requests: Vec<JoinHandle<Result<(), Error>>>) -> Vec<Result<(), Error>> {
    kept.release();
    let mut outcomes = Vec::new();
    for request in requests {
        outcomes.push(soon(request).await.unwrap());
    }
    outcomes
}

/// Asserts the invariants that hold after any crash, then restarts the node and checks its state.
async fn comes_back(acknowledged: &[Result<(), Error>], wire: &Wire, node: &Puppeteer, kept: &Kept<u64>) {
    let durable = kept.value();
    for (number, outcome) in acknowledged.iter().enumerate() {
        assert!(
            outcome.is_err() || durable >= Some(number as u64),
            "{number} was acknowledged, but {durable:?} is kept"
        );
    }
    assert!(wire.sent().iter().all(|(_, _, number)| durable >= Some(*number)), "{:?} left", wire.sent());
    let mut told = node.indications();
    while let Some(word) = soon(told.next()).await {
        assert!(matches!(word, Said::Word(number) if durable >= Some(number)), "{word:?} was told");
    }
    until(|| !kept.is_open()).await;
    let again = start(&Wire::new(), kept).await;
    let restored = durable.map(Said::Restored);
    if restored.is_some() {
        assert_eq!(soon(again.indications().next()).await, restored);
    }
    soon(again.request(vec![Do::Save(100)])).await.unwrap();
    assert_eq!(kept.value(), Some(100));
}

#[tokio::test]
async fn a_crash_before_the_commit_loses_the_batch() {
    let (wire, kept) = (Wire::new(), Kept::new().fates([Fate::Well, Fate::Lost]));
    let node = start(&wire, &kept).await;
    let outcomes = a_request_and_a_batch(&node, &kept).await;
    assert!(outcomes[0].is_ok() && outcomes[1..].iter().all(|outcome| matches!(outcome, Err(Error::Store(_)))));
    assert_eq!((kept.value(), wire.sent().len()), (Some(0), 1));
    comes_back(&outcomes, &wire, &node, &kept).await;
}

#[tokio::test]
async fn a_crash_between_commit_and_sending_keeps_the_batch() {
    let (wire, kept) = (Wire::new(), Kept::new().fates([Fate::Well, Fate::KeptAllTheSame]));
    let node = start(&wire, &kept).await;
    let outcomes = a_request_and_a_batch(&node, &kept).await;
    assert!(outcomes[0].is_ok() && outcomes[1..].iter().all(|outcome| matches!(outcome, Err(Error::Store(_)))));
    assert_eq!((kept.value(), wire.sent().len()), (Some(BATCH), 1));
    comes_back(&outcomes, &wire, &node, &kept).await;
}

#[tokio::test]
async fn a_crash_at_any_send_keeps_the_batch() {
    for messages in 1..=BATCH as usize {
        let (wire, kept) = (Wire::new().breaks_after(messages), Kept::new());
        let node = start(&wire, &kept).await;
        let outcomes = a_request_and_a_batch(&node, &kept).await;
        assert!(outcomes[0].is_ok());
        for outcome in &outcomes[1..] {
            assert!(matches!(outcome, Err(Error::Panicked(said)) if said.contains("cable")), "{outcome:?}");
        }
        assert_eq!((kept.value(), wire.sent().len()), (Some(BATCH), messages));
        comes_back(&outcomes, &wire, &node, &kept).await;
    }
}

/// The earlier steps of the batch are lost too, because none of their outputs was released.
#[tokio::test]
async fn a_handler_panic_loses_the_whole_batch() {
    let (wire, kept) = (Wire::new(), Kept::new());
    let node = start(&wire, &kept).await;
    kept.hold();
    let request = |list| spawn_request(&node, list);
    let mut requests = vec![request(vec![Do::Save(0)])];
    until(|| kept.begun() == 1).await;
    requests.push(request(vec![Do::Send(1, 1), Do::Save(1)]));
    until(|| node.status().waiting.requests == 1).await;
    requests.push(request(vec![Do::Save(2), Do::Panic]));
    until(|| node.status().waiting.requests == 2).await;
    let outcomes = released(&kept, requests).await;
    assert!(outcomes[0].is_ok());
    assert!(
        outcomes[1..].iter().all(|outcome| matches!(outcome, Err(Error::Panicked(said)) if said == "told to panic"))
    );
    assert_eq!((kept.value(), wire.sent().len()), (Some(0), 0));
    comes_back(&outcomes, &wire, &node, &kept).await;
}

#[test]
fn a_runtime_shutdown_during_a_save_is_a_crash() {
    let (wire, kept) = (Wire::new(), Kept::new());
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let node = runtime.block_on(start(&wire, &kept));
    kept.hold();
    let cut_off = node.clone();
    let request = runtime.spawn(async move { cut_off.request(vec![Do::Save(1), Do::Send(1, 1)]).await });
    runtime.block_on(until(|| kept.begun() == 1));
    runtime.shutdown_background();
    let other = tokio::runtime::Runtime::new().unwrap();
    other.block_on(async {
        assert!(soon(request).await.unwrap_err().is_cancelled());
        assert!(matches!(soon(node.request(vec![Do::Save(2)])).await, Err(Error::RuntimeEnded)));
        assert!(matches!(soon(node.shutdown()).await, Err(Error::RuntimeEnded)));
        assert!(node.status().stopped.is_some());
        kept.release();
        until(|| !kept.is_open()).await;
        assert_eq!((kept.value(), wire.sent().len()), (Some(1), 0));
        comes_back(&[], &wire, &node, &kept).await;
    });
}

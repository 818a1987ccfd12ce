//! Calls: requests paired with their responses.

use super::kept::Kept;
use super::puppet::{Do, Said, start};
use super::wire::Wire;
use super::{soon, until};
use std::time::Duration;
use synod::runtime::node::Error;

/// Returns `true` if the indication is the word that the request asked for.
#[expect(clippy::ptr_arg, reason = "the request is a vector")]
fn said(request: &Vec<Do>, said: &Said) -> bool {
    matches!(said, Said::Word(word) if request.contains(&Do::Say(*word)))
}

#[tokio::test]
async fn a_call_returns_its_response_and_the_stream_gets_other_indications() {
    let node = start(&Wire::new(), &Kept::new()).await;
    let calls: Vec<_> = (0..50)
        .map(|word| {
            let node = node.clone();
            tokio::spawn(async move {
                node.call(vec![Do::Say(1000), Do::Say(word)], move |_, said| *said == Said::Word(word)).await
            })
        })
        .collect();
    for (word, call) in calls.into_iter().enumerate() {
        assert_eq!(soon(call).await.unwrap().unwrap(), Said::Word(word as u64));
    }
    let mut told = node.indications();
    for _ in 0..50 {
        assert_eq!(told.try_next(), Some(Said::Word(1000)));
    }
    assert_eq!(told.try_next(), None);
}

#[tokio::test]
async fn an_answer_may_come_in_a_later_step() {
    let wire = Wire::new();
    let node = start(&wire, &Kept::new()).await;
    let call = tokio::spawn({
        let node = node.clone();
        async move { node.call(vec![Do::Send(1, 7)], |_, said| matches!(said, Said::Received(1, _))).await }
    });
    until(|| wire.sent() == [(1, 0, 7)]).await;
    assert_eq!(node.status().waiting.calls, 1);
    soon(wire.arrives(1, 8)).await;
    assert_eq!(soon(call).await.unwrap().unwrap(), Said::Received(1, 8));
    assert_eq!(node.status().waiting.calls, 0);
}

#[tokio::test]
async fn the_response_to_a_cancelled_call_goes_to_the_stream() {
    let wire = Wire::new();
    let node = start(&wire, &Kept::new()).await;
    let call = node.call(vec![Do::Send(1, 7)], |_, said| matches!(said, Said::Received(1, _)));
    assert!(tokio::time::timeout(Duration::from_millis(20), call).await.is_err());
    soon(wire.arrives(1, 8)).await;
    assert_eq!(soon(node.indications().next()).await, Some(Said::Received(1, 8)));
    // The next call gets its own response, not that of the cancelled one.
    assert_eq!(soon(node.call(vec![Do::Say(9)], said)).await.unwrap(), Said::Word(9));
}

#[tokio::test]
async fn a_panicking_matcher_fails_only_its_own_call() {
    let node = start(&Wire::new(), &Kept::new()).await;
    let broken = soon(node.call(vec![Do::Say(1)], |_, _| panic!("no idea"))).await;
    assert!(matches!(broken, Err(Error::AnswersPanicked(said)) if said == "no idea"));
    assert_eq!(soon(node.call(vec![Do::Say(2)], said)).await.unwrap(), Said::Word(2));
    assert_eq!(node.indications().try_next(), Some(Said::Word(1)));
}

#[tokio::test]
async fn a_pending_call_fails_on_shutdown() {
    let node = start(&Wire::new(), &Kept::new()).await;
    let call = tokio::spawn({
        let node = node.clone();
        async move { node.call(vec![], |_, _| true).await }
    });
    until(|| node.status().waiting.calls == 1).await;
    soon(node.shutdown()).await.unwrap();
    assert!(matches!(soon(call).await.unwrap(), Err(Error::ShutDown)));
}

//! A crash between two indications of one step: the application gets the first but not the second.

use super::kept::Kept;
use super::puppet::{Do, Said, one_and_a_batch, start};
use super::wire::Wire;
use super::{soon, until};
use std::pin::pin;
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Wake, Waker};
use synod::runtime::node::{Error, Indications};

/// The number of requests in the batch that follows the first request.
const BATCH: u64 = 3;

/// The number of indications per request.
const WORDS: u64 = 2;

/// An application that reads each indication as it is emitted, and crashes the node at number `last`.
struct Reader {
    told: Mutex<Indications<Said>>,
    seen: Mutex<Vec<Said>>,
    last: usize,
}

impl Reader {
    fn start(told: Indications<Said>, last: usize) -> Arc<Self> {
        let reader = Arc::new(Reader { told: Mutex::new(told), seen: Mutex::default(), last });
        reader.clone().wake();
        reader
    }

    fn next(self: &Arc<Self>) -> Poll<Option<Said>> {
        let mut told = self.told.lock().unwrap();
        pin!(told.next()).poll(&mut Context::from_waker(&Waker::from(self.clone())))
    }

    fn seen(&self) -> Vec<Said> {
        self.seen.lock().unwrap().clone()
    }
}

impl Wake for Reader {
    fn wake(self: Arc<Self>) {
        while let Poll::Ready(Some(said)) = self.next() {
            self.seen.lock().unwrap().push(said);
            assert!(self.seen().len() < self.last, "the lights go out");
        }
    }
}

/// The words of a request.
fn words(number: u64) -> impl Iterator<Item = u64> {
    (0..WORDS).map(move |word| number * WORDS + word)
}

/// Crashes a node at indication number `last`, in the middle of a batch.
async fn crashes_at(last: usize) {
    let (wire, kept) = (Wire::new(), Kept::new());
    let node = start(&wire, &kept).await;
    let reader = Reader::start(node.indications(), last);
    kept.hold();
    let list = |number| [Do::Send(1, number), Do::Save(number)].into_iter().chain(words(number).map(Do::Say)).collect();
    let requests = one_and_a_batch(&node, &kept, BATCH, list).await;
    kept.release();
    let mut acknowledged = 0;
    for request in requests {
        match soon(request).await.unwrap() {
            Ok(()) => acknowledged += 1,
            Err(error) => assert!(matches!(&error, Error::Panicked(said) if said == "the lights go out"), "{error}"),
        }
    }
    until(|| !kept.is_open()).await;

    // All indications up to that one, in order, and none after it.
    let all: Vec<_> = (0..=BATCH).flat_map(words).map(Said::Word).collect();
    assert_eq!((reader.seen(), soon(node.indications().next()).await), (all[..last].to_vec(), None));
    // The messages of all steps up to and including that one, because messages precede indications.
    let (step, first_batch) = ((last as u64 - 1) / WORDS, last as u64 <= WORDS);
    let sent: Vec<_> = (0..=step).map(|number| (1, number, number)).collect();
    assert_eq!(wire.sent(), sent);
    // The whole batch is durable, although none of its requests is acknowledged.
    let durable = if first_batch { 0 } else { BATCH };
    assert_eq!((kept.value(), acknowledged), (Some(durable), u64::from(!first_batch)));

    let mut told = start(&Wire::new(), &kept).await.indications();
    assert_eq!(soon(told.next()).await, Some(Said::Restored(durable)));
    assert_eq!(soon(told.next()).await, None, "what the crash kept from the application is not made up for");
}

#[tokio::test]
async fn the_application_gets_exactly_the_indications_before_the_crash() {
    for last in 1..=((BATCH + 1) * WORDS) as usize {
        crashes_at(last).await;
    }
}

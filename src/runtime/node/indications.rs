//! The queue of indications that the application has not read yet.
//!
//! No indication is dropped. The capacity is a threshold: while the queue is at or above it, the node handles no input.
//! The queue therefore exceeds its capacity by at most the indications of one batch.

use crate::runtime::env::invariant;
use futures_core::Stream;
use std::collections::VecDeque;
use std::pin::Pin;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard};
use std::task::{Context, Poll, Waker};
use tokio::sync::Notify;

/// The queue between a node and its application.
pub(super) struct Queue<I> {
    bound: usize,
    content: Mutex<Content<I>>,
    /// Notifies the node that an indication was read.
    read: Notify,
    /// Whether the application has ever asked for a stream.
    is_open: AtomicBool,
}

struct Content<I> {
    indications: VecDeque<I>,
    closed: bool,
    /// The readers that wait for an indication.
    readers: Vec<Waker>,
}

impl<I> Queue<I> {
    pub fn new(bound: usize) -> Self {
        let content = Content { indications: VecDeque::new(), closed: false, readers: Vec::new() };
        Queue { bound, content: Mutex::new(content), read: Notify::new(), is_open: AtomicBool::new(false) }
    }

    pub fn open(&self) {
        self.is_open.store(true, Relaxed);
    }

    pub fn is_open(&self) -> bool {
        self.is_open.load(Relaxed)
    }

    pub fn is_half_full(&self) -> bool {
        self.len() >= self.bound / 2
    }

    pub fn push(&self, indication: I) {
        let readers = {
            let mut content = self.content();
            invariant!(!content.closed, "an indication follows the end of the stream");
            content.indications.push_back(indication);
            std::mem::take(&mut content.readers)
        };
        readers.into_iter().for_each(Waker::wake);
    }

    /// Closes the queue: no more indications will come, but those in it can still be read.
    pub fn close(&self) {
        let readers = {
            let mut content = self.content();
            content.closed = true;
            std::mem::take(&mut content.readers)
        };
        readers.into_iter().for_each(Waker::wake);
    }

    pub fn len(&self) -> usize {
        self.content().indications.len()
    }

    /// Returns whether the application has to read before the node may go on.
    pub fn is_full(&self) -> bool {
        self.len() >= self.bound
    }

    /// Waits until the queue is not full.
    pub async fn room(&self) {
        while self.is_full() {
            self.read.notified().await;
        }
    }

    fn poll(&self, context: &mut Context<'_>) -> Poll<Option<I>> {
        let mut content = self.content();
        if let Some(indication) = content.indications.pop_front() {
            drop(content);
            self.read.notify_one();
            return Poll::Ready(Some(indication));
        }
        if content.closed {
            return Poll::Ready(None);
        }
        if !content.readers.iter().any(|reader| reader.will_wake(context.waker())) {
            content.readers.push(context.waker().clone());
        }
        Poll::Pending
    }

    fn content(&self) -> MutexGuard<'_, Content<I>> {
        // No code of this module panics while holding the lock, but a waker's clone is foreign code.
        self.content.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }
}

/// A stream of the process's indications, in order.
///
/// If a node has several streams, each indication goes to one of them. The stream ends when the node has stopped and
/// all indications are read. It does not keep the node running.
pub struct Indications<I> {
    pub(super) queue: Arc<Queue<I>>,
}

impl<I> Indications<I> {
    /// Returns the next indication, or `None` once the node has stopped and all indications are read.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe: dropping the future loses no indication.
    pub async fn next(&mut self) -> Option<I> {
        std::future::poll_fn(|context| self.queue.poll(context)).await
    }

    /// Returns the next indication if one is available, without waiting.
    pub fn try_next(&mut self) -> Option<I> {
        match self.queue.poll(&mut Context::from_waker(Waker::noop())) {
            Poll::Ready(indication) => indication,
            Poll::Pending => None,
        }
    }
}

impl<I> Stream for Indications<I> {
    type Item = I;

    fn poll_next(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<I>> {
        self.queue.poll(context)
    }
}

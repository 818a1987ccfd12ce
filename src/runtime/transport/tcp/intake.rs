//! Tracks how many of a peer's messages the node has handled, to send confirmations and to bound the inbox in bytes.

use super::queue::Queue;
use crate::runtime::env::invariant;
use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};
use tokio::sync::Notify;

/// Something that takes effect once the node has handled the messages that arrived before it.
#[derive(Clone, Copy, Debug)]
pub(super) enum Mark {
    /// Messages of this size are no longer in the inbox.
    Bytes(usize),
    /// The peer's query is answered.
    Query(u64),
    /// The peer's confirmation counts. Until the node has handled the acknowledgements before it, it may still
    /// retransmit what they acknowledge.
    Confirm(u64),
}

#[derive(Debug, Default)]
pub(super) struct Intake {
    progress: Mutex<Progress>,
    advanced: Notify,
}

#[derive(Debug, Default)]
struct Progress {
    /// The number of messages that the node has handled.
    handled: u64,
    /// Each mark, with the number of messages before it.
    marks: VecDeque<(u64, Mark)>,
    /// The sum of the bytes in the marks.
    bytes: usize,
}

impl Intake {
    /// Adds a mark behind the first `received` messages.
    pub(super) fn mark(&self, received: u64, mark: Mark, queue: &Queue) {
        let mut progress = self.lock();
        if let Mark::Bytes(bytes) = mark {
            progress.bytes += bytes;
        }
        match (progress.marks.back_mut(), mark) {
            // A stalled node receives the same frame repeatedly.
            (Some((at, Mark::Query(last))), Mark::Query(position))
            | (Some((at, Mark::Confirm(last))), Mark::Confirm(position))
                if *at == received =>
            {
                *last = position;
            }
            _ => progress.marks.push_back((received, mark)),
        }
        progress.apply(queue);
    }

    /// Notes that the node has handled the first `handled` messages.
    pub(super) fn advance(&self, handled: u64, queue: &Queue) {
        let mut progress = self.lock();
        invariant!(handled >= progress.handled, "{handled} messages are handled after {}", progress.handled);
        progress.handled = handled;
        progress.apply(queue);
        drop(progress);
        self.advanced.notify_one();
    }

    /// Waits until less than `limit` bytes are in the inbox.
    pub(super) async fn room(&self, limit: usize) {
        while self.lock().bytes >= limit {
            self.advanced.notified().await;
        }
    }

    fn lock(&self) -> MutexGuard<'_, Progress> {
        self.progress.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Progress {
    fn apply(&mut self, queue: &Queue) {
        let mut asked = None;
        while let Some(&(_, mark)) = self.marks.front().filter(|(received, _)| *received <= self.handled) {
            self.marks.pop_front();
            match mark {
                Mark::Bytes(bytes) => self.bytes -= bytes,
                Mark::Query(position) => asked = Some(position),
                Mark::Confirm(position) => queue.confirmed(position),
            }
        }
        if let Some(position) = asked {
            queue.confirm(position);
        }
        self.check_invariants();
    }

    fn check_invariants(&self) {
        let bytes = |(_, mark): &(u64, Mark)| if let Mark::Bytes(bytes) = mark { *bytes } else { 0 };
        invariant!(self.marks.iter().map(bytes).sum::<usize>() == self.bytes, "{} bytes are not unhandled", self.bytes);
        invariant!(self.marks.iter().all(|(before, _)| *before > self.handled), "a mark that is due has no effect");
    }
}

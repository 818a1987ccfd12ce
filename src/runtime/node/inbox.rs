//! Messages received from the transport. They are dequeued in batches, because a dequeue costs about as much as
//! handling a small message.

use crate::runtime::transport::Inbound;
use tokio::sync::mpsc;

/// The messages that have arrived and are not handled yet.
pub(super) struct Inbox<W> {
    queue: mpsc::Receiver<Inbound<W>>,
    /// The messages that were taken, the oldest last.
    taken: Vec<Inbound<W>>,
}

impl<W> Inbox<W> {
    pub fn new(queue: mpsc::Receiver<Inbound<W>>) -> Self {
        Inbox { queue, taken: Vec::new() }
    }

    /// Waits for a message, and dequeues up to `limit`. Returns `false` if the queue is closed and empty.
    pub async fn arrives(&mut self, limit: usize) -> bool {
        if self.taken.is_empty() {
            self.queue.recv_many(&mut self.taken, limit).await;
            self.taken.reverse();
        }
        !self.taken.is_empty()
    }

    /// Returns the oldest message, if there is one.
    pub fn next(&mut self) -> Option<Inbound<W>> {
        self.taken.pop().or_else(|| self.queue.try_recv().ok())
    }

    /// Returns the number of messages that were taken from the queue and are not handled yet.
    pub fn taken(&self) -> usize {
        self.taken.len()
    }

    /// Returns the number of messages that wait, those in the queue included.
    pub fn len(&self) -> usize {
        self.taken.len() + self.queue.len()
    }

    /// Waits until the transport has dropped its senders, and discards any further messages.
    pub async fn ends(mut self) {
        while self.queue.recv().await.is_some() {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn messages_stay_in_order_however_many_are_taken_at_a_time() {
        let (sender, queue) = mpsc::channel(10);
        let mut inbox = Inbox::new(queue);
        let send = |number| sender.try_send(Inbound { from: 0.into(), incarnation: 1, number, message: () });
        (0..5).for_each(|number| send(number).expect("there is room"));
        assert!(inbox.arrives(3).await);
        assert_eq!((inbox.taken(), inbox.len()), (3, 5));
        send(5).expect("there is room");
        // Nothing is dequeued while messages are still buffered.
        assert!(inbox.arrives(3).await);
        let numbers: Vec<_> = std::iter::from_fn(|| inbox.next()).map(|letter| letter.number).collect();
        assert_eq!(numbers, (0..6).collect::<Vec<_>>());
        drop(sender);
        assert!(!inbox.arrives(3).await);
    }
}

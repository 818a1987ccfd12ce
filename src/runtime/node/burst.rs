//! Lets a burst of inputs arrive, so that they share one sync.
//!
//! tokio runs a task that was just woken before those that were ready earlier. Of many callers that were answered
//! together, the first would thus get a batch of its own, and all others would wait for its sync.

use crate::runtime::env::Tunable;
use tokio::task::yield_now;

const MAX_YIELDS: Tunable<usize> = Tunable::new("burst yields", 4, 0..=8);

/// Lets the ready tasks run while they raise the number of `queued` inputs. It never waits for time to pass.
pub(in crate::runtime) async fn gather(queued: impl Fn() -> usize) {
    for _ in 0..MAX_YIELDS.get() {
        let before = queued();
        yield_now().await;
        if queued() == before {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;

    #[tokio::test]
    async fn ready_tasks_join_the_batch() {
        let (sender, queue) = tokio::sync::mpsc::unbounded_channel();
        for sender in vec![sender; 100] {
            tokio::spawn(async move { sender.send(()) });
        }
        gather(|| queue.len()).await;
        assert_eq!(queue.len(), 100);
    }

    #[tokio::test]
    async fn endless_inputs_do_not_hold_back_the_batch() {
        let queued = Cell::new(0);
        gather(|| queued.replace(queued.get() + 1)).await;
    }
}

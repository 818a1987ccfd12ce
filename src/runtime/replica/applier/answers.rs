//! Answers to calls, which go to the runtime in batches. Waking each task from another thread would cost more than
//! most commands do.

use crate::runtime::env::{Spawner, Tunable};
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::shared::call::{Call, Reply};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;

/// The time after which a batch is sent although more answers follow.
const DELAY: Tunable<Duration> =
    Tunable::new("answer delay", Duration::from_millis(1), Duration::from_millis(0)..=Duration::from_millis(8));

pub(super) struct Answers<O: Send + 'static> {
    batch: Vec<(Call<O>, Reply<O>)>,
    /// The time of the first answer in the batch.
    since: Instant,
    runtime: Spawner,
    shared: Arc<Shared>,
}

impl<O: Send + 'static> Answers<O> {
    /// Must be called on the replica's runtime.
    pub fn new(shared: Arc<Shared>) -> Self {
        Answers { batch: Vec::new(), since: Instant::now(), runtime: Spawner::current(), shared }
    }

    pub fn add(&mut self, call: Call<O>, reply: Reply<O>) {
        if self.batch.is_empty() {
            self.since = Instant::now();
        }
        self.batch.push((call, reply));
        self.send_if_due();
    }

    pub fn send_if_due(&mut self) {
        if !self.batch.is_empty() && self.since.elapsed() > DELAY.get() {
            self.send();
        }
    }

    /// All answers take this way, so that the calls that wait for their room are woken in order.
    pub fn send(&mut self) {
        if !self.batch.is_empty() {
            let (batch, shared) = (std::mem::take(&mut self.batch), self.shared.clone());
            self.runtime.spawn(async move { batch.into_iter().for_each(|(call, reply)| shared.answer(call, reply)) });
        }
    }
}

/// Commands before a failure of the machine still get their outputs.
impl<O: Send + 'static> Drop for Answers<O> {
    fn drop(&mut self) {
        self.send();
    }
}

//! Answers to calls, which go to the runtime in batches. Waking each task from another thread would cost more than
//! most commands do.

use crate::runtime::env::{Spawner, Tunable};
use crate::runtime::replica::packs::pack::{Call, Results};
use crate::runtime::replica::shared::call::{AnyOutput, Reply};
use std::time::Duration;
use tokio::time::Instant;

/// The time after which a batch is sent although more answers follow.
const DELAY: Tunable<Duration> =
    Tunable::new("answer delay", Duration::from_millis(1), Duration::from_millis(0)..=Duration::from_millis(8));

pub(super) struct Answers {
    batch: Results,
    /// The time of the first answer in the batch.
    since: Instant,
    runtime: Spawner,
}

impl Answers {
    /// Must be called on the replica's runtime.
    pub fn new() -> Self {
        Answers { batch: Results::default(), since: Instant::now(), runtime: Spawner::current() }
    }

    pub fn add<O: Send + 'static>(&mut self, call: Call, reply: Reply<O>) {
        let is_first = self.batch.is_empty();
        self.batch.add(call, reply.map(|(index, output)| (index, output.map(|output| Box::new(output) as AnyOutput))));
        if is_first {
            self.since = Instant::now();
        } else {
            self.send_if_due();
        }
    }

    pub fn send_if_due(&mut self) {
        if !self.batch.is_empty() && self.since.elapsed() > DELAY.get() {
            self.send();
        }
    }

    pub fn send(&mut self) {
        if !self.batch.is_empty() {
            let batch = std::mem::take(&mut self.batch);
            self.runtime.spawn(async move { batch.deliver() });
        }
    }
}

/// Commands before a failure of the machine still get their outputs.
impl Drop for Answers {
    fn drop(&mut self) {
        self.send();
    }
}

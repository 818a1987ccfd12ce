//! Whether the last snapshot of a machine in memory could be encoded, whatever it was taken for.

use crate::runtime::env::lock;
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::values::encoding::OwnedChunks;
use std::iter;
use std::sync::{Arc, Mutex};

/// Clones share the outcome.
#[derive(Clone, Default)]
pub(crate) struct LastSnapshot(Arc<Mutex<Outcome>>);

#[derive(Default)]
struct Outcome {
    /// The number of snapshots that have begun.
    begun: u64,
    /// The highest number of a snapshot that has ended.
    ended: u64,
    failure: Option<String>,
}

impl LastSnapshot {
    /// Returns the reason why it has failed, if it has.
    pub fn failure(&self) -> Option<String> {
        lock(&self.0).failure.clone()
    }

    /// Passes a snapshot on, and records how it ends. Its chunks may be encoded lazily, and so fail later.
    pub fn observe(&self, snapshot: Result<OwnedChunks, MachineError>) -> Result<OwnedChunks, MachineError> {
        let number = {
            let mut outcome = lock(&self.0);
            outcome.begun += 1;
            outcome.begun
        };
        let mut chunks = snapshot.inspect_err(|error| self.end(number, Some(error)))?;
        let this = self.clone();
        Ok(Box::new(iter::from_fn(move || {
            let chunk = chunks.next();
            match &chunk {
                Some(Ok(_)) => {}
                Some(Err(error)) => this.end(number, Some(error)),
                None => this.end(number, None),
            }
            chunk
        })))
    }

    fn end(&self, number: u64, error: Option<&MachineError>) {
        let mut outcome = lock(&self.0);
        // A slow transfer of an earlier state says nothing about the present one.
        if number > outcome.ended {
            outcome.ended = number;
            outcome.failure = error.map(ToString::to_string);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_latest_snapshot_that_has_ended_counts() {
        let last = LastSnapshot::default();
        let intact = || last.observe(Ok(Box::new(iter::once(Ok([1][..].into()))))).unwrap();
        let earlier = intact();
        let broken = last.observe(Ok(Box::new(iter::once(Err("lazily".into()))))).unwrap();
        assert_eq!(last.failure(), None);
        broken.chain(earlier).for_each(drop);
        assert_eq!(last.failure().as_deref(), Some("lazily"));
        assert!(last.observe(Err("at once".into())).is_err());
        let later = intact();
        assert_eq!(last.failure().as_deref(), Some("at once"));
        later.for_each(drop);
        assert_eq!(last.failure(), None);
    }
}

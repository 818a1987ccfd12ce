//! The recent [events](super::Context::emit) of a machine.
//!
//! No command can read them, so replicas need not keep the same number of them, and do not compare them.

use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::values::encoding::{self, Blob};
use imbl::OrdMap;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::iter;

/// The default of [`Options::event_bytes`](super::Options::event_bytes).
pub(crate) const DEFAULT_BYTES: u64 = 16 << 20;

/// The memory that a batch takes beside its events.
const OVERHEAD: u64 = 64;

/// The events of one command.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Batch {
    /// The version of the program that has encoded them.
    pub version: u32,
    /// A [stream](encoding::append) of CBOR.
    pub events: Blob,
}

impl Batch {
    pub fn weight(&self) -> u64 {
        self.events.bytes().len() as u64 + OVERHEAD
    }

    pub fn decode<E: Serialize + DeserializeOwned>(&self) -> Result<Vec<E>, MachineError> {
        encoding::parts(iter::once(Ok(self.events.clone()))).map(|event| encoding::decode(&event?)).collect()
    }
}

/// Clones share their data.
#[derive(Clone, Default)]
pub(crate) struct Events {
    batches: OrdMap<u64, Batch>,
    /// The index up to which events may be missing.
    horizon: u64,
    bytes: u64,
}

impl Events {
    /// Returns the events of a machine about which nothing is known up to this index.
    pub fn after(horizon: u64) -> Self {
        Events { horizon, ..Events::default() }
    }

    pub fn is_empty(&self) -> bool {
        self.batches.is_empty()
    }

    pub fn horizon(&self) -> u64 {
        self.horizon
    }

    /// Returns the index of the last batch, or the horizon.
    pub fn end(&self) -> u64 {
        self.batches.get_max().map_or(self.horizon, |(index, _)| *index)
    }

    pub fn push(&mut self, index: u64, batch: Batch) {
        self.bytes += batch.weight();
        self.batches.insert(index, batch);
    }

    /// Forgets the oldest batches. The last one stays, so that a watcher that keeps up gets a batch of any size.
    pub fn trim(&mut self, limit: u64) {
        while self.bytes > limit && self.batches.len() > 1 {
            self.horizon = self.batches.get_min().expect("it has several").0;
            self.bytes -= self.batches.remove(&self.horizon).expect("it was just found").weight();
        }
    }

    /// Returns the first batch after this index.
    pub fn next_after(&self, index: u64) -> Option<(u64, Batch)> {
        self.batches.get_next(&index.checked_add(1)?).map(|(index, batch)| (*index, batch.clone()))
    }

    pub fn into_batches(self) -> impl Iterator<Item = (u64, Batch)> + Send {
        let mut last = self.horizon;
        iter::from_fn(move || self.next_after(last).inspect(|(index, _)| last = *index))
    }
}

//! The storage quota, which rejects writes before a node runs out of memory.
//!
//! The node that receives a write checks it, so the log and its replay do not depend on the quota. The store can exceed
//! the quota by the writes that are in flight at other nodes.

use super::{Refused, failure, refuse};
use crate::backend::{Answer, Backend, Engine, RegisterStorage};
use axum::http::StatusCode;
use imbl::ordmap::DiffItem;
use metrics::{Gauge, gauge};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use synod::consensus::raft::StateMachine;
use synod::register::abd::Replica;
use synod::service::key_value::keyspace::{Action, Keyspace};
use synod::service::key_value::{Command, Entry, Key};

/// The quota of a node. Sizes count each key with its value and 256 bytes.
pub struct Quota {
    limit: u64,
    held: AtomicU64,
    /// Whether a read has completed since the start. Until then the node may not have replayed its log.
    is_current: AtomicBool,
    /// The most that this node's writes in flight can add.
    reserved: AtomicU64,
    gauge: Gauge,
}

/// The space for a write in flight, released on drop.
pub struct Reservation<'a> {
    quota: &'a Quota,
    bytes: u64,
}

impl Quota {
    pub fn new(cluster: &str, node: usize, limit: u64) -> Self {
        let labels = [("cluster", cluster.to_string()), ("node", node.to_string())];
        gauge!("synod_quota_bytes", &labels).set(limit as f64);
        Quota {
            limit,
            held: AtomicU64::new(0),
            is_current: AtomicBool::new(false),
            reserved: AtomicU64::new(0),
            gauge: gauge!("synod_held_bytes", &labels),
        }
    }

    /// Records the size of the store.
    pub fn set_held(&self, bytes: u64) {
        self.held.store(bytes, Relaxed);
        self.gauge.set(bytes as f64);
    }

    /// Reserves space for a write. A write that does not grow the store is always admitted.
    pub async fn admit<K: Backend>(&self, backend: &Arc<K>, write: &Action) -> Result<Reservation<'_>, Refused> {
        // The weight overestimates an overwrite, so such estimates may take only half of the free space.
        if self.is_current.load(Relaxed)
            && let Some(reservation) = self.reserve(Keyspace::weight(write), self.free() / 2)
        {
            return Ok(reservation);
        }
        let growth = growth(backend, write).await?;
        self.is_current.store(true, Relaxed);
        self.reserve(growth, if growth == 0 { u64::MAX } else { self.free() }).ok_or_else(|| {
            let why = format!(
                "the write would exceed the quota of {} bytes, of which {} are used: delete keys or raise \
                 application.quota_bytes; nothing was done",
                self.limit,
                self.held.load(Relaxed)
            );
            refuse(StatusCode::INSUFFICIENT_STORAGE, &why)
        })
    }

    fn free(&self) -> u64 {
        self.limit.saturating_sub(self.held.load(Relaxed))
    }

    fn reserve(&self, bytes: u64, available: u64) -> Option<Reservation<'_>> {
        let before = self.reserved.fetch_add(bytes, Relaxed);
        // A reservation that is refused must exist too, so that dropping it returns the bytes.
        let reservation = Reservation { quota: self, bytes };
        (before + bytes <= available).then_some(reservation)
    }
}

impl Drop for Reservation<'_> {
    fn drop(&mut self) {
        self.quota.reserved.fetch_sub(self.bytes, Relaxed);
    }
}

/// Returns the bytes that a write would add now. A retry of a completed write, or a failed condition, adds none.
async fn growth<K: Backend>(backend: &Arc<K>, write: &Action) -> Result<u64, Refused> {
    if let (Engine::Abd, Action::Put { key, value, .. }) = (K::ENGINE, write) {
        return Ok(match backend.perform(Command::Get { key: key.clone() }).await.map_err(failure::refused)? {
            Answer::Holds(_, old) => value.len().saturating_sub(old.len()) as u64,
            _ => Keyspace::weight(write),
        });
    }
    let mut store = backend.view().await.map_err(failure::refused)?;
    let before = store.map().size();
    store.apply(write);
    Ok(store.map().size().saturating_sub(before))
}

/// Tracks the size of the registers of the `abd` engine, tombstones included.
#[derive(Default)]
pub struct RegisterSize {
    last: RegisterStorage,
    bytes: u64,
}

impl RegisterSize {
    /// Returns the size of `now`, visiting only the registers that changed since the last call.
    pub fn update(&mut self, now: &RegisterStorage) -> u64 {
        if !self.last.instances.ptr_eq(&now.instances) {
            for difference in self.last.instances.diff(&now.instances) {
                let (old, new) = match difference {
                    DiffItem::Add(key, new) => (0, weight(key, new)),
                    DiffItem::Update { old: (key, old), new: (_, new) } => (weight(key, old), weight(key, new)),
                    DiffItem::Remove(key, old) => (weight(key, old), 0),
                };
                self.bytes = self.bytes + new - old;
            }
            self.last = now.clone();
        }
        self.bytes
    }
}

fn weight(key: &Key, register: &Replica<Entry>) -> u64 {
    let value = register.version.as_ref().and_then(|version| version.value.value.as_ref());
    Keyspace::weight(&Action::Get { key: key.clone() }) + value.map_or(0, |value| value.len() as u64)
}

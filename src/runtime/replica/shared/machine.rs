//! What the machine's thread writes.

use super::applied::Subscribers;
use super::feed::Feed;
use crate::runtime::env::Tunable;
use crate::runtime::host::{Comparison, Members};
use crate::runtime::replica::machine::timers::Agenda;
use crate::runtime::replica::storage::last_snapshot::LastSnapshot;
use crate::runtime::replica::values::numbering::{NUMBERING, Numbering};
use crate::runtime::replica::versions::program::AWAITS_STATE;
use crate::runtime::transport::tcp::Fingerprints;
use crate::service::idempotency::Schedule;
use std::ops::Deref;
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64};
use std::sync::{Arc, Mutex};
use tokio::sync::watch;

/// The bytes of commands that may wait in a stream of applied commands.
const STREAM_BYTES: Tunable<u32> = Tunable::new("applied stream", 16 << 20, 1 << 10..=64 << 10);

pub(crate) struct MachineState {
    /// The position of the last command that the machine has applied.
    pub applied: Isolated<AtomicU64>,
    /// The index of the last command that a completed flush has stored. Only invariants read it.
    pub stored: AtomicU64,
    /// The numbering that the machine uses.
    pub numbering: Mutex<Numbering>,
    pub subscribers: Isolated<Subscribers>,
    pub feed: Arc<Feed>,
    /// `None` while the machine needs no clock. Its receivers are not woken for the mere passing of time.
    pub agenda: watch::Sender<Option<Agenda>>,

    /// Whether the machine of a later member has no state of the cluster yet. It gets no calls until then.
    pub awaits_state: AtomicBool,
    /// Whether the machine waits for a peer's state, which would cover new commands without their outputs.
    pub is_replacing: AtomicBool,
    /// Whether the machine has answered a linearizable read since the start.
    pub has_been_current: AtomicBool,

    /// The version of the machine's journal, or the program's if there is none.
    pub journal_version: AtomicU32,
    /// Whether a machine in memory may be taking a snapshot.
    pub is_saving: AtomicBool,
    /// Whether the machine's last two flushes have found the disk full.
    pub is_out_of_space: AtomicBool,
    pub last_snapshot: LastSnapshot,

    /// The bytes of the keys and outputs that the machine has.
    pub key_bytes: AtomicU64,
    /// When those keys need their next tick.
    pub key_schedule: watch::Sender<Option<Schedule>>,

    pub fingerprints: Fingerprints,
    pub comparison: Mutex<Comparison>,
}

impl MachineState {
    /// `stored` is the position of the last command that the machine has at the start.
    pub(super) fn new(members: &Members, stored: u64) -> Self {
        MachineState {
            applied: Isolated(AtomicU64::new(stored)),
            stored: AtomicU64::new(stored),
            numbering: Mutex::new(members.get(NUMBERING).unwrap_or_default()),
            subscribers: Isolated(Subscribers::new(STREAM_BYTES.get())),
            feed: Arc::default(),
            agenda: watch::Sender::new(None),
            awaits_state: AtomicBool::new(members.get(AWAITS_STATE) == Some(true)),
            is_replacing: AtomicBool::new(false),
            has_been_current: AtomicBool::new(false),
            journal_version: AtomicU32::new(0),
            is_saving: AtomicBool::new(false),
            is_out_of_space: AtomicBool::new(false),
            last_snapshot: LastSnapshot::default(),
            key_bytes: AtomicU64::new(0),
            key_schedule: watch::Sender::new(None),
            fingerprints: Fingerprints::default(),
            comparison: Mutex::default(),
        }
    }
}

/// A value on its own cache lines, because it is written for each command.
#[repr(align(128))]
pub(crate) struct Isolated<T>(T);

impl<T> Deref for Isolated<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

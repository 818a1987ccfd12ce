//! What a state machine knows about a command besides its content, and what it can do besides changing its state.

use super::locks::context::Holders;
use super::memory::MemoryStateMachine;
use super::timers::Timer;
use crate::runtime::codec::Encoding;
use crate::runtime::env::lock;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::values::encoding;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// The index, the version and the times of a command, for [`apply_with`](MemoryStateMachine::apply_with). They are the
/// same on all replicas, and whenever the command is replayed.
///
/// A [`MemoryStateMachine`] also uses it to [emit](Self::emit) events, to [schedule](Self::schedule) commands, and to
/// check [locks](Self::holds_lock).
pub struct Context<'a> {
    pub(super) index: u64,
    version: u32,
    pub(super) time: SystemTime,
    pub(super) elapsed_millis: u64,
    pub(super) holders: Holders<'a>,
    /// `None` for a machine on disk, beside which the runtime can store nothing.
    effects: Option<Mutex<Effects>>,
}

/// What a command has asked of the runtime.
#[derive(Default)]
pub(crate) struct Effects {
    pub needs_clock: bool,
    /// A [stream](encoding::append) of CBOR.
    pub events: Vec<u8>,
    /// The reason why an event is missing from that stream.
    pub lost_event: Option<String>,
    /// The last change of each timer. `None` cancels it.
    pub timers: BTreeMap<Arc<str>, Option<Timer>>,
}

impl<'a> Context<'a> {
    /// Creates a context, for a test that calls a machine directly. It keeps the machine's timers and events, so use
    /// one context for the whole test. See [`advance`](Self::advance) and [`with_lock`](Self::with_lock).
    pub fn new(index: u64, version: u32, time: SystemTime) -> Self {
        let holders = Holders::Given(Box::default());
        Context { index, version, time, elapsed_millis: 0, holders, effects: Some(Mutex::default()) }
    }

    pub(super) fn on_disk(index: u64, version: u32, millis: u64) -> Self {
        let time = UNIX_EPOCH + Duration::from_millis(millis);
        Context { index, version, time, elapsed_millis: 0, holders: Holders::None, effects: None }
    }

    pub(super) fn in_memory(index: u64, version: u32, millis: u64, elapsed_millis: u64, holders: Holders<'a>) -> Self {
        Context { elapsed_millis, holders, effects: Some(Mutex::default()), ..Self::on_disk(index, version, millis) }
    }

    pub(crate) fn effects(&self) -> MutexGuard<'_, Effects> {
        lock(self.effects.as_ref().expect("only a MemoryStateMachine has events, timers and the elapsed time"))
    }

    pub(crate) fn into_effects(self) -> Effects {
        self.effects.map_or_default(|effects| effects.into_inner().unwrap_or_else(PoisonError::into_inner))
    }

    /// Returns the number of the command in the cluster's sequence, from 1 on. It grows with each command.
    /// [Keys](super::Replica::propose_with_key) and locks take indices too, which the machine never sees.
    ///
    /// After a [restore](super::Options::restore) or a recovery, the indices continue from the date, in microseconds.
    /// They therefore exceed those of the lost commands too.
    pub fn index(&self) -> u64 {
        self.index
    }

    /// Returns the [version](super::Upgrade) that is in effect. If a version changes what a command does, keep the old
    /// behavior for earlier versions.
    pub fn version(&self) -> u32 {
        self.version
    }

    /// Returns the replicated time of the command, in whole milliseconds. It never decreases, also across restarts,
    /// restores and recoveries, unless you [reset](super::Options::restore_resetting_time) it. Commands may have equal
    /// times. It is a date: for a lease or a deadline, use [`elapsed`](Self::elapsed) or a [timer](Self::schedule).
    ///
    /// It is the latest time that the clocks of a majority of the voters had reached when the command was submitted. A
    /// minority of clocks that are ahead therefore has no effect. A clock that is behind holds the time back only while
    /// no majority can be formed without it. The only voter of a cluster is always believed.
    ///
    /// The replicas read each other's clocks once a second. A command that waits for a new leader keeps the time of its
    /// submission. Other wrong clocks have these effects:
    ///
    /// - One clock is behind, and a majority needs it because another voter is down. A replica that has read the
    ///   missing clock since its own start extrapolates it. At the others, the time stands still until that clock or
    ///   that voter returns. It then jumps to the present.
    /// - A majority is behind. The time stands still until they reach it.
    /// - A majority is ahead. The time follows them. Once they are corrected, it stands still until they reach it.
    ///
    /// [`Sandbox::set_date`](super::Sandbox::set_date) gives a simulated machine a wrong clock.
    pub fn time(&self) -> SystemTime {
        self.time
    }

    /// Returns the time for which the cluster has served, in whole milliseconds. It starts at zero when the machine
    /// first calls this method or [`schedule`](Self::schedule), and never decreases, also across restores.
    ///
    /// It follows the monotonic clock of the leader, so no date affects it. It stands still while the cluster cannot
    /// commit, once the leader has noticed that: of an outage, at most 2 s count. A command that a follower proposes
    /// can be ahead of the leader's clock by a round trip.
    ///
    /// A change of the leader loses the time since the last command. While a timer is pending, the leader records its
    /// clock so that this is at most a quarter of the wait for the next timer, but between a second and a minute.
    ///
    /// # Panics
    ///
    /// Panics in a [`DiskStateMachine`](super::DiskStateMachine).
    pub fn elapsed(&self) -> Duration {
        self.effects().needs_clock = true;
        Duration::from_millis(self.elapsed_millis)
    }

    /// Emits an event to the [watchers](super::Replicated::watch) on all replicas. All events of a machine must have
    /// one type.
    ///
    /// If the event cannot be [encoded](crate::runtime::Encoding), the replica logs that, and its watchers get
    /// [`Error::EventsGone`].
    ///
    /// # Panics
    ///
    /// Panics in a [`DiskStateMachine`](super::DiskStateMachine).
    pub fn emit<E: Serialize + DeserializeOwned>(&self, event: E) {
        let encoded = encoding::encode(&event, Encoding::Cbor);
        let mut effects = self.effects();
        match encoded {
            Ok(bytes) => encoding::append(&mut effects.events, &bytes),
            Err(reason) => effects.lost_event = Some(reason),
        }
    }

    /// Sets the timer `name`, which applies `command` once `delay` has [elapsed](Self::elapsed). It replaces a pending
    /// timer with that name. Call it as `context.schedule::<Self>(name, delay, command)`.
    ///
    /// The command is applied exactly once, with an index of its own, and its output is dropped. Timers fire in the
    /// order of their times, and then of their names. They are part of snapshots and backups, and an
    /// [upgrade](super::Upgrade::commands) converts their commands like those in the log.
    ///
    /// # Errors
    ///
    /// [`Error::Invalid`] if the command cannot be [encoded](crate::runtime::Encoding). No timer has changed then.
    ///
    /// # Panics
    ///
    /// Panics in a [`DiskStateMachine`](super::DiskStateMachine).
    #[doc(alias("timer", "ttl", "expire"))]
    pub fn schedule<M: MemoryStateMachine>(
        &self,
        name: &str,
        delay: Duration,
        command: M::Command,
    ) -> Result<(), Error> {
        let encoded = encoding::encode(&command, Encoding::Cbor);
        let encoded = encoded.map_err(|why| Error::Invalid(format!("cannot encode the command of a timer: {why}")))?;
        let delay = u64::try_from(delay.as_nanos().div_ceil(1_000_000)).unwrap_or(u64::MAX);
        let timer = Timer { due: self.elapsed_millis.saturating_add(delay), command: encoded[..].into() };
        let mut effects = self.effects();
        effects.needs_clock = true;
        effects.timers.insert(name.into(), Some(timer));
        Ok(())
    }

    /// Cancels the timer `name`, if it is pending.
    ///
    /// # Panics
    ///
    /// Panics in a [`DiskStateMachine`](super::DiskStateMachine).
    pub fn cancel(&self, name: &str) {
        self.effects().timers.insert(name.into(), None);
    }
}

impl fmt::Debug for Context<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Context")
            .field("index", &self.index)
            .field("version", &self.version)
            .field("time", &self.time)
            .finish_non_exhaustive()
    }
}

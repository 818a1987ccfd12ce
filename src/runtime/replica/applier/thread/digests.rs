//! Records digests for the journal, with which the next start detects a changed `apply`.
//!
//! A digest is recorded soon after the machine falls idle, and regularly while it does not. That takes the same bounded
//! share of the time as comparisons do, and uses their digests where it can.

use super::{IDLE, Thread};
use crate::runtime::codec::Digest;
use crate::runtime::env::Tunable;
use crate::runtime::host::Comparison;
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::storage::DIGEST;
use crate::runtime::replica::storage::recorded_digest::RecordedDigest;
use std::time::Duration;
use tokio::time::Instant;

/// The minimum time for which commands lack a digest while further ones arrive. A comparison usually comes first.
const BUSY: Tunable<Duration> =
    Tunable::new("digest interval", Duration::from_secs(5), Duration::from_secs(1)..=Duration::from_secs(10));

pub(super) struct Recorder {
    /// The last digest that was computed, unless it is recorded.
    unrecorded: Option<RecordedDigest>,
    /// The lineage and the index of the last attempt, and its end.
    last: Option<((u64, u64), Instant)>,
    /// The last time at which no command lacked a digest, or one was recorded.
    covered_at: Instant,
    /// The times that the last digest has taken to compute, and to record.
    computing: Duration,
    recording: Duration,
}

impl Recorder {
    pub fn new() -> Self {
        Recorder {
            unrecorded: None,
            last: None,
            covered_at: Instant::now(),
            computing: Duration::ZERO,
            recording: Duration::ZERO,
        }
    }

    fn is_due(&self, is_idle: bool) -> bool {
        let cost = self.computing + self.recording;
        if is_idle {
            self.last.is_none_or(|(_, end)| end.elapsed() >= Comparison::interval(Duration::ZERO, cost))
        } else {
            self.covered_at.elapsed() >= Comparison::interval(BUSY.get(), cost)
        }
    }
}

impl<A: Application> Thread<A> {
    /// Computes the digest of the current state, and keeps it for the journal.
    pub(super) fn digest(&mut self) -> Result<Option<Digest>, MachineError> {
        let start = Instant::now();
        let digest = self.saving(|machine| machine.digest());
        self.recorder.computing = start.elapsed();
        if let Some(journal) = self.machine.journal()
            && let Ok(Some(digest)) = digest
        {
            let version = self.shared.settings.upgrades.version();
            let state_type = &self.shared.settings.formats[&version].part;
            let digest = RecordedDigest::new(journal.lineage, self.applied, version, state_type, digest);
            self.recorder.unrecorded = Some(digest);
        }
        digest
    }

    pub(super) fn poll_digest(&mut self) -> Result<(), MachineError> {
        let Some(journal) = self.machine.journal().filter(|_| self.shared.settings.compares_states) else {
            return Ok(());
        };
        let lineage = journal.lineage;
        let is_attempted = self.recorder.last.is_some_and(|(state, _)| state == (lineage, self.applied));
        // While the previous program may return, its own digest must stay.
        if journal.is_pinned() || journal.base == self.applied || is_attempted {
            self.recorder.covered_at = Instant::now();
            return Ok(());
        }
        let is_idle = self.progress.1.elapsed() >= IDLE.get();
        if !self.recorder.is_due(is_idle) || self.full_since.is_some() {
            return Ok(());
        }
        let earliest = if is_idle { self.applied } else { journal.base + 1 };
        self.recorder.unrecorded.take_if(|digest| digest.lineage != lineage || digest.index < earliest);
        if self.recorder.unrecorded.is_none()
            && let Err(error) = self.digest()
        {
            tracing::error!("cannot compute a digest for the journal: {error}");
        }
        let mut index = self.applied;
        if let Some(digest) = self.recorder.unrecorded.take() {
            index = digest.index;
            self.record_digest(digest)?;
        }
        self.recorder.last = Some(((lineage, index), Instant::now()));
        self.recorder.covered_at = Instant::now();
        Ok(())
    }

    fn record_digest(&mut self, digest: RecordedDigest) -> Result<(), MachineError> {
        let start = Instant::now();
        // A digest that the file does not reach would check nothing, and replace one that does.
        if self.unflushed > 0 {
            self.flush()?;
        }
        if self.machine.journal().is_some_and(|journal| journal.replays(digest.index)) {
            let file = self.shared.settings.directory.join(DIGEST);
            // The previous digest still holds, and no command depends on this one.
            if let Err(error) = self.saving(|_| digest.write(&file)) {
                tracing::warn!("cannot write {}: {error}", file.display());
            }
        }
        self.recorder.recording = start.elapsed();
        Ok(())
    }
}

//! The one timer for all calls of a replica. A timeout runs only while the replica makes no progress for its call.

use super::intake::Intake;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::shared::{HUNG_IN_SNAPSHOT, Shared};
use std::cell::LazyCell;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The longest time for which a pack without callers stays in the intake.
const SWEEP: Duration = Duration::from_secs(1);

/// A call may fail late by this fraction of the timeout, as a divisor, so that calls expire in groups.
const TOLERANCE: u32 = 100;

/// The fraction of the timeout, as a divisor, from which a snapshot is long.
const LONG_SNAPSHOT: u32 = 4;

/// Runs until the replica has stopped. It is a task of its own, because a driver that stops waits for the machine.
pub(crate) async fn run(shared: Arc<Shared>) {
    let expire_calls = async {
        loop {
            let is_saving = shared.machine.is_saving.load(Relaxed);
            sleep(expire(&shared.intake, shared.settings.timeout, is_saving, || shared.unavailable())).await;
        }
    };
    tokio::select! {
        biased;
        _ = shared.stopped() => {}
        () = expire_calls => {}
    }
}

/// Restarts the timeouts after a snapshot that has used up much of them. The other replicas take theirs at about the
/// same command, and accept no further ones until they have finished.
pub(crate) fn after_snapshot(intake: &Intake, timeout: Duration, took: Duration) {
    if took < timeout / LONG_SNAPSHOT {
        return;
    }
    let now = Instant::now();
    for (slots, progress) in intake.sweep() {
        let mut state = slots.state();
        if state.first_waiter().is_some_and(|first| now - first.arrived.max(progress) < HUNG_IN_SNAPSHOT.get()) {
            state.postponed = Some(now);
        }
    }
}

/// Fails the calls that have timed out, and returns the time after which the next may have. While the machine
/// `is_saving` they wait longer, because the snapshot of a large state may take more than the timeout.
pub(super) fn expire(intake: &Intake, timeout: Duration, is_saving: bool, cause: impl FnOnce() -> Error) -> Duration {
    let now = Instant::now();
    let cause = LazyCell::new(cause);
    // A call that arrives later has at least the whole timeout.
    let mut pause = timeout.min(SWEEP);
    for (slots, progress) in intake.sweep() {
        let mut state = slots.state();
        let Some(stalled) = state.first_waiter().map(|first| first.arrived.max(progress)) else { continue };
        let waited = |postponed: Option<Instant>, since: Instant| now - postponed.unwrap_or(since).max(since);
        if waited(state.postponed, stalled) >= timeout && is_saving && now - stalled < HUNG_IN_SNAPSHOT.get() {
            state.postponed = Some(now);
        }
        let postponed = state.postponed;
        drop(state);
        if waited(postponed, stalled) >= timeout {
            slots.fail(&cause, |_, waiter| waited(postponed, waiter.arrived.max(progress)) >= timeout);
        }
        if let Some(next) = slots.state().first_waiter() {
            pause = pause.min(timeout.saturating_sub(waited(postponed, next.arrived.max(progress))));
        }
    }
    pause.max(timeout / TOLERANCE).clamp(Duration::from_millis(1), SWEEP)
}

//! The rules for timestamps.

use std::time::Duration;

/// The least difference between timestamps.
const MOMENT: Duration = Duration::from_nanos(1);

/// Returns the timestamp with which a shard prepares a transaction that began by `begun`. It exceeds `closed`, the
/// largest timestamp that the shard has committed or has promised not to use.
pub fn prepare(begun: Duration, closed: Duration) -> Duration {
    begun.max(closed.saturating_add(MOMENT))
}

/// Returns the commit timestamp for these prepare timestamps.
pub fn commit(votes: impl IntoIterator<Item = Duration>) -> Duration {
    votes.into_iter().max().unwrap_or_default()
}

/// Returns `true` if the commit wait for `timestamp` is over, given a lower bound on the true time.
pub fn has_passed(timestamp: Duration, earliest: Duration) -> bool {
    timestamp < earliest
}

//! The countdowns with which locks and the key-value server expire their leases.
//!
//! Every replica counts down each lease from the moment at which it sees the last renewal, so no lease expires early.

use crate::runtime::env::Tunable;
use crate::service::key_value::keyspace::Lease;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

/// The time after which the expiry of a lease is proposed again.
const RETRY: Tunable<Duration> =
    Tunable::new("expiry retry", Duration::from_secs(1), Duration::from_millis(250)..=Duration::from_secs(2));

/// The countdowns of a node, by lease ID.
#[derive(Clone, Debug, Default, PartialEq, Hash, Serialize, Deserialize)]
pub struct Countdowns(BTreeMap<u64, Countdown>);

#[derive(Clone, Debug, PartialEq, Hash, Serialize, Deserialize)]
struct Countdown {
    /// The renewal that it counts from.
    renewals: u64,
    left: Duration,
    /// Whether a leader change or an expiry has restarted it.
    is_extended: bool,
}

/// What has happened since the last tick.
#[derive(Clone, Copy)]
#[non_exhaustive]
pub enum Tick {
    /// This time has passed.
    Passed(Duration),
    /// Restarts each countdown, once for each renewal.
    NewLeader,
}

impl Countdowns {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub fn retain(&mut self, may_exist: impl Fn(u64) -> bool) {
        self.0.retain(|id, _| may_exist(*id));
    }

    /// The time of the tick must be read after the leases, so that no countdown starts before its renewal.
    pub fn advance<'a>(&mut self, leases: impl Iterator<Item = (u64, &'a Lease)>, tick: Tick) {
        for (id, lease) in leases {
            let ttl = Duration::from_millis(lease.ttl);
            match (self.0.get_mut(&id).filter(|known| known.renewals >= lease.renewals), tick) {
                (None, _) => {
                    _ = self.0.insert(id, Countdown { renewals: lease.renewals, left: ttl, is_extended: false })
                }
                (Some(known), Tick::Passed(time)) => known.left = known.left.saturating_sub(time),
                (Some(known), Tick::NewLeader) if !known.is_extended => (known.left, known.is_extended) = (ttl, true),
                (Some(_), Tick::NewLeader) => {}
            }
        }
    }

    /// Returns the time that a lease has left, unless its countdown was restarted.
    pub(super) fn left(&self, id: u64) -> Option<Duration> {
        self.0.get(&id).filter(|countdown| !countdown.is_extended).map(|countdown| countdown.left)
    }

    /// Leaves a lease at most this time, unless its countdown was restarted.
    pub(super) fn shorten(&mut self, id: u64, left: Duration) {
        if let Some(countdown) = self.0.get_mut(&id).filter(|countdown| !countdown.is_extended) {
            countdown.left = countdown.left.min(left);
        }
    }

    /// Returns the leases that are over, each with its number of renewals. They are returned again after a second.
    pub fn take_expired(&mut self) -> Vec<(u64, u64)> {
        let expired = self.0.iter_mut().filter(|(_, countdown)| countdown.left.is_zero());
        let retry = |(id, countdown): (&u64, &mut Countdown)| {
            countdown.left = RETRY.get();
            countdown.is_extended = true;
            (*id, countdown.renewals)
        };
        expired.map(retry).collect()
    }
}

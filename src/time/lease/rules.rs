//! The rules of expiry and fencing, for any algorithm that uses leases.

use crate::time::clock::Reading;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// A right that ends at a true time. Leases are ordered by that time, and the default one has always expired.
///
/// While a clock cannot decide, a lease is neither [valid](Self::is_valid) nor [expired](Self::has_expired). The
/// grantor must make a lease durable before the holder learns of it.
///
/// ```
/// use std::time::Duration;
/// use synod::time::{clock::Reading, lease::Lease};
///
/// let at = |seconds| Reading::around(Duration::from_secs(seconds), Duration::from_secs(1));
/// let lease = Lease::starting(at(101), Duration::from_secs(60));
/// assert!(lease.is_valid(at(158)));
/// assert!(!lease.is_valid(at(160)) && !lease.has_expired(at(160)));
/// assert!(lease.has_expired(at(161)));
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Lease {
    expires: Duration,
}

impl Lease {
    /// Returns a lease that lasts at most `term` from `now`.
    pub fn starting(now: Reading, term: Duration) -> Self {
        Lease { expires: now.earliest.saturating_add(term) }
    }

    /// Returns a lease that is valid before the true time `expires`.
    pub const fn until(expires: Duration) -> Self {
        Lease { expires }
    }

    /// Returns the first true time at which the lease is no longer valid.
    pub fn expires(self) -> Duration {
        self.expires
    }

    /// Returns `true` if the lease was certainly valid when `now` was read, so that the holder may act.
    pub fn is_valid(self, now: Reading) -> bool {
        now.latest < self.expires
    }

    /// Returns `true` if the lease has certainly expired, so that the grantor may grant it to another process.
    pub fn has_expired(self, now: Reading) -> bool {
        now.earliest >= self.expires
    }

    /// Returns the lease extended to `term` from `now`. It is never shortened, because the holder may rely on it.
    pub fn renewed(self, now: Reading, term: Duration) -> Self {
        self.max(Lease::starting(now, term))
    }

    /// Returns the time for which the lease certainly remains valid after `now` was read.
    pub fn remaining(self, now: Reading) -> Duration {
        self.expires.saturating_sub(now.latest)
    }
}

/// The largest fencing token that a resource has seen. The resource must store it together with its data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Fence {
    largest: u64,
}

impl Fence {
    /// Returns `true` if an operation with this token may proceed: no larger token has been admitted.
    #[must_use]
    pub fn admit(&mut self, token: u64) -> bool {
        self.largest = self.largest.max(token);
        token == self.largest
    }
}

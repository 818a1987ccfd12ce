//! Leases: a holder and a grantor whose clocks are within their bounds never both claim a lease.

use crate::choices::any_within;
use std::time::Duration;
use synod::time::clock::Reading;
use synod::time::lease::Lease;

/// The grantor renews a lease. If it sees the renewal expired, no holder sees either lease valid then or later.
fn leases_do_not_overlap(is_valid: fn(Lease, Reading) -> bool, renewed: fn(Lease, Reading, Duration) -> Lease) {
    let any = |name, most| Duration::from_nanos(any_within(name, 0..=most) as u64);
    let first = Lease::until(any("expiry", 4));
    let second = renewed(first, Reading { earliest: any("renewal", 3), latest: Duration::MAX }, any("term", 2));
    let now = any("true time", 5);
    let grantor = Reading { earliest: now.saturating_sub(any("grantor's lag", 2)), latest: Duration::MAX };
    let later = now + any("wait", 1);
    let holder = Reading { earliest: later.saturating_sub(any("lag", 2)), latest: later + any("lead", 1) };
    let is_held = is_valid(first, holder) || is_valid(second, holder);
    assert!(!(second.has_expired(grantor) && is_held), "a lease is held after it may have been granted again");
    kani::cover!(second.expires() > first.expires() && second.has_expired(grantor), "an extended lease expires");
}

#[kani::proof]
#[kani::unwind(8)]
fn two_leases_do_not_overlap() {
    leases_do_not_overlap(Lease::is_valid, Lease::renewed);
}

#[cfg(all(test, not(kani)))]
mod mutants {
    use super::*;
    use kani::stand_in::assert_refuted;

    const OVERLAP: &str = "a lease is held after it may have been granted again";

    #[test]
    fn the_holder_uses_its_upper_bound() {
        assert_refuted(OVERLAP, || leases_do_not_overlap(|lease, now| !lease.has_expired(now), Lease::renewed));
    }

    #[test]
    fn a_lease_is_invalid_at_its_expiry_time() {
        assert_refuted(OVERLAP, || leases_do_not_overlap(|lease, now| now.latest <= lease.expires(), Lease::renewed));
    }

    #[test]
    fn a_renewal_must_not_shorten_the_lease() {
        assert_refuted(OVERLAP, || leases_do_not_overlap(Lease::is_valid, |_, now, term| Lease::starting(now, term)));
    }
}

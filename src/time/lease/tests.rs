use super::*;
use crate::by_hand::Cluster;

const SECOND: Duration = Duration::from_secs(1);

fn at(seconds: u32) -> Reading {
    Reading::around(seconds * SECOND, SECOND)
}

fn held(token: u64, expires: u32) -> Indication {
    Indication::Held(Grant { token, lease: Lease::until(expires * SECOND) })
}

fn cluster() -> Cluster<Leases> {
    Cluster::new(vec![Leases::new(Id::from(0), 60 * SECOND); 3])
}

/// Gives `process` a reading, then the grantor, then the process again, and returns the process's indications.
fn tick(cluster: &mut Cluster<Leases>, process: usize, now: Reading) -> Vec<Indication> {
    for id in [process, 0, process] {
        cluster.request(id, now.into());
        cluster.settle();
    }
    std::mem::take(&mut cluster.told[process])
}

#[test]
fn a_holder_renews_three_times_per_term_and_keeps_its_token() {
    let mut cluster = cluster();
    cluster.request(1, Request::Acquire);
    assert_eq!(tick(&mut cluster, 1, at(101)), [held(1, 160)]);
    cluster.request(1, Request::Acquire);
    assert_eq!(tick(&mut cluster, 1, at(120)), []);
    assert_eq!(tick(&mut cluster, 1, at(121)), [held(1, 180)]);
    cluster.request(1, Request::Release);
    assert_eq!(tick(&mut cluster, 1, at(141)), [Indication::Lost]);
}

#[test]
fn waiting_processes_are_served_in_order_after_the_expiry_and_a_restart() {
    let mut cluster = cluster();
    cluster.request(0, Request::Acquire);
    assert_eq!(tick(&mut cluster, 0, at(101)), [held(1, 160)]);
    cluster.restart(0);
    for process in [2, 1] {
        cluster.request(process, Request::Acquire);
        assert_eq!(tick(&mut cluster, process, at(102)), []);
    }
    assert_eq!(tick(&mut cluster, 2, at(160)), []);
    assert_eq!(cluster.processes[0].state.waiting, [2, 1].map(Id::from));
    assert_eq!(tick(&mut cluster, 2, at(161)), [held(2, 220)]);
}

#[test]
fn an_unknown_or_inverted_reading_suspends_the_lease_and_expires_nothing() {
    for wrong in [Reading::UNKNOWN, Reading { earliest: 500 * SECOND, latest: SECOND }] {
        let mut cluster = cluster();
        cluster.request(1, Request::Acquire);
        cluster.request(2, Request::Acquire);
        assert_eq!((tick(&mut cluster, 1, wrong), cluster.processes[0].storage), (vec![], None));
        assert_eq!([1, 2].map(|process| tick(&mut cluster, process, at(101))), [vec![held(1, 160)], vec![]]);
        assert_eq!(tick(&mut cluster, 1, wrong), [Indication::Lost]);
        assert_eq!([2, 1].map(|process| tick(&mut cluster, process, at(102))), [vec![], vec![held(1, 160)]]);
    }
}

#[test]
fn only_the_grantor_grants_and_an_exact_clock_suffices() {
    let mut cluster = cluster();
    let exact = Reading::around(100 * SECOND, Duration::ZERO);
    cluster.processes[1].receive(2, Message::Ask);
    assert!(cluster.processes[1].request(exact.into()).is_empty());
    cluster.request(2, Request::Acquire);
    assert_eq!(tick(&mut cluster, 2, exact), [held(1, 160)]);
}

#[test]
fn a_renewal_never_shortens_a_lease() {
    let lease = Lease::starting(at(101), 60 * SECOND);
    assert_eq!(lease.renewed(Reading::UNKNOWN, 60 * SECOND), lease);
    assert_eq!([at(149), at(200)].map(|now| lease.remaining(now)), [10 * SECOND, Duration::ZERO]);
    assert!(Lease::default().has_expired(Reading::UNKNOWN));
    assert_eq!(Lease::starting(at(101), Duration::MAX).expires(), Duration::MAX);
}

#[test]
fn a_lease_is_invalid_from_the_instant_at_which_it_expires() {
    let (lease, exact) = (Lease::until(60 * SECOND), Reading::around(60 * SECOND, Duration::ZERO));
    assert!(lease.has_expired(exact) && !lease.is_valid(exact));
}

#[test]
fn a_fence_rejects_only_older_tokens() {
    let mut fence = Fence::default();
    assert_eq!([1, 1, 3, 2, 3].map(|token| fence.admit(token)), [true, true, true, false, true]);
}

//! Clocks and leases, checked against `tla/time/Readings.tla` and `tla/time/Tenures.tla`.

use super::{Entry, Mapped, numbers, step};
use std::collections::BTreeSet;
use std::time::Duration;
use synod::runtime::replay::Observed;
use synod::stack::Either;
use synod::time::{lease, ntp};
use synod_models::conformance::Trace;
use synod_models::conformance::value::{by_process, number, record, set, variables};
use tla_eval::Value;

/// A request to an NTP client or server.
pub type Request = Either<ntp::Request, (ntp::Query, ntp::ServerTime)>;

/// An indication of an NTP client or server.
pub type Indication = Either<ntp::Indication, ntp::Query>;

/// The times of a history. The specifications only compare them, so each is replaced by its rank.
struct Times(BTreeSet<Duration>);

impl Times {
    fn new(times: impl IntoIterator<Item = Duration>) -> Self {
        Times(times.into_iter().chain([Duration::ZERO]).collect())
    }

    fn rank(&self, time: Duration) -> Value {
        number(self.0.range(..time).count())
    }

    fn all(&self) -> Value {
        numbers(0..self.0.len())
    }
}

/// Maps the intervals that NTP clients report.
pub fn map_readings(n: usize, history: &[Entry<Request, Indication>]) -> Mapped {
    let reported = |entry: &Entry<Request, Indication>| match &entry.event {
        Observed::Indication(Either::First(ntp::Indication::Time(Ok(time)))) => Some(time.reading),
        _ => None,
    };
    let times = Times::new(history.iter().filter_map(reported).flat_map(|now| [now.earliest, now.latest]));
    let state = |passed: &[Duration], latest: &[Duration]| {
        let ranks = |all: &[Duration]| by_process(all.iter().map(|time| times.rank(*time)));
        variables([("passed", ranks(passed)), ("latest", ranks(latest))])
    };
    let (mut passed, mut latest) = (vec![Duration::ZERO; n], vec![Duration::ZERO; n]);
    let mut trace = Trace::new("Readings", state(&passed, &latest));
    for entry in history {
        let Some(now) = reported(entry) else { continue };
        (passed[entry.node], latest[entry.node]) = (passed[entry.node].max(now.earliest), now.latest);
        step(&mut trace, entry, state(&passed, &latest));
    }
    Mapped::whole(trace.constant("N", number(n)).constant("Times", times.all()))
}

/// Maps the readings that lease processes get, and the grants that they indicate.
pub fn map_leases(n: usize, history: &[Entry<lease::Request, lease::Indication>]) -> Mapped {
    let times = Times::new(history.iter().filter_map(|entry| match entry.event {
        Observed::Request(lease::Request::Time(now)) => Some(now.earliest),
        Observed::Indication(lease::Indication::Held(grant)) => Some(grant.lease.expires()),
        _ => None,
    }));
    let state = |passed, held: &[Value]| variables([("passed", times.rank(passed)), ("held", set(held.to_vec()))]);
    let (mut passed, mut held, mut tokens) = (Duration::ZERO, Vec::new(), Vec::new());
    let mut trace = Trace::new("Tenures", state(passed, &held));
    for entry in history {
        match entry.event {
            Observed::Request(lease::Request::Time(now)) if now.earliest <= now.latest => {
                passed = passed.max(now.earliest);
            }
            Observed::Indication(lease::Indication::Held(grant)) => {
                tokens.push(number(grant.token));
                let (since, expires) = (("since", times.rank(passed)), ("expires", times.rank(grant.lease.expires())));
                held.push(record([("holder", number(entry.node)), ("token", number(grant.token)), since, expires]));
            }
            _ => continue,
        }
        step(&mut trace, entry, state(passed, &held));
    }
    Mapped::whole(trace.constant("N", number(n)).constant("Tokens", set(tokens)).constant("Times", times.all()))
}

//! The time for a command: the latest that the clocks of a majority of the voters have reached.
//!
//! The replicated time never decreases, so a single reading that is far ahead would stop it for that long. Every
//! majority has a correct clock while only a minority is wrong, so this time is never ahead. A reading ages on its way
//! here, which errs in the same direction. Between readings, a peer's clock is extrapolated with the monotonic clock.

use crate::consensus::replicated_log::Configuration;
use crate::runtime::env::{Redundancy, Tunable};
use crate::runtime::replica::log::clock_note::Reading;
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::Instant;

/// The time for which a replica waits for further readings, if those of a majority disagree.
const GRACE: Tunable<Duration> =
    Tunable::new("clock grace", Duration::from_secs(2), Duration::from_millis(250)..=Duration::from_secs(2));

/// Readings disagree if the missing ones could advance the time by more milliseconds than this.
const TOLERANCE: Tunable<u64> = Tunable::new("clock tolerance", 1000, 0..=600_000);

/// Without the wait, a time may be early, but never ahead.
const WAIT_FOR_READINGS: Redundancy = Redundancy("wait for further clocks");

pub(super) struct Clocks {
    own_id: Id,
    /// The last reading of each peer, and its arrival. That of a peer that is down still outvotes a wrong clock.
    readings: BTreeMap<Id, (Reading, Instant)>,
    /// The first moment at which a command was held back for further readings.
    held_since: Option<Instant>,
}

/// This replica's clocks at one moment.
#[derive(Clone, Copy)]
pub(super) struct Now {
    pub instant: Instant,
    pub millis: u64,
}

impl Clocks {
    pub fn new(own_id: Id) -> Self {
        Clocks { own_id, readings: BTreeMap::new(), held_since: None }
    }

    pub fn has_read(&self, peer: Id) -> bool {
        self.readings.contains_key(&peer)
    }

    pub fn record(&mut self, peer: Id, reading: Reading, now: Now) {
        self.readings.insert(peer, (reading, now.instant));
    }

    /// Returns the response to a peer. It passes on no time that is second-hand, which could circulate forever.
    pub fn reading(&self, configuration: Configuration, now: Now) -> Reading {
        let agreed = self.reached(configuration, now, 0);
        Reading { own: now.millis, agreed: (agreed > 0).then_some(agreed) }
    }

    /// Returns the time for a command, which is never 0, or `None` if the command must wait for more readings.
    pub fn time(&mut self, configuration: Configuration, now: Now) -> Option<u64> {
        let earliest = self.reached(configuration, now, 0);
        if earliest == 0 {
            // A follower can serve although it reaches only the leader.
            let relayed = self.readings.values().filter_map(|(reading, at)| Some((*at, reading.agreed?)));
            return relayed.max().map(|(at, agreed)| advanced(agreed, at, now));
        }
        // Just after the start, the first majority may include a clock that is far behind.
        let latest = self.reached(configuration, now, u64::MAX);
        if latest - earliest > TOLERANCE.get()
            && WAIT_FOR_READINGS.is_on()
            && now.instant < *self.held_since.get_or_insert(now.instant) + GRACE.get()
        {
            return None;
        }
        Some(earliest)
    }

    /// Returns the time that a majority has reached, if each clock without a reading shows `unread`.
    fn reached(&self, configuration: Configuration, now: Now, unread: u64) -> u64 {
        configuration.reached_by_quorum(|id| match self.readings.get(&id) {
            _ if id == self.own_id => now.millis,
            Some((reading, at)) => advanced(reading.own, *at, now),
            None => unread,
        })
    }
}

fn advanced(millis: u64, since: Instant, now: Now) -> u64 {
    millis.saturating_add((now.instant - since).as_millis() as u64)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::quorum::ProcessSet;

    const RIGHT: u64 = 1_000_000;

    fn voters(count: usize) -> Configuration {
        Configuration::new(ProcessSet::all(count)).unwrap()
    }

    fn with_readings(peers: &[u64], now: Now) -> Clocks {
        let mut clocks = Clocks::new(0.into());
        for (peer, own) in (1..).zip(peers) {
            clocks.record(Id::from(peer), Reading { own: *own, agreed: None }, now);
        }
        clocks
    }

    #[test]
    fn one_wrong_clock_of_three_is_outvoted_wherever_it_is() {
        for wrong in [1, 9 * RIGHT] {
            for [millis, peers @ ..] in [[wrong, RIGHT, RIGHT], [RIGHT, wrong, RIGHT]] {
                let now = Now { instant: Instant::now(), millis };
                assert_eq!(with_readings(&peers, now).time(voters(3), now), Some(RIGHT));
            }
        }
    }

    #[test]
    fn a_bare_majority_that_disagrees_waits_and_then_takes_the_earlier_time() {
        let start = Now { instant: Instant::now(), millis: 9 * RIGHT };
        let mut clocks = with_readings(&[RIGHT], start);
        assert_eq!(clocks.time(voters(3), start), None);
        let later = Now { instant: start.instant + Duration::from_secs(2), ..start };
        assert_eq!(clocks.time(voters(3), later), Some(RIGHT + 2000));
    }

    #[test]
    fn without_a_majority_only_a_time_that_a_peer_has_from_one_counts() {
        let now = Now { instant: Instant::now(), millis: 9 * RIGHT };
        let mut clocks = with_readings(&[9 * RIGHT], now);
        assert_eq!(clocks.time(voters(5), now), None);
        clocks.record(1.into(), Reading { own: 9 * RIGHT, agreed: Some(RIGHT) }, now);
        assert_eq!(clocks.time(voters(5), now), Some(RIGHT));
        assert_eq!(clocks.reading(voters(5), now).agreed, None);
    }
}

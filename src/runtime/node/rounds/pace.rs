//! Decides for how long a leader holds proposals. No guarantee depends on it.
//!
//! A leader holds them only while that shortens the calls:
//!
//! - Its syncs must be slow. With fast ones, calls spend their time on the CPU, which should not idle.
//! - Its followers must be near. It waits for a quorum for at most as long as a sync takes, and stops trying for a
//!   while if that was too short twice in a row.
//! - The last round must not have been full.

use crate::runtime::env::Tunable;
use std::time::Duration;
use tokio::time::Instant;

/// The shortest sync for which waiting pays. Timers have a resolution of one millisecond.
const SLOW_SYNC: Tunable<Duration> =
    Tunable::new("slow sync", Duration::from_millis(2), Duration::ZERO..=Duration::from_millis(4));

/// The number of saves from which the duration of a sync is estimated.
const SAMPLES: usize = 8;

/// The pause after a commit is the duration of a sync divided by this.
const PAUSE_DIVISOR: u32 = 8;

/// The number of rounds that end with a pause once callers were concurrent.
const CONCURRENT_ROUNDS: u8 = 8;

/// The number of saves between two attempts to wait for distant followers is at most two to this power.
const MAX_BACKOFF_EXPONENT: u32 = 8;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Phase {
    /// A proposal begins a round at once.
    #[default]
    Open,
    /// The leader has saved a round, and waits for its commit.
    Committing { until: Instant },
    /// The round is committed. Followers could not forward proposals or confirm reads while they synced, and the
    /// callers that were just answered may have more. All of them would otherwise miss the next round by a moment.
    Paused { until: Instant },
}

#[derive(Default)]
pub(super) struct Pace {
    phase: Phase,
    /// The durations of the last saves.
    saves: [Duration; SAMPLES],
    was_full: bool,
    /// The number of further rounds that end with a pause. A lone caller must not wait for others.
    concurrent_rounds: u8,
    /// The number of consecutive waits that have ended without a commit.
    misses: u32,
    /// The number of saves until the leader next waits for a commit.
    backoff: u32,
}

impl Pace {
    pub fn is_open(&self) -> bool {
        self.phase == Phase::Open
    }

    pub fn deadline(&self) -> Option<Instant> {
        match self.phase {
            Phase::Open => None,
            Phase::Committing { until } | Phase::Paused { until } => Some(until),
        }
    }

    /// A round begins with this number of requests and messages.
    pub fn on_round(&mut self, proposals: usize, is_full: bool) {
        self.phase = Phase::Open;
        self.was_full = is_full;
        self.concurrent_rounds =
            if proposals > 1 { CONCURRENT_ROUNDS } else { self.concurrent_rounds.saturating_sub(1) };
    }

    pub fn on_save(&mut self, duration: Duration, awaits_quorum: bool, now: Instant) {
        self.saves.rotate_right(1);
        self.saves[0] = duration;
        let waits = awaits_quorum && self.sync() >= SLOW_SYNC.get() && !self.was_full && self.backoff == 0;
        self.phase = if waits { Phase::Committing { until: now + self.sync() } } else { Phase::Open };
        self.backoff = self.backoff.saturating_sub(1);
    }

    /// Ends the present phase if its condition holds. `has_proposals` is whether any wait for the next round.
    pub fn advance(&mut self, awaits_quorum: bool, has_proposals: bool, now: Instant) {
        match self.phase {
            Phase::Committing { .. } if !awaits_quorum => self.on_commit(has_proposals, now),
            Phase::Committing { until } if now >= until => self.on_miss(),
            Phase::Paused { until } if now >= until => self.phase = Phase::Open,
            _ => {}
        }
    }

    fn on_commit(&mut self, has_proposals: bool, now: Instant) {
        self.misses = 0;
        if has_proposals {
            self.concurrent_rounds = CONCURRENT_ROUNDS;
        }
        let until = now + self.sync() / PAUSE_DIVISOR;
        self.phase = if self.concurrent_rounds > 0 { Phase::Paused { until } } else { Phase::Open };
    }

    fn on_miss(&mut self) {
        self.phase = Phase::Open;
        self.misses = self.misses.wrapping_add(1);
        // Attempts come in pairs: during the first, the followers may still be writing earlier entries.
        if self.misses.is_multiple_of(2) {
            self.backoff = 1 << self.misses.min(MAX_BACKOFF_EXPONENT);
        }
    }

    /// Estimates the duration of a sync by the shortest save, since others have also waited for a checkpoint or a core.
    fn sync(&self) -> Duration {
        self.saves.into_iter().min().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SYNC: Duration = Duration::from_millis(80);

    /// Returns the pace of a leader that has just saved a round of one proposal.
    fn after_saves(duration: Duration, now: Instant) -> Pace {
        let mut pace = Pace::default();
        for _ in 0..SAMPLES {
            pace.on_round(1, false);
            pace.on_save(duration, true, now);
        }
        pace
    }

    #[test]
    fn a_fast_disk_holds_nothing_even_after_a_slow_save() {
        let now = Instant::now();
        let mut pace = after_saves(Duration::from_micros(300), now);
        assert!(pace.is_open());
        pace.on_save(SYNC, true, now);
        assert!(pace.is_open());
    }

    #[test]
    fn a_lone_caller_waits_only_for_the_commit() {
        let now = Instant::now();
        let mut pace = after_saves(SYNC, now);
        pace.advance(true, false, now);
        assert_eq!(pace.deadline(), Some(now + SYNC));
        pace.advance(false, false, now);
        assert!(pace.is_open());
    }

    #[test]
    fn concurrent_callers_get_a_pause_until_one_is_alone_again() {
        let now = Instant::now();
        let mut pace = after_saves(SYNC, now);
        pace.advance(false, true, now);
        let mut pauses = 0;
        while let Some(until) = pace.deadline() {
            assert_eq!(until, now + SYNC / 8);
            pace.advance(false, true, until);
            assert!(pace.is_open());
            pauses += 1;
            pace.on_round(1, false);
            pace.on_save(SYNC, true, now);
            pace.advance(false, false, now);
        }
        assert_eq!(pauses, CONCURRENT_ROUNDS);
    }

    #[test]
    fn a_full_round_and_a_follower_hold_nothing() {
        let now = Instant::now();
        let mut pace = after_saves(SYNC, now);
        pace.on_save(SYNC, false, now);
        assert!(pace.is_open());
        pace.on_round(1, true);
        pace.on_save(SYNC, true, now);
        assert!(pace.is_open());
    }

    #[test]
    fn distant_followers_are_rarely_waited_for_until_they_are_near_again() {
        let now = Instant::now();
        let mut pace = after_saves(SYNC, now);
        let mut count_waits = |saves: usize, is_distant: bool| {
            let mut waits = 0;
            for _ in 0..saves {
                waits += usize::from(!pace.is_open());
                pace.advance(is_distant, false, now + SYNC);
                assert!(pace.is_open());
                pace.on_save(SYNC, true, now);
            }
            waits
        };
        // Pairs of attempts are 4, 16, 64 and then 256 saves apart.
        assert_eq!(count_waits(2 + 4 + 2 + 16 + 2 + 64, true), 6);
        assert_eq!(count_waits(10 * (2 + 256), true), 20);
        assert_eq!(count_waits(100, false), 100);
    }
}

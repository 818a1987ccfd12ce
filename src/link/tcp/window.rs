//! The arithmetic of a sender's sliding window.

use std::ops::Range;

/// The sliding window over the unacknowledged segments of one end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct Window {
    /// The sequence number of the oldest unacknowledged segment.
    pub base: u64,
    /// The number of segments from `base` on that were sent since the last timeout.
    pub in_flight: usize,
    /// The number of segments that may be in flight.
    pub size: usize,
}

impl Window {
    /// Creates the window of a new connection.
    pub fn new(size: usize) -> Self {
        Window { base: 0, in_flight: 0, size }
    }

    /// Returns which of the `queued` unacknowledged segments to send now, as offsets from `base`.
    pub fn fill(&mut self, queued: usize) -> Range<usize> {
        let first = self.in_flight;
        self.in_flight = self.size.min(queued);
        first..self.in_flight
    }

    /// Slides past the segments below `next`, and grows by their number, up to `limit`. Returns that number.
    pub fn acknowledge(&mut self, next: u64, queued: usize, limit: usize) -> usize {
        let count = next.saturating_sub(self.base).min(queued as u64) as usize;
        self.base += count as u64;
        self.in_flight = self.in_flight.saturating_sub(count);
        self.size = limit.min(self.size.saturating_add(count));
        count
    }

    /// Starts again from the oldest segment alone, after a timeout.
    pub fn go_back(&mut self) {
        (self.in_flight, self.size) = (0, 1);
    }
}

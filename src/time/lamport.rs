//! Lamport clocks: if one event happened before another, it has the smaller timestamp.
//!
//! **Guarantees**: if event a happened before event b, then a has the smaller time. Every process must count its events
//! with [`tick`], attach the time to each message, and count each receipt with [`receive`]. The converse does not hold;
//! use [vector clocks](super::vector) to detect concurrent events. A [`Timestamp`] adds the process ID, which makes it
//! unique and gives a total order consistent with happens-before.
//!
//! **Model**: any network, any timing. A process that recovers from a crash must have persisted its clock.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.1, slides 66 to 68; Rudder, *Distributed
//! Systems* (BU CS351, 2025), §1.3.2.
//!
//! **Cost**: one number in each message.
//!
//! **Deviations.** In the second source (definition 3.5), a receipt raises the clock to the message's time plus one,
//! but does not count as an event, so it can have the same time as an earlier event. Here it counts, as in the first
//! source.

#![doc(alias("logical clock", "Lamport timestamp"))]

use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// A Lamport timestamp. Timestamps are ordered by time, with ties broken by process ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Timestamp {
    /// The time of the event.
    pub time: u64,
    /// The process on which the event occurred.
    pub process: Id,
}

impl Timestamp {
    /// Encodes the timestamp as one number. The encoding preserves order if all IDs are below `processes`.
    pub fn number(self, processes: usize) -> u64 {
        self.time * processes as u64 + usize::from(self.process) as u64
    }
}

/// Returns the time of a process's next event. `clock` is the time of its last event, or 0 if it has had none.
///
/// # Panics
///
/// Panics if the clock overflows a `u64`.
pub fn tick(clock: u64) -> u64 {
    clock.checked_add(1).expect("the Lamport clock overflowed u64")
}

/// Returns the time for receiving a message that was sent at time `sent`.
///
/// ```
/// use synod::time::lamport::{receive, tick};
///
/// let sent = tick(tick(0));
/// assert_eq!((sent, receive(0, sent), receive(7, sent)), (2, 3, 8));
/// ```
///
/// # Panics
///
/// Panics if the clock overflows a `u64`.
pub fn receive(clock: u64, sent: u64) -> u64 {
    tick(clock.max(sent))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The example of the slides: A sends m1 to B, which sends m2 to C, where something has happened before.
    #[test]
    fn the_textbook_example() {
        let first = tick(0);
        let m1 = tick(first);
        let third = tick(m1);
        let received = receive(0, m1);
        let m2 = tick(received);
        let elsewhere = tick(0);
        assert_eq!((m1, m2, third, received, receive(elsewhere, m2)), (2, 4, 3, 3, 5));
        let [a, b, c] = [0, 1, 2].map(Id::from);
        let at = |time, process| Timestamp { time, process };
        let line = [at(1, a), at(1, c), at(2, a), at(3, a), at(3, b), at(4, b), at(5, c)];
        assert!(line.is_sorted());
        assert!(line.map(|event| event.number(3)).is_sorted_by(|earlier, later| earlier < later));
    }
}

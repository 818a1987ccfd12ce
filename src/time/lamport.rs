//! Lamport clocks: if one event happened before another, it has the smaller timestamp.
//!
//! **Guarantees**, when every process counts each of its events with [`tick`], sends the time along with each message,
//! and counts the receipt with [`receive`]: if event a happened before event b, then a's time is smaller. The converse
//! does not hold; whoever has to know whether two events are concurrent takes [vector clocks](super::vector). A
//! [`Timestamp`], which names the process too, is unique, and puts all events into one line that keeps what happened
//! before what.
//!
//! **Model**: any network, any timing. A process that crashes and recovers must have saved its clock.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.1, slides 66 to 68; Rudder, *Distributed
//! Systems* (BU CS351, 2025), §1.3.2.
//!
//! **Cost**: a number in each message.
//!
//! **Deviations.** In the second source (definition 3.5) a receipt moves the clock up to the time of the message plus
//! one, and is not counted itself. Then it may have the same time as an event before it; here it is counted, as in the
//! first.

#![doc(alias("logical clock", "Lamport timestamp"))]

use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// The time of an event, and the process where it happened. Of two with the same time, that of the smaller process
/// comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Timestamp {
    /// The time of the event.
    pub time: u64,
    /// The process where it happened.
    pub process: Id,
}

impl Timestamp {
    /// Returns time and process as one number. Among so many processes, numbers have the order of their timestamps.
    pub fn number(self, processes: usize) -> u64 {
        self.time * processes as u64 + usize::from(self.process) as u64
    }
}

/// Returns the time of the next event of a process whose last event had the time `clock`, or which had none and begins
/// with 0.
///
/// # Panics
///
/// At event number 2⁶⁴.
pub fn tick(clock: u64) -> u64 {
    clock.checked_add(1).expect("a process has fewer than 2^64 events")
}

/// Returns the time of the receipt of a message that was sent at the time `sent`.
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
/// At event number 2⁶⁴.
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

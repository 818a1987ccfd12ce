//! The happens-before relation over the events of a recorded execution.
//!
//! Event a happened before event b if a precedes b on the same process, if b receives a message that a sent, or if a
//! chain of such steps leads from a to b. If neither happened before the other, they are concurrent: neither can have
//! caused the other.
//!
//! Logical clocks track this relation at run time. This module computes it offline from a recorded execution, to show
//! causality or to test clocks.
//!
//! **Source**: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 3.3, slide 62.
//!
//! **Cost**: time and memory are quadratic in the number of events.

#![doc(alias("happens-before"))]

use stateright::actor::Id;

/// The events of an execution, numbered from 0 in an order that is consistent with happens-before.
///
/// ```
/// use synod::stateright::actor::Id;
/// use synod::time::execution::Execution;
///
/// let [alice, bob] = [Id::from(0), Id::from(1)];
/// let mut run = Execution::default();
/// let asks = run.event(alice, None);
/// let yawns = run.event(bob, None);
/// let answers = run.event(bob, Some(asks));
/// assert!(run.happened_before(asks, answers));
/// assert!(run.are_concurrent(asks, yawns));
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct Execution {
    /// The process of each event.
    places: Vec<Id>,
    /// For each event, whether each event with a lower index happened before it.
    before: Vec<Vec<bool>>,
}

impl Execution {
    /// Appends an event to `process` and returns its number. If the event receives a message, `sent` is the event that
    /// sent it.
    ///
    /// # Panics
    ///
    /// Panics if event `sent` does not exist.
    pub fn event(&mut self, process: Id, sent: Option<usize>) -> usize {
        let event = self.places.len();
        assert!(
            sent.is_none_or(|sent| sent < event),
            "event {event} receives a message, so `sent` must be an earlier event"
        );
        let mut before = vec![false; event];
        for cause in (0..event).filter(|cause| sent == Some(*cause) || self.places[*cause] == process) {
            before[cause] = true;
            for (earlier, is_before) in self.before[cause].iter().enumerate() {
                before[earlier] |= is_before;
            }
        }
        self.places.push(process);
        self.before.push(before);
        event
    }

    /// Returns `true` if event `a` happened before event `b`.
    ///
    /// # Panics
    ///
    /// Panics if event `b` does not exist.
    pub fn happened_before(&self, a: usize, b: usize) -> bool {
        self.before[b].get(a).is_some_and(|is_before| *is_before)
    }

    /// Returns `true` if the events are distinct and neither happened before the other.
    ///
    /// # Panics
    ///
    /// Panics if either event does not exist.
    pub fn are_concurrent(&self, a: usize, b: usize) -> bool {
        a != b && !self.happened_before(a, b) && !self.happened_before(b, a)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The example of the slides: a and b at the first process, c and d at the second, e and f at the third; b sends to
    /// c, and d to f.
    #[test]
    fn the_textbook_example() {
        let mut run = Execution::default();
        let events = [(0, None), (0, None), (1, Some(1)), (1, None), (2, None), (2, Some(3))];
        let [a, b, c, d, e, f] = events.map(|(process, sent)| run.event(Id::from(process), sent));
        let all = [a, b, c, d, e, f];
        let pairs = all.iter().flat_map(|one| all.iter().map(move |other| (*one, *other)));
        let (ordered, others): (Vec<_>, Vec<_>) = pairs.partition(|(one, other)| run.happened_before(*one, *other));
        let by_messages_and_places = [(a, b), (c, d), (e, f), (b, c), (d, f)];
        let by_the_way = [(a, c), (a, d), (a, f), (b, d), (b, f), (c, f)];
        assert!([&by_messages_and_places[..], &by_the_way].concat().iter().all(|pair| ordered.contains(pair)));
        assert_eq!(ordered.len(), 11);
        let concurrent = others.into_iter().filter(|(one, other)| one < other && run.are_concurrent(*one, *other));
        assert_eq!(concurrent.collect::<Vec<_>>(), [a, b, c, d].map(|event| (event, e)));
    }

    #[test]
    #[should_panic = "event 0 receives a message, so `sent` must be an earlier event"]
    fn nothing_is_received_before_it_is_sent() {
        Execution::default().event(Id::from(0), Some(0));
    }
}

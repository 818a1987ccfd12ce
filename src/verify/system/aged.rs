//! The messages in flight that were sent before the last tick, and arrive before the next one.

use super::global::Global;
use std::cmp::Ordering;

/// The largest number of messages in flight when time passes in ticks.
const MESSAGES_MAX: usize = u64::BITS as usize;

/// What is said where there are more.
const TOO_MANY: &str = "more than 64 messages are in flight, the limit for tick-based timing: send fewer messages";

/// The places of the aged messages among those in flight, as bits. Of equal messages the aged ones are first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub(crate) struct Aged(pub u64);

impl Aged {
    pub fn has(self, place: usize) -> bool {
        place < MESSAGES_MAX && self.0 >> place & 1 == 1
    }

    /// Returns how many of the messages at these places are aged.
    pub fn among(self, places: std::ops::Range<usize>) -> usize {
        places.filter(|place| self.has(*place)).count()
    }

    fn before(place: usize) -> u64 {
        1_u64.checked_shl(place as u32).map_or(u64::MAX, |bit| bit - 1)
    }

    fn open(&mut self, place: usize) {
        let (before, behind) = (self.0 & Self::before(place), self.0 & !Self::before(place));
        assert!(behind.leading_zeros() > 0, "{TOO_MANY}");
        self.0 = before | behind << 1;
    }

    fn close(&mut self, place: usize) {
        let before = Self::before(place);
        self.0 = self.0 & before | self.0 >> 1 & !before;
    }
}

impl<P, E, H> Global<P, E, H> {
    /// Puts a message in flight, at this place.
    pub(super) fn insert_message(&mut self, place: usize, envelope: E) {
        self.network.insert(place, envelope);
        if self.aged != Aged::default() {
            self.aged.open(place);
        }
    }

    /// Takes the message at this place out of flight.
    pub(super) fn remove_message(&mut self, place: usize) {
        self.network.remove(place);
        if self.aged != Aged::default() {
            self.aged.close(place);
        }
    }

    /// Takes all messages out of flight but those that are to be kept, given whether each is aged.
    pub(super) fn retain_messages(&mut self, mut keep: impl FnMut(&E, bool) -> bool) {
        let (before, mut place) = (self.aged, 0);
        let mut kept = 0;
        self.aged = Aged::default();
        self.network.retain(|envelope| {
            let is_aged = before.has(place);
            place += 1;
            let keeps = keep(envelope, is_aged);
            if keeps {
                self.aged.0 |= u64::from(is_aged).checked_shl(kept).unwrap_or(0);
                kept += 1;
            }
            keeps
        });
    }

    /// Puts the messages in flight in this order, each with its age.
    pub(crate) fn sort_messages(&mut self, compare: impl Fn(&E, &E) -> Ordering) {
        let messages = std::mem::take(&mut self.network).into_iter().enumerate();
        let mut messages: Vec<(E, bool)> = messages.map(|(place, message)| (message, self.aged.has(place))).collect();
        messages.sort_by(|(one, is_aged), (other, is_other)| compare(one, other).then(is_other.cmp(is_aged)));
        let bit = |(place, (_, is_aged)): (u32, &(E, bool))| u64::from(*is_aged).checked_shl(place).unwrap_or(0);
        self.aged = Aged((0..).zip(&messages).map(bit).sum());
        self.network = messages.into_iter().map(|(message, _)| message).collect();
    }

    /// All messages in flight are aged from now on.
    pub(super) fn age_messages(&mut self) {
        assert!(self.network.len() <= MESSAGES_MAX, "{TOO_MANY}");
        self.aged = Aged(Aged::before(self.network.len()));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::system::Spent;
    use std::panic::{AssertUnwindSafe, catch_unwind};

    fn in_flight(messages: &[(char, bool)]) -> Global<(), char, ()> {
        let aged = (0..).zip(messages).map(|(place, (_, aged))| u64::from(*aged) << place).sum();
        let network = messages.iter().map(|(message, _)| *message).collect();
        Global { processes: vec![], network, aged: Aged(aged), history: (), spent: Spent::default() }
    }

    #[test]
    fn each_message_keeps_its_age_while_others_come_and_go() {
        let mut state = in_flight(&[('a', true), ('b', false), ('c', true)]);
        state.insert_message(1, 'n');
        assert!(state == in_flight(&[('a', true), ('n', false), ('b', false), ('c', true)]));
        state.remove_message(2);
        assert!(state == in_flight(&[('a', true), ('n', false), ('c', true)]));
        state.remove_message(0);
        assert!(state == in_flight(&[('n', false), ('c', true)]));
        state.insert_message(0, 'm');
        state.retain_messages(|message, aged| *message == 'm' || aged);
        assert!(state == in_flight(&[('m', false), ('c', true)]));
        state.age_messages();
        assert!(state == in_flight(&[('m', true), ('c', true)]));
    }

    #[test]
    fn each_message_keeps_its_age_in_another_order() {
        let mut state = in_flight(&[('c', true), ('a', false), ('b', false), ('a', true)]);
        state.sort_messages(Ord::cmp);
        assert!(state == in_flight(&[('a', true), ('a', false), ('b', false), ('c', true)]));
    }

    #[test]
    fn as_many_messages_as_there_are_bits_are_in_flight_at_most() {
        let mut state = in_flight(&[('a', false); MESSAGES_MAX]);
        state.age_messages();
        assert_eq!(state.aged.among(0..MESSAGES_MAX), MESSAGES_MAX);
        state.insert_message(MESSAGES_MAX, 'b');
        assert!(!state.aged.has(MESSAGES_MAX));
        let refused = |change: fn(&mut Global<(), char, ()>)| {
            let mut state = state.clone();
            catch_unwind(AssertUnwindSafe(move || change(&mut state))).is_err()
        };
        assert!(refused(|state| state.insert_message(0, 'a')) && refused(Global::age_messages));
    }
}

//! The messages in flight that were sent before the last tick, and arrive before the next one.

/// The largest number of messages in flight when time passes in ticks.
pub(crate) const MESSAGES_MAX: usize = u64::BITS as usize;

/// The panic message for exceeding that limit.
pub(super) const TOO_MANY: &str =
    "more than 64 messages are in flight, the limit for tick-based timing: send fewer messages";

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

    pub(super) fn before(place: usize) -> u64 {
        1_u64.checked_shl(place as u32).map_or(u64::MAX, |bit| bit - 1)
    }

    pub(super) fn open(&mut self, place: usize) {
        let (before, behind) = (self.0 & Self::before(place), self.0 & !Self::before(place));
        assert!(behind.leading_zeros() > 0, "{TOO_MANY}");
        self.0 = before | behind << 1;
    }

    pub(super) fn close(&mut self, place: usize) {
        let before = Self::before(place);
        self.0 = self.0 & before | self.0 >> 1 & !before;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::system::{Global, Spent};
    use std::panic::{AssertUnwindSafe, catch_unwind};

    fn in_flight(messages: &[(char, bool)]) -> Global<(), char, ()> {
        let aged = (0..).zip(messages).map(|(place, (_, aged))| u64::from(*aged) << place).sum();
        let network = messages.iter().map(|(message, _)| *message).collect();
        Global { processes: vec![], network, aged: Aged(aged), history: (), spent: Spent::default() }
    }

    #[test]
    fn ages_survive_insertion_and_removal() {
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
    fn ages_survive_sorting() {
        let mut state = in_flight(&[('c', true), ('a', false), ('b', false), ('a', true)]);
        state.sort_messages(Ord::cmp);
        assert!(state == in_flight(&[('a', true), ('a', false), ('b', false), ('c', true)]));
    }

    #[test]
    fn aged_messages_are_limited_to_the_width_of_the_bitmask() {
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

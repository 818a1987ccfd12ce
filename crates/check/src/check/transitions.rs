//! A table of the observer's results: the next history, by the last history and the observations.
//!
//! All steps of a state start from one history, and most systems have few different observations. So each history has
//! one cache line for its results, and a state costs one cache miss instead of one for each step. Numbers that do not
//! fit there go to a hash table.

use super::memo::Memo;
use super::rows::Word;

/// The number of different observations that a line covers.
const WIDTH: usize = 64 / size_of::<Word>();
/// The number of histories that can have a line, which limits the lines to 4 MiB.
const LINES_MAX: usize = 1 << 16;

/// The next history after an observer's panic. It is no number of a history, because pools are smaller.
const PANICKED: u32 = u32::MAX - 1;

/// The results for one history, by the number of the observations: the next history plus one, or zero.
#[derive(Clone, Default)]
#[repr(align(64))]
struct Line([Word; WIDTH]);

/// The results of the observer's calls. A result is `None` if the observer has panicked.
pub(super) struct Transitions {
    lines: Vec<Line>,
    others: Memo,
}

impl Default for Transitions {
    fn default() -> Self {
        Transitions { lines: Vec::new(), others: Memo::new() }
    }
}

impl Transitions {
    /// Returns the result of a call, if it is known.
    #[inline]
    pub fn get(&self, history: u32, seen: u32) -> Option<Option<u32>> {
        let cell = self.lines.get(history as usize).and_then(|line| line.0.get(seen as usize));
        if let Some(next) = cell.and_then(|cell| cell.checked_sub(1)) {
            return Some(Some(next.into()));
        }
        self.others.get(key(history, seen)).map(|next| (next != PANICKED).then_some(next))
    }

    /// Adds the result of a call that is not known yet.
    pub fn insert(&mut self, history: u32, seen: u32, next: Option<u32>) {
        let next = next.unwrap_or(PANICKED);
        let line = history as usize;
        match Word::try_from(next + 1) {
            Ok(cell) if line < LINES_MAX && (seen as usize) < WIDTH => {
                if self.lines.len() <= line {
                    self.lines.resize(line + 1, Line::default());
                }
                self.lines[line].0[seen as usize] = cell;
            }
            _ => self.others.insert(key(history, seen), next),
        }
    }
}

#[inline]
fn key(history: u32, seen: u32) -> u64 {
    u64::from(history) << u32::BITS | u64::from(seen)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_are_found_on_both_sides_of_each_limit() {
        let histories = [0, 1, LINES_MAX as u32 - 1, LINES_MAX as u32];
        let observations = [0, 1, WIDTH as u32 - 1, WIDTH as u32];
        let calls = histories.map(|history| observations.map(|seen| (history, seen))).concat();
        let results = [None, Some(0), Some(u32::from(Word::MAX) - 1), Some(Word::MAX.into()), Some(1 << 20)];
        for shift in 0..results.len() {
            let result = |index: usize| results[(index + shift) % results.len()];
            let mut transitions = Transitions::default();
            for (index, &(history, seen)) in calls.iter().enumerate() {
                assert_eq!(transitions.get(history, seen), None);
                transitions.insert(history, seen, result(index));
            }
            for (index, &(history, seen)) in calls.iter().enumerate() {
                assert_eq!(transitions.get(history, seen), Some(result(index)));
            }
        }
    }
}

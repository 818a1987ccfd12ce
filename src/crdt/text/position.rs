//! Character positions: lexicographically ordered paths, with room for a new one between any two.

use crate::crdt::Dot;
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::sync::Arc;

/// A step of a path. No path ends with the smallest step, whose digit is 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize)]
pub struct Step {
    /// A number chosen between the digits of the neighbors.
    pub digit: u64,
    /// The edit that chose the digit.
    pub dot: Dot,
    /// The index of the character within that edit.
    pub offset: u64,
}

/// The position of a character. It is unique and never reused.
///
/// A [`Text`](super::Text) abbreviates long paths. The first step of such a stem has the digit 0 and a positive offset.
/// [`Ord`] and [`between`] apply to paths that are not abbreviated.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Position {
    /// All steps but the last. The characters of one edit share them.
    pub stem: Arc<[Step]>,
    /// The last step.
    pub last: Step,
}

impl Position {
    pub(super) fn steps(&self) -> impl Iterator<Item = &Step> {
        self.stem.iter().chain([&self.last])
    }

    /// Returns the position that is `characters` characters later in the same edit.
    #[inline]
    pub fn after(&self, characters: u64) -> Self {
        Position {
            stem: self.stem.clone(),
            last: Step { offset: self.last.offset.wrapping_add(characters), ..self.last },
        }
    }
}

impl PartialOrd for Position {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Position {
    fn cmp(&self, other: &Self) -> Ordering {
        self.steps().cmp(other.steps())
    }
}

/// Returns a position between `left` and `right`, with room [after](Position::after) it for any number of characters.
/// `None` stands for the start or the end of the text.
///
/// Digits are less than `base`, which must be at least 2. The new digit halves the gap, but is at most `stride` above
/// the left neighbor's, because people usually type forward. Before the first step of a level, it is at most `stride`
/// below the right neighbor's instead, which leaves room for typing backward.
pub fn between(left: Option<&Position>, right: Option<&Position>, dot: Dot, base: u64, stride: u64) -> Position {
    let (mut left, mut right) = (left.into_iter().flat_map(Position::steps), right.map(Position::steps));
    let mut stem = Vec::new();
    loop {
        let (low, high) = (left.next().copied().unwrap_or_default(), right.as_mut().and_then(Iterator::next));
        let half = high.map_or(base, |high| high.digit).saturating_sub(low.digit) / 2;
        // Without this: mutant no_gap_between_equal_digits.
        if half > 0 {
            let digit = match (low.digit, high) {
                (0, Some(high)) => high.digit - half.min(stride),
                (0, None) if stem.last() == Some(&Step::default()) => half,
                _ => low.digit + half.min(stride),
            };
            return Position { stem: stem.into(), last: Step { digit, dot, ..Step::default() } };
        }
        stem.push(low);
        // Once the paths have parted, whatever follows is before the right neighbour.
        right.take_if(|_| high != Some(&low));
    }
}

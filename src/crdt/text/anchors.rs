//! Abbreviated positions. An edit inside the previous edit has a longer path, so paths can be as long as the history.
//!
//! A long path is therefore written relative to an *anchor*: the character, perhaps deleted, below which it branches
//! off. The first step of its stem is a mark that holds its *level*.
//!
//! | level | stem |
//! | --- | --- |
//! | 0 | the path, which is short or was chosen by an earlier release |
//! | 1 | the mark, and the path, which passes through no marked character |
//! | above | the mark, the last step of an anchor of the level below, and the rest of the path |

use super::{Position, STRIDE, Step, between};
use crate::crdt::Dot;
use crate::shared_map::SharedMap;
use std::cmp::Ordering;
use std::sync::Arc;

/// A position is marked once its path passes through this many characters.
pub(super) const DEPTH: usize = 32;

/// Returns the level of a position.
pub(super) fn level(position: &Position) -> u64 {
    position.stem.first().filter(|step| step.digit == 0).map_or(0, |mark| mark.offset)
}

fn mark(level: u64) -> Step {
    Step { offset: level, ..Step::default() }
}

/// Returns the step that names the edit of a character.
pub(super) fn edit(step: Step) -> Step {
    Step { offset: 0, ..step }
}

/// Returns the mark and the anchor of a position, as far as it has them.
fn frame(position: &Position) -> &[Step] {
    &position.stem[..position.stem.len().min(level(position).min(2) as usize)]
}

/// Returns a position without its frame.
fn local(position: &Position) -> Position {
    match frame(position).len() {
        0 => position.clone(),
        steps => Position { stem: position.stem[steps..].into(), last: position.last },
    }
}

fn framed(frame: &[Step], stem: &[Step], last: Step) -> Position {
    Position { stem: frame.iter().chain(stem).copied().collect(), last }
}

/// All edits with a marked position. They outlive their characters, on which a concurrent edit may be anchored.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub(super) struct Anchors(SharedMap<Step, Entry>);

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Entry {
    stem: Arc<[Step]>,
    ancestors: Option<Ancestors>,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Ancestors {
    anchor: Position,
    /// A skew-binary jump pointer: with these, any ancestor is a logarithmic number of hops away.
    far: Position,
}

impl Anchors {
    /// Records the edits of these positions. Each anchor must be recorded already, or be among them.
    pub(super) fn extend<'a>(&mut self, positions: impl Iterator<Item = &'a Position>) {
        let mut marked = Vec::from_iter(positions.filter(|position| level(position) > 0));
        marked.sort_by_key(|position| level(position));
        for position in marked {
            if !self.0.contains_key(&edit(position.last)) {
                let entry = Entry { stem: position.stem.clone(), ancestors: self.find_ancestors(position) };
                self.0.insert(edit(position.last), entry);
            }
        }
    }

    /// Returns the first position of each edit that `other` lacks.
    pub(super) fn beyond<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = Position> {
        self.0.added_since(&other.0).map(|(last, entry)| Position { stem: entry.stem.clone(), last: *last })
    }

    /// Compares the paths for which two positions stand.
    #[inline]
    pub(super) fn compare(&self, one: &Position, other: &Position) -> Ordering {
        if self.0.is_empty() || one.stem == other.stem { one.cmp(other) } else { self.compare_ancestors(one, other) }
    }

    fn compare_ancestors(&self, one: &Position, other: &Position) -> Ordering {
        let common = level(one).min(level(other)).max(1);
        let (mut left, mut right) = (self.ancestor(one, common), self.ancestor(other, common));
        let differ = |left: &Position, right: &Position| edit(left.last) != edit(right.last);
        while let Some((of_left, of_right)) = self.ancestors(left).zip(self.ancestors(right))
            && differ(&of_left.anchor, &of_right.anchor)
        {
            (left, right) = match differ(&of_left.far, &of_right.far) {
                true => (&of_left.far, &of_right.far),
                false => (&of_left.anchor, &of_right.anchor),
            };
        }
        let unmarked = |position| Position::steps(position).skip(usize::from(level(position) > 0));
        unmarked(left).cmp(unmarked(right)).then(level(one).cmp(&level(other)))
    }

    /// Returns the position that continues the author's own run at `left`, unless `right` is in the way.
    ///
    /// It has the stem and the digit of `left`. Steps with one digit are ordered by their author first, so no step of
    /// another author falls between the two.
    pub(super) fn continuing(&self, left: &Position, right: Option<&Position>, dot: Dot) -> Option<Position> {
        // The initial text has the number 0, and no author.
        let is_own = left.last.dot.author == dot.author && (1..dot.number).contains(&left.last.dot.number);
        let new = Position { stem: left.stem.clone(), last: Step { dot, ..edit(left.last) } };
        // The new edit is not recorded yet, so `compare` would not find its ancestors.
        let is_in_the_way = |right| {
            let beside = self.ancestor(right, level(left).max(1));
            (level(left) <= 1 || frame(beside) == frame(left)) && local(beside) < local(&new)
        };
        (is_own && !right.is_some_and(is_in_the_way)).then_some(new)
    }

    /// Returns a position between two neighbours, abbreviated if its path is long.
    pub(super) fn between(&self, left: Option<&Position>, right: Option<&Position>, dot: Dot) -> Position {
        let choose = |left: Option<&Position>, right: Option<&Position>| {
            between(left.map(local).as_ref(), right.map(local).as_ref(), dot, u64::MAX, STRIDE)
        };
        let beside = right.map(|right| self.ancestor(right, left.map_or(0, level).max(1)));
        let marked_if_long = |new: Position| match new.stem.iter().filter(|step| step.digit > 0).nth(DEPTH - 1) {
            Some(_) => framed(&[mark(1)], &new.stem, new.last),
            None => new,
        };
        let Some(left) = left.filter(|left| level(left) > 0) else { return marked_if_long(choose(left, beside)) };
        let below = level(left).saturating_add(1);
        if beside == Some(left) {
            let new = choose(None, right.map(|right| self.ancestor(right, below)));
            return framed(&[mark(below), left.last], &new.stem, new.last);
        }
        let new = choose(Some(left), beside.filter(|right| level(left) == 1 || frame(right) == frame(left)));
        match new.stem.get(left.stem.len() - frame(left).len() + 1..) {
            Some(rest) => framed(&[mark(below), left.last], rest, new.last),
            None if level(left) == 1 => marked_if_long(new),
            None => framed(frame(left), &new.stem, new.last),
        }
    }

    /// Returns the ancestor of a position at a level, or the position itself if it is not below that level.
    fn ancestor<'a>(&'a self, mut position: &'a Position, wanted: u64) -> &'a Position {
        while level(position) > wanted
            && let Some(Ancestors { anchor, far }) = self.ancestors(position)
        {
            position = if level(far) >= wanted { far } else { anchor };
        }
        position
    }

    fn ancestors(&self, position: &Position) -> Option<&Ancestors> {
        self.0.get(&edit(position.last))?.ancestors.as_ref()
    }

    fn find_ancestors(&self, position: &Position) -> Option<Ancestors> {
        let last = *frame(position).get(1)?;
        let anchor = Position { stem: self.0.get(&edit(last))?.stem.clone(), last };
        let twice = self.ancestors(&anchor).and_then(|Ancestors { far, .. }| {
            let farther = &self.ancestors(far)?.far;
            (level(&anchor).abs_diff(level(far)) == level(far).abs_diff(level(farther))).then_some(farther)
        });
        Some(Ancestors { far: twice.unwrap_or(&anchor).clone(), anchor })
    }
}

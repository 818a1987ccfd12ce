//! Deltas between encoded values, for storage whose type cannot compute its own changes.
//!
//! As in rsync, a rolling hash finds the blocks of the old bytes among the new ones.
//!
//! `Builder::open` needs them, because requiring `Patch` there would break released programs.

use crate::runtime::env::Tunable;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;

/// Shorter values fit into one sector of the log, and are written whole.
pub(super) const MIN_LENGTH: Tunable<usize> = Tunable::new("store shortest value for deltas", 4000, 64..=1024);

const BLOCK: usize = 64;
const FACTOR: u64 = 0x9e37_79b9_7f4a_7c15;

/// The next bytes of the new value. A delta is a list of these.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
enum Segment<'a> {
    Old { start: usize, length: usize },
    New(&'a [u8]),
}

impl Segment<'_> {
    fn len(self) -> usize {
        match self {
            Segment::Old { length, .. } => length,
            Segment::New(bytes) => bytes.len(),
        }
    }

    fn slice(self, from: usize, to: usize) -> Option<Self> {
        Some(match self {
            Segment::Old { start, .. } => Segment::Old { start: start.checked_add(from)?, length: to - from },
            Segment::New(bytes) => Segment::New(&bytes[from..to]),
        })
    }
}

/// Returns the delta that turns `old` into `new`.
pub fn between(old: &[u8], new: &[u8]) -> Vec<u8> {
    // Of equal blocks the first is kept, whose match can be the longest.
    let blocks =
        HashMap::from_iter(old.as_chunks::<BLOCK>().0.iter().map(|block| hash(block)).zip(0..old.len() / BLOCK).rev());
    let (mut segments, mut done) = (Vec::new(), 0);
    // In repetitive data, only a block that includes the last mismatch shows where the old bytes continue.
    while let Some((in_old, in_new)) = find_block(&blocks, old, new, usize::saturating_sub(done, BLOCK - 1)) {
        let (old_end, new_end) = (in_old + BLOCK, in_new + BLOCK);
        let backwards = old[..old_end].iter().rev().zip(new[done..new_end].iter().rev());
        let before = backwards.take_while(|(old, new)| old == new).count();
        let after = common_prefix(&old[old_end..], &new[new_end..]);
        segments.push(Segment::New(&new[done..new_end - before]));
        segments.push(Segment::Old { start: old_end - before, length: before + after });
        done = new_end + after;
    }
    segments.push(Segment::New(&new[done..]));
    segments.retain(|segment| segment.len() > 0);
    postcard::to_vec(&segments).expect("segments are plain data")
}

fn hash(block: &[u8]) -> u64 {
    block.iter().fold(0, |hash, byte| hash.wrapping_mul(FACTOR).wrapping_add(u64::from(*byte)))
}

/// Returns the offsets in `old` and `new` of the first block of `old` that occurs in `new[from..]`.
fn find_block(blocks: &HashMap<u64, usize>, old: &[u8], new: &[u8], from: usize) -> Option<(usize, usize)> {
    let (mut rolling, mut offset) = (hash(new.get(from..from + BLOCK)?), from);
    loop {
        let start = blocks.get(&rolling).map(|block| block * BLOCK);
        if let Some(start) = start.filter(|start| old[*start..][..BLOCK] == new[offset..][..BLOCK]) {
            return Some((start, offset));
        }
        let leaving = u64::from(new[offset]).wrapping_mul(const { FACTOR.wrapping_pow(BLOCK as u32) });
        rolling = rolling.wrapping_mul(FACTOR).wrapping_add(u64::from(*new.get(offset + BLOCK)?)).wrapping_sub(leaving);
        offset += 1;
    }
}

fn common_prefix(one: &[u8], other: &[u8]) -> usize {
    let blocks = one.as_chunks::<BLOCK>().0.iter().zip(other.as_chunks::<BLOCK>().0);
    let equal = BLOCK * blocks.take_while(|(a, b)| a == b).count();
    equal + one[equal..].iter().zip(&other[equal..]).take_while(|(a, b)| a == b).count()
}

/// Returns `old` after all of the deltas, or `None` if they do not fit it.
pub(super) fn apply(old: &[u8], deltas: &[Vec<u8>]) -> Option<Vec<u8>> {
    let mut new = Vec::new();
    for segment in combine(deltas)? {
        new.extend_from_slice(match segment {
            Segment::Old { start, length } => old.get(start..)?.get(..length)?,
            Segment::New(bytes) => bytes,
        });
    }
    Some(new)
}

/// Combines deltas pairwise, because applying each in turn would copy the whole value each time.
fn combine(deltas: &[Vec<u8>]) -> Option<Vec<Segment<'_>>> {
    if deltas.len() <= 1 {
        return postcard::from_bytes(deltas.first()?).ok();
    }
    let (earlier, later) = deltas.split_at(deltas.len() / 2);
    let (earlier, mut offsets, mut combined) = (combine(earlier)?, vec![0_usize], Vec::new());
    for segment in &earlier {
        offsets.push(offsets.last()?.checked_add(segment.len())?);
    }
    for segment in combine(later)? {
        let Segment::Old { mut start, length } = segment else {
            combined.push(segment);
            continue;
        };
        let end = start.checked_add(length)?;
        while start < end {
            let index = offsets.partition_point(|offset| *offset <= start) - 1;
            let stop = end.min(*offsets.get(index + 1)?);
            combined.push(earlier[index].slice(start - offsets[index], stop - offsets[index])?);
            start = stop;
        }
    }
    Some(combined)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::{collection::vec, prelude::*};

    proptest! {
        #[test]
        fn deltas_reproduce_the_last_value(
            first in vec(prop_oneof![30 => Just(0), 1 => any::<u8>()], 0..1000),
            edits in vec((0..1000_usize, 0..100_usize, vec(0..3_u8, 0..100)), 1..8),
        ) {
            let (mut value, mut deltas) = (first.clone(), Vec::new());
            for (start, length, inserted) in edits {
                let old = value.clone();
                value.splice(start.min(old.len())..(start + length).min(old.len()), inserted);
                deltas.push(between(&old, &value));
            }
            prop_assert_eq!(apply(&first, &deltas), Some(value));
        }
    }

    #[test]
    fn a_delta_of_repetitive_entries_does_not_grow_with_their_number() {
        let entries: [fn(usize) -> String; 3] = [|it| format!("{it:1000}"), |it| format!("{it},"), |_| "same".into()];
        for entry in entries {
            let log = |first: usize| format!("{first}:{}", String::from_iter((first..first + 2000).map(entry)));
            let delta = between(log(9).as_bytes(), log(10).as_bytes());
            assert!(delta.len() < 100, "{} bytes for {}", delta.len(), entry(0));
        }
    }

    #[test]
    fn a_delta_of_another_value_is_refused() {
        let copy = |start, length| postcard::to_vec(&vec![Segment::Old { start, length }]).unwrap();
        for wrong in [copy(1, 3), copy(4, 1), copy(usize::MAX, 2), copy(1, usize::MAX), vec![9]] {
            assert_eq!(apply(b"abc", &[copy(0, 3), wrong.clone()]), None);
            assert_eq!(apply(b"abc", &[wrong]), None);
        }
    }
}

//! Packed runs: the compact form of typed text.
//!
//! Each typed letter is an edit, and so a [`Run`], of its own. A *pack* holds many runs in the text of one, at a
//! position that no character can have. That text is a sequence of entries, each with these fields:
//!
//! | field | content |
//! | --- | --- |
//! | form | which previous path applies: the last one on level 0, on level 1, or above |
//! | shared | the number of steps that the path shares with that path |
//! | added | the number of further steps before the last |
//! | steps | those and the last, each as its difference from the step of the previous path at the same depth |
//! | shape | twice the bytes of the text, plus 1 if each character is the next edit of the same author |
//! | text | the characters |
//!
//! A number is written as ASCII characters of six bits each, the lowest first. A seventh bit says that more follow.

use super::anchors::level;
use super::{Position, Run, Step};
use crate::crdt::Dot;
use std::sync::Arc;

const BITS: u32 = 6;
const MORE: u8 = 1 << BITS;

/// The previous path of each form. Paths that are abbreviated in different ways have no prefix in common.
type Previous = [Vec<Step>; 3];

/// Returns `true` for the position of a pack: the smallest step, with which no path ends.
pub(super) fn is_pack(position: &Position) -> bool {
    position.stem.is_empty() && position.last == Step::default()
}

/// Returns `true` if one of these runs continues the run before it, as a typed letter does.
pub(super) fn has_typing(runs: &[Run]) -> bool {
    let place = |run: &Run| (run.first.last.digit, run.first.last.dot.author);
    runs.windows(2).any(|pair| {
        let is_other_edit = pair[0].first.last.dot != pair[1].first.last.dot;
        is_other_edit && place(&pair[0]) == place(&pair[1]) && pair[0].first.stem == pair[1].first.stem
    })
}

fn is_typed_after(before: &Run, run: &Run) -> bool {
    let is_letter = |run: &Run| run.text.chars().count() == 1;
    run.first == next_letter(&before.first) && is_letter(before) && is_letter(run)
}

/// Returns the position of the letter that the next edit of the same author types after this one.
fn next_letter(position: &Position) -> Position {
    let dot = Dot { number: position.last.dot.number.wrapping_add(1), ..position.last.dot };
    Position { stem: position.stem.clone(), last: Step { dot, ..position.last } }
}

/// Returns one run that holds all of these.
pub(super) fn pack(runs: &[Run]) -> Run {
    let mut packed = String::new();
    let mut previous = Previous::default();
    for entry in runs.chunk_by(is_typed_after) {
        write_path(&mut packed, &entry[0].first, &mut previous);
        let text = String::from_iter(entry.iter().map(|run| run.text.as_str()));
        write_number(&mut packed, 2 * text.len() as u64 + u64::from(entry.len() > 1));
        packed.push_str(&text);
    }
    Run { first: Position { stem: Arc::default(), last: Step::default() }, text: packed }
}

/// Returns the runs in the text of a pack, or `None` if it is malformed.
pub(super) fn unpack(mut packed: &str) -> Option<Vec<Run>> {
    let mut runs = Vec::new();
    let mut previous = Previous::default();
    while !packed.is_empty() {
        let mut first = read_path(&mut packed, &mut previous)?;
        let shape = read_number(&mut packed)?;
        let (text, rest) = packed.split_at_checked(usize::try_from(shape / 2).ok()?)?;
        packed = rest;
        if shape % 2 == 0 {
            runs.push(Run { first, text: text.into() });
            continue;
        }
        for letter in text.chars() {
            let next = next_letter(&first);
            runs.push(Run { first, text: letter.into() });
            first = next;
        }
    }
    Some(runs)
}

fn fields(step: Step) -> [u64; 4] {
    [step.digit, usize::from(step.dot.author) as u64, step.dot.number, step.offset]
}

fn write_path(packed: &mut String, position: &Position, previous: &mut Previous) {
    let form = level(position).min(2);
    write_number(packed, form);
    let previous = &mut previous[form as usize];
    let shared = position.stem.iter().zip(&*previous).take_while(|(step, before)| step == before).count();
    write_number(packed, shared as u64);
    write_number(packed, (position.stem.len() - shared) as u64);
    for (depth, step) in position.steps().enumerate().skip(shared) {
        let before = previous.get(depth).copied().unwrap_or_default();
        for (field, before) in fields(*step).into_iter().zip(fields(before)) {
            write_difference(packed, field, before);
        }
    }
    *previous = Vec::from_iter(position.steps().copied());
}

fn read_path(packed: &mut &str, previous: &mut Previous) -> Option<Position> {
    let previous = previous.get_mut(usize::try_from(read_number(packed)?).ok()?)?;
    let shared = usize::try_from(read_number(packed)?).ok()?;
    let mut path = previous.get(..shared)?.to_vec();
    for _ in 0..=read_number(packed)? {
        let before = previous.get(path.len()).copied().unwrap_or_default();
        let [digit, author, number, offset] = fields(before).map(|before| read_difference(packed, before));
        let dot = Dot { author: usize::try_from(author?).ok()?.into(), number: number? };
        path.push(Step { digit: digit?, dot, offset: offset? });
    }
    previous.clone_from(&path);
    let last = path.pop()?;
    Some(Position { stem: path.into(), last })
}

/// Writes a difference in zigzag encoding, which is short for small differences of either sign.
fn write_difference(packed: &mut String, number: u64, before: u64) {
    let difference = number.wrapping_sub(before).cast_signed();
    write_number(packed, ((difference << 1) ^ (difference >> 63)).cast_unsigned());
}

fn read_difference(packed: &mut &str, before: u64) -> Option<u64> {
    let zigzag = read_number(packed)?;
    Some(before.wrapping_add((zigzag >> 1) ^ (zigzag & 1).wrapping_neg()))
}

fn write_number(packed: &mut String, mut number: u64) {
    while number >= u64::from(MORE) {
        packed.push(char::from(MORE + (number % u64::from(MORE)) as u8));
        number >>= BITS;
    }
    packed.push(char::from(number as u8));
}

fn read_number(packed: &mut &str) -> Option<u64> {
    let mut number = 0;
    for shift in (0..u64::BITS).step_by(BITS as usize) {
        // This fails within a character of several bytes, so the byte is ASCII.
        let (byte, rest) = packed.split_at_checked(1)?;
        let byte = byte.as_bytes()[0];
        *packed = rest;
        number += u64::from(byte % MORE).checked_mul(1 << shift)?;
        if byte < MORE {
            return Some(number);
        }
    }
    None
}

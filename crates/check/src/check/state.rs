//! Encodes interned states as rows, and decodes them.

use super::interned::Interned;
use super::rows::{Row, Word};
use super::source::Numbers;
use crate::system::{Aged, Cells, Rules, Spent, Standing};

/// The first number that takes three words: this one, and its two halves.
pub(super) const LARGE: Word = Word::MAX;

/// The number of words that say which messages are aged.
const AGED_WORDS: u32 = u64::BITS / Word::BITS;

/// Turns states into rows and back. A row has the processes, the history, the faults so far, which messages are aged,
/// if they age, and the messages.
///
/// On a set network the messages are a set of bits, otherwise a list of numbers.
pub(super) struct Codec {
    processes: usize,
    bits: bool,
    /// Whether messages age.
    ticks: bool,
}

impl Codec {
    pub fn new(rules: &Rules) -> Self {
        Codec { processes: rules.processes, bits: rules.network.is_set(), ticks: rules.timing.is_in_ticks() }
    }

    /// Writes the row of `state`.
    pub fn encode(&self, state: &Numbers, row: &mut Row) {
        let spent = SpentWords::of(&state.spent);
        let listed = if self.bits { &[] } else { &state.network[..] };
        // Numbers are sorted, so the last is the largest.
        let bits = state.network.last().filter(|_| self.bits).map_or(0, |last| *last as usize / 16 + 1);
        let aged = if self.ticks { AGED_WORDS as usize } else { 0 };
        let numbers = width(&state.processes) + width(&[state.history]) + width(listed);
        let mut rest = row.reset(numbers + spent.count() + aged + bits);
        let is_narrow = numbers == state.processes.len() + 1 + listed.len();
        rest = write(&state.processes, is_narrow, rest);
        rest = write(&[state.history], is_narrow, rest);
        let (words, rest) = rest.split_at_mut(spent.count());
        words.iter_mut().zip(spent.words()).for_each(|(to, word)| *to = word);
        let (words, rest) = rest.split_at_mut(aged);
        (0..).zip(words).for_each(|(place, word)| *word = (state.aged.0 >> (place * Word::BITS)) as Word);
        if !self.bits {
            write(listed, is_narrow, rest);
            return;
        }
        for message in &state.network {
            rest[*message as usize / 16] |= 1 << (message % 16);
        }
    }

    /// Reads a row.
    pub fn decode(&self, mut row: &[Word], state: &mut Numbers) {
        state.processes.clear();
        for _ in 0..self.processes {
            state.processes.push(read(&mut row));
        }
        state.history = read(&mut row);
        let spent = SpentWords::read(row);
        state.spent = spent.decode();
        row = &row[spent.count()..];
        if self.ticks {
            let (words, rest) = row.split_at(AGED_WORDS as usize);
            let bits = (0..).zip(words).map(|(place, word)| u64::from(*word) << (place * Word::BITS));
            state.aged = Aged(bits.sum());
            row = rest;
        }
        state.network.clear();
        if !self.bits && !has_large(row) {
            return state.network.extend(row.iter().map(|word| u32::from(*word)));
        }
        if !self.bits {
            while !row.is_empty() {
                state.network.push(read(&mut row));
            }
            return;
        }
        for (word, bits) in (0..).zip(row) {
            let mut bits = *bits;
            while bits != 0 {
                state.network.push(word * 16 + bits.trailing_zeros());
                bits &= bits - 1;
            }
        }
    }
}

/// Returns whether a number among these takes several words. It looks at all words, so that the loop is vectorised.
#[inline]
pub(super) fn has_large(words: &[Word]) -> bool {
    words.iter().fold(false, |found, word| found | (*word == LARGE))
}

/// Replaces a row by these numbers.
pub(super) fn write_all(numbers: &[u32], row: &mut Row) {
    let words = width(numbers);
    write(numbers, words == numbers.len(), row.reset(words));
}

/// Returns the number of words that these numbers take.
#[inline]
fn width(numbers: &[u32]) -> usize {
    let large = numbers.iter().fold(0_u32, |large, number| large.wrapping_add(u32::from(*number >= u32::from(LARGE))));
    numbers.len() + 2 * large as usize
}

/// Writes numbers to the front of `words`, and returns the rest. `is_narrow` promises that each takes one word.
#[inline]
fn write<'w>(numbers: &[u32], is_narrow: bool, mut words: &'w mut [Word]) -> &'w mut [Word] {
    if is_narrow {
        let (own, rest) = words.split_at_mut(numbers.len());
        own.iter_mut().zip(numbers).for_each(|(word, number)| *word = *number as Word);
        return rest;
    }
    for number in numbers {
        let wide = [LARGE, *number as Word, (number >> 16) as Word];
        let written = if *number < u32::from(LARGE) { &wide[1..2] } else { &wide };
        let (own, rest) = words.split_at_mut(written.len());
        own.copy_from_slice(written);
        words = rest;
    }
    words
}

#[inline]
fn read(row: &mut &[Word]) -> u32 {
    match row {
        [LARGE, low, high, rest @ ..] => {
            let number = u32::from(*low) | u32::from(*high) << 16;
            *row = rest;
            number
        }
        [number, rest @ ..] => {
            let number = u32::from(*number);
            *row = rest;
            number
        }
        [] => unreachable!("a row has every part of its state"),
    }
}

/// The faults so far, as a row has them. Most are zero: a word says which bytes are not, and only those follow, two to
/// a word.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct SpentWords {
    present: u8,
    /// The number of words, including the first.
    count: u8,
    bytes: u64,
}

impl SpentWords {
    #[inline]
    pub fn of(spent: &Spent) -> Self {
        let all = u64::from_le_bytes(pack(spent));
        let (mut present, mut bytes, mut filled, mut rest) = (0, 0, 0, all);
        while rest != 0 {
            let index = rest.trailing_zeros() / 8;
            present |= 1 << index;
            bytes |= (all >> (index * 8) & 0xff) << (filled * 8);
            filled += 1;
            rest &= !(0xff << (index * 8));
        }
        SpentWords { present, count: 1 + u8::div_ceil(filled, 2), bytes }
    }

    /// Reads the faults at the front of `words`.
    #[inline]
    pub fn read(words: &[Word]) -> Self {
        let present = words[0] as u8;
        let count = 1 + present.count_ones().div_ceil(2) as u8;
        let bytes = words[1..count.into()].iter().rev().fold(0, |bytes, word| bytes << Word::BITS | u64::from(*word));
        SpentWords { present, count, bytes }
    }

    #[inline]
    pub fn count(self) -> usize {
        self.count.into()
    }

    /// Writes the faults to the front of `words`, followed by zeros up to the largest count.
    #[inline]
    pub fn write(self, words: &mut [Word]) {
        *words.first_chunk_mut().expect("there is room for all faults") = self.words();
    }

    #[inline]
    pub fn observer_panicked(self) -> bool {
        self.present >> (SPENT_BYTES - 1) == 1 && self.decode().observer_panicked
    }

    #[inline]
    fn words(self) -> [Word; 5] {
        let word = |place: u32| (self.bytes >> (place * Word::BITS)) as Word;
        [self.present.into(), word(0), word(1), word(2), word(3)]
    }

    #[inline]
    fn decode(self) -> Spent {
        let SpentWords { mut present, mut bytes, .. } = self;
        let mut all = 0;
        while present != 0 {
            all |= (bytes & 0xff) << (present.trailing_zeros() * 8);
            bytes >>= 8;
            present &= present - 1;
        }
        unpack(all.to_le_bytes())
    }
}

const SPENT_BYTES: usize = 8;

/// Packs the faults so far into bytes. The partition in force takes six bits, of which zero means none.
fn pack(spent: &Spent) -> [u8; SPENT_BYTES] {
    let cut = spent.cut.map_or(0, |cut| cut + 1);
    let flags = cut | u8::from(spent.stable) << 6 | u8::from(spent.observer_panicked) << 7;
    let Spent { stops, crashes, omissions, corruptions, losses, duplications, cuts, .. } = *spent;
    [stops, crashes, omissions, corruptions, losses, duplications, cuts, flags]
}

fn unpack(bytes: [u8; SPENT_BYTES]) -> Spent {
    let [stops, crashes, omissions, corruptions, losses, duplications, cuts, flags] = bytes;
    Spent {
        stops,
        crashes,
        omissions,
        corruptions,
        losses,
        duplications,
        cuts,
        cut: (flags & 0x3f).checked_sub(1),
        stable: flags & 0x40 != 0,
        observer_panicked: flags & 0x80 != 0,
    }
}

/// Returns whether a handler or the observer has panicked on the way to a state.
pub(super) fn panicked(cells: &mut Interned<'_>, state: &Numbers) -> bool {
    state.spent.observer_panicked || state.processes.iter().any(|process| cells.standing(process) == Standing::Panicked)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::system::Global;

    #[test]
    fn fault_counts_round_trip_through_packing() {
        let spent = Spent {
            stops: 1,
            crashes: 2,
            omissions: 3,
            corruptions: 4,
            losses: 5,
            duplications: 6,
            cuts: 7,
            cut: Some(61),
            stable: true,
            observer_panicked: true,
        };
        assert_eq!(unpack(pack(&spent)), spent);
        let one = Spent { cut: Some(0), ..Spent::default() };
        assert_eq!(unpack(pack(&one)), one);
        assert_eq!(unpack(pack(&Spent::default())), Spent::default());
    }

    #[test]
    fn states_round_trip_through_rows() {
        let spent = Spent { crashes: 1, losses: 200, cuts: 3, ..Spent::default() };
        let large = 0x12_ffff;
        for (bits, ticks, last) in [(false, false, large), (false, true, large), (true, false, 0x1_ffff)] {
            let network = vec![0, 15, 16, last];
            let aged = Aged(if ticks { 1 << 63 | 0x1_0002 } else { 0 });
            let state = Global { processes: vec![3, 0xfffe, 0xffff], network, aged, history: large, spent };
            let codec = Codec { processes: 3, bits, ticks };
            let mut row = Row::default();
            codec.encode(&state, &mut row);
            let mut back = Numbers::blank();
            codec.decode(&row, &mut back);
            assert!(back == state);
            codec.encode(&Global { spent: Spent::default(), ..state.clone() }, &mut row);
            codec.decode(&row, &mut back);
            assert!(back.spent == Spent::default() && back.network == state.network);
        }
    }
}

//! A cache of the verdicts of all conditions that read only the processes.
//!
//! An entry holds the processes and all verdicts on them, so a state costs one cache miss however many conditions there
//! are. The cache starts anew when it is full, because a large system may have as many combinations of processes as
//! states.

use super::hash;

/// The number of verdicts in a cell of an entry. Each has two bits: whether it is known, and whether it is true.
const VERDICTS: usize = u32::BITS as usize / 2;
/// The first process of an empty entry.
const EMPTY: u32 = u32::MAX;

/// The number of cells (32 MiB) beyond which the table does not grow.
const CELLS_MAX: usize = 1 << 23;

/// A hash table with open addressing, from the numbers of all processes to verdicts.
pub(super) struct Verdicts {
    processes: usize,
    /// The number of cells in an entry.
    width: usize,
    cells: Vec<u32>,
    /// The number of entries, a power of two, and the number of those in use.
    capacity: usize,
    count: usize,
    /// The first cell of the entry that was found last. All conditions are asked about one state in turn.
    latest: usize,
}

impl Verdicts {
    pub fn new(processes: usize, conditions: usize) -> Self {
        Self::with_capacity(processes, processes + conditions.div_ceil(VERDICTS) + 1, 16)
    }

    fn with_capacity(processes: usize, width: usize, capacity: usize) -> Self {
        Verdicts { processes, width, cells: vec![EMPTY; capacity * width], capacity, count: 0, latest: 0 }
    }

    /// Returns the verdict of a condition on these processes, if it is known.
    #[inline]
    pub fn get<N: Copy + Into<u32>>(&mut self, processes: &[N], condition: usize) -> Option<bool> {
        if !self.is_at(self.latest, processes) {
            self.latest = self.find(processes).ok()?;
        }
        let bits = !self.cells[self.latest + self.processes + condition / VERDICTS] >> (condition % VERDICTS * 2);
        (bits & 1 == 1).then_some(bits & 2 != 0)
    }

    /// Records the verdict of a condition on these processes, and adds to their flags.
    pub fn insert(&mut self, processes: &[u32], condition: usize, verdict: bool, flags: u32) {
        if !self.is_at(self.latest, processes) {
            if self.count * 8 >= self.capacity * 5 {
                self.make_room();
            }
            self.latest = self.find(processes).unwrap_or_else(|empty| {
                self.cells[empty..][..self.processes].copy_from_slice(processes);
                self.count += 1;
                empty
            });
        }
        // Bits are stored inverted, so that an empty entry knows no verdict.
        let bits = (1 | u32::from(verdict) << 1) << (condition % VERDICTS * 2);
        self.cells[self.latest + self.processes + condition / VERDICTS] &= !bits;
        self.cells[self.latest + self.width - 1] &= !flags;
    }

    /// Returns the flags of these processes, which are in the last cell of their entry.
    #[inline]
    pub fn flags<N: Copy + Into<u32>>(&mut self, processes: &[N]) -> u32 {
        if self.count == 0 {
            return 0;
        }
        let Ok(entry) = self.find(processes) else { return 0 };
        self.latest = entry;
        !self.cells[entry + self.width - 1]
    }

    #[inline]
    fn is_at<N: Copy + Into<u32>>(&self, entry: usize, processes: &[N]) -> bool {
        self.cells[entry..].iter().zip(processes).fold(0, |bits, (own, other)| bits | (own ^ (*other).into())) == 0
    }

    /// Returns the first cell of the entry for these processes, or else of the empty entry where they belong.
    #[inline]
    fn find<N: Copy + Into<u32>>(&self, processes: &[N]) -> Result<usize, usize> {
        let mut slot = hash::of_quads(0, processes.iter().map(|process| (*process).into().into())) as usize;
        loop {
            slot &= self.capacity - 1;
            let entry = slot * self.width;
            if self.is_at(entry, processes) {
                return Ok(entry);
            }
            if self.cells[entry] == EMPTY {
                return Err(entry);
            }
            slot += 1;
        }
    }

    fn make_room(&mut self) {
        if self.cells.len() * 2 > CELLS_MAX {
            self.cells.fill(EMPTY);
            self.count = 0;
            return;
        }
        let larger =
            Verdicts { count: self.count, ..Self::with_capacity(self.processes, self.width, self.capacity * 2) };
        let old = std::mem::replace(self, larger);
        for entry in old.cells.chunks(old.width).filter(|entry| entry[0] != EMPTY) {
            let (Ok(place) | Err(place)) = self.find(&entry[..old.processes]);
            self.cells[place..][..old.width].copy_from_slice(entry);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_cache_evicts_instead_of_growing() {
        // Wide entries fill the table soon.
        let mut verdicts = Verdicts::new(1, VERDICTS << 14);
        for process in 0..1_000 {
            verdicts.insert(&[process], 0, process % 2 == 0, 1);
            assert_eq!(verdicts.get(&[process], 0), Some(process % 2 == 0));
        }
        assert!(verdicts.cells.len() <= CELLS_MAX);
        assert_eq!((verdicts.get(&[0_u32], 0), verdicts.flags(&[0_u32])), (None, 0));
    }

    #[test]
    fn verdicts_survive_resizing() {
        let mut verdicts = Verdicts::new(2, 40);
        let expected =
            |number: u32, condition: usize| [None, Some(false), Some(true)][(number as usize + condition) % 3];
        let all = || (0..500).flat_map(|number| (0..40).map(move |condition| (number, condition)));
        for (number, condition) in all() {
            let processes = [number % 7, number / 7];
            assert_eq!(verdicts.get(&processes, condition), None);
            if let Some(verdict) = expected(number, condition) {
                verdicts.insert(&processes, condition, verdict, number);
            }
        }
        for (number, condition) in all() {
            let words = [number as u16 % 7, number as u16 / 7];
            assert_eq!(verdicts.get(&words, condition), expected(number, condition));
            assert_eq!(verdicts.flags(&words), number);
        }
    }
}

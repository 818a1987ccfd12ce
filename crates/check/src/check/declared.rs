//! Caches the results of a system's declaration of dead messages.

use super::source::Drops;

/// Evaluates the declaration for one thread.
pub(super) struct Declared<'a> {
    drops: &'a dyn Drops,
    /// By the number of the receiver's state: two bits for each message, `KNOWN` and `DEAD`.
    results: Vec<Vec<u8>>,
}

const KNOWN: u8 = 1;
const DEAD: u8 = 2;
const PER_BYTE: usize = 4;

impl<'a> Declared<'a> {
    /// Returns `None` if the system declares no dead messages.
    pub fn new(drops: &'a dyn Drops) -> Option<Self> {
        drops.rules().dead.is_some().then(|| Declared { drops, results: Vec::new() })
    }

    /// Returns whether a message is declared dead in this state of its receiver.
    pub fn is_dead(&mut self, process: u32, message: u32) -> bool {
        if self.results.len() <= process as usize {
            self.results.resize(process as usize + 1, Vec::new());
        }
        let results = &mut self.results[process as usize];
        let (index, shift) = (message as usize / PER_BYTE, message as usize % PER_BYTE * 2);
        if results.len() <= index {
            results.resize(index + 1, 0);
        }
        if results[index] >> shift & KNOWN == 0 {
            let dead = if self.drops.is_dead(process, message) { DEAD } else { 0 };
            results[index] |= (KNOWN | dead) << shift;
        }
        results[index] >> shift & DEAD != 0
    }
}

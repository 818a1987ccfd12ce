//! Caches the conjuncts of a property that holds for each process or for each message.
//!
//! If a conjunction holds in a state, so does each conjunct. It therefore holds in any other state that has only those
//! conjuncts. A system has far fewer distinct processes and messages than states, so few states need an evaluation.

use super::memo::Memo;
use super::source::Numbers;
use crate::system::Each;

/// The cache starts anew beyond this many conjuncts, which take 4 MiB.
const CONJUNCTS_MAX: usize = 250_000;

/// The conjuncts of one property that are known to hold.
pub(super) struct Conjuncts {
    each: Each,
    /// `None` before the first evaluation, which is never skipped: it refuses a property that reads dropped messages.
    known: Option<Memo<()>>,
    /// The sender and the receiver of each message, by its number.
    ends: Vec<(u8, u8)>,
}

impl Conjuncts {
    pub fn new(each: Each) -> Self {
        Conjuncts { each, known: None, ends: Vec::new() }
    }

    /// Returns whether the property holds in `state`. Calls `evaluate` unless all conjuncts are known to hold.
    pub fn hold(
        &mut self,
        state: &Numbers,
        update_ends: impl FnOnce(&mut Vec<(u8, u8)>),
        evaluate: impl FnOnce() -> Result<bool, String>,
    ) -> Result<bool, String> {
        let count = match self.each {
            // A key has 24 bits for the history, and 8 for the ID.
            Each::ProcessWithHistory if state.history >= 1 << 24 => return evaluate(),
            Each::Process | Each::ProcessWithHistory => state.processes.len(),
            Each::Message => {
                if state.network.iter().any(|message| *message as usize >= self.ends.len()) {
                    update_ends(&mut self.ends);
                }
                state.network.len()
            }
        };
        let keys = (0..count).map(|index| {
            let (part, process) = match self.each {
                Each::Process => (index as u32, index),
                Each::ProcessWithHistory => (state.history << 8 | index as u32, index),
                Each::Message => (state.network[index], self.ends[state.network[index] as usize].0.into()),
            };
            u64::from(part) << 32 | u64::from(state.processes[process])
        });
        if self.known.as_ref().is_some_and(|known| keys.clone().all(|key| known.get(key).is_some())) {
            return Ok(true);
        }
        if !evaluate()? {
            return Ok(false);
        }
        self.known.take_if(|known| known.len() > CONJUNCTS_MAX);
        let known = self.known.get_or_insert_with(Memo::new);
        for key in keys {
            if known.get(key).is_none() {
                known.insert(key, ());
            }
        }
        Ok(true)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hold(conjuncts: &mut Conjuncts, process: u32, history: u32, evaluation: bool) -> bool {
        let state = Numbers { processes: vec![process], history, ..Numbers::blank() };
        conjuncts.hold(&state, |_| {}, || Ok(evaluation)).unwrap()
    }

    #[test]
    fn a_full_cache_evaluates_old_conjuncts_again() {
        let (mut conjuncts, last) = (Conjuncts::new(Each::Process), CONJUNCTS_MAX as u32 + 1);
        assert!((0..=last).all(|process| hold(&mut conjuncts, process, 0, true)));
        assert_eq!([0, last].map(|process| hold(&mut conjuncts, process, 0, false)), [false, true]);
    }

    #[test]
    fn histories_that_share_their_low_bits_are_distinct() {
        let mut conjuncts = Conjuncts::new(Each::ProcessWithHistory);
        assert!(hold(&mut conjuncts, 0, 1, true));
        assert_eq!([1, 1 << 24 | 1].map(|history| hold(&mut conjuncts, 0, history, false)), [true, false]);
    }
}

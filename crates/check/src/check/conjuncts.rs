//! Caches the conjuncts of a property that holds for each process, each message or each pair of them.
//!
//! If a conjunction holds in a state, so does each conjunct. It therefore holds in any other state that has only those
//! conjuncts. A system has far fewer distinct processes and messages than states, so few states need an evaluation.

use super::memo::{Memo, Pairs};
use super::source::Numbers;
use crate::system::Each;

/// The cache starts anew beyond this many conjuncts, which take 4 MiB.
const CONJUNCTS_MAX: usize = 250_000;

/// Pairs are cached for this many words of messages, so a process or a message takes at most 128 bytes.
const MESSAGE_WORDS: usize = 16;

/// The conjuncts of one property that are known to hold.
pub(super) struct Conjuncts {
    each: Each,
    /// `None` before the first evaluation, which is never skipped: it refuses a property that reads dropped messages.
    known: Option<Memo<()>>,
    /// The sender and the receiver of each message, by its number.
    ends: Vec<(u8, u8)>,
    /// The pairs that contain a message and are known to hold: first of two messages, then those of each process.
    with_messages: Vec<Pairs>,
}

impl Conjuncts {
    pub fn new(each: Each) -> Self {
        Conjuncts { each, known: None, ends: Vec::new(), with_messages: Vec::new() }
    }

    /// Returns whether the property holds in `state`. Calls `evaluate` unless all conjuncts are known to hold.
    pub fn hold(
        &mut self,
        state: &Numbers,
        update_ends: impl FnOnce(&mut Vec<(u8, u8)>),
        evaluate: impl FnOnce() -> Result<bool, String>,
    ) -> Result<bool, String> {
        let processes = (0..).zip(state.processes.iter().copied());
        match self.each {
            Each::Process => cached(&mut self.known, processes, true, evaluate),
            // A key has 24 bits for the history, and 8 for the ID.
            Each::ProcessWithHistory if state.history >= 1 << 24 => evaluate(),
            Each::ProcessWithHistory => {
                let keys = processes.map(|(id, process)| (state.history << 8 | id, process));
                cached(&mut self.known, keys, true, evaluate)
            }
            Each::Message => {
                if state.network.iter().any(|message| *message as usize >= self.ends.len()) {
                    update_ends(&mut self.ends);
                }
                let sender = |message: u32| state.processes[usize::from(self.ends[message as usize].0)];
                cached(
                    &mut self.known,
                    state.network.iter().map(|message| (*message, sender(*message))),
                    true,
                    evaluate,
                )
            }
            Each::Pair => self.pairs_hold(state, evaluate),
        }
    }

    fn pairs_hold(&mut self, state: &Numbers, evaluate: impl FnOnce() -> Result<bool, String>) -> Result<bool, String> {
        let Numbers { processes, network, .. } = state;
        let words = network.iter().max().map_or(0, |last| *last as usize / 64 + 1);
        if words > MESSAGE_WORDS || processes.iter().any(|process| *process as usize > CONJUNCTS_MAX) {
            return evaluate();
        }
        let in_flight = &mut [0_u64; MESSAGE_WORDS][..words];
        network.iter().for_each(|message| in_flight[*message as usize / 64] |= 1 << (message % 64));
        self.with_messages.resize_with(processes.len() + 1, Pairs::new);
        let parts = network.iter().map(|message| (0, message)).chain((1..).zip(processes));
        let knows_messages = parts.clone().all(|(table, part)| self.with_messages[table].has_all(*part, in_flight));

        let key = |id: usize| processes[id] << 8 | id as u32;
        let keys = (0..processes.len()).flat_map(|one| (0..=one).map(move |other| (key(one), key(other))));
        let holds = cached(&mut self.known, keys, knows_messages, evaluate)?;
        if holds && !knows_messages {
            parts.for_each(|(table, part)| self.with_messages[table].insert_all(*part, in_flight));
        }
        Ok(holds)
    }
}

/// Calls `evaluate` unless the conjuncts with these keys are `known` and `others_hold`. Records the keys if it is true.
fn cached(
    known: &mut Option<Memo<()>>,
    keys: impl Iterator<Item = (u32, u32)> + Clone,
    others_hold: bool,
    evaluate: impl FnOnce() -> Result<bool, String>,
) -> Result<bool, String> {
    let keys = keys.map(|(high, low)| u64::from(high) << 32 | u64::from(low));
    if others_hold && known.as_ref().is_some_and(|known| keys.clone().all(|key| known.get(key).is_some())) {
        return Ok(true);
    }
    if !evaluate()? {
        return Ok(false);
    }
    known.take_if(|known| known.len() > CONJUNCTS_MAX);
    let known = known.get_or_insert_with(Memo::new);
    for key in keys {
        if known.get(key).is_none() {
            known.insert(key, ());
        }
    }
    Ok(true)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::Random;
    use std::collections::BTreeSet;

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
    fn a_state_is_evaluated_exactly_if_it_has_a_new_pair_or_exceeds_the_cache() {
        let (mut random, mut skipped) = (Random::new(1), 0);
        for _ in 0..50 {
            let (mut conjuncts, mut known) = (Conjuncts::new(Each::Pair), BTreeSet::new());
            for _ in 0..200 {
                let (mut processes, mut network) = ([0, 0, 1, 1, 256], [0, 1, 63, 64, 65, 200, 1023, 1024]);
                random.shuffle(&mut processes);
                random.shuffle(&mut network);
                let (processes, network, holds) = (&processes[..2], &network[..2], network[2] > network[3]);
                let parts = || (1..).zip(processes.iter().copied()).chain(network.iter().map(|message| (0, *message)));
                let pairs = BTreeSet::from_iter(parts().flat_map(|one| parts().map(move |other| (one, other))));
                let state = Numbers { processes: processes.into(), network: network.into(), ..Numbers::blank() };
                let is_known = pairs.is_subset(&known);
                assert_eq!(conjuncts.hold(&state, |_| {}, || Ok(holds)), Ok(holds || is_known));
                skipped += usize::from(is_known && !holds);
                if holds && !network.contains(&1024) {
                    known.extend(pairs);
                }
            }
        }
        assert!(skipped > 0);
    }

    #[test]
    fn histories_that_share_their_low_bits_are_distinct() {
        let mut conjuncts = Conjuncts::new(Each::ProcessWithHistory);
        assert!(hold(&mut conjuncts, 0, 1, true));
        assert_eq!([1, 1 << 24 | 1].map(|history| hold(&mut conjuncts, 0, history, false)), [true, false]);
    }
}

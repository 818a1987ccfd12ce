//! Caches the conjuncts of properties that hold for each process, each message or each pair of them.
//!
//! If a conjunction holds in a state, so does each conjunct. It therefore holds in any other state that has only those
//! conjuncts. A system has far fewer distinct processes and messages than states, so few states need an evaluation.
//! Properties over the same parts share one cache, so that a state's parts are looked up once.

use super::memo::{Memo, Pairs};
use super::source::Numbers;
use crate::system::Each;

/// The cache starts anew beyond this many conjuncts, which take 8 MiB.
const CONJUNCTS_MAX: usize = 250_000;

/// Pairs are cached for this many words of messages, so a process or a message takes at most 128 bytes.
const MESSAGE_WORDS: usize = 16;

/// A set of the properties of one cache.
type Properties = u64;

type MessageSet = [u64; MESSAGE_WORDS];

/// The conjuncts that are known to hold, for properties over the same parts.
pub(super) struct Conjuncts {
    each: Each,
    /// For each conjunct, the properties for which it holds.
    known: Memo<Properties>,
    /// The properties that have held. The first evaluation refuses one that reads dropped messages, so it must happen.
    evaluated: Properties,
    /// The last state, its conjuncts if they all have keys, and the properties for which all of those hold.
    last: Numbers,
    keys: Option<Vec<u64>>,
    holding: Properties,
    /// The sender and the receiver of each message, by its number.
    ends: Vec<(u8, u8)>,
    /// The messages of the last state, and each property's pairs. Only [`Each::Pair`] uses them.
    in_flight: MessageSet,
    pairs: Vec<MessagePairs>,
}

/// The pairs that contain a message and are known to hold.
#[derive(Default)]
struct MessagePairs {
    /// Those of two messages, and then those of each process.
    tables: Vec<Pairs>,
    /// Messages of which every pair holds. Successive states share most of their messages.
    compatible: MessageSet,
}

impl Conjuncts {
    pub fn new(each: Each) -> Self {
        let (known, last, (evaluated, keys, holding, ends, in_flight, pairs)) =
            (Memo::new(), Numbers::blank(), Default::default());
        Conjuncts { each, known, evaluated, last, keys, holding, ends, in_flight, pairs }
    }

    /// Adds a property and returns its index, unless it ranges over other parts or the cache has no room.
    pub fn add(&mut self, each: Each) -> Option<usize> {
        let index = self.pairs.len();
        (each == self.each && index < Properties::BITS as usize).then(|| self.pairs.push(MessagePairs::default()))?;
        Some(index)
    }

    /// Returns whether a property holds in `state`. Calls `evaluate` unless all conjuncts are known to hold.
    pub fn hold(
        &mut self,
        property: usize,
        state: &Numbers,
        update_ends: impl FnOnce(&mut Vec<(u8, u8)>),
        evaluate: impl FnOnce() -> Result<bool, String>,
    ) -> Result<bool, String> {
        if !self.is_last(state) {
            self.look_up(state, update_ends);
        }
        let Some(keys) = &self.keys else { return evaluate() };
        let bit = 1 << property;
        let pairs = (self.each == Each::Pair).then_some(&mut self.pairs[property]);
        let mut pairs = pairs.and_then(|pairs| (!pairs.has_all(state, &self.in_flight)).then_some(pairs));
        if self.holding & self.evaluated & bit != 0 && pairs.is_none() {
            return Ok(true);
        }
        if !evaluate()? {
            return Ok(false);
        }
        if self.known.len() > CONJUNCTS_MAX {
            self.known = Memo::new();
        }
        keys.iter().for_each(|key| *self.known.entry(*key) |= bit);
        pairs.iter_mut().for_each(|pairs| pairs.insert_all(state, &self.in_flight));
        (self.holding, self.evaluated) = (self.holding | bit, self.evaluated | bit);
        Ok(true)
    }

    fn is_last(&self, state: &Numbers) -> bool {
        let reads_messages = matches!(self.each, Each::Message | Each::Pair);
        self.last.processes == state.processes
            && self.last.history == state.history
            && (!reads_messages || self.last.network == state.network)
    }

    fn look_up(&mut self, state: &Numbers, update_ends: impl FnOnce(&mut Vec<(u8, u8)>)) {
        let Numbers { processes, network, history, .. } = state;
        self.last.clone_from_state(state);
        let mut keys = self.keys.take().unwrap_or_default();
        keys.clear();
        let mut add = |high: u32, low: u32| keys.push(u64::from(high) << 32 | u64::from(low));
        let with_ids = || (0..).zip(processes.iter().copied());
        match self.each {
            Each::Process => with_ids().for_each(|(id, process)| add(id, process)),
            // A key has 24 bits for the history, and 8 for the ID.
            Each::ProcessWithHistory if *history >= 1 << 24 => return,
            Each::ProcessWithHistory => with_ids().for_each(|(id, process)| add(history << 8 | id, process)),
            Each::Message => {
                if network.iter().any(|message| *message as usize >= self.ends.len()) {
                    update_ends(&mut self.ends);
                }
                network.iter().for_each(|sent| add(*sent, processes[usize::from(self.ends[*sent as usize].0)]));
            }
            Each::Pair if network.iter().any(|message| *message as usize >= 64 * MESSAGE_WORDS) => return,
            Each::Pair | Each::ProcessPair if processes.iter().any(|it| *it as usize > CONJUNCTS_MAX) => return,
            Each::Pair | Each::ProcessPair => {
                let key = |id: usize| processes[id] << 8 | id as u32;
                (0..processes.len()).for_each(|one| (0..=one).for_each(|other| add(key(one), key(other))));
            }
        }
        if self.each == Each::Pair {
            self.in_flight = MessageSet::default();
            network.iter().for_each(|message| self.in_flight[*message as usize / 64] |= 1 << (message % 64));
        }
        self.holding = keys.iter().fold(Properties::MAX, |all, key| all & self.known.get(*key).unwrap_or(0));
        self.keys = Some(keys);
    }
}

impl MessagePairs {
    fn has_all(&mut self, state: &Numbers, in_flight: &MessageSet) -> bool {
        self.tables.resize_with(state.processes.len() + 1, Pairs::new);
        let (words, compatible) = (trimmed(in_flight), &self.compatible);
        let mut new = state.network.iter().filter(|it| compatible[**it as usize / 64] >> (**it % 64) & 1 == 0);
        if !new.all(|message| self.tables[0].has_all(*message, words)) {
            return false;
        }
        self.compatible = *in_flight;
        self.tables[1..].iter().zip(&state.processes).all(|(table, process)| table.has_all(*process, words))
    }

    fn insert_all(&mut self, state: &Numbers, in_flight: &MessageSet) {
        let parts = state.network.iter().map(|message| (0, message)).chain((1..).zip(&state.processes));
        parts.for_each(|(table, part)| self.tables[table].insert_all(*part, trimmed(in_flight)));
    }
}

fn trimmed(set: &MessageSet) -> &[u64] {
    &set[..set.iter().rposition(|word| *word != 0).map_or(0, |last| last + 1)]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::random::Random;
    use std::collections::BTreeSet;

    fn of_one_property(each: Each) -> Conjuncts {
        let mut conjuncts = Conjuncts::new(each);
        assert_eq!(conjuncts.add(each), Some(0));
        conjuncts
    }

    fn hold(conjuncts: &mut Conjuncts, process: u32, history: u32, evaluation: bool) -> bool {
        let state = Numbers { processes: vec![process], history, ..Numbers::blank() };
        conjuncts.hold(0, &state, |_| {}, || Ok(evaluation)).unwrap()
    }

    #[test]
    fn a_full_cache_evaluates_old_conjuncts_again() {
        let (mut conjuncts, last) = (of_one_property(Each::Process), CONJUNCTS_MAX as u32 + 1);
        assert!((0..=last).all(|process| hold(&mut conjuncts, process, 0, true)));
        assert_eq!([0, last].map(|process| hold(&mut conjuncts, process, 0, false)), [false, true]);
    }

    #[test]
    fn a_state_is_evaluated_exactly_if_it_has_a_new_pair_or_exceeds_the_cache() {
        let (mut random, mut skipped) = (Random::new(1), 0);
        for _ in 0..50 {
            let (mut conjuncts, mut known) = (of_one_property(Each::Pair), BTreeSet::new());
            for _ in 0..200 {
                let (mut processes, mut network) = ([0, 0, 1, 1, 256], [0, 1, 63, 64, 65, 200, 1023, 1024]);
                random.shuffle(&mut processes);
                random.shuffle(&mut network);
                let (processes, network, holds) = (&processes[..2], &network[..2], network[2] > network[3]);
                let parts = || (1..).zip(processes.iter().copied()).chain(network.iter().map(|message| (0, *message)));
                let pairs = BTreeSet::from_iter(parts().flat_map(|one| parts().map(move |other| (one, other))));
                let state = Numbers { processes: processes.into(), network: network.into(), ..Numbers::blank() };
                let is_known = pairs.is_subset(&known);
                assert_eq!(conjuncts.hold(0, &state, |_| {}, || Ok(holds)), Ok(holds || is_known));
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
        let mut conjuncts = of_one_property(Each::ProcessWithHistory);
        assert!(hold(&mut conjuncts, 0, 1, true));
        assert_eq!([1, 1 << 24 | 1].map(|history| hold(&mut conjuncts, 0, history, false)), [true, false]);
    }
}

//! Drops dead messages from states: those that the system declares, and those that the search
//! [infers](super::treatment).
//!
//! Every step ends by dropping them ([`Cells::drop_dead_messages`]), so quiescence and symmetry see only the reduced
//! states. A trace replays its run without dropping. `quotient::audit` validates that they are dead.

use super::declared::Declared;
use super::interned::Interned;
use super::ledger::Fact;
use super::memo::{Memo, Pairs};
use super::rows::Word;
use super::source::{Drops, Numbers, Source};
use super::treatment::Treatment;
use crate::system::{Cells, Limit, Spent};

/// What a search does with a message, in one state of its receiver.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Status {
    #[default]
    Alive,
    /// It stays in flight for the properties, but is never delivered.
    Retained,
    Dropped,
}

/// One thread's knowledge of dead messages.
pub(super) struct Dead<'a> {
    drops: &'a dyn Drops,
    pub treatment: Treatment,
    pub declared: Option<Declared<'a>>,
    /// The messages that stay in flight even when they are dead.
    pub kept: Vec<u32>,
    /// By the receiver's state and the message. The ledgers know of each entry.
    statuses: Memo<Status>,
    /// For each ID: the pairs of its state and a message of a set that are known to stay in flight.
    staying: Vec<Pairs>,
}

impl<'a> Dead<'a> {
    /// Returns `None` if no message is dead in the current search.
    pub fn new(source: &'a dyn Source) -> Option<Self> {
        let drops = source.dead_messages()?;
        let treatment = drops.treatments().current();
        let declared = Declared::new(drops);
        (treatment.infers || declared.is_some()).then(|| Dead {
            drops,
            treatment,
            declared,
            kept: Vec::new(),
            statuses: Memo::new(),
            staying: (0..source.rules().processes).map(|_| Pairs::new()).collect(),
        })
    }

    /// Returns whether messages are dropped after these faults. Once true, it stays true.
    pub fn drops_after(&self, spent: &Spent) -> bool {
        let rules = self.drops.rules();
        // Losing or omitting a dead message would leave a trace in the state.
        let remains = |limit: Limit, used| limit != Limit::Unlimited && limit.allows(used);
        let could_use_a_budget =
            remains(rules.network.loss, spent.losses) || remains(rules.omissions.total, spent.omissions);
        !could_use_a_budget && (self.declared.is_some() || !self.treatment.keeps_inferred)
    }
}

fn key(process: u32, message: u32) -> u64 {
    u64::from(process) << 32 | u64::from(message)
}

impl Interned<'_> {
    /// Returns the status of a message to process `id`, which is in the state `process`.
    #[inline]
    pub fn status(&mut self, id: usize, process: u32, message: u32) -> Status {
        let Some(dead) = &self.dead else { return Status::Alive };
        dead.statuses.get(key(process, message)).unwrap_or_else(|| self.learn_status(id, process, message))
    }

    /// Removes the dead messages from a state.
    pub fn drop_from_state(&mut self, state: &mut Numbers) {
        if self.dead.as_ref().is_some_and(|dead| dead.drops_after(&state.spent)) {
            let Numbers { processes, network, .. } = state;
            network.retain(|message| !self.is_dropped(processes, *message));
        }
    }

    /// Removes the dead messages from a list, and returns its new length. Only those to the `affected` processes, which
    /// are given as bits, can be dead.
    #[inline]
    pub fn drop_from_list(&mut self, processes: &[Word], list: &mut [Word], affected: u64) -> usize {
        let mut length = 0;
        for place in 0..list.len() {
            let message = u32::from(list[place]);
            let is_affected = affected.unbounded_shr(self.ends(&message).1 as u32) & 1 == 1;
            list[length] = list[place];
            length += usize::from(!(is_affected && self.is_dropped(processes, message)));
        }
        length
    }

    /// Removes the dead messages from a set of bits, and returns its new number of words.
    pub fn drop_from_set(&mut self, processes: &[Word], set: &mut [Word]) -> usize {
        const WORDS: usize = (u64::BITS / Word::BITS) as usize;
        for (index, words) in set.chunks_mut(WORDS).enumerate() {
            let mut doubtful = words.iter().rev().fold(0, |bits, word| bits << Word::BITS | u64::from(*word));
            let staying = self.dead.iter().flat_map(|dead| &dead.staying);
            staying.zip(processes).for_each(|(pairs, process)| doubtful &= !pairs.word((*process).into(), index));
            while doubtful != 0 {
                let bit = doubtful.trailing_zeros();
                doubtful &= doubtful - 1;
                let message = index as u32 * u64::BITS + bit;
                let id = self.ends(&message).1;
                if self.is_dropped(processes, message) {
                    words[(bit / Word::BITS) as usize] &= !(1 << (bit % Word::BITS));
                } else if let (Some(dead), Some(process)) = (&mut self.dead, processes.get(id)) {
                    dead.staying[id].insert((*process).into(), message);
                }
            }
        }
        set.iter().rposition(|word| *word != 0).map_or(0, |last| last + 1)
    }

    /// A message to a process that does not exist stays in flight.
    #[inline]
    fn is_dropped<N: Copy + Into<u32>>(&mut self, processes: &[N], message: u32) -> bool {
        let id = self.ends(&message).1;
        processes.get(id).is_some_and(|process| self.status(id, (*process).into(), message) == Status::Dropped)
    }

    /// Decides on a pair that a state contains, and reports it to the ledger if the message is dead.
    #[cold]
    fn learn_status(&mut self, id: usize, process: u32, message: u32) -> Status {
        let mut dead = self.dead.take().expect("only these cells drop messages");
        let ledgers = dead.drops.ledgers();
        let status = if dead.kept.contains(&message) {
            Status::Alive
        } else if dead.declared.as_mut().is_some_and(|declared| declared.is_dead(process, message)) {
            ledgers.declared.report(Fact::Dropped { id, process, message });
            Status::Dropped
        } else if dead.treatment.infers
            && !ledgers.inferred.is_revivable((id, process), message)
            && self.would_ignore(id, &process, &message)
        {
            ledgers.inferred.report(Fact::Dropped { id, process, message });
            if dead.treatment.keeps_inferred { Status::Retained } else { Status::Dropped }
        } else {
            Status::Alive
        };
        dead.statuses.insert(key(process, message), status);
        self.dead = Some(dead);
        status
    }
}

//! Drops dead messages from states.
//!
//! Every step ends by dropping them ([`Cells::drop_dead_messages`](crate::system::Cells)), so quiescence and symmetry
//! see only the reduced states. A trace replays its run without dropping. `quotient::audit` validates the declaration.

use super::ledger::Fact;
use super::source::{Drops, Numbers, Source};
use crate::system::{Limit, Rules, Spent};

/// Drops dead messages for one thread, and caches the declaration's results.
pub(super) struct Dead<'a> {
    drops: &'a dyn Drops,
    rules: &'a Rules,
    ends: Vec<(u8, u8)>,
    /// By the number of the receiver's state: two bits for each message, `KNOWN` and `DEAD`.
    results: Vec<Vec<u8>>,
    /// The messages that stay in flight even when they are dead.
    pub kept: Vec<u32>,
}

const KNOWN: u8 = 1;
const DEAD: u8 = 2;
const PER_BYTE: usize = 4;

impl<'a> Dead<'a> {
    /// Returns `None` if the source declares no dead messages.
    pub fn new(source: &'a dyn Source) -> Option<Self> {
        let drops = source.dead_messages()?;
        Some(Dead { drops, rules: source.rules(), ends: Vec::new(), results: Vec::new(), kept: Vec::new() })
    }

    /// Removes the dead messages from a state.
    pub fn drop_from(&mut self, state: &mut Numbers) {
        if self.could_use_a_budget(&state.spent) {
            return;
        }
        let Numbers { processes, network, .. } = state;
        network.retain(|message| {
            // A message to a process that does not exist stays in flight.
            let id = self.receiver(*message);
            let Some(process) = processes.get(id).copied() else { return true };
            let is_dead = self.cached(process, *message).unwrap_or_else(|| self.meet(id, process, *message));
            !is_dead || self.kept.contains(message)
        });
    }

    /// Returns whether losing or omitting a dead message would leave a trace in the state. Once false, it stays false.
    fn could_use_a_budget(&self, spent: &Spent) -> bool {
        let remains = |limit: Limit, used| limit != Limit::Unlimited && limit.allows(used);
        remains(self.rules.network.loss, spent.losses) || remains(self.rules.omissions.total, spent.omissions)
    }

    #[inline]
    pub fn receiver(&mut self, message: u32) -> usize {
        if message as usize >= self.ends.len() {
            self.drops.ends(&mut self.ends);
        }
        self.ends[message as usize].1.into()
    }

    /// Returns whether a message is dead in this state of its receiver.
    pub fn is_dead(&mut self, process: u32, message: u32) -> bool {
        self.cached(process, message).unwrap_or_else(|| self.evaluate(process, message))
    }

    #[inline]
    fn cached(&self, process: u32, message: u32) -> Option<bool> {
        let byte = self.results.get(process as usize)?.get(message as usize / PER_BYTE)?;
        let bits = byte >> (message as usize % PER_BYTE * 2);
        (bits & KNOWN != 0).then_some(bits & DEAD != 0)
    }

    /// Evaluates a pair that a state contains, and reports it to the ledger if the message is dead. A pair that is
    /// cached has been reported, or was evaluated for the ledger.
    #[cold]
    fn meet(&mut self, id: usize, process: u32, message: u32) -> bool {
        let is_dead = self.evaluate(process, message);
        if is_dead {
            self.drops.ledger().report(Fact::Dropped { id, process, message });
        }
        is_dead
    }

    fn evaluate(&mut self, process: u32, message: u32) -> bool {
        let is_dead = self.drops.is_dead(process, message);
        let (process, message) = (process as usize, message as usize);
        if self.results.len() <= process {
            self.results.resize(process + 1, Vec::new());
        }
        let results = &mut self.results[process];
        if results.len() <= message / PER_BYTE {
            results.resize(message / PER_BYTE + 1, 0);
        }
        results[message / PER_BYTE] |= (KNOWN | if is_dead { DEAD } else { 0 }) << (message % PER_BYTE * 2);
        is_dead
    }
}

//! The state machine beside the locks, which accepts only the writes of current holders.

use crate::runtime::replica::{Context, MemoryStateMachine};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The token of the last accepted write under each lock.
#[derive(Default, Serialize, Deserialize)]
pub(in crate::runtime::scenario) struct Writes(BTreeMap<String, u64>);

#[derive(Clone, Copy, Debug, PartialEq)]
pub(in crate::runtime::scenario) enum Verdict {
    Accepted,
    Rejected,
    /// It was accepted after a write with a larger token.
    OutOfOrder,
}

impl MemoryStateMachine for Writes {
    /// The name of a lock, and a token.
    type Command = (String, u64);
    type Output = Verdict;
    type Query = ();
    type Answer = ();

    fn apply_with(&mut self, context: &Context<'_>, (name, token): (String, u64)) -> Verdict {
        if !context.holds_lock(&name, token) {
            return Verdict::Rejected;
        }
        match self.0.insert(name, token) {
            Some(last) if last > token => Verdict::OutOfOrder,
            _ => Verdict::Accepted,
        }
    }

    fn query(&self, (): ()) {}
}

//! The state machine beside the locks, which accepts only the writes of current holders.

use crate::runtime::env::simulated::thread;
use crate::runtime::replica::{Context, MemoryStateMachine};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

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
    /// The time that the query takes.
    type Query = Duration;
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

    fn query(&self, duration: Duration) {
        thread::sleep(duration);
    }
}

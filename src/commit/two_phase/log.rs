//! The log of a process: what survives a crash.

use crate::commit::{Decision, Transaction};
use crate::quorum::ProcessSet;
use crate::received::Received;
use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::collections::BTreeMap;

/// The log of a process, as coordinator of some transactions and participant of others.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize, Rename)]
pub struct Log {
    /// The transactions that the process coordinates, from their start until all acknowledgements have arrived.
    pub begun: BTreeMap<Transaction, Begun>,
    /// The last transaction that the process started as coordinator. It may have finished.
    pub last: Option<Transaction>,
    /// The transactions that the process takes part in, from its vote until its application has applied the decision.
    pub joined: BTreeMap<Transaction, Joined>,
    /// For each coordinator, the numbers of the transactions that have finished at this process.
    pub over: BTreeMap<Id, Received>,
}

/// A transaction in its coordinator's log.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Begun {
    /// The processes that vote on the transaction.
    pub participants: ProcessSet,
    /// The decision, once there is one.
    pub decision: Option<Decision>,
}

/// A transaction in a participant's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub enum Joined {
    /// The participant has voted yes, and is in doubt.
    InDoubt,
    /// The participant knows the decision.
    Decided(Decision),
}

impl Log {
    /// Returns whether the process has decided the transaction, and its application has applied the decision.
    pub(super) fn is_over(&self, transaction: Transaction) -> bool {
        self.over.get(&transaction.coordinator).is_some_and(|numbers| numbers.contains(transaction.number))
    }
}

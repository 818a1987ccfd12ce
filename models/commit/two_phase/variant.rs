//! One view of the recommended and the reference version.

use crate::Committing;
use stateright::actor::Actor;
use synod::commit::Transaction;
use synod::commit::two_phase::scalable::Scalable;
use synod::commit::two_phase::{Joined, Log, Message, State, Timer, TwoPhase};
use synod::event::Module;
use synod::system::Process;

/// A version of two-phase commit.
pub trait Variant: Committing + Module<Wire = Message> + Actor<Timer = Timer> {
    /// Returns the state in the form of the reference version.
    fn state(state: &Self::State) -> State;
    /// Returns the log in the form of the reference version.
    fn log(storage: &Self::Storage) -> Log;
    /// Looks up one transaction, which is much cheaper than a conversion.
    fn joined(state: &Self::State, transaction: Transaction) -> Option<Joined>;
}

impl Variant for TwoPhase {
    fn state(state: &State) -> State {
        state.clone()
    }

    fn log(storage: &Log) -> Log {
        storage.clone()
    }

    fn joined(state: &Self::State, transaction: Transaction) -> Option<Joined> {
        state.log.joined.get(&transaction).copied()
    }
}

impl Variant for Scalable {
    fn state(state: &Self::State) -> State {
        state.into()
    }

    fn log(storage: &Self::Storage) -> Log {
        storage.into()
    }

    fn joined(state: &Self::State, transaction: Transaction) -> Option<Joined> {
        state.log().joined(transaction)
    }
}

/// Returns what a process has saved.
pub fn saved<A: Variant>(process: &Process<A>) -> Log {
    process.storage.as_ref().map(A::log).unwrap_or_default()
}

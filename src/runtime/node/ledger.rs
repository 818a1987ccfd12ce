//! Checks in a simulation that each output leaves the node once, in order, and not before its save.
//!
//! The ledger hears of each step from the process and of each completed save from the store. It thus relies on none of
//! the code between them: the batch, the loop and the committer.

use crate::event::Module;
use crate::runtime::env::{invariant, lock};
use crate::runtime::store::Store;
use crate::step::{Effects, MayPrecedeSave};
use stateright::actor::{Actor, Id};
use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

/// Comparing values is slow, so only the saves whose numbers are multiples of this are compared.
const COMPARED: u64 = 16;

/// Fails unless a saved value covers what a message from the first process to the second promises.
pub(super) type PromiseCheck<A> = fn(&<A as Actor>::Storage, Id, Id, &<A as Module>::Wire) -> Result<(), String>;

/// The steps that have saved something are numbered from 1.
struct Saves<S> {
    /// The number of the last such step.
    requested: u64,
    /// Its value, if it is to be compared.
    expected: Option<S>,
    /// The number of the last step whose save has completed.
    completed: u64,
    /// The value that is durable.
    durable: Option<S>,
}

/// A message that has not left yet.
struct Unsent {
    to: Id,
    /// The last save up to and including its step.
    save: u64,
    /// Whether that save is of its own step.
    is_own_save: bool,
}

pub(super) struct Ledger<A: Module> {
    id: Id,
    saves: Arc<Mutex<Saves<A::Storage>>>,
    messages: VecDeque<Unsent>,
    /// For each indication that has not left yet, the last save up to and including its step.
    indications: VecDeque<u64>,
    may_precede_save: Option<Arc<MayPrecedeSave<A>>>,
    check_promise: Option<PromiseCheck<A>>,
}

impl<A: Module> Ledger<A> {
    pub fn new(id: Id, may_precede_save: Option<Arc<MayPrecedeSave<A>>>, check: Option<PromiseCheck<A>>) -> Self {
        let saves = Arc::new(Mutex::new(Saves { requested: 0, expected: None, completed: 0, durable: None }));
        Ledger {
            id,
            saves,
            messages: VecDeque::new(),
            indications: VecDeque::new(),
            may_precede_save,
            check_promise: check,
        }
    }

    pub fn record_step(&mut self, effects: &Effects<A>) {
        let mut saves = lock(&self.saves);
        if let Some(value) = &effects.saved {
            saves.requested += 1;
            saves.expected = saves.requested.is_multiple_of(COMPARED).then(|| value.clone());
        }
        let save = saves.requested;
        let is_own_save = effects.saved.is_some();
        self.messages.extend(effects.sent.iter().map(|(to, _)| Unsent { to: *to, save, is_own_save }));
        self.indications.extend(effects.indications.iter().map(|_| save));
    }

    /// Checks a message that is leaving.
    pub fn check_message(&mut self, to: Id, message: &A::Wire) {
        let next = self.messages.pop_front().filter(|next| next.to == to);
        invariant!(next.is_some(), "a message leaves twice or out of order");
        let Some(Unsent { save, is_own_save, .. }) = next else { return };
        let Saves { completed, durable, .. } = &*lock(&self.saves);
        let is_declared = || self.may_precede_save.as_ref().is_some_and(|may| may(durable.as_ref(), message));
        // No crash of the model undoes two steps.
        invariant!(
            save <= *completed || save == completed + 1 && is_own_save && is_declared(),
            "a message that depends on save {save} leaves after save {completed}"
        );
        if let (Some(check), Some(durable)) = (self.check_promise, durable)
            && let Err(promise) = check(durable, self.id, to, message)
        {
            invariant!(false, "a message to node {} leaves before {promise} is saved", usize::from(to));
        }
    }

    /// Checks an indication that is leaving.
    pub fn check_indication(&mut self) {
        let save = self.indications.pop_front();
        let completed = lock(&self.saves).completed;
        invariant!(
            save.is_some_and(|save| save <= completed),
            "an indication that depends on save {save:?} leaves after save {completed}"
        );
    }

    /// Returns whether the saves of all steps so far have completed.
    pub fn is_durable(&self) -> bool {
        let saves = lock(&self.saves);
        saves.completed == saves.requested
    }

    /// Returns whether the outputs of all steps so far have left.
    pub fn is_released(&self) -> bool {
        self.messages.is_empty() && self.indications.is_empty()
    }
}

/// A store that reports its saves to a ledger, if there is one. It has only the methods that the committer calls.
pub(super) struct Reporting<T, S> {
    store: T,
    saves: Option<Arc<Mutex<Saves<S>>>>,
}

impl<T, S> Reporting<T, S> {
    pub fn new<A: Module<Storage = S>>(store: T, ledger: Option<&Ledger<A>>) -> Self {
        Reporting { store, saves: ledger.map(|ledger| ledger.saves.clone()) }
    }
}

impl<T: Store<S>, S: Clone + PartialEq + Send + 'static> Store<S> for Reporting<T, S> {
    type Error = T::Error;

    fn start(&mut self) -> Result<(u64, Option<S>), T::Error> {
        let (incarnation, value) = self.store.start()?;
        if let Some(saves) = &self.saves {
            lock(saves).durable = value.clone();
        }
        Ok((incarnation, value))
    }

    fn save(&mut self, value: &S) -> Result<(), T::Error> {
        let Some(saves) = &self.saves else { return self.store.save(value) };
        let number = {
            let saves = lock(saves);
            let is_latest = saves.expected.as_ref().is_none_or(|expected| expected == value);
            invariant!(is_latest, "the store does not get the value of save {}", saves.requested);
            saves.requested
        };
        self.store.save(value)?;
        let mut saves = lock(saves);
        saves.completed = number;
        saves.durable = Some(value.clone());
        Ok(())
    }

    fn catch_up(&mut self) -> Result<bool, T::Error> {
        self.store.catch_up()
    }

    fn may_pass(&self, error: &T::Error) -> bool {
        self.store.may_pass(error)
    }
}

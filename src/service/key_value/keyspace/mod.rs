//! The state machine of `synod serve`: a [`KeyValue`] with transactions, leases, idempotent requests and a history of
//! recent changes.

mod action;
mod answers;
mod history;
mod leases;
mod portion;
mod restored;
#[cfg(test)]
mod tests;

pub use action::{Action, Branch, Change, Identity, Reply, Requirement, Transacted, Transaction, Unmet};
pub use answers::{ANSWERS, Answer, NumberedAnswer};
pub use history::{Changed, Changes, Gone, HISTORY};
pub use leases::{KEYS, LEASES, Lease, Term};
pub use portion::{Beside, Portion};

use super::held::weight;
use super::{Bytes, Condition, Held, Key, KeyValue};
use crate::consensus::replicated_log::StateMachine;
use crate::service::idempotency::Schedule;
use answers::Answers;
use history::History;
pub(crate) use leases::Leases;

/// The number of replies, leases or attached keys in one part of a snapshot. A name or a key may have a thousand bytes.
const CHUNK: usize = 512;

/// A key-value store as a [`StateMachine`], with atomic multi-key transactions.
///
/// All changes in a transaction get the same version. Every [`KeyValue`] command converts to one of the [`Action`]s,
/// with the same effect. Clones use structural sharing.
///
/// ```
/// use synod::consensus::replicated_log::StateMachine;
/// use synod::service::key_value::keyspace::{Action, Branch, Change, Keyspace, Reply, Requirement, Transaction};
///
/// // Sells the last pint, if it is still there.
/// let mut store = Keyspace::default();
/// let change = |key: &str, value: &str| Change { key: key.into(), value: Some(value.into()), lease: None };
/// let then = Branch { changes: vec![change("milk", "1")], gets: vec![] };
/// let stock = Transaction { then, ..Transaction::default() };
/// store.apply(&Action::Transact(stock));
/// let sell = Transaction {
///     conditions: vec![("milk".into(), Requirement::OneOf(vec![Some(1)]))],
///     then: Branch { changes: vec![change("milk", "0"), change("sold/17", "milk")], gets: vec![] },
///     ..Transaction::default()
/// };
/// for sold in [true, false] {
///     let Reply::Transacted(done) = store.apply(&Action::Transact(sell.clone())) else { panic!("a transaction") };
///     assert_eq!((done.unmet.is_none(), done.version), (sold, 2));
/// }
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Keyspace {
    map: KeyValue,
    answers: Answers,
    leases: Leases,
    /// Whether an action was applied that earlier versions of synod cannot read.
    is_extended: bool,
    awaits_advance: bool,
    history: History,
}

impl Keyspace {
    /// Creates an empty store that retains `bytes` of recent changes, instead of [`HISTORY`]. The limit is local: the
    /// replicas of a store may have different ones.
    pub fn with_history(bytes: u64) -> Self {
        Keyspace { history: History::new(bytes, 0), ..Keyspace::default() }
    }

    /// Returns the current keys and values.
    pub fn map(&self) -> &KeyValue {
        &self.map
    }

    /// Returns the keys that are not attached to a lease, for a backup.
    pub fn lasting(&self) -> KeyValue {
        let mut map = self.map.clone();
        for (key, _) in self.leases.keys() {
            map.hold(key, None);
        }
        map
    }

    /// Returns the keys and values as they were at `version`.
    ///
    /// # Errors
    ///
    /// Returns [`Gone`] if the history does not reach back to `version`.
    pub fn at(&self, version: u64) -> Result<KeyValue, Gone> {
        let mut map = self.map.clone();
        for (_, changes) in self.history.since(version)?.rev() {
            for change in changes.iter().rev() {
                map.hold(&change.key, change.before.clone());
            }
        }
        Ok(map.with_version(version))
    }

    /// Returns the changes after `version`, each paired with its version. Changes to the empty key are omitted.
    ///
    /// # Errors
    ///
    /// Returns [`Gone`] if the history does not reach back to `version`.
    pub fn changes_since(&self, version: u64) -> Result<impl DoubleEndedIterator<Item = (u64, &Changes)>, Gone> {
        self.history.since(version)
    }

    /// Returns the store with the keys that begin with `prefix` as they were at `version`; other keys are current.
    /// Unlike [`at`](Self::at), this succeeds if the history has discarded only large values of other keys.
    ///
    /// # Errors
    ///
    /// Returns [`Gone`] if a later change to such a key may have been discarded.
    pub fn prefix_at(&self, prefix: &str, version: u64) -> Result<KeyValue, Gone> {
        let mut map = self.map.clone();
        for changes in self.history.under(prefix, version)?.rev() {
            for change in changes?.1.into_iter().rev() {
                map.hold(&change.key, change.before.clone());
            }
        }
        Ok(map.with_version(version))
    }

    /// Returns the first version after `version` that changes keys with `prefix`, together with those changes. Unlike
    /// [`changes_since`](Self::changes_since), this succeeds if the history has discarded only large values of other
    /// keys.
    ///
    /// # Errors
    ///
    /// Returns [`Gone`] if that version may have been discarded.
    pub fn next_changes<'a>(&'a self, prefix: &'a str, version: u64) -> Result<Option<(u64, Vec<&'a Changed>)>, Gone> {
        self.history.under(prefix, version)?.next().transpose()
    }

    /// Returns the keys that were changed after `version`, in the order of the changes and with their versions.
    ///
    /// # Errors
    ///
    /// Returns [`Gone`] if the history does not reach back to `version`. It retains keys longer than large values.
    pub fn keys_changed_since(&self, version: u64) -> Result<impl Iterator<Item = (u64, &Key)>, Gone> {
        let versions = self.history.retained_since(version)?;
        Ok(versions.flat_map(|(version, changes)| changes.iter().map(move |change| (version, &change.key))))
    }

    /// Returns the active leases with their IDs, in the order in which they were granted.
    pub fn leases(&self) -> impl Iterator<Item = (u64, &Lease)> {
        self.leases.iter()
    }

    /// Returns the lease with this ID, if it is active.
    pub fn lease(&self, number: u64) -> Option<&Lease> {
        self.leases.get(number)
    }

    /// Returns the [size](crate::service::idempotency::Table::bytes) of the idempotency keys with their replies.
    pub fn key_bytes(&self) -> u64 {
        self.answers.table().bytes()
    }

    /// Returns when the idempotency keys need their next [`Action::Tick`]. Without ticks they never expire.
    pub fn key_schedule(&self) -> Option<Schedule> {
        self.answers.table().schedule()
    }

    fn write(&mut self, key: &Key, value: Option<&Bytes>, condition: Condition) -> Reply {
        let version = self.map.get(key).map(|held| held.version);
        if !condition.is_met(version) {
            return Reply::Differs { version };
        }
        Reply::Done { version: self.change([(key, value, None)]) }
    }

    /// Makes changes, all with the same new version, and returns it.
    fn change<'c>(&mut self, changes: impl IntoIterator<Item = (&'c Key, Option<&'c Bytes>, Option<u64>)>) -> u64 {
        let version = self.map.next_version();
        let mut changed = Vec::new();
        for (key, value, lease) in changes {
            self.leases.attach(key, lease);
            let after = value.map(|value| Held { version, value: value.clone() });
            let before = self.map.hold(key, after.clone());
            // The empty key belongs to the operator of the store, and clients cannot name it.
            if !key.is_empty() && (before.is_some() || after.is_some()) {
                changed.push(Changed { key: key.clone(), before, after });
            }
        }
        self.history.add(version, changed);
        version
    }

    /// Executes a request, unless its identity shows that it was executed before.
    fn once(&mut self, identity: Option<&Identity>, act: impl FnOnce(&mut Self) -> Reply) -> Reply {
        self.is_extended = true;
        let Some(identity) = identity else { return act(self) };
        if let Some(reply) = self.answers.find(identity) {
            return reply;
        }
        let reply = act(self);
        let kept = match &reply {
            // Values would take up too much memory.
            Reply::Transacted(done) => Reply::Transacted(Transacted { found: Vec::new(), ..*done }),
            Reply::Leased { .. } => reply.clone(),
            // Nothing was done, so a retry may be executed.
            _ => return reply,
        };
        self.answers.keep(identity, self.map.version(), kept);
        reply
    }

    fn transact(&mut self, transaction: &Transaction) -> Reply {
        let (mut done, Branch { changes, .. }) = self.decide(transaction);
        if let Some(refusal) = self.leases.refuse(changes) {
            return refusal;
        }
        if !changes.is_empty() {
            done.version = self.change(changes.iter().map(|change| (&change.key, change.value.as_ref(), change.lease)));
        }
        Reply::Transacted(done)
    }

    /// Evaluates a transaction without applying it. Returns its result so far, and the branch to execute.
    fn decide<'t>(&self, transaction: &'t Transaction) -> (Transacted, &'t Branch) {
        let Transaction { conditions, then, otherwise, .. } = transaction;
        let unmet = conditions.iter().zip(0..).find_map(|((key, requirement), place)| {
            let held = self.map.get(key);
            (!requirement.is_met(held)).then(|| Unmet { place, version: held.map(|held| held.version) })
        });
        let branch = if unmet.is_none() { then } else { otherwise };
        let found = branch.gets.iter().map(|key| self.map.get(key).cloned()).collect();
        (Transacted { unmet, version: self.map.version(), found }, branch)
    }

    fn grant(&mut self, ttl: u64) -> Reply {
        if !self.leases.has_room() {
            return Reply::Full { lease: None };
        }
        let lease = self.map.next_version();
        self.leases.add(Term { lease, ttl, renewals: 0 });
        Reply::Leased { lease, ttl }
    }

    fn end(&mut self, lease: u64, renewals: Option<u64>) -> Reply {
        match self.leases.get(lease) {
            Some(found) if renewals.is_none_or(|renewals| renewals == found.renewals) => {
                let keys = self.leases.end(lease);
                let version = match keys.is_empty() {
                    true => self.map.version(),
                    false => self.change(keys.iter().map(|key| (key, None, None))),
                };
                Reply::Done { version }
            }
            Some(found) => Reply::Leased { lease, ttl: found.ttl },
            None => Reply::NoLease { lease },
        }
    }

    /// Returns the snapshot parts for all state other than the keys.
    fn beside(&self) -> impl Iterator<Item = Beside> + Send + use<> {
        let term = |(lease, found): (u64, &Lease)| Term { lease, ttl: found.ttl, renewals: found.renewals };
        let leases: Vec<_> = self.leases.iter().map(term).collect();
        let ends: Vec<_> = self.leases.keys().map(|(key, lease)| (key.clone(), lease)).collect();
        let mut beside = Vec::new();
        beside.extend(leases.chunks(CHUNK).map(|some| Beside::Leases(some.to_vec())));
        beside.extend(ends.chunks(CHUNK).map(|some| Beside::Ends(some.to_vec())));
        beside.extend(self.awaits_advance.then_some(Beside::Restored));
        self.answers.parts().chain(beside)
    }

    /// Restores a snapshot part that has no keys.
    fn take_up(&mut self, beside: &Beside) {
        self.is_extended = true;
        match beside {
            Beside::Forgotten(_) | Beside::Answers(_) | Beside::Retention(..) | Beside::Retained(_) => {
                self.answers.restore(beside);
            }
            Beside::Leases(some) => some.iter().for_each(|term| self.leases.add(*term)),
            Beside::Ends(some) => some.iter().for_each(|(key, lease)| self.leases.attach(key, Some(*lease))),
            Beside::Restored => self.awaits_advance = true,
        }
    }
}

/// Returns the approximate size of a transaction's conditions, changes and reads, in bytes.
fn weight_of_steps(transaction: &Transaction) -> u64 {
    let branches = [&transaction.then, &transaction.otherwise];
    let gets = branches.iter().flat_map(|branch| &branch.gets).map(|key| weight(key, &[]));
    let changes = branches.iter().flat_map(|branch| &branch.changes);
    let changes = changes.map(|change| weight(&change.key, change.value.as_deref().unwrap_or(&[])));
    let conditions = transaction.conditions.iter().map(|(key, requirement)| match requirement {
        Requirement::Value(value) => weight(key, value),
        Requirement::OneOf(versions) | Requirement::NoneOf(versions) => weight(key, &[]) + versions.len() as u64,
    });
    gets.chain(changes).chain(conditions).sum()
}

impl StateMachine for Keyspace {
    type Command = Action;
    type Output = Reply;
    type Part = Portion;

    fn apply(&mut self, action: &Action) -> Reply {
        match action {
            Action::Get { key } => Reply::Holds(self.map.get(key).cloned()),
            Action::Put { key, value, condition } => self.write(key, Some(value), *condition),
            Action::Delete { key, condition } => self.write(key, None, *condition),
            Action::Transact(transaction) => {
                self.once(transaction.identity.as_ref(), |store| store.transact(transaction))
            }
            Action::Grant { identity, ttl } => self.once(identity.as_ref(), |store| store.grant(*ttl)),
            Action::Renew { lease } => self.once(None, |store| store.leases.renew(*lease)),
            Action::End { lease, renewals } => self.once(None, |store| store.end(*lease, *renewals)),
            Action::Advance { to } => self.advance(*to),
            Action::TransactOnce { transaction, retention } => {
                self.answers.set_retention(*retention);
                self.once(transaction.identity.as_ref(), |store| store.transact(transaction))
            }
            Action::GrantOnce { identity, ttl, retention } => {
                self.answers.set_retention(*retention);
                self.once(Some(identity), |store| store.grant(*ttl))
            }
            Action::Tick(tick) => {
                self.answers.tick(*tick);
                Reply::Done { version: self.map.version() }
            }
        }
    }

    fn read(&self, query: &Action) -> Reply {
        match query {
            Action::Get { key } => Reply::Holds(self.map.get(key).cloned()),
            Action::Transact(transaction) if query.changes_nothing() => Reply::Transacted(self.decide(transaction).0),
            _ => self.clone().apply(query),
        }
    }

    /// The approximate size of an action, in bytes.
    fn weight(action: &Action) -> u64 {
        let identity = || action.identity().map_or(0, |identity| identity.name.len() as u64);
        match action {
            Action::Get { key } | Action::Delete { key, .. } => weight(key, &[]),
            Action::Put { key, value, .. } => weight(key, value),
            Action::Transact(transaction) => weight_of_steps(transaction) + identity() + 1,
            Action::TransactOnce { transaction, .. } => weight_of_steps(transaction) + identity() + 1,
            Action::Grant { .. } | Action::GrantOnce { .. } => identity() + 1,
            Action::Renew { .. } | Action::End { .. } | Action::Advance { .. } | Action::Tick(_) => 1,
        }
    }

    /// The approximate size of all keys with their values, and of the kept replies, in bytes. Snapshots have both.
    fn size(&self) -> u64 {
        self.map.size() + self.key_bytes()
    }

    fn snapshot(&self) -> Vec<Portion> {
        self.parts().collect()
    }

    fn parts(&self) -> Box<dyn Iterator<Item = Portion> + Send> {
        let keys = self.map.parts().map(Portion::Keys);
        let beside = self.is_extended.then(|| self.beside());
        Box::new(keys.chain(beside.into_iter().flatten().map(Portion::Beside)))
    }

    fn restore<'p>(&mut self, parts: impl Iterator<Item = &'p Portion>) {
        let limit = self.history.limit();
        *self = Keyspace::default();
        let mut beside = Vec::new();
        self.map.restore(parts.filter_map(|part| match part {
            Portion::Keys(part) => Some(part),
            Portion::Beside(other) => {
                beside.push(other);
                None
            }
        }));
        beside.into_iter().for_each(|other| self.take_up(other));
        self.history = History::new(limit, self.map.version());
    }
}

//! A shard: it grants locks, serves reads, and applies the writes of committed transactions.

use super::layer::{Host, send, vote};
use super::queue::Queue;
use super::{Admission, Control, Message, Name, State};
use crate::commit::{self, Decision, Vote};
use crate::event::Data;
use crate::patch::{MapChange, Patch};
use crate::shared_map::SharedMap;
use crate::stack::{Either, Outputs};
use crate::transaction::{Abort, Transaction};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// The durable state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Shard<K: Ord + Clone, V: Clone> {
    /// The number of transactions that this process has started as coordinator.
    pub begun: u64,
    /// The committed values of this shard's keys.
    pub values: SharedMap<K, V>,
    /// The undecided parts that hold their keys.
    pub prepared: SharedMap<Name, Transaction<K, V>>,
}

impl<K: Data, V: Data, C: Control> State<K, V, C> {
    pub(super) fn on_prepare(&mut self, name: Name, out: &mut Outputs<impl Host<K, V>>) {
        self.fetching.insert(name);
        send(name.coordinator, Message::Fetch(name), out);
    }

    pub(super) fn on_part(
        &mut self,
        me: Id,
        queue: &mut impl Queue<K, V>,
        name: Name,
        part: Transaction<K, V>,
        out: &mut Outputs<impl Host<K, V>>,
    ) {
        if self.fetching.remove(&name) {
            let turn = queue.arrive(name);
            self.admit(me, queue, (turn, name, part), out);
        }
    }

    fn admit<Q: Queue<K, V>>(
        &mut self,
        me: Id,
        queue: &mut Q,
        (turn, name, part): (Q::Turn, Name, Transaction<K, V>),
        out: &mut Outputs<impl Host<K, V>>,
    ) {
        let found = match self.control.admit(name, queue.conflicts(&self.shard.prepared, turn, &part)) {
            Admission::Wait => return queue.wait(turn, name, part),
            Admission::Refuse => Err(Abort::Conflict),
            Admission::Grant => part.find(|key| self.shard.values.get(key).cloned()),
        };
        // A refusal is left to the coordinator's vote, so that it knows the reason.
        if found.is_ok() {
            queue.hold(name, &part);
            self.shard.prepared.insert(name, part);
            out.save(self.shard.clone());
            if name.coordinator != me {
                vote(name, Vote::Yes, out);
            }
        }
        send(name.coordinator, Message::Found(name, found), out);
    }

    pub(super) fn carry_out(
        &mut self,
        me: Id,
        queue: &mut impl Queue<K, V>,
        name: Name,
        decision: Decision,
        out: &mut Outputs<impl Host<K, V>>,
    ) {
        self.fetching.remove(&name);
        let held = self.shard.prepared.remove(&name);
        let mut woken = queue.release(name, held.as_ref());
        let committed = held.filter(|_| decision == Decision::Commit);
        for (key, value) in committed.unwrap_or_default().writes {
            match value {
                Some(value) => self.shard.values.insert(key, value),
                None => self.shard.values.remove(&key),
            };
        }
        out.save(self.shard.clone());
        out.request(Either::Second(commit::Request::Applied { transaction: name }));
        while let Some(next) = queue.next(&mut woken) {
            self.admit(me, queue, next, out);
        }
    }
}

/// A save writes the keys that have changed.
impl<K: Data + Serialize + DeserializeOwned, V: Data + Serialize + DeserializeOwned> Patch for Shard<K, V> {
    type Change = (u64, MapChange<K, V>, MapChange<Name, Transaction<K, V>>);

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        Some((self.begun, self.values.change_since(&before.values)?, self.prepared.change_since(&before.prepared)?))
    }

    fn apply(&mut self, (begun, values, prepared): Self::Change) {
        self.begun = begun;
        self.values.apply(values);
        self.prepared.apply(prepared);
    }
}

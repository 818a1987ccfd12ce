//! The coordinator of a transaction. It takes part in the commit, and votes yes once all shards have returned reads.

use super::layer::{Host, send, vote};
use super::{Control, Message, Name, State};
use crate::commit::{self, Decision, Vote};
use crate::event::Data;
use crate::quorum::ProcessSet;
use crate::stack::{Either, Outputs};
use crate::transaction::{Abort, Ended, Transaction, Values};
use stateright::actor::Id;
use std::collections::BTreeMap;

/// A transaction at its coordinator.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Coordinated<K: Ord, V> {
    /// The number of the request.
    pub number: u64,
    /// The parts for the shards that have not replied.
    pub parts: BTreeMap<Id, Transaction<K, V>>,
    /// The shards that have requested their part and have not been sent it yet.
    pub ready: ProcessSet,
    /// The values read so far, or the reason why a shard refused its part.
    pub found: Result<Values<K, V>, Abort>,
}

impl<K: Data, V: Data, C: Control> State<K, V, C> {
    pub(super) fn begin(
        &mut self,
        me: Id,
        number: u64,
        mut parts: BTreeMap<Id, Transaction<K, V>>,
        out: &mut Outputs<impl Host<K, V>>,
    ) {
        self.shard.begun += 1;
        out.save(self.shard.clone());
        parts.entry(me).or_default();
        let name = Name { coordinator: me, number: self.shard.begun };
        out.request(Either::Second(commit::Request::Commit {
            number: name.number,
            participants: parts.keys().copied().collect(),
        }));
        self.coordinated
            .insert(name, Coordinated { number, parts, ready: ProcessSet::new(), found: Ok(Values::new()) });
    }

    pub(super) fn on_fetch(&mut self, shard: Id, name: Name, out: &mut Outputs<impl Host<K, V>>) {
        if let Some(coordinated) = self.coordinated.get_mut(&name) {
            coordinated.ready.insert(shard);
            coordinated.hand_out(name, &self.control, out);
        }
    }

    pub(super) fn on_found(
        &mut self,
        shard: Id,
        name: Name,
        found: Result<Values<K, V>, Abort>,
        out: &mut Outputs<impl Host<K, V>>,
    ) {
        let Some(coordinated) = self.coordinated.get_mut(&name) else { return };
        // A shard's refusal is not durable, so after a crash it may respond again. Only its first response counts.
        if coordinated.parts.remove(&shard).is_none() {
            return;
        }
        match (&mut coordinated.found, found) {
            (Ok(all), Ok(found)) => {
                all.extend(found);
                coordinated.hand_out(name, &self.control, out);
            }
            (all, Err(abort)) => {
                *all = Err(abort);
                vote(name, Vote::No, out);
            }
            (Err(_), Ok(_)) => {}
        }
    }

    pub(super) fn answer(&mut self, name: Name, decision: Decision, out: &mut Outputs<impl Host<K, V>>) {
        if let Some(Coordinated { number, found, .. }) = self.coordinated.remove(&name) {
            let outcome = if decision == Decision::Commit { found } else { found.and(Err(Abort::TimedOut)) };
            out.indicate(Ended { number, outcome });
        }
    }
}

impl<K: Data, V: Data> Coordinated<K, V> {
    /// Sends the parts that are due, in shard order if the policy requires it. Votes yes once all shards have replied.
    fn hand_out<C: Control>(&mut self, name: Name, control: &C, out: &mut Outputs<impl Host<K, V>>) {
        for (shard, part) in self.parts.iter().take(if control.visits_in_order() { 1 } else { usize::MAX }) {
            if self.ready.remove(*shard) {
                send(*shard, Message::Part(name, part.clone()), out);
            }
        }
        if self.parts.is_empty() {
            vote(name, Vote::Yes, out);
        }
    }
}

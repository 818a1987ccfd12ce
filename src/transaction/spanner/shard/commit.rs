//! Two-phase commit among shards. One of the participants coordinates.

use super::super::{Address, Message, Name, Outcome, timestamp};
use super::Step;
use crate::event::Data;
use std::time::Duration;

impl<K: Data, V: Data> Step<'_, K, V> {
    /// Votes for a transaction that holds all of its locks.
    pub(super) fn prepare(&mut self, name: Name) {
        let vote = timestamp::prepare(name.begun, self.state.closed);
        let active = self.active(name);
        active.prepared = Some(vote);
        let coordinator = active.part.as_ref().expect("a commit was requested").coordinator;
        if coordinator == self.shard.index {
            self.on_vote(name, coordinator, vote);
        } else {
            self.state.abortable.remove(&name);
            self.send_until_answered(coordinator, name, Message::Vote(name, vote));
        }
    }

    pub(super) fn on_vote(&mut self, name: Name, voter: usize, vote: Duration) {
        let active = self.active(name);
        active.votes.insert(voter, vote);
        if active.part.as_ref().is_some_and(|part| part.participants == active.votes.len()) {
            let timestamp = timestamp::commit(active.votes.values().copied());
            self.decide(name, Ok(timestamp));
        }
    }

    /// Ends a transaction that this shard coordinates or has not voted for, and announces the outcome.
    pub(super) fn decide(&mut self, name: Name, outcome: Outcome) {
        let (votes, own) = (std::mem::take(&mut self.active(name).votes), self.shard.index);
        for voter in votes.into_keys().filter(|voter| *voter != own) {
            match outcome {
                Ok(_) => self.send_until_answered(voter, name, Message::Decision(name, outcome)),
                Err(_) => self.messages.push((Address::Shard(voter), Message::Decision(name, outcome))),
            }
        }
        self.send_to_client(name, Message::Decision(name, outcome));
        self.finish(name, outcome);
    }

    pub(super) fn on_decision(&mut self, name: Name, coordinator: usize, outcome: Outcome) {
        self.state.outbox.remove(&(coordinator, name));
        self.finish(name, outcome);
        if outcome.is_ok() {
            self.messages.push((Address::Shard(coordinator), Message::Ack(name)));
        }
    }

    fn finish(&mut self, name: Name, outcome: Outcome) {
        let Some(active) = self.state.active.remove(&name) else { return };
        self.state.abortable.remove(&name);
        self.state.outcomes.insert(name, outcome);
        self.ended.push(name);
        self.release(name, &active);
        if let (Ok(timestamp), Some(part)) = (outcome, active.part) {
            self.state.closed = self.state.closed.max(timestamp);
            for (key, value) in part.writes {
                self.state.writes.insert((timestamp, key.clone()), ());
                self.state.data.entry(key).or_default().put(timestamp, value);
            }
        }
    }
}

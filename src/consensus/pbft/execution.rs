//! A request at a replica, from its arrival to its reply.

use super::message::{Content, Message, Operation, Reply, Request, Signed};
use super::{Keys, Machine, Process, Timer};
use crate::event::Emit;
use crate::size;
use stateright::actor::Id;
use std::hash::Hash;

impl<M: Machine, K: Keys> Process<'_, M, K> {
    pub fn on_request(&mut self, from: Id, request: Signed<Request<M::Command>, K::Signature>) {
        if !self.is_valid_request(&request) {
            return;
        }
        if is_executed(&self.state.replies, &request) {
            if from == request.signer {
                self.reply(request.signer);
            }
            return;
        }
        // A backup must not suspect a primary that lacks the request. Repeated relays could cycle between views.
        let is_new = self.wait_for(request.clone());
        if (is_new || from == request.signer) && self.id != self.primary() {
            self.out.wire(self.primary(), Message::Request(request));
        }
    }

    pub fn is_valid_request(&self, request: &Signed<Request<M::Command>, K::Signature>) -> bool {
        let (_, operations) = request.value.limit_and_operations();
        // Without this: mutant request_limit_unchecked.
        operations.len() <= self.config.max_request_operations
            && self.fits(operations)
            && request.is_valid(&self.config.keys)
    }

    /// Returns `true` if a correct process may send these items in one message.
    pub fn fits(&self, items: &[impl Hash]) -> bool {
        items.len() <= 1 || items.iter().map(size::of).sum::<u64>() <= self.config.max_message_bytes
    }

    /// Adds a pending request. Returns `true` if it is new.
    pub fn wait_for(&mut self, request: Signed<Request<M::Command>, K::Signature>) -> bool {
        let (oldest, pending) = (self.oldest(), &mut self.state.pending);
        let is_known = pending
            .iter()
            .any(|(other, _)| other.signer == request.signer && other.value.timestamp >= request.value.timestamp);
        if is_known || is_executed(&self.state.replies, &request) {
            return false;
        }
        pending.retain(|(other, _)| other.signer != request.signer);
        pending.push((request, false));
        if self.oldest() != oldest {
            self.restart_view_timer();
        }
        true
    }

    /// Only progress of the oldest request restarts the timer, so that a primary cannot ignore one client.
    fn oldest(&self) -> Option<(Id, u64)> {
        self.state.pending.first().map(|(request, _)| (request.signer, request.value.timestamp))
    }

    pub fn restart_view_timer(&mut self) {
        if !self.state.is_active() {
            return;
        }
        if self.state.pending.is_empty() || self.id == self.primary() {
            self.out.cancel_timer(Timer::View);
        } else {
            self.set_timer(Timer::View);
        }
    }

    /// Executes the next batch if it is committed and here. Returns `true` if it did.
    pub fn execute_next(&mut self) -> bool {
        let sequence = self.state.executed + 1;
        let content = self.state.committed(sequence).and_then(|digest| self.state.content((sequence, digest)));
        let Some(Content::Batch(batch)) = content.cloned() else { return false };
        let mut digests = Vec::new();
        for request in &batch {
            if !is_executed(&self.state.replies, request) {
                let outputs = self.execute(&request.value);
                digests.push(self.config.keys.digest(&outputs));
                self.respond(request.signer, request.value.timestamp, outputs);
            }
        }
        self.store(sequence, Content::Outputs(digests));
        self.note_executed(sequence);
        if sequence.is_multiple_of(self.config.checkpoint_interval) {
            self.take_checkpoint();
        }
        true
    }

    fn execute(&mut self, request: &Request<M::Command>) -> Vec<M::Output> {
        let (limit, operations) = request.limit_and_operations();
        let mut outputs = Vec::new();
        let mut bytes = 0;
        for operation in operations {
            let output = match operation {
                Operation::Apply(command) => self.state.machine.apply(command),
                Operation::Read(query) => self.state.machine.read(query),
                Operation::LimitOutputs(_) => continue,
            };
            bytes += size::of(&output);
            outputs.push(output);
            if limit.is_some_and(|limit| bytes >= limit) {
                break;
            }
        }
        outputs
    }

    fn respond(&mut self, client: Id, timestamp: u64, outputs: Vec<M::Output>) {
        let replies = &mut self.state.replies;
        let index = replies.iter().fold(1, |next, reply| (reply.index + reply.outputs.len() as u64).max(next));
        let reply = Reply { client, timestamp, index, outputs };
        match replies.binary_search_by_key(&client, |reply| reply.client) {
            Ok(place) => replies[place] = reply,
            Err(place) => replies.insert(place, reply),
        }
        self.reply(client);
    }

    pub fn note_executed(&mut self, sequence: u64) {
        self.state.executed = sequence;
        self.set_timer(Timer::Status);
        let oldest = self.oldest();
        self.state.pending.retain(|(request, _)| !is_executed(&self.state.replies, request));
        if self.oldest() != oldest {
            self.state.failed_views = 0;
            self.restart_view_timer();
        }
    }

    fn reply(&mut self, client: Id) {
        let Some(reply) = self.state.replies.iter().find(|reply| reply.client == client) else { return };
        self.out
            .wire(client, Message::Reply(Signed::new(&self.config.keys, self.id, (self.state.view, reply.clone()))));
    }
}

fn is_executed<C, O, S>(replies: &[Reply<O>], request: &Signed<Request<C>, S>) -> bool {
    replies.iter().any(|reply| reply.client == request.signer && reply.timestamp >= request.value.timestamp)
}

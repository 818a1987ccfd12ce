//! The client (§4.1). It has one request in flight, and collects further operations for the next.
//!
//! A reply names its request by the timestamp, so no two incarnations may give one timestamp to their operations. Each
//! therefore has its own *epoch* of timestamps. The first timestamp of an epoch belongs to an empty request, which a
//! quorum must execute before the others are used. A client without storage starts with an empty request at timestamp
//! 0, to which replicas repeat their last reply. Any quorum of those has one from the last epoch that was used.

use super::message::{Message, Operation, Reply, Request, Signed};
use super::{Keys, Machine, Process, Timer};
use crate::consensus::replicated_log::{self as log, Indication, Refusal, operations::fitting};
use crate::event::{Emit, processes};
use crate::quorum::{ProcessSet, Quorums};
use crate::size;
use stateright::actor::Id;
use std::collections::VecDeque;

/// The number of times that the retransmission timeout doubles.
const DOUBLINGS: u8 = 3;

/// The number of timestamps in an epoch.
const EPOCH: u64 = 1 << 32;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Client<C, O, S> {
    /// A view that a correct replica has reached.
    known_view: u64,
    /// The replicas that have reported a later view, with the latest of each, sorted.
    later_views: Vec<(Id, u64)>,
    /// The timestamp of the current or next request.
    timestamp: u64,
    /// The timestamp with which the next incarnation begins.
    pub restart_timestamp: u64,
    /// The operations without a response, with their request IDs.
    queue: VecDeque<(u64, Operation<C>)>,
    /// The request for a prefix of the queue.
    request: Option<Signed<Request<C>, S>>,
    /// The latest reply of each replica to that request, sorted by signer.
    results: Vec<Signed<(u64, Reply<O>), S>>,
    pub retries: u8,
}

impl<C, O, S> Client<C, O, S> {
    pub fn new(timestamp: u64) -> Self {
        Client {
            known_view: 0,
            later_views: Vec::new(),
            timestamp,
            restart_timestamp: timestamp,
            queue: VecDeque::new(),
            request: None,
            results: Vec::new(),
            retries: 0,
        }
    }

    fn opens_epoch(&self) -> bool {
        self.timestamp.is_multiple_of(EPOCH)
    }

    fn reported_view(&self, replica: Id) -> u64 {
        self.later_views.iter().find(|(id, _)| *id == replica).map_or(self.known_view, |(_, view)| *view)
    }

    /// Follows a view once more than `faulty` replicas have reported it or a later one.
    fn note_view(&mut self, replica: Id, view: u64, faulty: usize) {
        self.later_views.retain(|(id, _)| *id != replica);
        self.later_views.insert(self.later_views.partition_point(|(id, _)| *id < replica), (replica, view));
        if self.later_views.len() > faulty {
            self.known_view = self.later_views.iter().fold(view, |lowest, (_, view)| lowest.min(*view));
            self.later_views.retain(|(_, view)| *view > self.known_view);
        }
    }
}

fn next_epoch(timestamp: u64) -> u64 {
    (timestamp / EPOCH + 1).saturating_mul(EPOCH)
}

impl<M: Machine, K: Keys> Process<'_, M, K> {
    pub fn submit(&mut self, request: log::Request<M::Command>) {
        let mut number = request.number();
        let (commands, operation): (_, fn(_) -> _) = match request {
            log::Request::Propose { command, .. } => (vec![command], Operation::Apply),
            log::Request::ProposeAll { commands, .. } => (commands, Operation::Apply),
            log::Request::Read { query, .. } => (vec![query], Operation::Read),
            _ => return self.out.indicate(self.id, Indication::Refused { number, reason: Refusal::Unsupported }),
        };
        let is_full = self.state.client.queue.len() >= self.config.max_pending_requests;
        for command in commands {
            if is_full {
                self.out.indicate(self.id, Indication::Refused { number, reason: Refusal::Full });
            } else {
                self.state.client.queue.push_back((number, operation(command)));
            }
            number = number.wrapping_add(1);
        }
        self.send_next_request();
    }

    fn send_next_request(&mut self) {
        let client = &mut self.state.client;
        if client.request.is_some() || client.queue.is_empty() {
            return;
        }
        let limit = if client.opens_epoch() { 0 } else { self.config.max_request_operations };
        let mut operations = Vec::new();
        for (_, operation) in fitting(self.config.max_message_bytes, client.queue.iter().take(limit), size::of) {
            operations.push(operation.clone());
        }
        if let Some(bytes) = self.config.max_reply_bytes.filter(|_| operations.len() > 1) {
            operations.insert(0, Operation::LimitOutputs(bytes));
        }
        let request = Signed::new(&self.config.keys, self.id, Request::new(client.timestamp, operations));
        client.request = Some(request.clone());
        if client.opens_epoch() {
            self.out.wire_all(processes(self.config.quorums.processes()), &Message::Request(request));
        } else {
            client.restart_timestamp = next_epoch(client.timestamp);
            self.out.wire(self.config.primary(client.known_view), Message::Request(request));
        }
        self.set_timer(Timer::Request);
    }

    pub fn retransmit_request(&mut self) {
        let client = &mut self.state.client;
        let Some(request) = client.request.clone() else { return };
        client.retries = DOUBLINGS.min(client.retries + 1);
        self.out.wire_all(processes(self.config.quorums.processes()), &Message::Request(request));
        self.set_timer(Timer::Request);
    }

    pub fn on_reply(&mut self, from: Id, signed: Signed<(u64, Reply<M::Output>), K::Signature>) {
        let (client, (view, reply)) = (&mut self.state.client, &signed.value);
        let is_known = client.results.iter().any(|it| it.signer == from && it.value.1.timestamp >= reply.timestamp);
        let matches = reply.timestamp == client.timestamp || reply.timestamp > client.timestamp && client.opens_epoch();
        let is_awaited = client.request.is_some() && matches && !is_known;
        // A late reply counts too, or a Byzantine replica that replies first could keep the client in an old view.
        // Without this: mutant client_ignores_late_replies.
        let has_later_view = *view > client.reported_view(from);
        let is_addressed = (signed.signer, reply.client) == (from, self.id) && self.config.is_replica(from);
        if !(is_addressed && (is_awaited || has_later_view) && signed.is_valid(&self.config.keys)) {
            return;
        }
        if has_later_view {
            client.note_view(from, *view, self.config.quorums.faulty());
        }
        if is_awaited {
            self.count_reply(signed);
        }
    }

    fn count_reply(&mut self, signed: Signed<(u64, Reply<M::Output>), K::Signature>) {
        let (client, quorums, reply) = (&mut self.state.client, self.config.quorums, &signed.value.1);
        let mut signers = ProcessSet::new();
        signers.insert(signed.signer);
        client.results.iter().filter(|other| other.value.1 == *reply).for_each(|it| _ = signers.insert(it.signer));
        if client.opens_epoch() && quorums.is_write_quorum(signers) {
            // Without this: mutant client_reuses_timestamps.
            let is_reserved = reply.timestamp == client.timestamp && client.timestamp > 0;
            self.continue_at(if is_reserved { reply.timestamp + 1 } else { next_epoch(reply.timestamp) });
        } else if !client.opens_epoch() && signers.len() > quorums.faulty() {
            self.complete(signed.value.1);
        } else {
            client.results.retain(|other| other.signer != signed.signer);
            client.results.insert(client.results.partition_point(|other| other.signer < signed.signer), signed);
        }
    }

    fn complete(&mut self, reply: Reply<M::Output>) {
        let client = &mut self.state.client;
        for (index, output) in (reply.index..).zip(reply.outputs) {
            match client.queue.pop_front() {
                Some((number, Operation::Apply(_))) => {
                    self.out.indicate(self.id, Indication::Applied { number, index, output })
                }
                Some((number, Operation::Read(_))) => {
                    self.out.indicate(self.id, Indication::Answered { number, output })
                }
                Some((_, Operation::LimitOutputs(_))) | None => {}
            }
        }
        self.continue_at(reply.timestamp + 1);
    }

    fn continue_at(&mut self, timestamp: u64) {
        let client = &mut self.state.client;
        (client.timestamp, client.request, client.results, client.retries) = (timestamp, None, Vec::new(), 0);
        self.out.cancel_timer(Timer::Request);
        self.send_next_request();
    }
}

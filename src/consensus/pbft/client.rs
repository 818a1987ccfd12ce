//! The client (§4.1). It has one request in flight, and collects further operations for the next.

use super::message::{Message, Operation, Reply, Request, Signed};
use super::{Keys, Machine, Process, Timer};
use crate::consensus::replicated_log::{self as log, Indication, Refusal, operations::fitting};
use crate::event::{Emit, processes};
use crate::quorum::Quorums;
use crate::size;
use std::collections::VecDeque;

/// The number of times that the retransmission timeout doubles.
const DOUBLINGS: u8 = 3;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Client<C, O, S> {
    /// A view that a correct replica has reached.
    known_view: u64,
    completed: u64,
    /// The operations without a response, with their request IDs.
    queue: VecDeque<(u64, Operation<C>)>,
    /// The request for a prefix of the queue.
    request: Option<Signed<Request<C>, S>>,
    /// The first reply of each replica to that request, sorted by signer.
    results: Vec<Signed<(u64, Reply<O>), S>>,
    pub retries: u8,
}

impl<C, O, S> Client<C, O, S> {
    pub fn new() -> Self {
        Client { known_view: 0, completed: 0, queue: VecDeque::new(), request: None, results: Vec::new(), retries: 0 }
    }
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
        let (mut operations, waiting) = (Vec::new(), client.queue.iter().take(self.config.max_request_operations));
        for (_, operation) in fitting(self.config.max_message_bytes, waiting, size::of) {
            operations.push(operation.clone());
        }
        let request = Signed::new(&self.config.keys, self.id, Request::new(client.completed + 1, operations));
        client.request = Some(request.clone());
        self.out.wire(self.config.primary(client.known_view), Message::Request(request));
        self.set_timer(Timer::Request);
    }

    pub fn retransmit_request(&mut self) {
        let client = &mut self.state.client;
        let Some(request) = client.request.clone() else { return };
        client.retries = DOUBLINGS.min(client.retries + 1);
        self.out.wire_all(processes(self.config.quorums.processes()), &Message::Request(request));
        self.set_timer(Timer::Request);
    }

    pub fn on_reply(&mut self, signed: Signed<(u64, Reply<M::Output>), K::Signature>) {
        let (client, (view, reply)) = (&mut self.state.client, &signed.value);
        let is_awaited = (reply.client, reply.timestamp) == (self.id, client.completed + 1);
        let Err(place) = client.results.binary_search_by_key(&signed.signer, |other| other.signer) else { return };
        if !is_awaited || !self.config.is_replica(signed.signer) || !signed.is_valid(&self.config.keys) {
            return;
        }
        let matching = client.results.iter().filter(|other| other.value.1 == *reply);
        let (count, view) = matching.fold((1, *view), |(count, view), other| (count + 1, view.min(other.value.0)));
        if count > self.config.quorums.faulty() {
            client.known_view = client.known_view.max(view);
            self.complete(signed.value.1);
        } else {
            client.results.insert(place, signed);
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
                None => {}
            }
        }
        (client.completed, client.request, client.results, client.retries) = (reply.timestamp, None, Vec::new(), 0);
        self.out.cancel_timer(Timer::Request);
        self.send_next_request();
    }
}

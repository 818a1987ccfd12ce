//! A process during one step, and the dispatch of its messages.

use super::message::{Message, MessageOf, Signed, Vote};
use super::{Keys, Machine, Pbft, State, Timer};
use crate::event::{Emit, others};
use crate::quorum::{ProcessSet, Quorums};
use stateright::actor::{Id, Out};

pub(super) struct Process<'a, M: Machine, K: Keys> {
    pub config: &'a Pbft<M, K>,
    pub id: Id,
    pub state: &'a mut State<M, K::Signature>,
    pub out: &'a mut Out<Pbft<M, K>>,
}

impl<M: Machine, K: Keys> Process<'_, M, K> {
    pub fn on_message(&mut self, from: Id, message: MessageOf<M, K::Signature>) {
        match message {
            Message::Reply(reply) => return self.on_reply(from, reply),
            _ if !self.config.is_replica(self.id) => return,
            Message::Request(request) => self.on_request(from, request),
            _ if !self.config.is_replica(from) => return,
            Message::PrePrepare(vote, batch) => self.on_pre_prepare(vote, batch),
            Message::Vote(vote) => self.on_vote(vote),
            Message::ViewChange(change) => self.on_view_change(change),
            Message::NewView(new_view) => self.on_new_view(new_view),
            Message::Status { view, is_active, stable, committed } => {
                self.on_status(from, (view, is_active), stable, committed)
            }
            Message::Proof(certificate) => self.on_proof(certificate),
            Message::Fetch(sequence, digest) => self.on_fetch(from, (sequence, digest)),
            Message::Content(content) => self.on_content(content),
        }
        self.note_contact(from);
        self.restore();
        while self.execute_next() || self.propose() {}
        self.fetch_missing();
    }

    pub fn primary(&self) -> Id {
        self.config.primary(self.state.view)
    }

    pub fn is_in_window(&self, sequence: u64) -> bool {
        self.config.is_in_window(self.state.stable(), sequence)
    }

    /// Returns `true` if the signers are distinct replicas that form a quorum. It does not verify their signatures.
    pub fn is_quorum<T>(&self, signed: &[Signed<T, K::Signature>]) -> bool {
        let mut signers = ProcessSet::new();
        signed.iter().all(|it| self.config.is_replica(it.signer) && signers.insert(it.signer))
            && self.config.quorums.is_write_quorum(signers)
    }

    /// Returns the vote that `certificate` proves, if it is valid.
    pub fn certified(&self, certificate: &[Signed<Vote, K::Signature>]) -> Option<Vote> {
        let vote = certificate.first()?.value;
        let is_valid = self.is_quorum(certificate)
            && certificate.iter().all(|it| it.value == vote && it.is_valid(&self.config.keys));
        is_valid.then_some(vote)
    }

    pub fn multicast(&mut self, message: MessageOf<M, K::Signature>) {
        self.out.wire_all(others(self.config.quorums.processes(), self.id), &message);
    }

    pub fn set_timer(&mut self, timer: Timer) {
        let timeout = self.config.timeout;
        let duration = match timer {
            Timer::View => timeout.saturating_mul(2_u32.saturating_pow(self.state.failed_views)),
            Timer::Request => (timeout / 2).saturating_mul(1 << self.state.client.retries),
            Timer::Fetch => timeout / 2,
            Timer::Status => timeout / 10,
            Timer::Throttle => timeout / 20,
        };
        self.out.set_timer(timer, duration..duration);
    }
}

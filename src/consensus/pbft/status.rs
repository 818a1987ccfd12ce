//! Retransmission. A replica without progress reports its status, and the others send the votes and proofs that it
//! lacks.

use super::message::{Certificate, Message, Phase, sequence_of};
use super::state::Status;
use super::{Keys, Machine, Process, Timer};
use crate::event::Emit;
use stateright::actor::Id;

impl<M: Machine, K: Keys> Process<'_, M, K> {
    pub fn report_status(&mut self) {
        let (view, stable) = (self.state.view, self.state.stable());
        // Repeated proofs would delay the batches that the replica is fetching.
        let committed = (stable + 1..).take_while(|sequence| self.state.committed(*sequence).is_some()).last();
        let committed = committed.unwrap_or(stable);
        self.multicast(Message::Status { view, is_active: self.state.is_active(), stable, committed });
        self.set_timer(Timer::Status);
    }

    pub fn on_status(&mut self, to: Id, (view, is_active): (u64, bool), stable: u64, committed: u64) {
        let state = &*self.state;
        if stable < state.stable() {
            self.out.wire(to, Message::Proof(state.stable.clone()));
        }
        if (view, is_active) < (state.view, true) {
            match (&state.status, state.view_changes.iter().find(|change| change.signer == self.id)) {
                (Status::Active(Some(new_view)), _) => self.out.wire(to, Message::NewView(new_view.clone())),
                (_, Some(own)) => self.out.wire(to, Message::ViewChange(own.clone())),
                _ => {}
            }
        }
        for (&sequence, slot) in &state.log {
            let is_open = slot.committed.is_empty();
            if sequence > committed && !is_open {
                self.out.wire(to, Message::Proof(slot.committed.clone()));
            }
            for vote in &slot.votes {
                if vote.signer == self.id && (is_open || vote.value.phase == Phase::Checkpoint) {
                    self.out.wire(to, Message::Vote(vote.clone()));
                }
            }
        }
    }

    pub fn on_proof(&mut self, certificate: Certificate<K::Signature>) {
        let sequence = sequence_of(&certificate);
        let is_needed = match certificate.first().map(|vote| vote.value.phase) {
            Some(Phase::Commit(_)) => self.is_in_window(sequence) && self.state.committed(sequence).is_none(),
            phase => phase == Some(Phase::Checkpoint),
        };
        let Some(vote) = is_needed.then(|| self.certified(&certificate)).flatten() else { return };
        match vote.phase {
            Phase::Checkpoint => self.stabilize(certificate),
            _ => self.close(vote).committed = certificate,
        }
    }
}

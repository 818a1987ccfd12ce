//! Retransmission. A replica without progress reports its status, and the others send the votes and proofs that it
//! lacks.

use super::message::{Certificate, Message, Phase, sequence_of};
use super::state::Status;
use super::{Keys, Machine, Process, Timer};
use crate::event::Emit;
use crate::quorum::{ProcessSet, Quorums};
use stateright::actor::Id;

/// The number of status reports without word from a quorum after which a replica takes itself to be cut off.
const ISOLATION_REPORTS: u8 = 5;

/// The time for which a replica has reported its status without hearing from a quorum.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Silence {
    reports: u8,
    heard: ProcessSet,
}

impl<M: Machine, K: Keys> Process<'_, M, K> {
    pub fn report_status(&mut self) {
        let (view, stable) = (self.state.view, self.state.stable());
        // Repeated proofs would delay the batches that the replica is fetching.
        let committed = (stable + 1..).take_while(|sequence| self.state.committed(*sequence).is_some()).last();
        let committed = committed.unwrap_or(stable);
        self.multicast(Message::Status { view, is_active: self.state.is_active(), stable, committed });
        self.set_timer(Timer::Status);

        let silence = self.state.silence.get_or_insert_default();
        silence.reports = ISOLATION_REPORTS.min(silence.reports + 1);
        // A replica that left the view alone could not vote until the others follow.
        // Without this: mutant isolated_backup_leaves_view.
        if silence.reports == ISOLATION_REPORTS || self.checkpoint_ahead().is_some() {
            self.restart_view_timer();
        }
        self.note_contact(self.id);
    }

    pub fn note_contact(&mut self, from: Id) {
        let Some(silence) = self.state.silence.as_mut().filter(|_| self.config.is_replica(from)) else { return };
        silence.heard.insert(from);
        if self.config.quorums.is_write_quorum(silence.heard) {
            self.state.silence = None;
        }
    }

    /// A response can have the whole log, so a replica gets at most twice as many as a correct one asks for.
    pub fn on_status(&mut self, from: Id, view: (u64, bool), stable: u64, committed: u64) {
        if self.state.answered.contains(from) {
            return;
        }
        let outputs = self.out.len();
        self.retransmit(from, view, stable, committed);
        if self.out.len() > outputs {
            if self.state.answered.is_empty() {
                self.set_timer(Timer::Throttle);
            }
            self.state.answered.insert(from);
        }
    }

    fn retransmit(&mut self, to: Id, (view, is_active): (u64, bool), stable: u64, committed: u64) {
        let state = &*self.state;
        if stable < state.stable() {
            self.out.wire(to, Message::Proof(state.stable.clone()));
        }
        if (view, is_active) < (state.view, true) {
            match (&state.status, state.view_changes.iter().find(|change| change.signer == self.id)) {
                (Status::Active(Some(new_view)), _) => self.out.wire(to, Message::NewView((**new_view).clone())),
                (_, Some(own)) => self.out.wire(to, Message::ViewChange(own.clone())),
                _ => {}
            }
        }
        for (&sequence, slot) in state.log.iter() {
            let is_open = slot.committed.is_empty();
            if sequence > committed && !is_open {
                self.out.wire(to, Message::Proof(slot.committed.clone()));
            }
            for vote in &slot.votes {
                if is_open || vote.value.phase == Phase::Checkpoint {
                    self.out.wire(to, Message::Vote(vote.clone()));
                }
            }
        }
    }

    pub fn on_proof(&mut self, certificate: Certificate<K::Signature>) {
        let sequence = sequence_of(&certificate);
        let is_needed = match certificate.first().map(|vote| vote.value.phase) {
            Some(Phase::Commit(_)) => self.is_in_window(sequence) && self.state.committed(sequence).is_none(),
            phase => phase == Some(Phase::Checkpoint) && sequence > self.state.stable(),
        };
        let Some(vote) = is_needed.then(|| self.certified(&certificate)).flatten() else { return };
        match vote.phase {
            Phase::Checkpoint => self.stabilize(certificate),
            _ => self.close(vote).committed = certificate,
        }
    }
}

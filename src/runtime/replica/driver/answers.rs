//! Handles what the node indicates: answers to requests, committed commands, and notes of peers.

use super::Driver;
use super::pending::{Pending, Purpose};
use crate::consensus::raft::{self, Refusal};
use crate::runtime::env::Milestone;
use crate::runtime::node;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::actor::{Indication, Note};
use crate::runtime::replica::log::command::Output;
use crate::runtime::replica::log::retries::LastCommands;
use crate::runtime::replica::packs::pack::Pack;
use crate::runtime::replica::shared::call::{Action, Committed, Kind};
use std::sync::atomic::Ordering::Relaxed;

type Answer = raft::Indication<Output>;

impl Driver {
    /// Takes back the requests from this number on, which the node has refused.
    pub(super) fn take_back(&mut self, first: u64, error: &node::Error) {
        self.shared.note(error.to_string());
        self.reported = None;
        self.reconciler = None;
        self.is_paused = true;
        // Their senders repeat notes, and the driver repeats its own requests once they are no longer pending.
        self.notes.clear();
        for pending in self.requests.remove_from(first) {
            if let Pending::Pack { place, pack } = pending {
                self.requeue(place, pack);
            }
        }
    }

    fn requeue(&mut self, place: u64, pack: Pack) {
        pack.withdraw();
        self.enqueue(place, pack);
        self.is_paused = true;
    }

    pub(super) fn drain(&mut self) {
        let mut indications = self.node.indications();
        while let Some(indication) = indications.try_next() {
            self.on_indication(indication);
        }
    }

    pub(super) fn on_indication(&mut self, indication: Indication) {
        match indication {
            Indication::Step { first, image, commands, answers, last_commands, updates } => {
                let active = updates.versions.as_ref().map_or(0, |versions| versions.active());
                let seen = commands.iter().map(|run| run.version()).fold(active, u32::max);
                let confirmed = updates.versions.as_ref().map_or(self.deployment.confirmed, |it| it.confirmed());
                if seen > self.deployment.program.common_version || confirmed != self.deployment.confirmed {
                    self.deployment.confirmed = confirmed;
                    self.compare_programs(seen);
                }
                let committed = Committed {
                    first,
                    image,
                    commands,
                    updates,
                    proposals: Vec::new(),
                    reads: Vec::new(),
                    rooms: Vec::new(),
                    locks: None,
                };
                self.on_step(committed, answers, &last_commands);
            }
            Indication::Behind(peer, index) => {
                self.shared.note(format!("this replica is fetching a snapshot from replica {}", usize::from(peer)));
                self.applier.behind(peer, index);
            }
            Indication::Received(peer, Note::Transfer(message)) => self.applier.received(peer, message),
            Indication::Received(peer, Note::Probe(probe)) => self.on_probe(peer, probe),
            Indication::Received(peer, Note::Progress(applied)) => self.promotions.on_report(peer, applied),
            Indication::Received(peer, Note::Clock(note)) => self.on_clock_note(peer, note),
            Indication::Received(peer, Note::Roster(roster)) => self.shared.members.hear(peer, roster.view()),
            Indication::Foreign(peer) => self.shared.note(format!(
                "replica {} was created with another initial state, engine or number of founders, and is ignored; \
                 founders need the same release, and a replica that is added later needs Options::join",
                usize::from(peer)
            )),
        }
    }

    fn on_step(&mut self, mut committed: Committed, answers: Vec<Answer>, last: &LastCommands) {
        for answer in answers {
            self.check_answer(&answer, &committed);
            match self.requests.remove(answer.number()) {
                Some(Pending::Pack { place, pack }) => self.answer_pack(place, pack, answer, &mut committed, last),
                Some(Pending::Own(Purpose::Reconfigure)) => self.on_reconfigured(&answer),
                Some(Pending::Own(Purpose::Verify)) => self.verify(&answer),
                Some(Pending::Own(Purpose::Transfer)) => self.transfers.on_answer(&answer),
                Some(Pending::Own(Purpose::OwnCommand)) | None => {}
            }
        }
        let needs_locks = self.locks.follow(&mut committed, &self.shared);
        self.applier.committed(committed);
        if needs_locks {
            self.applier.request_locks();
        }
    }

    /// A pack that needs the machine joins the step, so that it is answered after the step's commands are applied.
    fn answer_pack(&mut self, place: u64, mut pack: Pack, answer: Answer, step: &mut Committed, last: &LastCommands) {
        match answer {
            Answer::Applied { .. } if pack.kind() == Kind::Lock => {
                step.rooms.extend(pack.take_room());
                self.locks.answer_when_current(pack);
            }
            Answer::Answered { .. } if pack.kind() == Kind::LockRead => self.locks.answer_when_current(pack),
            Answer::Applied { output: Output::Index(index), .. } => {
                let is_own_command = |_, action: &mut Action| match action {
                    Action::ProposeOnce { command, is_unordered, .. } => {
                        !last.differs(index, &command.command, *is_unordered, &self.shared.settings.upgrades)
                    }
                    _ => true,
                };
                if pack.all(is_own_command) {
                    step.proposals.push((index, pack));
                } else {
                    pack.answer_all(|_| Err(Error::NotARetry));
                }
            }
            Answer::Answered { .. } => step.reads.push(pack),
            Answer::Opened { session, .. } => pack.complete(session),
            Answer::Applied { output: Output::Member(result), .. } => {
                pack.answer_all(|_| result.clone().map(|()| (0, None)).map_err(Error::Invalid));
            }
            Answer::Refused { reason: Refusal::NoSession | Refusal::Superseded, .. } => {
                pack.answer_all(|_| Err(Error::SessionExpired));
            }
            Answer::Refused { .. } if answer.is_too_early() => self.requeue(place, pack),
            Answer::Refused { reason, .. } => {
                pack.answer_all(|_| Err(Error::Invalid(format!("the request was refused: {reason:?}"))));
            }
            // A snapshot has covered the entry. Only another attempt shows whether it had a repeatable command.
            _ => pack.answer_all(|action| if action.is_repeatable() { Ok((0, None)) } else { Err(Error::OutputLost) }),
        }
    }

    fn on_reconfigured(&mut self, answer: &Answer) {
        Milestone::ConfigurationAnswered.reach();
        if let Some(reconciler) = &mut self.reconciler {
            reconciler.on_response();
        }
        self.is_paused |= matches!(answer, Answer::Refused { .. });
    }

    /// Compares the index that the machine had at the start with the cluster's.
    fn verify(&mut self, answer: &Answer) {
        let Some(applied) = self.unverified else { return };
        match *answer {
            Answer::Answered { output: Output::Index(index), .. } if index >= applied => {
                self.unverified = None;
                self.shared.driver.is_cluster_empty.store(index == 0, Relaxed);
            }
            Answer::Answered { output: Output::Index(index), .. } => {
                let evidence =
                    format!("its machine has applied {applied} commands, but the cluster's log has only {index}");
                self.failure = Some(Error::LostState(evidence));
            }
            _ => self.is_paused = true,
        }
    }
}

//! Handles what the node indicates: answers to requests, committed commands, and notes of peers.

use super::Driver;
use super::pending::{Pending, Purpose};
use crate::consensus::raft::{self, Refusal};
use crate::runtime::env::Milestone;
use crate::runtime::node;
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::actor::{Indication, Note};
use crate::runtime::replica::log::command::{Command, Output};
use crate::runtime::replica::log::retries::LastCommands;
use crate::runtime::replica::shared::call::{Action, Call, Committed};
use std::sync::atomic::Ordering::Relaxed;

type Answer = raft::Indication<Output>;

impl<O: Send + 'static> Driver<O> {
    /// Takes back the requests from this number on, which the node has refused.
    pub(super) fn take_back(&mut self, first: u64, error: &node::Error) {
        self.shared.note(error.to_string());
        self.reported = None;
        self.reconciler = None;
        self.is_paused = true;
        // Their senders repeat notes, and the driver repeats its own requests once they are no longer pending.
        self.notes.clear();
        for pending in self.requests.remove_from(first) {
            if let Pending::Call { place, call } = pending {
                self.requeue(place, call);
            }
        }
    }

    fn requeue(&mut self, place: u64, call: Call<O>) {
        call.claim.release();
        self.queue.insert(place, call);
        self.first_read = self.first_read.min(place);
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
                let seen = commands.iter().map(|logged| logged.command.tag.version).fold(active, u32::max);
                let confirmed = updates.versions.as_ref().map_or(self.deployment.confirmed, |it| it.confirmed());
                if seen > self.deployment.program.common_version || confirmed != self.deployment.confirmed {
                    self.deployment.confirmed = confirmed;
                    self.compare_programs(seen);
                }
                let committed = Committed { first, image, commands, updates, proposals: Vec::new(), reads: Vec::new() };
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

    fn on_step(&mut self, mut committed: Committed<O>, answers: Vec<Answer>, last: &LastCommands) {
        for answer in answers {
            self.check_answer(&answer, &committed);
            match self.requests.remove(answer.number()) {
                Some(Pending::Call { place, call }) => self.answer_call(place, call, answer, &mut committed, last),
                Some(Pending::Own(Purpose::Reconfigure)) => self.on_reconfigured(&answer),
                Some(Pending::Own(Purpose::Verify)) => self.verify(&answer),
                Some(Pending::Own(Purpose::Transfer)) => self.transfers.on_answer(&answer),
                Some(Pending::Own(Purpose::OwnCommand)) | None => {}
            }
        }
        self.applier.committed(committed);
    }

    /// A call that needs the machine joins the step, so that it is answered after the step's commands are applied.
    fn answer_call(&mut self, place: u64, call: Call<O>, answer: Answer, step: &mut Committed<O>, last: &LastCommands) {
        match answer {
            Answer::Applied { output: Output::Index(index), .. } => match &call.action {
                Action::ProposeOnce {
                    command: Command::Tagged(command) | Command::Enveloped(_, command),
                    is_unordered,
                    ..
                } if last.differs(index, command, *is_unordered, &self.shared.upgrades) => {
                    call.answer(Err(Error::NotARetry))
                }
                _ => step.proposals.push((index, call)),
            },
            Answer::Answered { .. } => step.reads.push(call),
            Answer::Opened { session, .. } => self.shared.answer(call, Ok((session, None))),
            Answer::Applied { output: Output::Member(result), .. } => {
                call.answer(result.map(|()| (0, None)).map_err(Error::Invalid));
            }
            Answer::Refused { reason: Refusal::NoSession | Refusal::Superseded, .. } => {
                call.answer(Err(Error::SessionExpired));
            }
            Answer::Refused { .. } if answer.is_too_early() => self.requeue(place, call),
            Answer::Refused { reason, .. } => {
                call.answer(Err(Error::Invalid(format!("the request was refused: {reason:?}"))));
            }
            // A snapshot has covered the entry. Only another attempt shows whether it had this command.
            _ if call.action.is_repeatable() => call.answer(Ok((0, None))),
            _ => call.answer(Err(Error::OutputLost)),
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
                self.shared.is_cluster_empty.store(index == 0, Relaxed);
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

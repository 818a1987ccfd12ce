//! Applies one command, and answers the call that has proposed it.

use super::Thread;
use crate::runtime::env::invariant;
use crate::runtime::replica::error::{Error, MachineError};
use crate::runtime::replica::machine::application::{Application, Effect, Invocation};
use crate::runtime::replica::machine::locks::standalone;
use crate::runtime::replica::packs::pack::Call;
use crate::runtime::replica::shared::call::{Input, LocksAt, Reply};
use crate::runtime::replica::values::encoding::Blob;
use crate::runtime::replica::values::envelope::{Envelope, Request};
use crate::runtime::replica::values::tag::Tag;
use std::borrow::Cow;
use std::sync::atomic::Ordering::Relaxed;

impl<A: Application> Thread<A> {
    pub(super) fn apply(
        &mut self,
        tag: Tag,
        envelope: Option<&Envelope>,
        command: &Blob,
    ) -> Result<Effect<A::Output>, MachineError> {
        if self.applied == 0 {
            self.saving(A::begin);
        }
        let has_command = envelope.is_none_or(Envelope::has_command);
        let current =
            if has_command { self.shared.settings.upgrades.command(tag, command)? } else { Cow::Borrowed(command) };
        let version = self.version_for(tag.version);
        invariant!(
            self.upgrade.versions.at(self.applied).is_none_or(|activation| activation.version <= version),
            "version {version} must not govern the command after {}, once a later one has taken effect",
            self.applied
        );
        let is_old = has_command && version < self.shared.settings.upgrades.version();
        let old = is_old.then(|| self.shared.settings.upgrades.command_in(version, tag, command)).transpose()?;
        let stored = old.as_ref().unwrap_or(&current);
        let position = self.applied + 1;
        let index = self.machine.numbering().index(position);
        let invocation = Invocation { index, version, envelope, command: current.bytes(), stored: stored.bytes() };
        let effect = self.machine.apply(invocation)?;
        self.advance_to(position);
        self.unflushed += current.weight();
        if let Some(envelope) = envelope {
            self.unflushed += envelope.weight();
            self.time = self.time.max(envelope.time);
            match envelope.request {
                // Commands without keys leave the schedule as it is, and must not pay for its lock.
                Request::Plain | Request::Measured(_, None) | Request::Fire(_) => self.follow_time_and_size(),
                _ => self.follow_keys(),
            }
        }
        self.follow_events_and_timers();
        match &effect {
            Effect::Applied(_) => self.shared.machine.subscribers.publish(position, index, &current),
            Effect::Fired(command) => self.shared.machine.subscribers.publish(position, index, command),
            _ => self.shared.machine.subscribers.pass(position),
        }
        if !self.senders.is_empty() {
            let wrapped = envelope.map(|envelope| Blob::from(&envelope.wrap(stored.bytes())[..]));
            self.senders.retain(|_, sender| sender.record(version, wrapped.as_ref().unwrap_or(stored)));
        }
        Ok(effect)
    }

    /// Must be called whenever the runtime's state may have changed, and before a call is answered from it.
    pub(super) fn follow_runtime(&mut self) {
        self.follow_keys();
        self.follow_events_and_timers();
    }

    fn follow_events_and_timers(&mut self) {
        let Some(runtime) = self.machine.runtime() else { return };
        let span = (runtime.events.horizon(), runtime.events.end());
        if std::mem::replace(&mut self.published_events, span) != span {
            self.shared.machine.feed.publish(runtime.events.clone());
        }
        if let Some(agenda) = runtime.agenda() {
            self.shared.machine.agenda.send_if_modified(|known| {
                known.replace(agenda).is_none_or(|former| {
                    former.next_due != agenda.next_due || former.elapsed.running_in() != agenda.elapsed.running_in()
                })
            });
        }
    }

    fn follow_keys(&mut self) {
        self.follow_time_and_size();
        let schedule = self.machine.runtime().and_then(|runtime| runtime.keys.schedule());
        self.shared.machine.key_schedule.send_if_modified(|known| std::mem::replace(known, schedule) != schedule);
    }

    fn follow_time_and_size(&mut self) {
        if let Some(runtime) = self.machine.runtime() {
            self.time = self.time.max(runtime.time);
            self.shared.machine.key_bytes.store(runtime.keys.bytes(), Relaxed);
        }
    }

    pub(super) fn report_locks(&self) {
        if let Some(runtime) = self.machine.runtime() {
            let table = standalone::in_effect(&runtime.locks, self.machine.state());
            self.mailbox.send(Input::Locks(Box::new(LocksAt { position: self.applied, time: runtime.time, table })));
        }
    }

    /// Answers the call for the command that was just applied, and keeps the output of a session.
    pub(super) fn answer(&mut self, effect: Effect<A::Output>, session: u64, call: Option<Call>) {
        match (effect, call) {
            (Effect::Applied(output), None) if session > 0 => self.outputs.keep(session, self.applied, Some(output)),
            (_, None) => self.answers.send_if_due(),
            (effect, Some(call)) => {
                if let Effect::Applied(output) = &effect
                    && session > 0
                {
                    self.outputs.keep(session, self.applied, A::OUTPUTS.copy(output));
                }
                let reply = self.reply_to(effect);
                self.answers.add(call, reply);
            }
        }
    }

    fn reply_to(&self, effect: Effect<A::Output>) -> Reply<A::Output> {
        match effect {
            Effect::Applied(output) => Ok((self.applied_index(), Some(output))),
            Effect::Repeated(name) => {
                let (index, output) = self.machine.kept_output(&name).ok_or(Error::OutputLost)?;
                Ok((index, Some(output)))
            }
            Effect::KeysFull => Err(Error::TooManyKeys),
            Effect::Lock | Effect::Tick | Effect::Fired(_) => Ok((self.applied_index(), None)),
        }
    }

    /// Answers a proposal whose command was applied earlier: as an earlier attempt, or within a state transfer.
    pub(super) fn answer_retry(&mut self, index: u64, call: Call) {
        invariant!(index <= self.applied, "command {index} must be applied before it is answered");
        let output = call.session().and_then(|session| self.outputs.get(session, index));
        self.answers.add(call, Ok((self.machine.numbering().index(index), output)));
    }
}

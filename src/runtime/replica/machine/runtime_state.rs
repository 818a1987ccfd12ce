//! The replicated state that the runtime keeps beside a machine in memory.
//!
//! Its parts precede the machine's in each snapshot, and so reach the journal, transfers and backups. Each part exists
//! only once the machine has used its feature.

use super::application::{Effect, Invocation};
use super::context::{Context, Effects};
use super::elapsed::Elapsed;
use super::events::{Batch, Events};
use super::journaled::State;
use super::keys::{Keys, Name, Record};
use super::locks::{context::Holders, standalone, table::Table};
use super::timers::{Agenda, Timer, Timers};
use crate::encoding::cause;
use crate::runtime::codec::{Digest, Encoding};
use crate::runtime::env::Tunable;
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::storage::journal::Omissions;
use crate::runtime::replica::values::encoding::{Blob, RUNTIME, Undecodable, is_of_runtime};
use crate::runtime::replica::values::envelope::{Envelope, Keyed, Request};
use crate::runtime::replica::values::former::{Converted, Former};
use crate::runtime::replica::values::reading::Reading;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::upgrade::Upgrades;
use crate::service::idempotency::Clock;
use serde::{Deserialize, Serialize};
use std::iter::{self, Peekable};
use std::sync::Arc;

/// The bytes of a part with keys, timers or events.
const KEYS_PART: Tunable<u64> = Tunable::new("keys part", 1 << 20, 50..=1 << 10);

#[derive(Default)]
pub(crate) struct RuntimeState {
    /// The time of the last command, in milliseconds since the Unix epoch. It is 0 until the first envelope.
    pub time: u64,
    pub keys: Keys,
    pub locks: Table,
    pub events: Events,
    /// The version of this program, in which it encodes events.
    pub program: u32,
    timers: Timers,
    elapsed: Elapsed,
    /// Whether the machine has ever needed that clock. Until then, commands carry no readings.
    needs_clock: bool,
}

/// Its encoding is postcard, so variants may only be appended.
#[derive(Serialize, Deserialize)]
enum Part {
    Time(u64),
    /// Records, and the version of the program that has encoded their outputs.
    Keys(u32, Vec<(Name, Record)>),
    Locks(Table),
    /// The clock on which the keys expire. Without this part, that is the time.
    KeyClock(Clock),
    Elapsed(Elapsed),
    /// Timers, and the version of the program that has encoded their commands.
    Timers(u32, Vec<(Arc<str>, Timer)>),
    /// The index after which the following parts have all events. Without this part, that is the snapshot's.
    Horizon(u64),
    Events(Vec<(u64, Batch)>),
}

impl RuntimeState {
    /// Applies an entry of the log. Every path does it here: a commit, a transfer and a replay.
    pub fn apply<S: State>(
        &mut self,
        machine: &mut S,
        invocation: Invocation<'_>,
    ) -> Result<Effect<S::Output>, MachineError> {
        let Some(envelope) = invocation.envelope else { return self.run(machine, invocation).map(Effect::Applied) };
        // The clock continues from the previous time, so earlier keys keep what they have left, whatever this date is.
        if let Request::Keyed(keyed) | Request::Measured(_, Some(keyed)) = &envelope.request {
            self.keys.start(self.time, keyed.retention_millis);
        }
        // A recovered machine may be ahead of its log, and so of the log's time.
        self.time = self.time.max(envelope.time);
        if self.keys.clock().is_none() {
            self.keys.remove_until(self.time);
        }
        match envelope.request {
            Request::Plain | Request::Measured(_, None) => self.run(machine, invocation).map(Effect::Applied),
            Request::Dated(ref keyed) | Request::Keyed(ref keyed) | Request::Measured(_, Some(ref keyed)) => {
                self.run_once(machine, invocation, keyed)
            }
            Request::Elapse(reading, seen) => {
                self.elapsed.record(invocation.index, reading, seen);
                Ok(Effect::Tick)
            }
            Request::Fire(reading) => self.fire(machine, invocation, reading),
            Request::Tick(tick) => {
                self.keys.tick(tick);
                self.keys.remove_expired();
                Ok(Effect::Tick)
            }
            Request::Session { session, retention_millis } => {
                self.run_and_keep(machine, invocation, Name::Session(session), retention_millis)
            }
            Request::Lock(ref operation) => {
                if !self.locks.is_used() {
                    self.locks = standalone::in_effect(&self.locks, machine.value());
                }
                self.locks.apply(invocation.index, self.time, operation.clone());
                Ok(Effect::Lock)
            }
        }
    }

    /// Returns the record with this name, unless it has expired.
    pub fn record(&self, name: &Name) -> Option<Record> {
        self.keys.get(name).filter(|record| self.keys.clock().is_some() || self.time < record.expires)
    }

    /// Returns `None` while the machine needs no clock.
    pub fn agenda(&self) -> Option<Agenda> {
        let is_used = self.needs_clock || self.elapsed.last.is_some();
        is_used.then(|| Agenda { elapsed: self.elapsed, next_due: self.timers.next_due() })
    }

    fn run<S: State>(&mut self, machine: &mut S, invocation: Invocation<'_>) -> Result<S::Output, MachineError> {
        let Invocation { index, version, .. } = invocation;
        self.elapsed.advance(index, invocation.envelope.and_then(Envelope::reading));
        let context = Context::in_memory(index, version, self.time, self.elapsed.millis, Holders::Table(&self.locks));
        let output = machine.apply(&context, invocation.command)?;
        let Effects { needs_clock, events, lost_event, timers } = context.into_effects();
        self.needs_clock |= needs_clock;
        for (name, timer) in timers {
            self.timers.set(name, timer);
        }
        if let Some(reason) = lost_event {
            tracing::error!("cannot encode an event of command {index}, so its watchers must read again: {reason}");
            self.events = Events::after(index);
        } else if !events.is_empty() {
            self.events.push(index, Batch { version: self.program, events: events[..].into() });
        }
        Ok(output)
    }

    /// Only the leader's own reading decides, because that of a follower may be ahead. Removing the timer in the same
    /// step makes a repeated entry harmless.
    fn fire<S: State>(
        &mut self,
        machine: &mut S,
        invocation: Invocation<'_>,
        reading: Reading,
    ) -> Result<Effect<S::Output>, MachineError> {
        self.elapsed.advance(invocation.index, Some(reading));
        let Some(command) = self.elapsed.at(reading).and_then(|now| self.timers.take_due(now)) else {
            return Ok(Effect::Tick);
        };
        self.run(machine, Invocation { command: command.bytes(), ..invocation })?;
        Ok(Effect::Fired(command))
    }

    fn run_once<S: State>(
        &mut self,
        machine: &mut S,
        invocation: Invocation<'_>,
        keyed: &Keyed,
    ) -> Result<Effect<S::Output>, MachineError> {
        self.keys.remove_expired();
        let name = Name::Key(keyed.key.clone());
        if self.record(&name).is_some() {
            Ok(Effect::Repeated(name))
        } else if keyed.has_room {
            self.run_and_keep(machine, invocation, name, keyed.retention_millis)
        } else {
            Ok(Effect::KeysFull)
        }
    }

    fn run_and_keep<S: State>(
        &mut self,
        machine: &mut S,
        invocation: Invocation<'_>,
        name: Name,
        retention_millis: u64,
    ) -> Result<Effect<S::Output>, MachineError> {
        let index = invocation.index;
        let output = self.run(machine, invocation)?;
        let encoded = S::OUTPUTS.encode(&output).transpose().unwrap_or_else(|error| {
            tracing::error!("cannot store the output of command {index} for a retry: {error}");
            None
        });
        let kept = encoded.as_deref().map(Blob::from);
        if self.keys.clock().is_some() {
            self.keys.keep(name, index, kept, retention_millis);
        } else {
            let expires = self.time.saturating_add(retention_millis);
            self.keys.insert(name, Record { index, expires, output: kept });
        }
        Ok(Effect::Applied(output))
    }

    /// Returns a number that is equal on all replicas, or `None` before the first envelope.
    pub fn checksum(&self) -> Option<u64> {
        (self.time > 0).then(|| self.time.wrapping_add(self.keys.checksum()))
    }

    /// Before the first envelope this changes nothing.
    pub fn add_to_digest(&self, digest: &mut Digest) {
        if let Some(checksum) = self.checksum() {
            digest.insert(RUNTIME.into(), Digest::from_number(checksum));
        }
        if self.locks.is_used() {
            digest.insert(u64::from(RUNTIME) + 1, Digest::of(&self.locks).expect("it is plain data"));
        }
        if self.elapsed.last.is_some() {
            digest.insert(u64::from(RUNTIME) + 2, Digest::of(&self.elapsed).expect("it is plain data"));
        }
        if !self.timers.is_empty() {
            digest.insert(u64::from(RUNTIME) + 3, self.timers.digest());
        }
    }

    /// Returns the parts of a snapshot that a program of this version takes. They are encoded lazily, so that a
    /// snapshot needs no memory for a second copy of the keys.
    pub fn parts(&self, version: u32, omissions: Omissions) -> impl Iterator<Item = Vec<u8>> + Send + use<> {
        let locks = self.locks.is_used().then(|| Part::Locks(self.locks.clone()));
        let head = [Some(Part::Time(self.time)), locks, self.keys.clock().map(Part::KeyClock)];
        let keys = self.keys.chunks(KEYS_PART.get()).map(move |records| Part::Keys(version, records));
        let enveloped = (self.time > 0).then(|| head.into_iter().flatten().chain(keys)).into_iter().flatten();
        let elapsed = self.agenda().map(|agenda| Part::Elapsed(agenda.elapsed));
        let timers = in_parts(self.timers.to_vec().into_iter(), |(_, timer)| timer.command.weight());
        let timers = timers.map(move |timers| Part::Timers(version, timers));
        let events = if omissions.events { Events::default() } else { self.events.clone() };
        let horizon = (!events.is_empty()).then(|| Part::Horizon(events.horizon()));
        let events = in_parts(events.into_batches(), |(_, batch)| batch.weight()).map(Part::Events);
        enveloped.chain(elapsed).chain(timers).chain(horizon).chain(events).map(|part| part.encode())
    }

    /// Reads the runtime's parts of the snapshot with this index, and leaves the machine's.
    pub fn read(
        index: u64,
        parts: &mut Peekable<impl Iterator<Item = Result<Vec<u8>, MachineError>>>,
        upgrades: &Upgrades,
    ) -> Result<Self, MachineError> {
        // The program that took the snapshot may not have emitted the events that this one does.
        let mut state =
            RuntimeState { events: Events::after(index), program: upgrades.version(), ..RuntimeState::default() };
        while let Some(part) = parts.next_if(|part| part.as_ref().is_ok_and(|part| is_of_runtime(part))) {
            match Part::decode(&part?)? {
                Part::Time(time) => state.time = time,
                Part::Locks(locks) => state.locks = locks,
                Part::KeyClock(clock) => state.keys.restore_clock(clock),
                Part::Keys(version, records) => {
                    for (name, record) in records {
                        state.keys.insert(name, converted(record, version, upgrades));
                    }
                }
                Part::Elapsed(elapsed) => {
                    state.elapsed = elapsed;
                    state.needs_clock = true;
                }
                Part::Timers(version, timers) => {
                    for (name, timer) in timers {
                        let command = current_command(&name, &timer, version, upgrades)?;
                        state.timers.set(name, Some(Timer { command, ..timer }));
                    }
                }
                Part::Horizon(horizon) => state.events = Events::after(horizon),
                Part::Events(batches) => batches.into_iter().for_each(|(index, batch)| state.events.push(index, batch)),
            }
        }
        Ok(state)
    }
}

/// Sets the time back, if this part of a snapshot has it. The next command then decides the time.
pub(crate) fn without_time(part: Vec<u8>) -> Result<Vec<u8>, MachineError> {
    let has_time = is_of_runtime(&part) && matches!(Part::decode(&part)?, Part::Time(_));
    // The time 0 stands for a machine without keys and locks.
    Ok(if has_time { Part::Time(1).encode() } else { part })
}

/// Converts a part of the runtime for the former program. Its watchers are told of events that it cannot read.
pub(crate) fn for_former(part: Vec<u8>, former: &Former<'_>) -> Converted<Vec<u8>> {
    Ok(match Part::decode(&part)? {
        Part::Keys(_, records) => former.outputs().map(|version| Part::Keys(version, records).encode()),
        Part::Timers(_, mut timers) => {
            for (_, timer) in &mut timers {
                match former.command(timer.command.clone())? {
                    Ok(command) => timer.command = command,
                    Err(reason) => return Ok(Err(reason)),
                }
            }
            Ok(Part::Timers(former.version, timers).encode())
        }
        _ => Ok(part),
    })
}

fn in_parts<T>(mut items: impl Iterator<Item = T>, weight: fn(&T) -> u64) -> impl Iterator<Item = Vec<T>> {
    let limit = KEYS_PART.get();
    iter::from_fn(move || {
        let mut part = Vec::new();
        let mut bytes = 0;
        while bytes < limit
            && let Some(item) = items.next()
        {
            bytes += weight(&item);
            part.push(item);
        }
        (!part.is_empty()).then_some(part)
    })
}

/// A command that this program cannot decode must fail the start, and not stop all replicas when it is due.
fn current_command(name: &str, timer: &Timer, version: u32, upgrades: &Upgrades) -> Result<Blob, MachineError> {
    let tag = Tag::new(version, Encoding::Cbor);
    upgrades.check_command(tag, &timer.command).map_err(|error| match error.downcast::<Undecodable>() {
        Ok(cause) => Undecodable(format!("{} in the timer {name:?}", cause.0)).into(),
        Err(error) => error,
    })?;
    Ok(upgrades.command(tag, &timer.command)?.into_owned())
}

/// Converts the output to the program's version. If that fails, the key still keeps its command from being repeated.
fn converted(record: Record, version: u32, upgrades: &Upgrades) -> Record {
    let output = record.output.map(|output| upgrades.output(version, output)).transpose().unwrap_or_else(|error| {
        tracing::error!("cannot convert the output of command {} for a retry: {error}", record.index);
        None
    });
    Record { output, ..record }
}

impl Part {
    fn encode(&self) -> Vec<u8> {
        postcard::serialize_with_flavor(self, vec![RUNTIME]).expect("it is plain data")
    }

    fn decode(part: &[u8]) -> Result<Self, MachineError> {
        postcard::from_bytes(&part[1..])
            .map_err(|error| cause(&error))
            .map_err(|error| format!("cannot decode a snapshot part ({error}); use a newer version of Synod").into())
    }
}

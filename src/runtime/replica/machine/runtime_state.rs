//! The replicated state that the runtime keeps beside a machine in memory.
//!
//! Its parts precede the machine's in each snapshot, and so reach the journal, transfers and backups. Until the first
//! envelope there are none.

use super::application::{Effect, Invocation};
use super::context::Context;
use super::journaled::State;
use super::keys::{Keys, Name, Record};
use super::locks::{standalone, table::Table};
use crate::encoding::cause;
use crate::runtime::codec::Digest;
use crate::runtime::env::Tunable;
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::values::encoding::{Blob, RUNTIME, is_of_runtime};
use crate::runtime::replica::values::envelope::{Keyed, Request};
use crate::runtime::replica::values::upgrade::Upgrades;
use crate::service::idempotency::Clock;
use serde::{Deserialize, Serialize};
use std::iter::Peekable;

/// The bytes of a part with keys.
const KEYS_PART: Tunable<u64> = Tunable::new("keys part", 1 << 20, 50..=1 << 10);

#[derive(Default)]
pub(crate) struct RuntimeState {
    /// The time of the last command, in milliseconds since the Unix epoch. It is 0 until the first envelope.
    pub time: u64,
    pub keys: Keys,
    pub locks: Table,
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
        if let Request::Keyed(keyed) = &envelope.request {
            self.keys.start(self.time, keyed.retention_millis);
        }
        // A recovered machine may be ahead of its log, and so of the log's time.
        self.time = self.time.max(envelope.time);
        if self.keys.clock().is_none() {
            self.keys.remove_until(self.time);
        }
        match envelope.request {
            Request::Plain => self.run(machine, invocation).map(Effect::Applied),
            Request::Dated(ref keyed) | Request::Keyed(ref keyed) => self.run_once(machine, invocation, keyed),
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

    fn run<S: State>(&self, machine: &mut S, invocation: Invocation<'_>) -> Result<S::Output, MachineError> {
        let context = Context::on_replica(invocation.index, invocation.version, self.time, Some(self));
        machine.apply(&context, invocation.command)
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
    }

    /// Returns the parts of a snapshot that a program of this version takes. They are encoded lazily, so that a
    /// snapshot needs no memory for a second copy of the keys.
    pub fn parts(&self, version: u32) -> impl Iterator<Item = Vec<u8>> + Send + use<> {
        let locks = self.locks.is_used().then(|| Part::Locks(self.locks.clone()));
        let head = [Some(Part::Time(self.time)), locks, self.keys.clock().map(Part::KeyClock)];
        let keys = self.keys.chunks(KEYS_PART.get()).map(move |records| Part::Keys(version, records));
        let parts = head.into_iter().flatten().chain(keys).map(|part| part.encode());
        (self.time > 0).then_some(parts).into_iter().flatten()
    }

    /// Reads the runtime's parts of a snapshot, and leaves the machine's.
    pub fn read(
        parts: &mut Peekable<impl Iterator<Item = Result<Vec<u8>, MachineError>>>,
        upgrades: &Upgrades,
    ) -> Result<Self, MachineError> {
        let mut state = RuntimeState::default();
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
            }
        }
        Ok(state)
    }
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

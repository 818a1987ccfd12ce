//! A replica whose state machine reports to the oracle of a [scenario](crate::runtime::scenario).

use crate::bytes::Bytes;
use crate::consensus::replicated_log::StateMachine;
use crate::runtime::codec::{Digest, Encoding, Format, Specimen};
use crate::runtime::env::{BoxFuture, fs, lock};
use crate::runtime::replica::applier::outputs::KEPT_OUTPUTS;
use crate::runtime::replica::calls::handle::Replica;
use crate::runtime::replica::error::{Error, MachineError};
use crate::runtime::replica::log::engine;
use crate::runtime::replica::machine::application::{Application, Declared, Effect, Invocation, Retries, restore};
use crate::runtime::replica::machine::context::Context;
use crate::runtime::replica::machine::disk::{DiskStateMachine, OnDisk};
use crate::runtime::replica::machine::journaled::{Journaled, State};
use crate::runtime::replica::machine::keys::Name;
use crate::runtime::replica::machine::memory::{Checkable, MemoryStateMachine, Ordinary};
use crate::runtime::replica::machine::output_codec::OutputCodec;
use crate::runtime::replica::machine::runtime_state::RuntimeState;
use crate::runtime::replica::start::open;
use crate::runtime::replica::start::options::Options;
use crate::runtime::replica::storage::journal::Journal;
use crate::runtime::replica::storage::state_file::{Header, Medium};
use crate::runtime::replica::values::encoding::{self, Chunks, OwnedChunks, Parts};
use crate::runtime::replica::values::envelope::Envelope;
use crate::runtime::replica::values::former::{Converted, Former};
use crate::runtime::replica::values::numbering::Numbering;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::upgrade::Upgrades;
use crate::runtime::replica::values::value_type::ValueType;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::any::Any;
use std::borrow::Cow;
use std::cell::Cell;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::UNIX_EPOCH;

const CHUNK: usize = 1 << 16;

/// The bytes of state that are digested for each command, on average.
const DIGESTED_BYTES: u64 = 2 << 10;

/// The largest number of commands between two digests.
const MAX_PERIOD: u64 = 256;

/// A unique number, and the encoding of the application's command.
pub type Command = (u64, Bytes);

/// A query, which is sent as the number of a command.
pub enum Query {
    Index,
    /// Its output always has a digest of the state.
    State,
    Panic,
}

impl From<Query> for Command {
    fn from(query: Query) -> Self {
        (query as u64, [].into())
    }
}

/// Opens a replica of a new machine.
pub type Opener = Arc<dyn Fn(Options, Observer) -> BoxFuture<Result<Replica<Command, Output>, Error>> + Send + Sync>;

/// The output of every command and query.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Output {
    pub index: u64,
    /// A digest of the state at that index. A large state has one only at some indices.
    pub state: Option<u64>,
    /// In the output of [`Query::State`] for a machine in memory: the digest of its content, and that of the order in
    /// the collections where it counts.
    pub order: Option<(u64, u64)>,
    /// The version of the program, and its base while it is on trial. States must be equal if this is.
    pub lineage: (u32, Option<u64>),
    /// The version that governed the command.
    pub version: u32,
    /// The time of the command, in milliseconds.
    pub time: u64,
    /// Whether the application's output can be copied.
    pub has_copy: bool,
    /// In the output of [`Query::State`], whether the runtime compares the states of this machine.
    pub is_compared: bool,
}

pub struct Observer {
    /// Called with the number and the output of each command that is applied.
    pub on_apply: Box<dyn Fn(u64, Output) + Send>,
    /// Returns the bytes of a command that is applied instead of the next one, to make the state differ.
    pub substitute: Box<dyn Fn() -> Option<Bytes> + Send>,
    /// A command that is applied to the initial state of a machine in memory, to make that differ.
    pub initial_command: Option<Bytes>,
    /// Whether commands get the time even if the machine ignores it, and outputs are stored if the machine can do that.
    pub uses_envelopes: bool,
    /// The simulated file that stands for the files of a machine on disk.
    pub file: PathBuf,
    /// The file that is read if that one does not exist.
    pub survivor: Option<PathBuf>,
}

pub fn in_memory<M: MemoryStateMachine>(new: impl Fn() -> M + Send + Sync + 'static) -> Opener {
    opener::<M::Command, _>(move |observer| journaled(Ordinary(new()), observer))
}

pub fn checkable<M>(new: impl Fn() -> M + Send + Sync + 'static) -> Opener
where
    M: StateMachine<Command: Serialize + DeserializeOwned, Part: Serialize + DeserializeOwned>,
    M::Output: Serialize + DeserializeOwned,
{
    opener::<M::Command, _>(move |observer| journaled(Checkable::new(new()), observer))
}

pub fn on_disk<M: DiskStateMachine>(new: impl Fn() -> M + Send + Sync + 'static) -> Opener {
    opener::<M::Command, _>(move |_| OnDisk::new(new()))
}

fn journaled<S: State>(mut initial: S, observer: &Observer) -> Journaled<Numbered<S>> {
    if let Some(command) = &observer.initial_command {
        initial.apply(&Context::new(1, 0, UNIX_EPOCH), command).expect("the command is of the machine's type");
    }
    Journaled::new(Numbered(initial))
}

pub fn encode<C: Serialize + DeserializeOwned>(command: &C, encoding: Encoding) -> Bytes {
    encoding::encode(command, encoding).unwrap_or_else(|error| panic!("cannot encode the command: {error}")).into()
}

pub fn version(replica: &Replica<Command, Output>) -> u32 {
    replica.shared.settings.upgrades.version()
}

/// Unlike the status, this is never out of date.
pub fn version_in_effect(replica: &Replica<Command, Output>) -> u32 {
    *replica.shared.driver.version.borrow()
}

/// Returns the index of the command that comes `count` commands after the one with this index.
pub fn index_after(replica: &Replica<Command, Output>, index: u64, count: u64) -> u64 {
    let numbering = lock(&replica.shared.machine.numbering);
    numbering.index(numbering.position(index) + count)
}

pub fn has_keys(replica: &Replica<Command, Output>) -> bool {
    replica.shared.settings.declared.retries == Retries::Keys
}

pub fn has_sessions(replica: &Replica<Command, Output>) -> bool {
    replica.shared.settings.declared.retries == Retries::Sessions
}

/// Returns the number of sessions that a cluster keeps in this run.
pub fn session_limit() -> u64 {
    engine::SESSIONS.get()
}

/// Returns the number of sessions whose outputs a replica keeps in this run.
pub fn kept_outputs() -> u64 {
    KEPT_OUTPUTS.get() as u64
}

fn opener<C, A>(new: impl Fn(&Observer) -> A + Send + Sync + 'static) -> Opener
where
    C: Serialize + DeserializeOwned,
    A: Application,
{
    Arc::new(move |mut options, observer| {
        options.upgrades.command_type = Some(numbered_type::<C>());
        let machine = Observed::new(new(&observer), observer, &options.upgrades).map_err(Error::machine);
        Box::pin(async { open::start(machine?, options).await })
    })
}

/// Lets the runtime examine the application's command within a numbered one.
fn numbered_type<C: Serialize + DeserializeOwned>() -> ValueType {
    ValueType {
        recode: |command, encoding| {
            encoding::decode::<C>(&command.decode::<Command>()?.1)?;
            command.recode::<Command>(encoding)
        },
        new_variant: |command, added| {
            (ValueType::of::<C>().new_variant)(&encoding::decode::<Command>(command)?.1, added)
        },
        without_new_fields: |command, new, old| {
            let (number, inner): Command = encoding::decode(command)?;
            let reduced = (ValueType::of::<C>().without_new_fields)(&inner, new, old)?;
            let numbered = |inner| encoding::encode(&(number, Bytes::from(inner)), Encoding::of(command));
            Ok(reduced.map(numbered).transpose()?)
        },
    }
}

struct Observed<A> {
    machine: A,
    observer: Observer,
    upgrades: Upgrades,
    /// The bytes of the snapshot from which the last digest was computed.
    state_bytes: Cell<u64>,
}

impl<A: Application> Observed<A> {
    fn new(mut machine: A, observer: Observer, upgrades: &Upgrades) -> Result<Self, MachineError> {
        let survivor = observer.survivor.as_ref().filter(|_| !fs::exists(&observer.file));
        if let Some((header, mut reader)) = Medium(survivor.unwrap_or(&observer.file).clone()).open()? {
            restore(&mut machine, (header.index, header.tag), upgrades, &mut reader.chunks())?;
        }
        Ok(Observed { machine, observer, upgrades: upgrades.clone(), state_bytes: Cell::new(0) })
    }

    fn output(&self, needs_state: bool) -> Result<Output, MachineError> {
        let position = self.machine.applied()?;
        let index = self.numbering().index(position);
        // A power of two, so that replicas choose common indices even if their last sizes differ.
        let period = (self.state_bytes.get() / DIGESTED_BYTES).next_power_of_two().min(MAX_PERIOD);
        let state = (needs_state || position.is_multiple_of(period)).then(|| self.state_digest()).transpose()?;
        let version = self.upgrades.version();
        let lineage = (version, self.machine.journal().filter(|it| it.version < version).map(|it| it.base));
        Ok(Output { index, state, lineage, ..Output::default() })
    }

    /// Reports the command with this number, if the machine has applied it.
    fn observe(
        &self,
        effect: Effect<A::Output>,
        number: u64,
        invocation: Invocation<'_>,
    ) -> Result<Effect<Output>, MachineError> {
        let has_copy = match effect {
            Effect::Applied(output) => A::IS_ON_DISK && A::OUTPUTS.copy(&output).is_some(),
            Effect::Repeated(name) => return Ok(Effect::Repeated(name)),
            Effect::KeysFull => return Ok(Effect::KeysFull),
            Effect::Lock => return Ok(Effect::Lock),
            // No client has proposed the command of a timer. The states are compared at the next one that it has.
            Effect::Tick | Effect::Fired(_) => return Ok(Effect::Tick),
        };
        let stamp = invocation.envelope.map_or(0, |envelope| envelope.time);
        let time = self.machine.runtime().map_or(stamp, |runtime| runtime.time);
        let output = Output { has_copy, version: invocation.version, time, ..self.output(false)? };
        (self.observer.on_apply)(number, output);
        Ok(Effect::Applied(output))
    }

    fn state_digest(&self) -> Result<u64, MachineError> {
        let mut digest = self.machine.runtime().and_then(RuntimeState::checksum).unwrap_or(0);
        let mut bytes = 0;
        for part in encoding::parts(self.machine.snapshot(CHUNK, Encoding::Cbor)?) {
            let part = part?;
            // The stored outputs in the runtime's parts may differ.
            if !encoding::is_of_runtime(&part) {
                digest = digest.wrapping_add(encoding::unordered_digest(&part));
            }
            bytes += part.len() as u64;
        }
        self.state_bytes.set(bytes);
        Ok(digest)
    }
}

impl<A: Application> Application for Observed<A> {
    type Output = Output;

    const IS_ON_DISK: bool = A::IS_ON_DISK;
    const OUTPUTS: OutputCodec<Output> =
        if A::OUTPUTS.keeps_outputs() { OutputCodec::serde() } else { OutputCodec::none() };

    fn format() -> Format {
        A::format()
    }

    fn check_postcard() -> Result<(), String> {
        A::check_postcard()
    }

    fn declared(&self) -> Declared {
        let mut declared = self.machine.declared();
        if self.observer.uses_envelopes {
            declared.can_read_time = true;
        } else if declared.retries == Retries::Keys {
            declared.retries = Retries::Unsupported;
        }
        declared
    }

    fn runtime(&self) -> Option<&RuntimeState> {
        self.machine.runtime()
    }

    fn kept_output(&self, name: &Name) -> Option<(u64, Output)> {
        let (index, _) = self.machine.kept_output(name)?;
        Some((index, Output { index, ..Output::default() }))
    }

    fn hash_initial_state(&self, checksum: &mut crc32fast::Hasher) -> Result<(), MachineError> {
        self.machine.hash_initial_state(checksum)
    }

    fn is_initial_state(&self, tag: Tag, chunks: Chunks<'_>, upgrades: &Upgrades) -> Result<bool, MachineError> {
        self.machine.is_initial_state(tag, chunks, upgrades)
    }

    fn journal(&self) -> Option<&Journal> {
        self.machine.journal()
    }

    fn journal_mut(&mut self) -> Option<&mut Journal> {
        self.machine.journal_mut()
    }

    fn load(&mut self) -> Result<(), MachineError> {
        self.machine.load()
    }

    fn checkpoint_for(&mut self, former: &Former<'_>) -> Converted<()> {
        self.machine.checkpoint_for(former)
    }

    fn digest(&self) -> Result<Option<Digest>, MachineError> {
        self.machine.digest()
    }

    fn specimen(&self) -> Option<Box<dyn Specimen + '_>> {
        self.machine.specimen()
    }

    fn numbering(&self) -> &Numbering {
        self.machine.numbering()
    }

    fn renumber(&mut self, numbering: Numbering) {
        self.machine.renumber(numbering);
    }

    fn applied(&self) -> Result<u64, MachineError> {
        self.machine.applied()
    }

    fn begin(&mut self) {
        self.machine.begin();
    }

    fn apply(&mut self, invocation: Invocation<'_>) -> Result<Effect<Output>, MachineError> {
        if !invocation.envelope.is_none_or(Envelope::has_command) {
            let effect = self.machine.apply(invocation)?;
            return self.observe(effect, 0, invocation);
        }
        let (number, mut inner): Command = encoding::decode(invocation.command)?;
        let mut whole = Cow::Borrowed(invocation.command);
        if let Some(substitute) = (self.observer.substitute)() {
            whole = encoding::encode(&(number, substitute.clone()), Encoding::Cbor)?.into();
            inner = substitute;
        }
        let command: &[u8] = if A::IS_ON_DISK { &inner } else { &whole };
        // The journal then keeps the difference, as a snapshot would.
        let stored: &[u8] = if let Cow::Owned(whole) = &whole { whole } else { invocation.stored };
        let effect = self.machine.apply(Invocation { command, stored, ..invocation })?;
        self.observe(effect, number, invocation)
    }

    fn flush(&mut self) -> Result<(), MachineError> {
        self.machine.flush()?;
        if A::IS_ON_DISK {
            let version = if self.upgrades.converts_parts_of(0) { self.upgrades.version() } else { 0 };
            let header = Header::new(version, self.numbering().index(self.machine.applied()?), None);
            Medium(self.observer.file.clone()).replace(&header, &mut self.machine.snapshot(CHUNK, Encoding::Cbor)?)?;
        }
        Ok(())
    }

    fn checkpoint(&mut self) -> Result<(), MachineError> {
        self.machine.checkpoint()
    }

    fn read(&self, query: &[u8]) -> Result<Option<Output>, MachineError> {
        let (number, _): Command = encoding::decode(query)?;
        if number == Query::Panic as u64 {
            // Unlike `panic!`, this prints nothing.
            std::panic::resume_unwind(Box::new("the query is faulty"));
        }
        let needs_state = number == Query::State as u64;
        let digest = if needs_state { self.machine.digest()? } else { None };
        let order = digest.and_then(|digest| Some((digest.content, self.machine.specimen()?.order().ok()?)));
        Ok(Some(Output { is_compared: digest.is_some(), order, ..self.output(needs_state)? }))
    }

    fn state(&self) -> &dyn Any {
        self.machine.state()
    }

    fn snapshot(&self, size: usize, encoding: Encoding) -> Result<Chunks<'static>, MachineError> {
        self.machine.snapshot(size, encoding)
    }

    fn restore(&mut self, index: u64, parts: Parts<'_>) -> Result<(), MachineError> {
        self.machine.restore(index, parts)
    }
}

/// A machine whose journal keeps the numbers of the commands, since it may be sent to a peer.
struct Numbered<S>(S);

impl<S: State> State for Numbered<S> {
    type Output = S::Output;

    const CAN_READ_TIME: bool = S::CAN_READ_TIME;
    const OUTPUTS: OutputCodec<S::Output> = S::OUTPUTS;

    fn format() -> Format {
        S::format()
    }

    fn part_type() -> ValueType {
        S::part_type()
    }

    fn check_postcard() -> Result<(), String> {
        S::check_postcard()
    }

    fn apply(&mut self, context: &Context<'_>, command: &[u8]) -> Result<S::Output, MachineError> {
        let output = self.0.apply(context, &encoding::decode::<Command>(command)?.1)?;
        // The runtime decodes and converts the command of a timer as it does those in the log.
        for timer in context.effects().timers.values_mut().flatten() {
            let numbered: Command = (0, timer.command.bytes().to_vec().into());
            timer.command = encoding::encode(&numbered, Encoding::Cbor)?[..].into();
        }
        Ok(output)
    }

    fn read(&self, query: &[u8]) -> Result<Option<S::Output>, MachineError> {
        self.0.read(query)
    }

    fn value(&self) -> &dyn Any {
        self.0.value()
    }

    fn snapshot(&self, size: usize, encoding: Encoding) -> Result<OwnedChunks, MachineError> {
        self.0.snapshot(size, encoding)
    }

    fn restored(&self, parts: Parts<'_>) -> Result<Self, MachineError> {
        self.0.restored(parts).map(Numbered)
    }

    fn keep_local_fields(&mut self, former: &mut Self) {
        self.0.keep_local_fields(&mut former.0);
    }

    fn digest(&self) -> Result<Digest, MachineError> {
        self.0.digest()
    }

    fn specimen(&self) -> Box<dyn Specimen + '_> {
        self.0.specimen()
    }

    fn hash(&self, checksum: &mut crc32fast::Hasher, encoding: Encoding) -> Result<(), MachineError> {
        self.0.hash(checksum, encoding)
    }
}

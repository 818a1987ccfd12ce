//! An actor as a replicated state machine: its inputs are the commands.

use super::Replicable;
use crate::bytes::Bytes;
use crate::consensus::replicated_log::StateMachine;
use crate::event::Module;
use crate::shared_map::SharedMap;
use crate::stack::inner;
use crate::step::{self, Change, Effects, Input, InputOf, Room};
use crate::{encoding, size};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id};
use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::fmt::{self, Debug, Formatter};
use std::hash::{Hash, Hasher};
use std::iter;
use std::ops::Range;
use std::panic::RefUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

/// The first part of a snapshot, which names its format.
pub const FORMAT: &[u8] = b"group 1";
/// That part, if a [`Codec`] has encoded the snapshot.
const CBOR_FORMAT: &[u8] = b"group cbor";
/// The size of the other parts, which hold the encoded [`Process`].
const PART_BYTES: usize = 256 << 10;
/// The weight of a command apart from its content.
const ENTRY_BYTES: u64 = 32;
/// The number of processes that a step assumes. A message to an unknown process is lost, because an error would recur
/// at every replica and every restart.
const ANY_PROCESS: usize = usize::MAX;

/// An input of the actor, as an entry of the log.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Command<Request, Wire, Timer, Random> {
    /// A request that was made at some replica.
    Request(Request),
    /// A message from a logical process.
    Message(Id, Wire),
    /// The expiry of the timer that was set under this serial number.
    Timeout(u64, Timer),
    /// A value for the choice that was requested under this serial number.
    Random(u64, Random),
}

/// The [`Command`] of actor `A`.
pub type CommandOf<A> = Command<<A as Module>::Request, <A as Module>::Wire, <A as Actor>::Timer, <A as Actor>::Random>;

/// An effect of an applied command, which the replica has yet to carry out.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Output<W, I, T> {
    Send(Id, W),
    Indicate(u64, I),
    /// A snapshot was loaded, after which this indication is the next.
    Skip(u64),
    /// The timer was set or cancelled.
    Timer(T),
    /// The choice with this key was requested or withdrawn.
    Choice(String),
}

type OutputOf<A> = Output<<A as Module>::Wire, <A as Module>::Indication, <A as Actor>::Timer>;

/// The replicated state of a logical process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Process<S, T: Ord + Clone, R> {
    state: S,
    /// The timers that are set, each with its serial number and the bounds of its duration.
    timers: SharedMap<T, (u64, Duration, Duration)>,
    /// The pending choices, each with its serial number.
    choices: BTreeMap<String, (u64, Vec<R>)>,
    /// The last serial number. An entry may be committed long after it was proposed, and several leaders may propose
    /// the same event, so a timeout or a random value names the request that it answers.
    serial: u64,
    steps: u64,
    indications: u64,
}

/// A self-describing encoding for snapshots, which the runtime supplies.
pub trait Codec<T>: Send + Sync + RefUnwindSafe {
    /// Encodes a value, unless it could not be read back.
    fn encode(&self, value: &T) -> Result<Vec<u8>, String>;
    /// Decodes a value.
    fn decode(&self, bytes: &[u8]) -> Result<T, String>;
}

/// The [`Codec`] for actor `A`.
pub type CodecOf<A> = Arc<dyn Codec<Process<<A as Actor>::State, <A as Actor>::Timer, <A as Actor>::Random>>>;

/// What never changes about a logical process.
struct Program<A: Module> {
    actor: Arc<A>,
    id: Id,
    /// The messages that the actor sends when it starts.
    first_messages: Vec<(Id, A::Wire)>,
    codec: Option<CodecOf<A>>,
}

/// The state machine that a group replicates: actor `A` with its pending timers and choices.
pub struct Machine<A: Module> {
    program: Arc<Program<A>>,
    process: Process<A::State, A::Timer, A::Random>,
    /// Empty between the steps of a replica.
    outputs: Vec<OutputOf<A>>,
    /// The size of `process` when it was last measured, and the weight of the commands since then.
    measured: (u64, u64),
}

impl<A: Replicable> Machine<A> {
    /// Starts `actor` as process `id`. Every replica computes the same result.
    pub(super) fn new(actor: Arc<A>, id: Id) -> Self {
        let (state, mut effects) =
            step::start(&*actor, id, ANY_PROCESS, &None).unwrap_or_else(|error| panic!("{error}"));
        let program = Arc::new(Program { actor, id, codec: None, first_messages: std::mem::take(&mut effects.sent) });
        let (timers, choices) = Default::default();
        let process = Process { state, timers, choices, serial: 0, steps: 0, indications: 0 };
        let mut machine = Machine { program, process, outputs: Vec::new(), measured: (0, 0) };
        machine.record(effects);
        machine
    }

    pub(super) fn with_codec(mut self, codec: Option<CodecOf<A>>) -> Self {
        Arc::get_mut(&mut self.program).expect("the machine is new").codec = codec;
        self
    }

    /// Returns the actor's state.
    pub fn actor(&self) -> &A::State {
        &self.process.state
    }

    /// Returns the number of inputs that the actor has handled.
    pub fn steps(&self) -> u64 {
        self.process.steps
    }

    /// Returns the timers that the actor has set.
    pub fn timers(&self) -> impl Iterator<Item = &A::Timer> {
        self.process.timers.keys()
    }

    /// Returns the serial number and the duration of a timer that is set.
    pub(super) fn timer(&self, timer: &A::Timer) -> Option<(u64, Range<Duration>)> {
        self.process.timers.get(timer).map(|&(serial, start, end)| (serial, start..end))
    }

    pub(super) fn choices(&self) -> &BTreeMap<String, (u64, Vec<A::Random>)> {
        &self.process.choices
    }

    pub(super) fn first_messages(&self) -> &[(Id, A::Wire)] {
        &self.program.first_messages
    }

    pub(super) fn take_outputs(&mut self) -> Vec<OutputOf<A>> {
        std::mem::take(&mut self.outputs)
    }

    /// Returns the input that a command stands for, or `None` if its timer or choice is no longer pending.
    fn admit(&mut self, command: &CommandOf<A>) -> Option<InputOf<A>> {
        match command.clone() {
            Command::Request(request) => Some(Input::Request(request)),
            Command::Message(from, message) => Some(Input::Wire { from, message }),
            Command::Timeout(serial, timer) => {
                // Without this: mutant stale_timeout_accepted.
                if self.timer(&timer)?.0 != serial {
                    return None;
                }
                self.process.timers.remove(&timer);
                self.outputs.push(Output::Timer(timer.clone()));
                Some(Input::Timeout(timer))
            }
            Command::Random(serial, value) => {
                let key = self.process.choices.iter().find(|(_, choice)| choice.0 == serial)?.0.clone();
                self.process.choices.remove(&key);
                self.outputs.push(Output::Choice(key));
                Some(Input::Random(value))
            }
        }
    }

    fn step(&mut self, input: InputOf<A>) {
        let Program { actor, id, .. } = &*self.program;
        let mut effects = Effects::none();
        inner::handle::<A>(&mut self.process.state, |state, _| {
            step::advance(&**actor, *id, ANY_PROCESS, state, input, &mut effects, &mut Room::default())
                .unwrap_or_else(|error| panic!("{error}"));
        });
        self.process.steps += 1;
        self.record(effects);
    }

    /// Records the effects of a step. Its save is not needed, because the process never restarts.
    fn record(&mut self, effects: Effects<A>) {
        let Machine { process, outputs, .. } = self;
        outputs.extend(effects.sent.into_iter().map(|(to, message)| Output::Send(to, message)));
        for change in effects.changes {
            match change {
                Change::SetTimer(timer, duration) => {
                    process.serial += 1;
                    process.timers.insert(timer.clone(), (process.serial, duration.start, duration.end));
                    outputs.push(Output::Timer(timer));
                }
                Change::CancelTimer(timer) => {
                    process.timers.remove(&timer);
                    outputs.push(Output::Timer(timer));
                }
                Change::Choose(key, values) if values.is_empty() => {
                    process.choices.remove(&key);
                    outputs.push(Output::Choice(key));
                }
                Change::Choose(key, values) => {
                    process.serial += 1;
                    process.choices.insert(key.clone(), (process.serial, values));
                    outputs.push(Output::Choice(key));
                }
            }
        }
        for indication in effects.indications {
            outputs.push(Output::Indicate(process.indications, indication));
            process.indications += 1;
        }
    }

    /// Measures the state after commands of its own size, so that the amortized cost per command is constant.
    fn measure(&mut self, weight: u64) {
        let (size, since) = (self.measured.0, self.measured.1 + weight);
        let is_due = since > size.max(PART_BYTES as u64);
        self.measured = if is_due { (size::of(&self.process), 0) } else { (size, since) };
    }
}

impl<A: Replicable> StateMachine for Machine<A> {
    type Command = CommandOf<A>;
    type Output = ();
    type Part = Bytes;

    fn apply(&mut self, command: &CommandOf<A>) {
        if let Some(input) = self.admit(command) {
            self.step(input);
            self.measure(Self::weight(command));
        }
    }

    fn weight(command: &CommandOf<A>) -> u64 {
        ENTRY_BYTES + size::of(command)
    }

    fn size(&self) -> u64 {
        // A state that fits into one part does not delay snapshots.
        self.measured.0.saturating_sub(PART_BYTES as u64)
    }

    fn snapshot(&self) -> Vec<Bytes> {
        self.parts().collect()
    }

    fn parts(&self) -> Box<dyn Iterator<Item = Bytes> + Send> {
        let (process, codec) = (self.process.clone(), self.program.codec.clone());
        let format = if codec.is_some() { CBOR_FORMAT } else { FORMAT };
        let encode = move || {
            let encoded = match codec {
                Some(codec) => codec.encode(&process),
                None => encoding::encode(&process).map_err(|error| error.to_string()),
            };
            let bytes = encoded.unwrap_or_else(|error| panic!("cannot encode a snapshot: {error}"));
            Vec::from_iter(bytes.chunks(PART_BYTES).map(Bytes::from))
        };
        Box::new(iter::once(Bytes::from(format)).chain(iter::once_with(encode).flatten()))
    }

    fn restore<'p>(&mut self, mut parts: impl Iterator<Item = &'p Bytes>) {
        let format = parts.next().map(|first| &**first);
        let bytes = Vec::from_iter(parts.map(|part| &**part)).concat();
        let decoded = match (format, &self.program.codec) {
            (Some(FORMAT), _) => encoding::decode(&bytes).map_err(|error| error.to_string()),
            (Some(CBOR_FORMAT), Some(codec)) => codec.decode(&bytes),
            _ => panic!("the snapshot has an unknown format"),
        };
        self.process = decoded.unwrap_or_else(|error| {
            panic!("the snapshot does not match the actor's state type ({error}): run the actor that wrote it")
        });
        self.measured = (size::of(&self.process), 0);
        self.outputs = vec![Output::Skip(self.process.indications)];
    }
}

impl<A: Module> Machine<A> {
    /// The actor is left out: the process ID determines it.
    fn data(&self) -> (Id, &Process<A::State, A::Timer, A::Random>, &[OutputOf<A>], (u64, u64)) {
        (self.program.id, &self.process, &self.outputs, self.measured)
    }
}

impl<A: Module> Clone for Machine<A> {
    fn clone(&self) -> Self {
        let Machine { program, process, outputs, measured } = self;
        Machine { program: program.clone(), process: process.clone(), outputs: outputs.clone(), measured: *measured }
    }
}

impl<A: Module> Debug for Machine<A> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.process.fmt(f)
    }
}

impl<A: Module> PartialEq for Machine<A> {
    fn eq(&self, other: &Self) -> bool {
        self.data() == other.data()
    }
}

impl<A: Module> Eq for Machine<A> {}

impl<A: Module> PartialOrd for Machine<A> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<A: Module> Ord for Machine<A> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.data().cmp(&other.data())
    }
}

impl<A: Module> Hash for Machine<A> {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.data().hash(hasher);
    }
}

//! State machines that keep their state on disk.

use super::application::{Application, Declared, Effect, Invocation, Retries};
use super::context::Context;
use super::output_codec::OutputCodec;
use crate::runtime::codec::{Digest, Encoding, Format, check_postcard};
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::values::encoding::{self, Chunks, Parts};
use crate::runtime::replica::values::numbering::Numbering;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::any::Any;

/// A deterministic state machine that keeps its state on disk, for
/// [`Replica::open_on_disk`](super::Replica::open_on_disk). `examples/archive.rs` implements it on redb.
///
/// The machine runs on a dedicated thread, so its methods may block. It must store the index of the last command
/// atomically with that command's changes. After a crash it may be at any index since its last [`flush`](Self::flush);
/// the replica applies the later commands again.
///
/// # Errors
///
/// An error or a panic of any method stops this replica with [`Error::Machine`](super::Error::Machine), and the command
/// is applied again at the next start. Return errors for local failures such as I/O errors. To reject a command, return
/// an output that says so. The exception is a panic in [`read`](Self::read), which fails only that call.
pub trait DiskStateMachine: Send + 'static {
    /// A command, or a query.
    type Command: Serialize + DeserializeOwned;
    /// The output of a command or a query.
    type Output: Send + 'static;
    /// A part of a snapshot, such as one row. Only a few parts are in memory at a time.
    type Part: Serialize + DeserializeOwned + 'static;

    /// Set it to [`OutputCodec::serde()`] to use [sessions](super::Replica::propose_once). A replica then keeps a copy
    /// of the outputs that a retry may need. Without it, only the first attempt at each replica gets the output.
    const OUTPUTS: OutputCodec<Self::Output> = OutputCodec::none();

    /// Returns the index of the last command that was applied, or 0 if there was none.
    fn applied(&self) -> Result<u64, MachineError>;

    /// Applies a command, whose [index](Context::index) is above the last. The change need not be durable yet.
    ///
    /// A replica calls only this method, whose default calls [`apply`](Self::apply).
    fn apply_with(&mut self, context: &Context<'_>, command: Self::Command) -> Result<Self::Output, MachineError> {
        self.apply(context.index(), command)
    }

    /// Like [`apply_with`](Self::apply_with), for a machine that needs only the index. It must implement one of them.
    fn apply(&mut self, _index: u64, _command: Self::Command) -> Result<Self::Output, MachineError> {
        Err("a state machine must implement `apply_with` or `apply`".into())
    }

    /// Returns a checksum of the state, which replicas [compare](super::Options::compare_states). It must not depend on
    /// the layout of the files. Commands wait meanwhile, so a large machine should maintain a sum of its rows' hashes.
    ///
    /// The default returns `None`, and a difference between replicas is then not detected.
    fn state_digest(&self) -> Result<Option<u64>, MachineError> {
        Ok(None)
    }

    /// Makes all changes durable. The replica may then discard the commands.
    fn flush(&mut self) -> Result<(), MachineError>;

    /// Answers a query from the state after the last applied command.
    fn read(&self, query: Self::Command) -> Result<Self::Output, MachineError>;

    /// Returns the current state as a lazy iterator, typically over a read transaction. Commands that are applied while
    /// it is being consumed must not show in it. It is called only for another replica, or for a backup.
    fn snapshot(&self) -> Result<Box<dyn Iterator<Item = Result<Self::Part, MachineError>>>, MachineError>;

    /// Replaces the state with `parts` of another replica's snapshot, and sets the applied index to `index`.
    ///
    /// The replacement must be atomic, even across a crash. If the transfer is interrupted, `parts` yields an error:
    /// the method must then keep the previous state and return an error. That does not stop the replica, which retries.
    fn restore(
        &mut self,
        index: u64,
        parts: impl Iterator<Item = Result<Self::Part, MachineError>>,
    ) -> Result<(), MachineError>;
}

pub(crate) struct OnDisk<M> {
    machine: M,
    numbering: Numbering,
}

impl<M> OnDisk<M> {
    pub fn new(machine: M) -> Self {
        OnDisk { machine, numbering: Numbering::default() }
    }
}

impl<M: DiskStateMachine> Application for OnDisk<M> {
    type Output = M::Output;

    const IS_ON_DISK: bool = true;
    const OUTPUTS: OutputCodec<M::Output> = M::OUTPUTS;

    fn format() -> Format {
        Format::of::<M::Command, M::Part>()
    }

    fn check_postcard() -> Result<(), String> {
        check_postcard::<M::Command>().and(check_postcard::<M::Part>())
    }

    fn declared(&self) -> Declared {
        Declared { can_read_time: true, retries: Retries::Sessions, has_only_locks: false }
    }

    fn numbering(&self) -> &Numbering {
        &self.numbering
    }

    fn renumber(&mut self, numbering: Numbering) {
        self.numbering = numbering;
    }

    fn applied(&self) -> Result<u64, MachineError> {
        Ok(self.numbering.position(self.machine.applied()?))
    }

    /// The log gives every command after the first envelope its final time, so nothing must be stored for it here.
    fn apply(&mut self, invocation: Invocation<'_>) -> Result<Effect<M::Output>, MachineError> {
        let time = invocation.envelope.map_or(0, |envelope| envelope.time);
        let context = Context::on_disk(invocation.index, invocation.version, time);
        self.machine.apply_with(&context, encoding::decode(invocation.command)?).map(Effect::Applied)
    }

    fn digest(&self) -> Result<Option<Digest>, MachineError> {
        Ok(self.machine.state_digest()?.map(Digest::from_number))
    }

    fn flush(&mut self) -> Result<(), MachineError> {
        self.machine.flush()
    }

    fn read(&self, query: &[u8]) -> Result<Option<M::Output>, MachineError> {
        self.machine.read(encoding::decode(query)?).map(Some)
    }

    fn state(&self) -> &dyn Any {
        &self.machine
    }

    fn snapshot(&self, size: usize, encoding: Encoding) -> Result<Chunks<'static>, MachineError> {
        Ok(Box::new(encoding::chunks(self.machine.snapshot()?, size, encoding)))
    }

    fn restore(&mut self, index: u64, parts: Parts<'_>) -> Result<(), MachineError> {
        self.machine.restore(self.numbering.index(index), parts.map(|part| encoding::decode(&part?)))
    }
}

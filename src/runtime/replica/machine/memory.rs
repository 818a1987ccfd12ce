//! The two kinds of state machine in memory: ordinary values, and those that the model checker can run too.

use super::context::Context;
use super::journaled::State;
use super::output_codec::OutputCodec;
use crate::consensus::replicated_log::StateMachine;
use crate::runtime::codec::{Digest, Encoding, Format, Specimen, check_postcard, specimen};
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::values::encoding::{self, OwnedChunks, Parts};
use crate::runtime::replica::values::value_type::ValueType;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::any::Any;

/// A deterministic state machine in memory, for [`Replicated::open`](super::Replicated::open).
///
/// It runs on a dedicated thread, so a slow command, query or snapshot does not stall consensus. A snapshot is the
/// serialized machine. Commands and queries wait while it is encoded.
///
/// Implement [`apply_with`](Self::apply_with), which gets the time and the version, or else [`apply`](Self::apply).
/// It must have the same effect on every replica. It must not depend on a clock, on randomness, or on the order in
/// which a `HashMap` iterates. It must not panic: every replica would stop at that command.
pub trait MemoryStateMachine: Serialize + DeserializeOwned + Send + 'static {
    /// A command, which changes the state.
    type Command: Serialize + DeserializeOwned;
    /// The output of a command.
    type Output: Send + 'static;
    /// A query, which is answered on the replica that gets it.
    type Query: Send + 'static;
    /// The answer to a query.
    type Answer: Send + 'static;

    /// Set it to [`OutputCodec::serde()`] to use [keys](super::Replica::propose_with_key). Every replica then stores
    /// the outputs that a retry may need.
    const OUTPUTS: OutputCodec<Self::Output> = OutputCodec::none();

    /// Applies a command, with its index, version and time. A replica calls only this method, whose default calls
    /// [`apply`](Self::apply).
    ///
    /// ```
    /// use std::time::{Duration, SystemTime};
    /// use synod::runtime::replica::{Context, MemoryStateMachine, OutputCodec};
    ///
    /// #[derive(serde::Serialize, serde::Deserialize)]
    /// struct Reminders(Vec<(SystemTime, String)>);
    ///
    /// impl MemoryStateMachine for Reminders {
    ///     type Command = (String, u32);
    ///     type Output = SystemTime;
    /// #   type Query = ();
    /// #   type Answer = ();
    /// #   fn query(&self, (): ()) {}
    ///
    ///     const OUTPUTS: OutputCodec<SystemTime> = OutputCodec::serde();
    ///
    ///     fn apply_with(&mut self, context: &Context, (text, seconds): (String, u32)) -> SystemTime {
    ///         let due = context.time() + Duration::from_secs(seconds.into());
    ///         self.0.push((due, text));
    ///         due
    ///     }
    /// }
    /// ```
    fn apply_with(&mut self, context: &Context<'_>, command: Self::Command) -> Self::Output {
        self.apply(context.index(), command)
    }

    /// Applies a command, in a machine that needs only its [index](Context::index).
    ///
    /// # Panics
    ///
    /// The default panics, because a machine must implement this method or [`apply_with`](Self::apply_with).
    fn apply(&mut self, _index: u64, _command: Self::Command) -> Self::Output {
        panic!("a state machine must implement `apply_with` or `apply`")
    }

    /// Answers a query. A panic fails only that call.
    ///
    /// A machine that is only read with [closures](super::Replicated::read_with) uses `()` for both types.
    fn query(&self, query: Self::Query) -> Self::Answer;

    /// Moves the fields that serde skips, such as a channel, from the `former` value to this one. A replica calls it
    /// whenever it replaces the machine by a decoded snapshot: at a start, and when it catches up from a peer. The
    /// first `former` is the value that `open` was given. By default such fields are reset, which suits a cache.
    ///
    /// To notify anyone of changes, [emit](Context::emit) events instead. A channel gets a command again when it is
    /// replayed, and misses those that a snapshot covers.
    fn keep_local_fields(&mut self, _former: &mut Self) {}

    /// Returns a checksum of the state, which replicas [compare](crate::runtime::replica::Options::compare_states) in
    /// addition to the serialized state. A replica whose checksum differs from the others' stops.
    ///
    /// Implement it to make an order count: by default, replicas do not notice a queue in another order. The checksum
    /// must be the same in every process and build, which `std`'s hashers do not promise. A release that computes it
    /// differently needs a new [version](crate::runtime::replica::Upgrade). Commands wait while it is computed.
    fn state_digest(&self) -> Option<u64> {
        None
    }
}

pub(crate) struct Ordinary<M>(pub M);

impl<M: MemoryStateMachine> State for Ordinary<M> {
    type Output = M::Output;

    const CAN_READ_TIME: bool = true;
    const OUTPUTS: OutputCodec<M::Output> = M::OUTPUTS;

    fn format() -> Format {
        Format::of::<M::Command, M>()
    }

    fn part_type() -> ValueType {
        ValueType::of::<M>()
    }

    fn check_postcard() -> Result<(), String> {
        check_postcard::<M::Command>().and(check_postcard::<M>())
    }

    fn apply(&mut self, context: &Context<'_>, command: &[u8]) -> Result<M::Output, MachineError> {
        Ok(self.0.apply_with(context, encoding::decode(command)?))
    }

    fn read(&self, _: &[u8]) -> Result<Option<M::Output>, MachineError> {
        Ok(None)
    }

    fn value(&self) -> &dyn Any {
        &self.0
    }

    fn snapshot(&self, size: usize, encoding: Encoding) -> Result<OwnedChunks, MachineError> {
        encoding::chunks_of_one(&self.0, size, encoding)
    }

    fn restored(&self, parts: Parts<'_>) -> Result<Self, MachineError> {
        match (parts.next().transpose()?, parts.next().transpose()?) {
            (Some(part), None) => encoding::decode(&part).map(Ordinary),
            _ => Err("the snapshot is not that of a MemoryStateMachine: it does not have exactly one part".into()),
        }
    }

    fn keep_local_fields(&mut self, former: &mut Self) {
        self.0.keep_local_fields(&mut former.0);
    }

    fn digest(&self) -> Result<Digest, MachineError> {
        Ok(Digest { application: self.0.state_digest(), ..Digest::of(&self.0)? })
    }

    fn specimen(&self) -> Box<dyn Specimen + '_> {
        specimen::<M>(&self.0, |copy| copy)
    }

    /// Counts the bytes of each value, as Synod 0.1.1 expects. Another count proves that two states differ. An equal
    /// one proves nothing, so replicas also compare their [fingerprints](crate::runtime::codec::Fingerprint).
    fn hash(&self, checksum: &mut crc32fast::Hasher, encoding: Encoding) -> Result<(), MachineError> {
        let mut counts = [0_u64; 256];
        encoding.encode(&self.0)?.into_iter().for_each(|byte| counts[usize::from(byte)] += 1);
        checksum.update(counts.map(u64::to_le_bytes).as_flattened());
        Ok(())
    }
}

pub(crate) struct Checkable<M> {
    /// A snapshot is restored into a clone of this, as in the engines.
    initial: M,
    current: M,
}

impl<M: Clone> Checkable<M> {
    pub fn new(initial: M) -> Self {
        Checkable { current: initial.clone(), initial }
    }
}

impl<M> State for Checkable<M>
where
    M: StateMachine<Command: Serialize + DeserializeOwned, Part: Serialize + DeserializeOwned>,
    M::Output: Serialize + DeserializeOwned,
{
    type Output = M::Output;

    const CAN_READ_TIME: bool = false;
    const OUTPUTS: OutputCodec<M::Output> = OutputCodec::serde();

    fn format() -> Format {
        Format::of::<M::Command, M::Part>()
    }

    fn part_type() -> ValueType {
        ValueType::of::<M::Part>()
    }

    fn check_postcard() -> Result<(), String> {
        check_postcard::<M::Command>().and(check_postcard::<M::Part>())
    }

    fn apply(&mut self, _: &Context<'_>, command: &[u8]) -> Result<M::Output, MachineError> {
        Ok(self.current.apply(&encoding::decode(command)?))
    }

    fn read(&self, query: &[u8]) -> Result<Option<M::Output>, MachineError> {
        Ok(Some(self.current.read(&encoding::decode(query)?)))
    }

    fn value(&self) -> &dyn Any {
        &self.current
    }

    fn snapshot(&self, size: usize, encoding: Encoding) -> Result<OwnedChunks, MachineError> {
        Ok(Box::new(encoding::chunks(self.current.parts().map(Ok), size, encoding)))
    }

    fn restored(&self, parts: Parts<'_>) -> Result<Self, MachineError> {
        let parts: Vec<M::Part> = parts.map(|part| encoding::decode(&part?)).collect::<Result<_, _>>()?;
        let mut restored = Checkable::new(self.initial.clone());
        restored.current.restore(parts.iter());
        Ok(restored)
    }

    fn hash(&self, checksum: &mut crc32fast::Hasher, encoding: Encoding) -> Result<(), MachineError> {
        // The checksum is the origin of a cluster, so these bytes must be the same in every release.
        let mut stream = Vec::new();
        for part in self.current.parts() {
            stream.clear();
            encoding::append(&mut stream, &encoding.encode(&part)?);
            checksum.update(&stream);
        }
        Ok(())
    }

    fn digest(&self) -> Result<Digest, MachineError> {
        let mut digest = Digest::default();
        for part in self.current.parts() {
            digest.insert(0, Digest::of(&part)?);
        }
        Ok(digest)
    }

    fn specimen(&self) -> Box<dyn Specimen + '_> {
        specimen(Vec::from_iter(self.current.parts()), |parts: Vec<M::Part>| {
            let mut copy = self.initial.clone();
            copy.restore(parts.iter());
            copy.parts().collect()
        })
    }
}

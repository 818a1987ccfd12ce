//! Lets a replica store outputs, whose type has no serde bounds in the machine's trait.

use crate::runtime::codec::Encoding;
use crate::runtime::replica::error::MachineError;
use crate::runtime::replica::values::encoding;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::fmt;

/// How a replica stores outputs for retries. See [`MemoryStateMachine::OUTPUTS`](super::MemoryStateMachine::OUTPUTS).
pub struct OutputCodec<O>(Option<Functions<O>>);

struct Functions<O> {
    encode: fn(&O) -> Result<Vec<u8>, String>,
    decode: fn(&[u8]) -> Result<O, MachineError>,
}

impl<O: Serialize + DeserializeOwned> OutputCodec<O> {
    /// Stores outputs with serde.
    pub const fn serde() -> Self {
        // Even a postcard cluster uses CBOR here. With names, an output of an earlier type is refused, and not misread.
        let encode = |output: &O| encoding::encode(output, Encoding::Cbor);
        OutputCodec(Some(Functions { encode, decode: encoding::decode::<O> }))
    }
}

impl<O> OutputCodec<O> {
    /// Stores no outputs.
    pub const fn none() -> Self {
        OutputCodec(None)
    }

    pub(crate) const fn keeps_outputs(&self) -> bool {
        self.0.is_some()
    }

    /// Returns `None` if outputs are not stored.
    pub(crate) fn encode(&self, output: &O) -> Option<Result<Vec<u8>, String>> {
        self.0.as_ref().map(|functions| (functions.encode)(output))
    }

    /// Returns `None` if outputs are not stored.
    pub(crate) fn decode(&self, bytes: &[u8]) -> Option<Result<O, MachineError>> {
        self.0.as_ref().map(|functions| (functions.decode)(bytes))
    }

    /// Returns an output as a retry gets it, or `None` if it cannot be stored.
    pub(crate) fn copy(&self, output: &O) -> Option<O> {
        let encoded = self.encode(output)?;
        let bytes = encoded.inspect_err(|error| tracing::error!("cannot store an output for a retry: {error}")).ok()?;
        self.decode(&bytes)?.ok()
    }
}

impl<O> fmt::Debug for OutputCodec<O> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.keeps_outputs() { "OutputCodec::serde()" } else { "OutputCodec::none()" })
    }
}

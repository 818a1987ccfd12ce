//! The functions that a user writes.

use super::buffer::Emitter;
use serde::{Serialize, de::DeserializeOwned};
use std::io::{self, Write};
use std::path::Path;

/// The map and reduce functions of a job. Keys are byte strings.
///
/// The functions must be deterministic and free of side effects, because a task may run more than once. To reject a
/// record, panic: the attempt fails, and the error names the file and the offset. This needs `panic = "unwind"`.
pub trait Program: Send + Sync + 'static {
    /// An intermediate value. One that does not survive a [round trip](crate::runtime::round_trip) is stored as JSON,
    /// which is slower. A type that survives neither format is refused before any input is mapped.
    ///
    /// Each emitted value is tested too. The test misses that a type with `flatten` reads `Some(NaN)` and `Some(None)`
    /// back as `None`.
    type Value: Serialize + DeserializeOwned;

    /// Emits any number of key-value pairs for one line of input.
    fn map(&self, record: Record<'_>, out: &mut Emitter<'_, Self::Value>);

    /// Folds `value` into `total`, another value of the same key, and returns `None`. This shrinks map output, and must
    /// not change what `reduce` writes, in whatever order and grouping it is applied.
    ///
    /// By default it returns `Some(value)`, which keeps the two values apart.
    fn combine(&self, total: &mut Self::Value, value: Self::Value) -> Option<Self::Value> {
        let _ = total;
        Some(value)
    }

    /// Writes the output for one key. A partition's keys come in ascending order. The values are streamed from disk, in
    /// the order of the input unless they are combined.
    ///
    /// # Errors
    ///
    /// An error fails the attempt.
    fn reduce(&self, key: &[u8], values: impl Iterator<Item = Self::Value>, out: &mut impl Write) -> io::Result<()>;
}

/// A line of input.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Record<'a> {
    /// The line without its `\n` or `\r\n`. It need not be UTF-8.
    pub line: &'a [u8],
    /// The absolute path of the file.
    pub file: &'a Path,
    /// The offset of the line's first byte in the file.
    pub offset: u64,
}

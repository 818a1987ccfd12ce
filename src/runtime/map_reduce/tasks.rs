//! The execution of a map or a reduce. These functions block.

use super::Program;
use super::buffer::Emitter;
use super::data::Split;
use super::runs::{self, Merge, Run};
use super::storage::Storage;
use std::fs::File;
use std::io::{self, BufWriter};
use std::num::NonZeroU32;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

/// A [`Program`] without its types. `scratch` is a directory for temporary files.
pub(super) trait Tasks: Send + Sync {
    fn run_map(
        &self,
        storage: &dyn Storage,
        split: &Split,
        partitions: NonZeroU32,
        buffer_bytes: usize,
        scratch: &Path,
        output: &Path,
    ) -> io::Result<()>;

    /// Reduces runs of one bucket each.
    fn run_reduce(&self, inputs: Vec<Run>, scratch: &Path, output: &mut BufWriter<File>) -> io::Result<()>;
}

impl<P: Program> Tasks for P {
    fn run_map(
        &self,
        storage: &dyn Storage,
        split: &Split,
        partitions: NonZeroU32,
        buffer_bytes: usize,
        scratch: &Path,
        output: &Path,
    ) -> io::Result<()> {
        let combine = |total: &mut P::Value, value| self.combine(total, value);
        let mut emitter = Emitter::new(&combine, partitions, scratch, buffer_bytes);
        split.read(storage, |record| {
            caught("map", || {
                self.map(record, &mut emitter);
                emitter.check()
            })
        })?;
        caught("combine", || emitter.finish(output))
    }

    fn run_reduce(&self, inputs: Vec<Run>, scratch: &Path, output: &mut BufWriter<File>) -> io::Result<()> {
        let combine = |total: &mut P::Value, value| self.combine(total, value);
        let inputs = caught("combine", || runs::narrow(inputs, scratch, &combine))?;
        let (mut merge, mut key) = (Merge::open(&inputs, 0)?, Vec::new());
        while merge.next_key(&mut key) {
            let mut unreadable = None;
            let mut values =
                std::iter::from_fn(|| merge.next_value(&key).map_err(|error| unreadable = Some(error)).ok()?).fuse();
            let reduced = caught("reduce", || self.reduce(&key, &mut values, output));
            // Values that `reduce` has left must not look like another key.
            values.for_each(drop);
            unreadable.map_or(reduced, Err).map_err(|error| {
                io::Error::other(format!("key \"{}\": {error}", key[..key.len().min(100)].escape_ascii()))
            })?;
        }
        Ok(())
    }
}

/// Turns a panic of the user's function into an error. The attempt is abandoned, so broken invariants do not matter.
fn caught<T>(function: &str, call: impl FnOnce() -> io::Result<T>) -> io::Result<T> {
    catch_unwind(AssertUnwindSafe(call)).unwrap_or_else(|panic| {
        let message = panic.downcast_ref::<String>().map(String::as_str).or(panic.downcast_ref::<&str>().copied());
        let message = message.unwrap_or("no message").replace('\n', " ");
        Err(io::Error::other(format!("{function} panicked: {message:.1000}")))
    })
}

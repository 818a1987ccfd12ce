//! The execution of a map or a reduce. These functions block.

use super::buffer::Emitter;
use super::runs::{self, Merge, Run};
use super::storage::Storage;
use super::{Data, Program, input, value};
use std::fs::File;
use std::io::{self, BufWriter};
use std::num::NonZeroU32;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use tokio_util::sync::CancellationToken;

/// What a task needs besides its input and output.
pub(super) struct Context<'a> {
    /// A directory for temporary files.
    pub scratch: &'a Path,
    pub buffer_bytes: usize,
    /// Canceled once the job is over.
    pub abandoned: &'a CancellationToken,
}

impl Context<'_> {
    /// Fails if the job is over. The check takes a lock, so it happens only for every 64th record or key.
    fn check(&self, count: &mut u64) -> io::Result<()> {
        *count += 1;
        if count.is_multiple_of(64) && self.abandoned.is_cancelled() {
            Err(io::ErrorKind::Interrupted.into())
        } else {
            Ok(())
        }
    }
}

/// A [`Program`] without its types.
pub(super) trait Tasks: Send + Sync {
    /// Fails if the type of the values cannot be read back.
    fn check_values(&self) -> io::Result<()>;

    fn run_map(
        &self,
        storage: &dyn Storage,
        split: &Data,
        partitions: NonZeroU32,
        context: Context<'_>,
        output: &Path,
    ) -> io::Result<()>;

    /// Reduces runs of one bucket each.
    fn run_reduce(&self, inputs: Vec<Run>, context: Context<'_>, output: &mut BufWriter<File>) -> io::Result<()>;
}

impl<P: Program> Tasks for P {
    fn check_values(&self) -> io::Result<()> {
        value::check_type::<P::Value>()
    }

    fn run_map(
        &self,
        storage: &dyn Storage,
        split: &Data,
        partitions: NonZeroU32,
        context: Context<'_>,
        output: &Path,
    ) -> io::Result<()> {
        let combine = |total: &mut P::Value, value| self.combine(total, value);
        let (mut emitter, mut count) = (Emitter::new(&combine, partitions, context.scratch, context.buffer_bytes), 0);
        input::read(storage, split, &mut |record| {
            context.check(&mut count)?;
            caught("map", || {
                self.map(record, &mut emitter);
                emitter.check()
            })
        })?;
        caught("combine", || emitter.finish(output))
    }

    fn run_reduce(&self, inputs: Vec<Run>, context: Context<'_>, output: &mut BufWriter<File>) -> io::Result<()> {
        let combine = |total: &mut P::Value, value| self.combine(total, value);
        let inputs = caught("combine", || runs::narrow(inputs, context.scratch, &combine))?;
        let (mut merge, mut key, mut count) = (Merge::open(&inputs, 0)?, Vec::new(), 0);
        while merge.next_key(&mut key) {
            context.check(&mut count)?;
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

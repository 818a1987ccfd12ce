//! Counts the work of a run. Nothing is timed, so the figures do not depend on the machine's speed.

use crate::{Load, value};

/// The processes of an algorithm, with their clients.
pub trait Run {
    /// Runs `operations` operations to completion, and delivers the messages that they leave in flight. Returns `None`
    /// if they stall.
    fn operate(&mut self, operations: u64) -> Option<Counts>;
}

/// What the processes did during some operations.
#[derive(Clone, Copy, Debug, Default)]
pub struct Counts {
    pub(crate) steps: u64,
    pub(crate) messages: u64,
    pub(crate) saves: u64,
    pub(crate) sampled_saves: u64,
    pub(crate) sampled_bytes: u64,
}

/// The result of a measurement.
#[derive(Clone, Copy, Debug)]
pub struct Cost {
    /// Bytes allocated per operation.
    pub allocated: f64,
    /// Clones and comparisons of a [`Value`](crate::Value) per operation.
    pub touches: f64,
    /// Messages per operation, including those to a process that is down.
    pub messages: f64,
    /// The mean number of bytes that a save writes; 0 if there is none.
    pub saved: f64,
    /// The peak of the heap, in bytes, during the earlier and the measured operations.
    pub heap: u64,
}

/// Counts the work of the run that `start` returns. Returns `None` if the operations stall.
pub(crate) fn cost(start: impl FnOnce(Load) -> Box<dyn Run>, load: Load) -> Option<Cost> {
    let mut cost = None;
    let heap = allocation_counter::measure(|| cost = per_operation(&mut *start(load), load));
    cost.map(|cost| Cost { heap: heap.bytes_max, ..cost })
}

fn per_operation(run: &mut dyn Run, load: Load) -> Option<Cost> {
    run.operate(load.earlier)?;
    let touches = value::touches();
    let mut counts = None;
    let allocations = allocation_counter::measure(|| counts = run.operate(load.measured));
    let each = |total: u64| total as f64 / load.measured as f64;
    counts.map(|counts| Cost {
        allocated: each(allocations.bytes_total),
        touches: each(value::touches() - touches),
        messages: each(counts.messages),
        saved: counts.sampled_bytes as f64 / counts.sampled_saves.max(1) as f64,
        heap: 0,
    })
}

//! Multi-reader atomic register from single-reader registers (*cells*): the transformation from (1,1) to (1,N).
//!
//! There is a cell from each process to each other one. A read takes the latest version in the cells to its process.
//! Before an operation ends, it writes its version into the cells from its process, so that no later read finds an
//! earlier one.
//!
//! **Guarantees** that reads and writes are atomic, and end as long as the cells answer.
//!
//! **Model**: crash-stop processes; atomic [cells](crate::shared_memory), whose key is their writer and their reader.
//!
//! **Faults**: crash; others as the module below.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §5.5.
//!
//! **Cost** among n processes: n-1 writes for a write; n-1 reads and then as many writes for a read.
//!
//! **Deviations.** The cell from a process to itself is a variable, and a read that finds nothing writes nothing.
//!
//! **Checked by** systems of three processes on a single copy, with crashes; conformance of the indications to
//! `tla/register/Histories.tla`; and mutation testing. `docs/runs/many_readers.md` has counterexamples for the
//! properties that it does not guarantee.

#![doc(alias("SWMR", "multi-reader register"))]

use crate::event::{Data, others};
use crate::register::abd::{Timestamp, Version, timestamp};
use crate::register::{Indication, Request};
use crate::shared_memory::{Access, Accessed, found};
use crate::stack::{Keyed, Layer, Outputs};
use stateright::actor::Id;
use std::marker::PhantomData;

/// The layer of a register of values `V`, which one process writes and all read.
#[derive(Clone, Debug)]
pub struct ManyReaders<V> {
    processes: usize,
    writer: Id,
    values: PhantomData<fn() -> V>,
}

impl<V> ManyReaders<V> {
    /// Creates the layer of one of so many processes.
    ///
    /// # Panics
    ///
    /// When there are fewer than two, or `writer` is not among them.
    pub fn new(processes: usize, writer: Id) -> Self {
        assert!(processes > 1, "cells between processes need two processes");
        assert!(usize::from(writer) < processes, "the writer is not among the {processes} processes of the register");
        ManyReaders { processes, writer, values: PhantomData }
    }
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<V> {
    /// The latest version that the process knows.
    pub latest: Option<Version<V>>,
    /// The request that is under way.
    pub request: Option<Request<V>>,
    /// The number of accesses to cells that have ended. Each phase has one for each other process.
    pub accesses: u64,
}

impl<V: Data> Layer for ManyReaders<V> {
    type Request = Request<V>;
    type Indication = Indication<V>;
    type RequestBelow = Access<(Id, Id), Version<V>>;
    type IndicationBelow = Accessed<(Id, Id), Version<V>>;
    type State = State<V>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State<V> {
        out.assume_crash_stop("many_readers");
        State { latest: None, request: None, accesses: 0 }
    }

    fn on_request(&self, me: Id, state: &mut State<V>, request: Request<V>, out: &mut Outputs<Self>) {
        if let Some(refusal) = request.refusal(state.request.is_some(), me == self.writer) {
            return out.indicate(refusal);
        }
        if let Request::Write { value, .. } = &request {
            let version = Version { timestamp: Timestamp::after(timestamp(&state.latest), me), value: value.clone() };
            self.write_all(me, state.accesses, state.latest.insert(version), out);
        } else {
            for other in others(self.processes, me) {
                out.request(Keyed::new((other, me), Request::Read { number: state.accesses }));
            }
        }
        state.request = Some(request);
    }

    fn on_indication(&self, me: Id, state: &mut State<V>, accessed: Self::IndicationBelow, out: &mut Outputs<Self>) {
        let (_, reader) = accessed.key;
        state.latest = state.latest.take().max(found(accessed));
        state.accesses += 1;
        if !state.accesses.is_multiple_of(self.processes as u64 - 1) {
            return;
        }
        // Without this: mutant readers_do_not_write.
        if let Some(latest) = state.latest.as_ref().filter(|_| reader == me) {
            self.write_all(me, state.accesses, latest, out);
        } else if let Some(request) = state.request.take() {
            out.indicate(request.answer(state.latest.clone().map(|latest| latest.value)));
        }
    }

    fn name(&self) -> String {
        "Many readers".to_string()
    }
}

impl<V: Data> ManyReaders<V> {
    fn write_all(&self, me: Id, number: u64, version: &Version<V>, out: &mut Outputs<Self>) {
        for other in others(self.processes, me) {
            out.request(Keyed::new((me, other), Request::Write { number, value: version.clone() }));
        }
    }
}

//! Multi-reader atomic register from single-reader registers (*cells*): the transformation from (1,1) to (1,N).
//!
//! It shows that registers with one reader are as strong as those with many.
//!
//! ```
//! use synod::register::{Indication, Request, many_readers::ManyReaders};
//! use synod::{by_hand::Cluster, shared_memory::single_copy::SingleCopy, stack::Stack};
//!
//! let mut cluster = Cluster::new(vec![Stack::new(ManyReaders::new(3, 0.into()), SingleCopy::cells(0.into())); 3]);
//! cluster.request(0, Request::Write { number: 1, value: "tea" });
//! cluster.settle();
//! for reader in [1, 2] {
//!     cluster.request(reader, Request::Read { number: 2 });
//!     cluster.settle();
//!     assert_eq!(cluster.indications(reader), [Indication::Value { number: 2, value: Some("tea") }]);
//! }
//! ```
//!
//! There is one cell from each process to every other process. A read takes the latest version among the reader's
//! incoming cells. Before an operation completes, it writes its version to all outgoing cells, so that no later read
//! returns an older one.
//!
//! **Guarantees**:
//!
//! - `atomicity`: reads and writes are atomic.
//! - `termination`: operations complete as long as the cells respond.
//!
//! **Model**: crash-stop processes; atomic [cells](crate::shared_memory), keyed by the pair of writer and reader.
//!
//! **Faults**: crash; others as the module below, except Byzantine.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §5.5.
//!
//! **Cost** with n processes: a write takes n-1 cell writes; a read takes n-1 cell reads followed by n-1 cell writes.
//!
//! **Deviations.** The cell from a process to itself is a local variable, and a read that finds no value writes
//! nothing.
//!
//! **Checked by** systems of three processes on a single copy, with crashes; conformance of its steps to
//! `tla/register/ManyReaders.tla`, and of the indications to `tla/register/Histories.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::many_readers) show what it does not guarantee.

#![doc(alias("SWMR", "multi-reader register"))]

use crate::event::{Data, others};
use crate::register::abd::{Timestamp, Version, timestamp};
use crate::register::{Access, Accessed, Indication, Request, found};
use crate::stack::{Keyed, Layer, Outputs};
use stateright::actor::Id;
use std::marker::PhantomData;

/// A layer that implements a single-writer, multi-reader register with values `V`.
#[derive(Clone, Debug)]
pub struct ManyReaders<V> {
    processes: usize,
    writer: Id,
    values: PhantomData<fn() -> V>,
}

impl<V> ManyReaders<V> {
    /// Creates the layer for one process in a group of `processes`.
    ///
    /// # Panics
    ///
    /// Panics if `processes` is less than 2, or if `writer` is not one of the processes.
    pub fn new(processes: usize, writer: Id) -> Self {
        assert!(processes > 1, "the number of processes ({processes}) must be at least 2");
        assert!(usize::from(writer) < processes, "writer {writer:?} must be one of the {processes} processes");
        ManyReaders { processes, writer, values: PhantomData }
    }
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<V> {
    /// The latest version that the process knows.
    pub latest: Option<Version<V>>,
    /// The pending request, if any.
    pub request: Option<Request<V>>,
    /// The number of completed cell accesses. Each phase makes one access for every other process.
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
        // Without this: mutant reads_without_writing_back.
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

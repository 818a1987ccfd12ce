//! Multi-writer atomic register from single-writer registers (*cells*): the transformation from (1,N) to (N,N).
//!
//! It shows that registers with one writer are as strong as those with many.
//!
//! ```
//! use synod::register::{Indication, Request, many_writers::ManyWriters};
//! use synod::{by_hand::Cluster, shared_memory::single_copy::SingleCopy, stack::Stack};
//!
//! let mut cluster = Cluster::new(vec![Stack::new(ManyWriters::new(2), SingleCopy::cells(0.into())); 3]);
//! for (writer, value) in [(1, "tea"), (0, "coffee")] {
//!     cluster.request(writer, Request::Write { number: 1, value });
//!     cluster.settle();
//! }
//! cluster.request(2, Request::Read { number: 2 });
//! cluster.settle();
//! assert_eq!(cluster.indications(2), [Indication::Value { number: 2, value: Some("coffee") }]);
//! ```
//!
//! Every operation reads the cells of all writers. A read returns the latest version; a write stores a newer version in
//! the writer's own cell.
//!
//! **Guarantees**:
//!
//! - `atomicity`: reads and writes are atomic.
//! - `termination`: operations complete as long as the cells respond.
//!
//! **Model**: crash-stop processes; atomic [cells](crate::shared_memory), keyed by their writer.
//!
//! **Faults**: crash; others as the module below, except Byzantine.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §5.6.
//!
//! **Cost** with w writers: every operation takes w parallel cell reads; a write then takes one cell write.
//!
//! **Checked by** systems of two and three writers on a single copy, with crashes; conformance of its steps to
//! `tla/register/ManyWriters.tla`, and of the indications to `tla/register/Histories.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::many_writers) show what it does not guarantee.

#![doc(alias("MWMR", "multi-writer register"))]

use crate::event::{Data, processes};
use crate::register::abd::{Timestamp, Version, timestamp};
use crate::register::{Access, Accessed, Indication, Request, found};
use crate::stack::{Keyed, Layer, Outputs};
use stateright::actor::Id;
use std::marker::PhantomData;

/// A layer that implements a multi-writer register with values `V`.
#[derive(Clone, Debug)]
pub struct ManyWriters<V> {
    writers: usize,
    values: PhantomData<fn() -> V>,
}

impl<V> ManyWriters<V> {
    /// Creates the layer for one process. The first `writers` processes may write, and all processes may read.
    ///
    /// # Panics
    ///
    /// Panics if `writers` is 0.
    pub fn new(writers: usize) -> Self {
        assert!(writers > 0, "the number of writers must be at least 1");
        ManyWriters { writers, values: PhantomData }
    }
}

/// A pending read or write.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Operation<V> {
    /// The application's request.
    pub request: Request<V>,
    /// The number of cell accesses that had completed when the operation began.
    pub began: u64,
    /// The latest version read so far.
    pub latest: Option<Version<V>>,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<V> {
    /// The pending operation, if any.
    pub operation: Option<Operation<V>>,
    /// The number of completed cell accesses, also used as the request number of the next accesses.
    pub accesses: u64,
}

impl<V: Data> Layer for ManyWriters<V> {
    type Request = Request<V>;
    type Indication = Indication<V>;
    type RequestBelow = Access<Id, Version<V>>;
    type IndicationBelow = Accessed<Id, Version<V>>;
    type State = State<V>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State<V> {
        out.assume_crash_stop("many_writers");
        State { operation: None, accesses: 0 }
    }

    fn on_request(&self, me: Id, state: &mut State<V>, request: Request<V>, out: &mut Outputs<Self>) {
        if let Some(refusal) = request.refusal(state.operation.is_some(), usize::from(me) < self.writers) {
            return out.indicate(refusal);
        }
        state.operation = Some(Operation { request, began: state.accesses, latest: None });
        for writer in processes(self.writers) {
            out.request(Keyed::new(writer, Request::Read { number: state.accesses }));
        }
    }

    fn on_indication(&self, me: Id, state: &mut State<V>, accessed: Self::IndicationBelow, out: &mut Outputs<Self>) {
        let Some(Operation { request, began, latest }) = &mut state.operation else { return };
        *latest = std::cmp::max_by_key(latest.take(), found(accessed), timestamp);
        state.accesses += 1;
        let ended = (state.accesses - *began) as usize;
        match request {
            _ if ended < self.writers => {}
            Request::Write { value, .. } if ended == self.writers => {
                let value = Version { timestamp: Timestamp::after(timestamp(latest), me), value: value.clone() };
                out.request(Keyed::new(me, Request::Write { number: state.accesses, value }));
            }
            _ => {
                out.indicate(request.answer(latest.take().map(|latest| latest.value)));
                state.operation = None;
            }
        }
    }

    fn name(&self) -> String {
        "Many writers".to_string()
    }
}

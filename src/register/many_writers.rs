//! Multi-writer atomic register from single-writer registers (*cells*): the transformation from (1,N) to (N,N).
//!
//! Every operation reads the cells of all writers. A read returns the latest version; a write puts a later one into the
//! cell of its process.
//!
//! **Guarantees** that reads and writes are atomic, and end as long as the cells answer.
//!
//! **Model**: crash-stop processes; atomic [cells](crate::shared_memory), whose key is their writer.
//!
//! **Faults**: crash; others as the module below.
//!
//! **Source**: lecture notes after Cachin, Guerraoui and Rodrigues (Bern 2020), §5.6.
//!
//! **Cost** with w writers: w reads at once for each operation, and then one write for a write.
//!
//! **Checked by** systems of two writers and a reader on a single copy, with crashes; conformance of the indications to
//! `tla/register/Histories.tla`; and mutation testing. `docs/runs/many_writers.md` has counterexamples for the
//! properties that it does not guarantee.

#![doc(alias("MWMR", "multi-writer register"))]

use crate::event::{Data, processes};
use crate::register::abd::{Timestamp, Version, timestamp};
use crate::register::{Indication, Request};
use crate::shared_memory::{Access, Accessed, found};
use crate::stack::{Keyed, Layer, Outputs};
use stateright::actor::Id;
use std::marker::PhantomData;

/// The layer of a register of values `V`, which several processes write.
#[derive(Clone, Debug)]
pub struct ManyWriters<V> {
    writers: usize,
    values: PhantomData<fn() -> V>,
}

impl<V> ManyWriters<V> {
    /// Creates the layer of one process. The first `writers` processes may write, and all may read.
    ///
    /// # Panics
    ///
    /// When there is no writer.
    pub fn new(writers: usize) -> Self {
        assert!(writers > 0, "a register needs a writer");
        ManyWriters { writers, values: PhantomData }
    }
}

/// An operation under way.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Operation<V> {
    /// The request of the application.
    pub request: Request<V>,
    /// The number of accesses that had ended before it began.
    pub began: u64,
    /// The latest version that it has found.
    pub latest: Option<Version<V>>,
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<V> {
    /// The operation that is under way.
    pub operation: Option<Operation<V>>,
    /// The number of accesses to cells that have ended, which names the next ones.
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

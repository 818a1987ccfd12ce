//! Wait-free atomic snapshot object, as a layer on registers (*cells*): each writer updates its own value, and a scan
//! returns all values as of one instant.
//!
//! Use it to read several registers consistently, without locks.
//!
//! ```
//! use synod::register::{Indication, Request};
//! use synod::shared_memory::{atomic_snapshot::AtomicSnapshot, single_copy::SingleCopy};
//! use synod::{by_hand::Cluster, stack::Stack};
//!
//! let mut cluster = Cluster::new(vec![Stack::new(AtomicSnapshot::new(2), SingleCopy::cells(0.into())); 3]);
//! cluster.request(0, Request::Write { number: 1, value: "tea" });
//! cluster.request(1, Request::Write { number: 1, value: "coffee" });
//! cluster.settle();
//! cluster.request(2, Request::Read { number: 2 });
//! cluster.settle();
//! let value = Some(vec![Some("tea"), Some("coffee")]);
//! assert_eq!(cluster.indications(2), [Indication::Value { number: 2, value }]);
//! ```
//!
//! A scan repeatedly reads all cells (a *collect*) until two successive collects are equal. To keep updates from
//! starving a scan, each update first performs a scan of its own, and writes the resulting view along with its value. A
//! scan that sees the same writer update twice returns that writer's view, which was taken during the scan.
//!
//! **Guarantees**:
//!
//! - `atomicity`: updates and scans are linearizable.
//! - `termination`: updates and scans are wait-free. They complete regardless of what other processes do, as long as
//!   the cells respond.
//!
//! **Model**: crash-stop processes; one atomic register per writer, keyed by the writer's ID.
//!
//! **Faults**: crash; others as the module below, except Byzantine.
//!
//! **Source**: named in Lynch, MIT 6.852 (2009), class 23; the algorithm is due to Afek, Attiya, Dolev, Gafni, Merritt
//! and Shavit.
//!
//! **Cost** with w writers: a scan takes 2 to w+2 collects of w reads each; an update takes a scan and a write of w+1
//! values.
//!
//! **Bad input**: a request is rejected while another is pending, and so is an update at a process that is not a
//! writer.
//!
//! **Checked by** systems of two writers and a scanner, on a single copy and on ABD, with crashes, and of a scan during
//! endless updates; conformance of its steps to `tla/shared_memory/AtomicSnapshot.tla`, and of the indications to
//! `tla/register/Histories.tla`; and mutation testing. [Counterexamples](crate::counterexamples::atomic_snapshot) show
//! what it does not guarantee.

#![doc(alias("wait-free snapshot"))]

use crate::event::Data;
use crate::register::{Indication, Request};
use crate::shared_memory::{Access, Accessed, found};
use crate::stack::{Keyed, Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::marker::PhantomData;

/// A layer that implements an atomic snapshot object with values `V`. It takes register requests: a write updates this
/// process's value, and a read performs a scan, which always returns a [`View`].
#[derive(Clone, Debug)]
pub struct AtomicSnapshot<V> {
    writers: usize,
    values: PhantomData<fn() -> V>,
}

impl<V> AtomicSnapshot<V> {
    /// Creates the layer for one process. The first `writers` processes may update, and all processes may scan.
    ///
    /// # Panics
    ///
    /// Panics if `writers` is 0.
    pub fn new(writers: usize) -> Self {
        assert!(writers > 0, "the number of writers must be at least 1");
        AtomicSnapshot { writers, values: PhantomData }
    }
}

/// The value of each writer, indexed by its ID; `None` before that writer's first update.
pub type View<V> = Vec<Option<V>>;

/// The content of a writer's cell.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Segment<V> {
    /// The number of updates that the writer has made.
    pub updates: u64,
    /// The value of the last update.
    pub value: Option<V>,
    /// The result of the scan embedded in the last update.
    pub view: View<V>,
}

/// A scan in progress.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Scan<V> {
    /// Each writer's update count in the first collect; empty until that collect completes.
    pub first: Vec<u64>,
    /// Each writer's update count in the most recently completed collect.
    pub last: Vec<u64>,
    /// The cells that the current collect has read.
    pub collect: Vec<Segment<V>>,
}

impl<V: Clone> Scan<V> {
    /// Ends a collect. Returns the result of the scan, if it has one now.
    fn end_collect(&mut self) -> Option<View<V>> {
        let collect = std::mem::take(&mut self.collect);
        let before = std::mem::replace(&mut self.last, collect.iter().map(|segment| segment.updates).collect());
        // Without this: mutant scan_collects_only_once.
        if before == self.last {
            return Some(collect.into_iter().map(|segment| segment.value).collect());
        }
        if self.first.is_empty() {
            self.first.clone_from(&self.last);
        }
        let moved_twice = collect.into_iter().zip(&self.first).find(|(segment, first)| segment.updates >= **first + 2);
        moved_twice.map(|(segment, _)| segment.view)
    }
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct State<V> {
    /// The pending request, if any.
    pub request: Option<Request<V>>,
    /// The scan of the pending request; `None` while an update is writing its cell.
    pub scan: Option<Scan<V>>,
    /// The number of completed cell accesses, also used as the request number of the next access.
    pub accesses: u64,
}

impl<V: Data> Layer for AtomicSnapshot<V> {
    type Request = Request<V>;
    type Indication = Indication<View<V>>;
    type RequestBelow = Access<Id, Segment<V>>;
    type IndicationBelow = Accessed<Id, Segment<V>>;
    type State = State<V>;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, out: &mut Outputs<Self>) -> State<V> {
        out.assume_crash_stop("atomic_snapshot");
        State { request: None, scan: None, accesses: 0 }
    }

    fn on_request(&self, me: Id, state: &mut State<V>, request: Request<V>, out: &mut Outputs<Self>) {
        if let Some(refusal) = request.refusal(state.request.is_some(), usize::from(me) < self.writers) {
            return out.indicate(refusal);
        }
        state.request = Some(request);
        state.scan = Some(Scan { first: Vec::new(), last: Vec::new(), collect: Vec::new() });
        out.request(Keyed::new(Id::from(0), Request::Read { number: state.accesses }));
    }

    fn on_indication(&self, me: Id, state: &mut State<V>, accessed: Self::IndicationBelow, out: &mut Outputs<Self>) {
        let Some(request) = &state.request else { return };
        let segment = found(accessed).unwrap_or(Segment { updates: 0, value: None, view: Vec::new() });
        state.accesses += 1;
        let Some(mut scan) = state.scan.take() else {
            out.indicate(Indication::Written { number: request.number() });
            state.request = None;
            return;
        };
        scan.collect.push(segment);
        let view = if scan.collect.len() == self.writers { scan.end_collect() } else { None };
        match (view, request) {
            (None, _) => {
                out.request(Keyed::new(Id::from(scan.collect.len()), Request::Read { number: state.accesses }));
                state.scan = Some(scan);
            }
            (Some(view), Request::Write { value, .. }) => {
                let value = Segment { updates: scan.last[usize::from(me)] + 1, value: Some(value.clone()), view };
                out.request(Keyed::new(me, Request::Write { number: state.accesses, value }));
            }
            (Some(view), Request::Read { number }) => {
                out.indicate(Indication::Value { number: *number, value: Some(view) });
                state.request = None;
            }
        }
    }

    fn name(&self) -> String {
        "Atomic snapshot".to_string()
    }
}

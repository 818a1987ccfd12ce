//! Wait-free atomic snapshot object, as a layer on registers (*cells*): each writer updates its own value, and a scan
//! returns all values as of one instant.
//!
//! A scan reads all cells again and again, until two such collects are equal. So that updates cannot keep it from
//! ending, each of them scans first, and writes its view beside its value. A scan that sees a writer move twice borrows
//! that view, which was taken within the scan.
//!
//! **Guarantees** that updates and scans are linearizable, and wait-free: they end whatever other processes do, as long
//! as the cells answer.
//!
//! **Model**: crash-stop processes; an atomic register for each writer, whose id is the key.
//!
//! **Faults**: crash; others as the module below.
//!
//! **Source**: named in Lynch, MIT 6.852 (2009), class 23; the algorithm is due to Afek, Attiya, Dolev, Gafni, Merritt
//! and Shavit.
//!
//! **Cost** with w writers: a scan takes 2 to w+2 collects of w reads each; an update takes a scan and a write of w+1
//! values.
//!
//! **Bad input**: a request is refused while another is under way, and so is an update at a process that is no writer.
//!
//! **Checked by** systems of two writers and a scanner, on a single copy and on ABD, with crashes; conformance of the
//! indications to `tla/register/Histories.tla`; and mutation testing. `docs/runs/atomic_snapshot.md` has
//! counterexamples for the properties that it does not guarantee.

#![doc(alias("wait-free snapshot"))]

use crate::event::Data;
use crate::register::{Indication, Request};
use crate::shared_memory::{Access, Accessed, found};
use crate::stack::{Keyed, Layer, Outputs};
use serde::{Deserialize, Serialize};
use stateright::actor::Id;
use std::marker::PhantomData;

/// The layer of a snapshot object of values `V`. It takes the requests of a register: a write updates the value of its
/// process, and a read scans, and always finds a [`View`].
#[derive(Clone, Debug)]
pub struct AtomicSnapshot<V> {
    writers: usize,
    values: PhantomData<fn() -> V>,
}

impl<V> AtomicSnapshot<V> {
    /// Creates the layer of one process. The first `writers` processes may update, and all may scan.
    ///
    /// # Panics
    ///
    /// When there is no writer.
    pub fn new(writers: usize) -> Self {
        assert!(writers > 0, "a snapshot object needs a writer");
        AtomicSnapshot { writers, values: PhantomData }
    }
}

/// The value of each writer, by its id; `None` before its first update.
pub type View<V> = Vec<Option<V>>;

/// The content of a writer's cell.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Segment<V> {
    /// The number of the writer's updates.
    pub updates: u64,
    /// The value of the last update.
    pub value: Option<V>,
    /// The result of the scan within that update.
    pub view: View<V>,
}

/// A scan under way.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Scan<V> {
    /// The numbers of updates that the first collect has found; empty until it ends.
    pub first: Vec<u64>,
    /// The same of the last collect that has ended.
    pub last: Vec<u64>,
    /// The cells that the current collect has read.
    pub collect: Vec<Segment<V>>,
}

impl<V: Clone> Scan<V> {
    /// Ends a collect. Returns the result of the scan, if it has one now.
    fn end_collect(&mut self) -> Option<View<V>> {
        let collect = std::mem::take(&mut self.collect);
        let before = std::mem::replace(&mut self.last, collect.iter().map(|segment| segment.updates).collect());
        // Without this: mutant single_collect.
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
    /// The request that is under way.
    pub request: Option<Request<V>>,
    /// Its scan; `None` while an update writes.
    pub scan: Option<Scan<V>>,
    /// The number of accesses to cells that have ended, which names the next one.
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

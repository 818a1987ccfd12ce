//! Single-copy shared object: one process owns the object, and applies the requests of all processes.
//!
//! Use it to share any object without replication, or as the memory below a layer in a model.
//!
//! ```
//! use synod::by_hand::Cluster;
//! use synod::shared_memory::single_copy::SingleCopy;
//!
//! let test_and_set = |flag: &mut bool, ()| std::mem::replace(flag, true);
//! let mut cluster = Cluster::new(vec![SingleCopy::new(0.into(), false, test_and_set); 3]);
//! cluster.request(1, ());
//! cluster.request(2, ());
//! cluster.settle();
//! assert_eq!([cluster.indications(1), cluster.indications(2)], [[false], [true]]); // Only one finds the flag clear.
//! ```
//!
//! **Guarantees**:
//!
//! - `atomicity`: the object is linearizable. A request takes effect when the owner receives it.
//! - `termination`: requests get a response as long as the owner is up.
//!
//! A process may have several pending requests.
//!
//! **Model**: asynchronous crash-stop processes; perfect links. For crash-recovery processes or lossy links, see
//! [`rpc`](crate::link::rpc).
//!
//! **Faults**: crash, reordering.
//!
//! **Source**: Lynch, MIT 6.852 (2009), class 23, the single-copy simulation of shared memory.
//!
//! **Cost** of a request: two messages in one round trip, or none if the owner issues it. Nothing is persisted.
//!
//! **Checked by** systems of two and three processes, with crashes; conformance of every step of a register to
//! `tla/shared_memory/SingleCopy.tla`, which refines `tla/register/Histories.tla`; and mutation testing.
//! [Counterexamples](crate::counterexamples::single_copy) show what it does not guarantee.

#![doc(alias("central server"))]

use crate::crash_stop;
use crate::event::{Data, Emit, Event};
use crate::link_model::{self, Links};
use crate::register::{Indication, Request};
use crate::shared_memory::{Access, Accessed};
use crate::stack::Keyed;
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// A process that shares an object with state `S`, requests `R` and responses `I`.
#[derive(Clone, Debug)]
pub struct SingleCopy<S, R, I> {
    owner: Id,
    first: S,
    apply: fn(&mut S, R) -> I,
}

/// A single-copy register.
pub type Register<V> = SingleCopy<Option<V>, Request<V>, Indication<V>>;

/// A set of single-copy registers, one per key.
pub type Cells<K, V> = SingleCopy<BTreeMap<K, V>, Access<K, V>, Accessed<K, V>>;

impl<S, R, I> SingleCopy<S, R, I> {
    /// Creates a process of an object whose initial state is `first`. `apply` must be deterministic: its effect and its
    /// result may depend only on its arguments.
    pub fn new(owner: Id, first: S, apply: fn(&mut S, R) -> I) -> Self {
        SingleCopy { owner, first, apply }
    }
}

impl<V: Data> Register<V> {
    /// Creates a process of a register that every process may write.
    pub fn register(owner: Id) -> Self {
        SingleCopy::new(owner, None, access)
    }
}

impl<K: Data, V: Data> Cells<K, V> {
    /// Creates a process of a set of registers, one per key.
    pub fn cells(owner: Id) -> Self {
        SingleCopy::new(owner, BTreeMap::new(), |cells, Keyed { key, what: request }| {
            let mut cell = cells.remove(&key);
            let answer = access(&mut cell, request);
            cells.extend(cell.map(|value| (key.clone(), value)));
            Keyed::new(key, answer)
        })
    }
}

fn access<V: Clone>(register: &mut Option<V>, request: Request<V>) -> Indication<V> {
    match request {
        Request::Read { number } => Indication::Value { number, value: register.clone() },
        Request::Write { number, value } => {
            *register = Some(value);
            Indication::Written { number }
        }
    }
}

/// A message between processes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Message<R, I> {
    /// To the owner: a request.
    Invoke(R),
    /// From the owner: the response.
    Respond(I),
}

impl<S: Data, R: Data, I: Data> Actor for SingleCopy<S, R, I> {
    type Msg = Event<R, I, Message<R, I>>;
    /// The object's state. Only the owner's copy ever changes.
    type State = S;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _id: Id, _storage: &Option<()>, out: &mut Out<Self>) -> S {
        crash_stop::assume("single_copy", out);
        link_model::assume("single_copy", Links::PERFECT, out);
        self.first.clone()
    }

    fn on_msg(&self, id: Id, object: &mut Cow<S>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        match event {
            Event::Request(request) => out.wire(self.owner, Message::Invoke(request)),
            Event::Wire(Message::Invoke(request)) => {
                out.wire(from, Message::Respond((self.apply)(object.to_mut(), request)))
            }
            Event::Wire(Message::Respond(answer)) => out.indicate(id, answer),
            Event::Indication(_) => {}
        }
    }

    fn name(&self) -> String {
        "Single copy".to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cell_keeps_its_own_value_and_a_read_leaves_no_trace() {
        let SingleCopy { first: mut cells, apply, .. } = SingleCopy::cells(Id::from(0));
        apply(&mut cells, Keyed::new('a', Request::Write { number: 1, value: 7 }));
        let found = ['a', 'b']
            .map(|key| crate::shared_memory::found(apply(&mut cells, Keyed::new(key, Request::Read { number: 2 }))));
        assert_eq!((found, cells), ([Some(7), None], BTreeMap::from([('a', 7)])));
    }
}

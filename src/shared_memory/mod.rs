//! Distributed shared memory over message passing: objects that all processes access as if there were a single copy.
//!
//! | module | object | built on | operations complete |
//! | --- | --- | --- | --- |
//! | [`single_copy`] | any object | links | while the owner is up |
//! | [`ownership`] | a page of variables that migrates on access | links | while no process crashes |
//! | [`eager_release`] | words and locks, with [`release`] consistency | links | while no process crashes |
//! | [`lazy_release`] | words and locks, with [`release`] consistency | links | while a lock's processes are up |
//! | [`atomic_snapshot`] | one value per writer, all read atomically | registers | despite crashes (wait-free) |
//!
//! A shared-memory algorithm is a layer on *cells*: keyed registers that take an [`Access`] and respond with an
//! [`Accessed`]. It is model-checked on [`SingleCopy::cells`](single_copy::SingleCopy::cells), and runs on
//! [`Many`](crate::stack::Many) instances of [ABD](crate::register::abd), which tolerate the crash of a minority.
//!
//! Source: Lynch, MIT 6.852 (2009), class 23.

#![doc(alias("DSM", "distributed shared memory"))]

use crate::register::{Indication, Request};
use crate::stack::Keyed;
use std::fmt::Debug;

pub mod atomic_snapshot;
pub mod eager_release;
pub mod lazy_release;
pub mod multiple_writer;
pub mod ownership;
pub mod paging;
pub mod release;
pub mod single_copy;

/// Request: reads or writes the cell identified by a key of type `K`.
pub type Access<K, V> = Keyed<K, Request<V>>;

/// Indication: the response to a cell access.
pub type Accessed<K, V> = Keyed<K, Indication<V>>;

/// Returns the value that an access read. Returns `None` for a write, and for a cell that was never written.
///
/// # Panics
///
/// Panics if the access was rejected. This means that the cells were not configured with the writers that the layer
/// above them needs.
pub fn found<K: Debug, V>(Keyed { key, what }: Accessed<K, V>) -> Option<V> {
    match what {
        Indication::Value { value, .. } => value,
        Indication::Written { .. } => None,
        Indication::Refused { reason, .. } => {
            panic!("cell {key:?} rejected an access ({reason:?}); the cells must allow the writers of the layer above")
        }
    }
}

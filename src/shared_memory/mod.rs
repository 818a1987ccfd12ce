//! Shared memory on message passing: objects that all processes use as if there were a single copy.
//!
//! | module | object | stands on | operations end |
//! | --- | --- | --- | --- |
//! | [`single_copy`] | any | links | while its owner is up |
//! | [`ownership`] | a page of variables, which moves to its user | links | while nobody stops |
//! | [`atomic_snapshot`] | a value of each process, all read at one moment | registers | whoever stops |
//!
//! An algorithm for shared memory is a layer on *cells*: registers with keys, which take an [`Access`] and answer with
//! an [`Accessed`]. It is checked on [`SingleCopy::cells`](single_copy::SingleCopy::cells), and runs on
//! [`Many`](crate::stack::Many) registers of [ABD](crate::register::abd), which survive a minority of crashes.
//!
//! Source: Lynch, MIT 6.852 (2009), class 23.

#![doc(alias("DSM", "distributed shared memory"))]

use crate::register::{Indication, Request};
use crate::stack::Keyed;
use std::fmt::Debug;

pub mod atomic_snapshot;
pub mod ownership;
pub mod paging;
pub mod single_copy;

/// Request: reads or writes the cell with a key `K`.
pub type Access<K, V> = Keyed<K, Request<V>>;

/// Indication: an access has ended.
pub type Accessed<K, V> = Keyed<K, Indication<V>>;

/// Returns the value that an access has found: none for a write, and for a cell that was never written.
///
/// # Panics
///
/// When the access was refused: then the cells were built with other writers than the layer on them needs.
pub fn found<K: Debug, V>(Keyed { key, what }: Accessed<K, V>) -> Option<V> {
    match what {
        Indication::Value { value, .. } => value,
        Indication::Written { .. } => None,
        Indication::Refused { reason, .. } => {
            panic!("the cell {key:?} refuses an access of the layer on it: {reason:?}")
        }
    }
}

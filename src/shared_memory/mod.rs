//! Distributed shared memory over message passing: objects that all processes access as if there were a single copy.
//!
//! | module | object | built on | operations complete |
//! | --- | --- | --- | --- |
//! | [`single_copy`] | any object | links | while the owner is up |
//! | [`dsm`] | a page of variables that migrates on access | links | while no process crashes |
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

pub mod atomic_snapshot;
pub mod dsm;
pub mod eager_release;
pub mod lazy_release;
pub mod multiple_writer;
pub mod paging;
pub mod release;
pub mod single_copy;

pub use crate::register::{Access, Accessed, found};

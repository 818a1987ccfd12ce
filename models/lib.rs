//! Models of the algorithms in [`synod`]. Each *system* states the faults that may occur, the properties that must hold
//! and the expected number of states.
//!
//! [`algorithms`] returns the registry of all algorithms. `synod_mutants::algorithms` returns the same registry with
//! each algorithm's mutants added.

#[macro_use]
extern crate synod_testkit;

pub mod batch;
pub mod broadcast;
pub mod commit;
pub mod consensus;
pub mod crdt;
pub mod detector;
pub mod election;
pub mod generals;
pub mod link;
pub mod mutex;
pub mod register;
pub mod replication;
pub mod service;
pub mod shared_memory;
pub mod snapshot;
pub mod time;
mod topics;
pub mod transaction;

pub use synod_testkit::*;
pub use topics::{TOPICS, topic};

/// Returns every algorithm, grouped by family, in the order of the library's documentation.
pub fn algorithms() -> Vec<Algorithm> {
    let families = [
        link::algorithms(),
        broadcast::algorithms(),
        consensus::algorithms(),
        generals::algorithms(),
        register::algorithms(),
        shared_memory::algorithms(),
        commit::algorithms(),
        transaction::algorithms(),
        detector::algorithms(),
        election::algorithms(),
        mutex::algorithms(),
        replication::algorithms(),
        crdt::algorithms(),
        snapshot::algorithms(),
        time::algorithms(),
        batch::algorithms(),
        service::algorithms(),
    ];
    families.into_iter().flatten().collect()
}

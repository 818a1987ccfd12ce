//! Models of the algorithms in `synod`. Each *system* states the faults that may occur, the properties that must hold
//! and the expected number of states.
//!
//! Each family is a package, which this one re-exports.
//!
//! [`algorithms`] returns the registry of all algorithms. `synod_mutants::algorithms` returns the same registry with
//! each algorithm's mutants added.

#[doc(hidden)]
pub mod guarantees;
mod lessons;
mod showcases;
mod topics;

use synod_models_common::labels;

pub use lessons::lessons;
#[doc(hidden)]
pub use showcases::mark as mark_showcase;
pub use synod_models_batch as batch;
pub use synod_models_broadcast as broadcast;
pub use synod_models_commit as commit;
pub use synod_models_consensus as consensus;
pub use synod_models_crdt as crdt;
pub use synod_models_detector as detector;
pub use synod_models_election as election;
pub use synod_models_generals as generals;
pub use synod_models_link as link;
pub use synod_models_mutex as mutex;
pub use synod_models_register as register;
pub use synod_models_replication as replication;
pub use synod_models_service as service;
pub use synod_models_shared_memory as shared_memory;
pub use synod_models_snapshot as snapshot;
pub use synod_models_time as time;
pub use synod_models_transaction as transaction;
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
    families.into_iter().flatten().map(showcases::mark).map(guarantees::declare).map(labels::attach).collect()
}

//! Models of the algorithms in `synod`. Each *system* states the faults that may occur, the properties that must hold
//! and the expected number of states.
//!
//! Each family is a package, which this one re-exports. It has a feature of its name, and all are on by default.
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
pub use synod_testkit::*;
pub use topics::{TOPICS, topic};

macro_rules! families {
    ($($feature:literal: $package:ident as $name:ident,)*) => {
        $(#[cfg(feature = $feature)] pub use $package as $name;)*
        const FAMILIES: &[fn() -> Vec<Algorithm>] = &[$(#[cfg(feature = $feature)] $name::algorithms,)*];
    };
}

families! {
    "link": synod_models_link as link,
    "broadcast": synod_models_broadcast as broadcast,
    "consensus": synod_models_consensus as consensus,
    "generals": synod_models_generals as generals,
    "register": synod_models_register as register,
    "shared_memory": synod_models_shared_memory as shared_memory,
    "commit": synod_models_commit as commit,
    "transaction": synod_models_transaction as transaction,
    "detector": synod_models_detector as detector,
    "election": synod_models_election as election,
    "mutex": synod_models_mutex as mutex,
    "replication": synod_models_replication as replication,
    "crdt": synod_models_crdt as crdt,
    "snapshot": synod_models_snapshot as snapshot,
    "time": synod_models_time as time,
    "batch": synod_models_batch as batch,
    "service": synod_models_service as service,
}

/// Returns every algorithm, grouped by family, in the order of the library's documentation.
pub fn algorithms() -> Vec<Algorithm> {
    let algorithms = FAMILIES.iter().flat_map(|family| family());
    algorithms.map(showcases::mark).map(guarantees::declare).map(labels::attach).collect()
}

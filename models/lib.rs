//! The systems in which the algorithms of [`synod`] are checked: what may go wrong in each, what must hold all the same,
//! and how many states that makes.
//!
//! [`algorithms`] is the table of all of them. Which errors would be caught is told by `synod_mutants::algorithms`: the same table,
//! with the known-wrong variants. That is what the tool `synod` reads.

#[macro_use]
mod systems;

mod algorithm;
pub mod broadcast;
mod case;
pub mod commit;
pub mod conformance;
pub mod consensus;
pub mod crdt;
pub mod detector;
pub mod election;
mod explorable;
pub mod generals;
pub mod link;
pub mod live;
mod mutant;
pub mod mutex;
mod names;
pub mod register;
pub mod replication;
pub mod share;
pub mod shared_memory;
pub mod snapshot;
pub mod transaction;

pub use algorithm::Algorithm;
pub use case::{Case, Expectation};
pub use explorable::{Explorable, Fallen, Simulated, StaterightChecker};
pub use mutant::{Mutant, Wrong};

/// Every algorithm, family by family, in the order of the library's own table.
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
    ];
    families.into_iter().flatten().collect()
}

//! The [workloads](synod_problems::commit::workloads) of atomic commit.

pub use synod_problems::commit::workloads::*;

//! The [workloads](synod_problems::consensus::workloads) of consensus.

pub use synod_problems::consensus::workloads::*;

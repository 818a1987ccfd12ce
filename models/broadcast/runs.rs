//! The [workloads](synod_problems::broadcast::workloads) of broadcast.

pub use synod_problems::broadcast::workloads::*;

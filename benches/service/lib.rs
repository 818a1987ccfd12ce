//! What the benchmarks of this package share: their nodes are processes on this machine.

pub mod etcd;
pub mod machine;
pub mod process;
pub mod statistics;

/// Any error of a benchmark.
pub type Error = Box<dyn std::error::Error + Send + Sync>;

//! The cost of an operation: three processes on [`Core`](synod::runtime::Core) in one thread, under a closed-loop load.
//!
//! Time is simulated: a message takes 100 µs, and timers fire as they would on nodes. Nothing is serialized or written,
//! except that a sample of the saves is measured as a store would write them. The figures include the driver's queues
//! and timers, and an allocator that counts.

pub mod algorithms;
mod batch;
mod cluster;
mod gfs;
mod instances;
mod load;
mod measure;
pub mod memory;
mod spanner;
mod time;
mod value;
pub mod workloads;

pub use cluster::{PROCESSES, changes, start, whole};
pub use load::{LOADS, Load};
pub use measure::{Cost, Counts, Run};
pub use value::Value;

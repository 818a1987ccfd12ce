//! The [workloads](synod_problems::register::workloads) of registers.

pub use synod_problems::register::workloads::{in_sequence as doing, overlapping as hurried, *};

//! Batch processing: divide a job over a large input into tasks, and run them on workers that may fail.
//!
//! [`map_reduce`] schedules the tasks. `runtime::map_reduce` (feature `runtime`) executes them on files.

pub mod map_reduce;

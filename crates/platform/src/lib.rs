//! What differs between operating systems: memory, time, open files and text encodings.
//!
//! This is an internal package of Synod, and its interface is not stable.

pub mod budget;
mod cgroup;
pub mod files;
mod mapped;
pub mod memory;
pub mod text;
pub mod time;
mod ulimit;

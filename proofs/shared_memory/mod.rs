//! The cores of shared memory.

mod ownership;
mod paging;

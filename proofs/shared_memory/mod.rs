//! The cores of shared memory.

mod eager_release;
mod lazy_release;
mod ownership;
mod paging;

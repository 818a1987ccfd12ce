//! The cores of shared memory.

mod dsm;
mod eager_release;
mod lazy_release;
mod paging;

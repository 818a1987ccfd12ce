//! A memory budget for the reader under test.
//!
//! The allocator is the `cap` crate, which wraps the system allocator.

use cap::Cap;
use std::alloc::System;

#[global_allocator]
static ALLOCATOR: Cap<System> = Cap::new(System, usize::MAX);

/// Runs `reader` with a budget of `bytes` beyond the memory now in use. An allocation above the budget fails, which
/// aborts the program with the allocating stack.
///
/// # Panics
///
/// Panics if the limit overflows `usize`.
pub fn within<T>(bytes: usize, reader: impl FnOnce() -> T) -> T {
    ALLOCATOR.set_limit(ALLOCATOR.allocated() + bytes).expect("more than is in use");
    let read = reader();
    ALLOCATOR.set_limit(usize::MAX).expect("more than there is");
    read
}

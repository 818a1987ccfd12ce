//! A memory budget for the reader under test.
//!
//! The allocator is the `cap` crate, which wraps the system allocator.

use cap::Cap;
use std::alloc::System;

#[global_allocator]
static ALLOCATOR: Cap<System> = Cap::new(System, usize::MAX);

/// Calls a reader with a budget of bytes beyond those in use now. Where it wants more, it gets none and the
/// program ends, with the stack of whoever wanted it.
///
/// # Panics
///
/// Panics if the budget is beyond all memory.
pub fn within<T>(bytes: usize, reader: impl FnOnce() -> T) -> T {
    ALLOCATOR.set_limit(ALLOCATOR.allocated() + bytes).expect("more than is in use");
    let read = reader();
    ALLOCATOR.set_limit(usize::MAX).expect("more than there is");
    read
}

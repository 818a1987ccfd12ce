//! Limits the stack that a recursive definition may use.

use crate::error::{Result, fail};
use std::cell::Cell;

/// The number of bytes that an evaluation may use of its caller's stack.
pub const SHALLOW_BYTES: usize = 512 << 10;
/// The number of bytes that it may use on a thread of its own.
pub const DEEP_BYTES: usize = 128 << 20;

#[derive(Default)]
pub struct Stack {
    start: Cell<usize>,
    limit: Cell<usize>,
    has_overflowed: Cell<bool>,
}

fn position() -> usize {
    let marker = 0_u8;
    std::ptr::from_ref(&marker).addr()
}

impl Stack {
    /// Allows `bytes` more than the caller uses.
    pub fn allow(&self, bytes: usize) {
        self.start.set(position());
        self.limit.set(bytes);
        self.has_overflowed.set(false);
    }

    pub fn check(&self) -> Result<()> {
        if self.start.get().abs_diff(position()) > self.limit.get() {
            self.has_overflowed.set(true);
            return fail("the recursion is too deep");
        }
        Ok(())
    }

    pub fn has_overflowed(&self) -> bool {
        self.has_overflowed.get()
    }
}

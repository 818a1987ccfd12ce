//! Limits on recursion over an application's values, because a stack overflow aborts the process.
//!
//! The limits are in bytes, since the size of a level depends on the type and the build. Reading may take more than
//! writing, so that another build can read what was written.

use std::cell::Cell;
use std::thread::Builder;

/// Only the pages that are used take memory.
const DEEP: usize = 128 << 20;

thread_local! {
    /// The bytes for writing and for reading. Threads of tokio and of the standard library have 2 MiB.
    static BUDGETS: Cell<(usize, usize)> = const { Cell::new((512 << 10, 1536 << 10)) };
}

pub(super) fn deep() -> Builder {
    Builder::new().stack_size(DEEP)
}

/// Returns `false` if a limit on the process's address space leaves no room for a deep stack.
pub fn can_be_deep() -> bool {
    deep().spawn(|| {}).is_ok_and(|probe| probe.join().is_ok())
}

/// Must be the first call on a [`deep`] thread.
pub(super) fn enter_deep<T>(work: impl FnOnce() -> T) -> T {
    BUDGETS.set((DEEP / 16, DEEP / 4 * 3));
    work()
}

/// Halves the limit for writing during a call.
pub fn with_margin<T>(work: impl FnOnce() -> T) -> T {
    struct Restore((usize, usize));
    impl Drop for Restore {
        fn drop(&mut self) {
            BUDGETS.set(self.0);
        }
    }
    let (writing, reading) = BUDGETS.get();
    let _restore = Restore(BUDGETS.replace((writing / 2, reading)));
    work()
}

/// The lowest address that the stack may reach. It grows downward on all supported targets.
#[derive(Clone, Copy)]
pub struct StackLimit(usize);

impl StackLimit {
    pub fn for_writing() -> Self {
        StackLimit(position().saturating_sub(BUDGETS.get().0))
    }

    pub fn for_reading() -> Self {
        StackLimit(position().saturating_sub(BUDGETS.get().1))
    }

    #[inline]
    pub fn is_exceeded(self) -> bool {
        position() < self.0
    }

    /// Returns whether an address is on the stack below `start`.
    #[inline]
    pub fn covers(self, start: usize, address: usize) -> bool {
        (self.0..start).contains(&address)
    }
}

#[inline]
fn position() -> usize {
    let local = 0_u8;
    (&raw const local).addr()
}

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

/// The stack grows downward on all supported targets.
#[derive(Clone, Copy)]
pub struct StackLimit {
    /// The lowest address that the stack may reach.
    lowest: usize,
    /// The bytes that [`reserve_level`](Self::reserve_level) sets aside. A default budget holds 170 levels, so it
    /// admits whatever `serde_json` parses.
    level: usize,
}

impl StackLimit {
    pub fn for_writing() -> Self {
        StackLimit { lowest: position().saturating_sub(BUDGETS.get().0), level: 3 << 10 }
    }

    pub fn for_reading() -> Self {
        StackLimit { lowest: position().saturating_sub(BUDGETS.get().1), level: 9 << 10 }
    }

    #[inline]
    pub fn is_exceeded(self) -> bool {
        position() < self.lowest
    }

    /// Sets aside stack for one level of a later recursion that cannot check this limit. Takes and returns the address
    /// that the recursion would reach, which is `None` before its first level. Returns `None` past the limit.
    pub fn reserve_level(self, reached: Option<usize>) -> Option<usize> {
        reached.unwrap_or_else(position).checked_sub(self.level).filter(|address| *address >= self.lowest)
    }
}

#[inline]
fn position() -> usize {
    let local = 0_u8;
    (&raw const local).addr()
}

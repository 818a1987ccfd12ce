//! Keeps recursion from overflowing the stack.
//!
//! A chain such as `a @@ b @@ …` is a syntax tree as deep as it is long. `tla-syntax` parses, clones, prints and
//! drops trees recursively, so all of that must happen [on a large stack](on_large_stack).

use crate::error::{Result, fail};
use std::cell::Cell;
use std::thread;

/// The size of a large stack. Only the pages that are used take memory.
const LARGE_BYTES: usize = 512 << 20;
/// The number of bytes that an evaluation may use of its caller's stack.
const SHALLOW_BYTES: usize = 512 << 10;
/// The number of bytes that it may use of a large stack.
const DEEP_BYTES: usize = 128 << 20;
/// The deepest expression that is read. An unoptimized build must be able to parse and compile it on a large stack.
const DEPTH_MAX: usize = 15_000;

thread_local! {
    static IS_LARGE: Cell<bool> = const { Cell::new(false) };
}

/// Runs `task` on a stack that suffices for any syntax tree that this crate returns.
///
/// If no such thread can be started, it runs on the caller's stack, where only shallow expressions are read.
pub fn on_large_stack<T: Send>(task: impl FnOnce() -> T + Send) -> T {
    let mut task = Some(task);
    let mut result = None;
    run_once(&mut || result = task.take().map(|task| task()));
    result.expect("the task has run")
}

fn run_once(task: &mut (dyn FnMut() + Send)) {
    let has_run = !IS_LARGE.get()
        && thread::scope(|scope| {
            let spawned = thread::Builder::new().stack_size(LARGE_BYTES).spawn_scoped(scope, || {
                IS_LARGE.set(true);
                task();
            });
            spawned.map(|thread| thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))).is_ok()
        });
    if !has_run {
        task();
    }
}

/// Returns the number of levels that an expression may have on this thread.
pub fn depth_limit() -> usize {
    if IS_LARGE.get() { DEPTH_MAX } else { tla_syntax::DEFAULT_NESTING_LIMIT }
}

/// The part of the stack that an evaluation may use.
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
    /// Starts to measure at the caller.
    pub fn reset(&self) {
        self.start.set(position());
        self.limit.set(if IS_LARGE.get() { DEEP_BYTES } else { SHALLOW_BYTES });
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

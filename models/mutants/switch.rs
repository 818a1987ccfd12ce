//! Selects the mutant whose code runs. The selection belongs to a thread, so searches do not affect each other.

use std::cell::Cell;

thread_local! {
    static ACTIVE: Cell<Option<usize>> = const { Cell::new(None) };
}

/// Returns the number of the active mutant. Each function that a mutant changes begins by matching on it.
pub(crate) fn active() -> Option<usize> {
    ACTIVE.get()
}

/// Calls `run` with mutant `number` active on this thread.
pub(crate) fn with<T>(number: usize, run: impl FnOnce() -> T) -> T {
    struct Restore(Option<usize>);

    impl Drop for Restore {
        fn drop(&mut self) {
            ACTIVE.set(self.0);
        }
    }

    let _restore = Restore(ACTIVE.replace(Some(number)));
    run()
}

//! Per-thread mutable data behind a shared reference.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The number of slots, which exceeds the number of search threads.
const DESKS: usize = 64;

/// One slot per thread. If two threads share a slot, one waits for the other.
pub(super) struct Desks<T>(Vec<Desk<T>>);

/// A slot, padded to its own cache lines to avoid false sharing.
#[repr(align(128))]
struct Desk<T>(Mutex<Option<T>>);

impl<T> Desks<T> {
    pub fn new() -> Self {
        Desks((0..DESKS).map(|_| Desk(Mutex::new(None))).collect())
    }

    /// Locks the desk of the calling thread.
    pub fn mine(&self) -> MutexGuard<'_, Option<T>> {
        static THREADS: AtomicUsize = AtomicUsize::new(0);
        thread_local!(static PLACE: usize = THREADS.fetch_add(1, Ordering::Relaxed) % DESKS);
        self.0[PLACE.with(|place| *place)].0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_thread_keeps_its_own_value() {
        let desks = Desks::new();
        std::thread::scope(|scope| {
            for number in 0..4 {
                let desks = &desks;
                scope.spawn(move || {
                    for step in 0..1000 {
                        let left = desks.mine().replace((number, step));
                        assert_eq!(left, (step > 0).then(|| (number, step - 1)));
                    }
                });
            }
        });
    }
}

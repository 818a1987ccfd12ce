//! A barrier for the threads of a search, at which they also exchange bits.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Condvar, Mutex, PoisonError};

/// How many times a thread polls for the others before it sleeps. Levels with few states end soon.
const QUICK_LOOKS: usize = 1 << 6;

/// Each thread waits for all others, and receives the union of the bits that they passed in.
pub(super) struct Barrier {
    threads: usize,
    state: Mutex<Meeting>,
    /// The number of times the barrier has been released.
    met: AtomicU64,
    everyone: Condvar,
}

#[derive(Default)]
struct Meeting {
    arrived: usize,
    brought: u32,
    outcome: u32,
    number: u64,
    abandoned: bool,
}

/// The error when a thread of the search has panicked: the others must not wait for it.
#[derive(Debug)]
pub(super) struct Abandoned;

impl Barrier {
    pub fn new(threads: usize) -> Self {
        Barrier { threads, state: Mutex::default(), met: AtomicU64::new(0), everyone: Condvar::new() }
    }

    /// Waits for all threads, and returns the union of their bits.
    pub fn meet(&self, bits: u32) -> Result<u32, Abandoned> {
        if self.threads == 1 {
            return Ok(bits);
        }
        let mut meeting = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        meeting.brought |= bits;
        meeting.arrived += 1;
        let number = meeting.number;
        if meeting.arrived == self.threads {
            meeting.outcome = std::mem::take(&mut meeting.brought);
            meeting.arrived = 0;
            meeting.number += 1;
            self.met.store(meeting.number, Ordering::Relaxed);
            self.everyone.notify_all();
            return Ok(meeting.outcome);
        }
        drop(meeting);
        for _ in 0..QUICK_LOOKS {
            if self.met.load(Ordering::Relaxed) != number {
                break;
            }
            std::thread::yield_now();
        }
        let mut meeting = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        while meeting.number == number && !meeting.abandoned {
            meeting = self.everyone.wait(meeting).unwrap_or_else(PoisonError::into_inner);
        }
        if meeting.abandoned { Err(Abandoned) } else { Ok(meeting.outcome) }
    }

    /// Wakes the other threads and signals that this one will never arrive.
    pub fn abandon(&self) {
        self.state.lock().unwrap_or_else(PoisonError::into_inner).abandoned = true;
        self.everyone.notify_all();
    }
}

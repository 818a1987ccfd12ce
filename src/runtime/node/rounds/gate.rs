//! The signal by which a node tells its application when to submit proposals.

use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use tokio::sync::Notify;

/// It is only a hint: a proposal that is submitted while the gate is closed waits in the node.
pub(in crate::runtime::node) struct Gate {
    is_open: AtomicBool,
    /// Whether the application has had proposals to submit since the gate was last opened.
    is_awaited: AtomicBool,
    opened: Notify,
}

impl Gate {
    pub fn new() -> Self {
        Gate { is_open: AtomicBool::new(true), is_awaited: AtomicBool::new(false), opened: Notify::new() }
    }

    pub fn is_open(&self) -> bool {
        self.is_open.load(SeqCst)
    }

    pub fn is_awaited(&self) -> bool {
        self.is_awaited.load(SeqCst)
    }

    pub fn close(&self) {
        self.is_open.store(false, SeqCst);
    }

    /// Opens the gate, and returns whether the application was waiting for that.
    pub fn open(&self) -> bool {
        if self.is_open.swap(true, SeqCst) {
            return false;
        }
        self.opened.notify_waiters();
        self.is_awaited.swap(false, SeqCst)
    }

    /// Waits until the gate is open, or has been open since this call.
    pub async fn opened(&self) {
        // Created before the test, so that it misses no notification after it.
        let opened = self.opened.notified();
        if !self.is_open() {
            self.is_awaited.store(true, SeqCst);
            opened.await;
        }
    }
}

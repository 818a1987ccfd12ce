//! Work on other threads under tokio's paused clock.

use std::sync::mpsc;

/// Keeps a paused clock from advancing until it is dropped. Otherwise the clock would jump to the next timer as soon as
/// all tasks wait for a thread. Tokio does not advance it while a blocking task runs.
pub(in crate::runtime) struct ClockHold {
    _release: mpsc::Sender<()>,
}

impl ClockHold {
    pub fn new() -> Self {
        let (_release, released) = mpsc::channel();
        tokio::task::spawn_blocking(move || released.recv());
        ClockHold { _release }
    }
}

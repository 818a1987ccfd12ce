//! A wait for tests without an async runtime.

use std::time::{Duration, Instant};

/// The timeout for any expected event.
pub const WAIT_TIMEOUT: Duration = Duration::from_secs(30);

/// Polls until `look` returns `Some`, and panics after [`WAIT_TIMEOUT`].
#[track_caller]
pub fn until<T>(what: &str, mut look: impl FnMut() -> Option<T>) -> T {
    let deadline = Instant::now() + WAIT_TIMEOUT;
    loop {
        if let Some(found) = look() {
            return found;
        }
        assert!(Instant::now() < deadline, "{what}: not within {WAIT_TIMEOUT:?}");
        std::thread::sleep(Duration::from_millis(5));
    }
}

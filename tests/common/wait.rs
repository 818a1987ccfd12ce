//! Waits with a timeout, whose panic names the caller.

use std::panic::Location;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// Awaits `future`, and panics after a minute.
#[track_caller]
pub fn soon<T>(future: impl Future<Output = T>) -> impl Future<Output = T> {
    let caller = Location::caller();
    async move { timeout(Duration::from_secs(60), future).await.unwrap_or_else(|_| panic!("timed out at {caller}")) }
}

/// Polls until `holds` returns `true`, and panics after a minute.
#[track_caller]
pub fn until(holds: impl Fn() -> bool) -> impl Future<Output = ()> {
    soon(async move {
        while !holds() {
            sleep(Duration::from_millis(1)).await;
        }
    })
}

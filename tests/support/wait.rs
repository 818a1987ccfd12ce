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
pub fn until(mut holds: impl FnMut() -> bool) -> impl Future<Output = ()> {
    soon(poll(1, move || holds().then_some(())))
}

/// Polls until `probe` returns a value, and panics after a minute.
#[track_caller]
pub fn until_some<T>(probe: impl FnMut() -> Option<T>) -> impl Future<Output = T> {
    soon(poll(10, probe))
}

/// Polls a condition that makes requests, which may time out themselves. Panics after five minutes.
pub async fn until_async(mut holds: impl AsyncFnMut() -> bool) {
    let wait = async {
        while !holds().await {
            sleep(Duration::from_millis(20)).await;
        }
    };
    timeout(Duration::from_secs(300), wait).await.expect("timed out");
}

async fn poll<T>(interval_ms: u64, mut probe: impl FnMut() -> Option<T>) -> T {
    loop {
        match probe() {
            Some(value) => return value,
            None => sleep(Duration::from_millis(interval_ms)).await,
        }
    }
}

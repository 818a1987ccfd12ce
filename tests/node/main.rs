//! Actors as nodes: the order of their effects, time, back-pressure, and what happens when something breaks.

mod algorithms;
mod calls;
mod catching_up;
mod choices;
mod clients;
mod cluster;
mod commit;
mod config;
mod crash_stop;
mod crashes;
mod earlier;
mod early;
mod failures;
mod flow;
mod foreign;
mod full;
mod halves;
mod hosted;
mod kept;
mod observed;
mod order;
mod peers;
mod pressure;
mod puppet;
mod record;
mod sealed;
mod shutdown;
mod tcp;
mod timers;
mod wire;

use std::future::Future;
use std::time::Duration;

/// Awaits `what`, and panics after 30 s.
async fn soon<T>(what: impl Future<Output = T>) -> T {
    tokio::time::timeout(Duration::from_secs(30), what).await.expect("what must happen has happened within 30 s")
}

/// Polls until `holds` returns `true`, and panics after 30 s.
async fn until(holds: impl Fn() -> bool) {
    soon(async {
        while !holds() {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    })
    .await;
}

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
#[cfg(unix)]
mod exposure;
mod failures;
mod flow;
mod foreign;
mod full;
mod halves;
mod hosted;
mod kept;
mod links;
mod observed;
mod order;
mod peers;
mod pressure;
mod puppet;
mod record;
mod sealed;
mod shutdown;
mod tcp;
mod threads;
mod timers;
mod wire;

use synod::runtime::replica::Sandbox;
use synod_test_support::wait::{soon, until};

/// Runs the start of a node on a simulated machine, so that the node follows the test's paused clock.
async fn in_sandbox<T: Send + 'static>(start: impl Future<Output = T> + Send + 'static) -> T {
    Sandbox::new(1).run(0, start).await
}

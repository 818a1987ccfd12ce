//! Advances the clock on which [idempotency keys](synod::service::idempotency) age, with the monotonic clock of leases.

use super::Standing;
use super::log::number_of;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use synod::consensus::raft::{Indication, Request};
use synod::runtime::Handle;
use synod::service::idempotency::Timer;
use synod::service::key_value::keyspace::{Action, Reply};
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

/// Runs until the node stops.
pub async fn run(
    node: Handle<Request<Action>, Indication<Reply>>,
    standing: watch::Receiver<Standing>,
    requests: Arc<AtomicU64>,
) {
    let started = Instant::now();
    let mut timer = Timer::default();
    let mut due_on_leader = || {
        let standing = standing.borrow();
        let replicated = standing.replicated.as_ref()?;
        // The time is read after the state, so that no measurement starts before its reading.
        timer.poll(replicated.machine.key_schedule(), started.elapsed()).filter(|_| replicated.leads)
    };
    while standing.has_changed().is_ok() {
        if let Some(tick) = due_on_leader() {
            let number = requests.fetch_add(1, Relaxed);
            // If this fails, the tick is still due.
            let _ =
                node.call_numbered(Request::Propose { number, command: Action::Tick(tick) }, number, number_of).await;
            // The next measurement starts at once, or each tick would lose a period.
            due_on_leader();
        }
        sleep(Timer::PERIOD).await;
    }
}

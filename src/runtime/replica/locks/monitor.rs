//! Follows a replica's copy of the table: wakes the waiters whose turn it is, and on the leader expires leases.

use super::carrier::Carrier;
use super::key_clock;
use super::relay;
use super::timers::Timers;
use crate::runtime::env::{self, Tunable};
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::shared::call::Input;
use crate::runtime::replica::shared::locks::LockView;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::mpsc::UnboundedSender;
use tokio::time::sleep;

/// The interval at which leases are counted down, and failed calls are retried.
pub(in crate::runtime) const TICK: Tunable<Duration> =
    Tunable::new("lock tick", Duration::from_millis(50), Duration::from_millis(25)..=Duration::from_millis(100));

/// Starts the monitor of a replica. Any replica may become the leader, so each has one, even if its process never asks
/// for a lock. It does not keep the replica running.
pub(crate) fn start<O: Send + 'static>(driver: UnboundedSender<Input<O>>, shared: Arc<Shared>) {
    env::spawn(run(Carrier::new(relay::untyped(driver, shared, ()))));
}

async fn run(carrier: Carrier) {
    tokio::select! {
        biased;
        _ = carrier.replica().stopped() => {}
        () = wake_waiters(carrier.view()) => {}
        () = count_down(&carrier) => {}
        () = key_clock::run(&carrier) => {}
    }
}

async fn wake_waiters(view: &LockView) {
    let mut tables = view.subscribe();
    while tables.changed().await.is_ok() {
        view.wake_waiters();
    }
}

async fn count_down(carrier: &Carrier) {
    let view = carrier.view();
    let mut tables = view.subscribe();
    let mut timers = Timers::default();
    let mut last = view.clock.now();
    while tables.wait_for(|table| !table.queues().is_empty()).await.is_ok() {
        sleep(TICK.get()).await;
        view.prune_waiters();
        // A countdown starts at `now`, which must not precede the renewal or the age that the table shows.
        let table = view.table();
        let now = view.clock.now();
        timers.advance(&table, now - last);
        last = now;
        if carrier.replica().leader() == Some(carrier.replica().id()) {
            for change in timers.take_due(&table) {
                let carrier = carrier.clone();
                // If it fails, the timers return it again.
                env::spawn(async move { carrier.submit(change).await });
            }
        }
    }
}

//! Counts down the leases in a replica's copy of the table, and on the leader expires them.

use super::carrier::Carrier;
use super::timers::Timers;
use super::{firing, key_clock};
use crate::runtime::env::{self, Tunable};
use crate::runtime::replica::calls::watch::wake_watchers;
use crate::runtime::replica::shared::Shared;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

/// The interval at which leases are counted down, and failed calls are retried.
pub(in crate::runtime) const TICK: Tunable<Duration> =
    Tunable::new("lock tick", Duration::from_millis(50), Duration::from_millis(25)..=Duration::from_millis(100));

/// Runs the monitor of a replica. Any replica may become the leader, so each has one, even if its process never asks
/// for a lock. It does not keep the replica running.
pub(crate) async fn run(shared: Arc<Shared>) {
    let carrier = Carrier { shared };
    tokio::select! {
        biased;
        _ = carrier.shared.stopped() => {}
        () = count_down(&carrier) => {}
        () = key_clock::run(&carrier) => {}
        () = firing::run(&carrier) => {}
        () = wake_watchers(&carrier.shared) => {}
    }
}

async fn count_down(carrier: &Carrier) {
    let view = carrier.view();
    let mut timers = Timers::default();
    let mut last = view.clock.now();
    loop {
        view.any_lease().await;
        sleep(TICK.get()).await;
        // A countdown starts at `now`, which must not precede the renewal or the age that the table shows.
        let table = view.table();
        let now = view.clock.now();
        timers.advance(&table, now - last);
        last = now;
        if carrier.is_leader() {
            for change in timers.take_due(&table) {
                let carrier = carrier.clone();
                // If it fails, the timers return it again.
                env::spawn(async move { carrier.submit(change).await });
            }
        }
    }
}

//! Advances the clock on which [idempotency keys](crate::service::idempotency) age, with the monotonic clock of leases.

use super::carrier::Carrier;
use crate::runtime::replica::values::envelope::Request;
use crate::service::idempotency::Timer;
use tokio::time::sleep;

/// Runs as long as the replica, and sleeps while there are no keys.
pub(super) async fn run(carrier: &Carrier) {
    let clock = carrier.view().clock;
    let started = clock.now();
    let mut schedules = carrier.shared.machine.key_schedule.subscribe();
    let mut timer = Timer::default();
    let mut poll = || {
        // The time is read second, so that no measurement starts before its reading.
        let schedule = *carrier.shared.machine.key_schedule.borrow();
        timer.poll(schedule, clock.now() - started)
    };
    while schedules.wait_for(Option::is_some).await.is_ok() {
        if let Some(tick) = poll()
            && carrier.is_leader()
        {
            // If this fails, the tick is still due.
            let _ = carrier.repeat(Request::Tick(tick), 1).await;
            // The next measurement starts at once, or each tick would lose a period.
            poll();
        }
        sleep(Timer::PERIOD).await;
    }
}

//! On the leader, proposes the entries that fire [timers](crate::runtime::replica::Context::schedule) and record the
//! elapsed time. The log decides what each entry does, so a surplus or a late one is harmless.

use super::carrier::Carrier;
use super::monitor::TICK;
use crate::runtime::env::Tunable;
use crate::runtime::replica::machine::timers::Agenda;
use crate::runtime::replica::values::envelope::Request;
use crate::runtime::replica::values::reading::Reading;
use std::future;
use std::time::Duration;
use tokio::time::sleep;

/// The limits of the time between two records of the clock, in milliseconds. A new leader loses what is not recorded.
const MIN_INTERVAL: u64 = 1000;
const MAX_INTERVAL: u64 = 60_000;

/// The fraction of the wait for the next timer that a new leader may lose, as a divisor.
const WAIT_PER_RECORD: u64 = 4;

/// The largest number of timers that are fired together.
const MAX_BURST: Tunable<usize> = Tunable::new("timers fired together", 1024, 1..=16);

#[derive(Debug, PartialEq)]
enum Step {
    Fire(Reading),
    /// It has the index that the machine had reached before the reading.
    Record(Reading, u64),
    /// Waits for this time, or until the agenda or the leader changes.
    Wait(Option<Duration>),
}

/// Runs as long as the replica, and sleeps while it does not lead or no timer is pending.
pub(super) async fn run(carrier: &Carrier) {
    let shared = &carrier.shared;
    let mut agendas = shared.machine.agenda.subscribe();
    let mut view = shared.log.view.clone();
    let mut burst = 1;
    while agendas.wait_for(Option::is_some).await.is_ok() {
        view.mark_unchanged();
        let agenda = *agendas.borrow_and_update();
        // The clock is read after the agenda, so that the reading follows every command that the agenda has.
        let step = match agenda.zip(shared.reading_as_leader()) {
            None => Step::Wait(None),
            Some(_) if !shared.needs_readings() => {
                shared.note("timers wait until every member runs this release of Synod, or is removed".into());
                Step::Wait(Some(TICK.get()))
            }
            Some(_) if !shared.driver.stopwatch.is_running() => Step::Wait(Some(TICK.get())),
            Some((agenda, reading)) => next_step(agenda, reading),
        };
        let result = match step {
            Step::Fire(reading) => {
                let result = carrier.repeat(Request::Fire(reading), burst).await;
                // Only the machine knows how many timers are due. Doubling wastes at most as many entries as it uses.
                burst = (2 * burst).min(MAX_BURST.get());
                result
            }
            Step::Record(reading, seen) => carrier.repeat(Request::Elapse(reading, seen), 1).await,
            Step::Wait(time) => {
                burst = 1;
                tokio::select! {
                    biased;
                    _ = agendas.changed() => {}
                    Ok(()) = view.changed() => {}
                    () = sleep_or_wait_forever(time) => {}
                }
                Ok(())
            }
        };
        if result.is_err() {
            burst = 1;
            sleep(TICK.get()).await;
        }
    }
}

async fn sleep_or_wait_forever(time: Option<Duration>) {
    match time {
        Some(time) => sleep(time).await,
        None => future::pending().await,
    }
}

fn next_step(Agenda { elapsed, next_due }: Agenda, reading: Reading) -> Step {
    // This replica has yet to learn that it no longer leads.
    if elapsed.last.is_some_and(|last| last.tenure > reading.tenure) {
        return Step::Wait(None);
    }
    let Some((now, last)) = elapsed.at(reading).zip(elapsed.last) else { return Step::Record(reading, elapsed.index) };
    let Some(due) = next_due else { return Step::Wait(None) };
    if due < now {
        return Step::Fire(reading);
    }
    // A replica that has not led for long records often, so that timers fire even if no leader lasts.
    let interval = last.millis.min(due.saturating_sub(elapsed.millis) / WAIT_PER_RECORD);
    let next_record = elapsed.millis + interval.clamp(MIN_INTERVAL, MAX_INTERVAL);
    if next_record <= now {
        return Step::Record(reading, elapsed.index);
    }
    Step::Wait(Some(Duration::from_millis(next_record.min(due.saturating_add(1)) - now)))
}

//! The readings of a clock contain the true time, and no narrower ones would.

use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::time::Duration;
use synod::check::check;
use synod::event::Event;
use synod::stack::Stack;
use synod::system::{Processes, System, Timing};
use synod::time::clock::{Clock, Reading};

const SECOND: Duration = Duration::from_secs(1);

/// Keeps the last reading.
struct Reader;

impl Actor for Reader {
    type Msg = Event<Reading, (), ()>;
    type State = Reading;
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Reading {
        Reading::default()
    }

    fn on_msg(&self, _: Id, last: &mut Cow<Reading>, _: Id, event: Self::Msg, _: &mut Out<Self>) {
        if let Event::Request(reading) = event {
            *last.to_mut() = reading;
        }
    }
}

/// Returns the true time, which is how far the one long period of process 0 has run, and the reading of process 1.
fn time_and_reading(processes: Processes<'_, Stack<Clock<Reading, ()>, Reader>>) -> (Duration, Reading) {
    let left = processes.get(Id::from(0)).timers.iter().next().map_or(0, |(_, due)| due.latest);
    (SECOND * u32::from(10 - left), processes.get(Id::from(1)).state().unwrap().below)
}

#[test]
fn the_true_time_lies_within_each_reading_and_reaches_both_ends() {
    for (slowest, lag) in [(1, 0), (1, 2), (2, 0), (2, 1)] {
        let clock = Clock::new(SECOND..slowest * SECOND, 3).lagging(lag * SECOND);
        let system = System::new(
            [Clock::new(10 * SECOND..10 * SECOND, 1), clock].map(|clock| Stack::new(clock, Reader)),
        )
        .timing(Timing::Ticks { unit: SECOND })
        .always("within")
        .processes(|p| matches!(time_and_reading(p), (time, read) if read.earliest <= time && time <= read.latest))
        .sometimes("the earliest")
        .processes(
            |p| matches!(time_and_reading(p), (time, read) if read.earliest == 2 * SECOND && time == read.earliest),
        )
        .sometimes("the latest")
        .processes(
            |p| matches!(time_and_reading(p), (time, read) if read.earliest == 2 * SECOND && time == read.latest),
        );
        check(&system).verified();
    }
}

#[test]
#[should_panic(expected = "the clock's period must be longer than zero")]
fn a_clock_without_a_period_is_refused() {
    Clock::<Reading, ()>::new(Duration::ZERO..SECOND, 3);
}

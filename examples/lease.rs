//! A lease: a lock that expires at a deadline instead of being released. The holder writes to a file while its clock
//! says that the lease is valid.
//!
//! This fails if the clock runs slow, unless the holder allows for the clock error. It also fails if the holder pauses
//! between reading the clock and writing, which no clock can prevent. So each lease carries a fencing token, and the
//! file rejects tokens below the largest it has seen. The checker finds both bugs and no other; a simulation shows the
//! pause and its fix.

use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::time::Duration;
use synod::check::check;
use synod::event::{Emit, Event};
use synod::runtime::simulation::{Simulation, Unsimulated};
use synod::stack::Stack;
use synod::stateright::actor::{Actor, Id, Out};
use synod::system::{Observation, System, Timing};
use synod::time::clock::{Clock, Reading};

/// Process 0 grants leases and stores the file. Every other process requests the lock once.
#[derive(Clone, Copy)]
struct Lock {
    /// Whether a holder allows for the error of its clock.
    is_careful: bool,
    /// How long a holder may pause before it writes.
    pause: Duration,
    /// Whether the file checks fencing tokens.
    fences: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Loan {
    number: u8,
    deadline: Duration,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Wire {
    Ask,
    Lend(Loan),
    Write(u8),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
struct State {
    waiting: Vec<Id>,
    lent: Option<Loan>,
    largest: u8, // the largest token that the file has seen
    held: Option<Loan>,
}

const SECOND: Duration = Duration::from_secs(1);

impl Actor for Lock {
    type Msg = Event<Reading, u8, Wire>; // request: a clock reading; indication: the token of a write
    type State = State;
    type Storage = ();
    type Timer = u8; // the pause of this token's holder
    type Random = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> State {
        if id != Id::from(0) {
            out.wire(Id::from(0), Wire::Ask);
        }
        State::default()
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        match event {
            Event::Request(now) if id == Id::from(0) => lend(state, now, out),
            Event::Request(now) => {
                let time = if self.is_careful { now.latest } else { now.earliest };
                if let Some(loan) = state.held.filter(|loan| time <= loan.deadline) {
                    out.set_timer(loan.number, Duration::ZERO..self.pause);
                }
            }
            Event::Wire(Wire::Ask) => state.waiting.push(from),
            Event::Wire(Wire::Lend(loan)) => state.held = Some(loan),
            Event::Wire(Wire::Write(number)) if number >= state.largest || !self.fences => {
                state.largest = number;
                out.indicate(id, number);
            }
            _ => {}
        }
    }

    fn on_timeout(&self, _: Id, _: &mut Cow<State>, number: &u8, out: &mut Out<Self>) {
        out.wire(Id::from(0), Wire::Write(*number));
    }
}

/// Grants the lease once the previous one has certainly expired, and its last write has had a second to arrive.
fn lend(state: &mut State, now: Reading, out: &mut Out<Lock>) {
    if !state.waiting.is_empty() && state.lent.is_none_or(|last| last.deadline + SECOND < now.earliest) {
        let loan = Loan { number: state.lent.map_or(1, |last| last.number + 1), deadline: now.earliest + 3 * SECOND };
        state.lent = Some(loan);
        out.wire(state.waiting.remove(0), Wire::Lend(loan));
    }
}

fn system(lock: Lock) -> System<Stack<Clock<Reading, u8>, Lock>, Vec<u8>> {
    // By the clock of process 1, a second takes up to two.
    System::new([1, 2, 1].map(|slowest| Stack::new(Clock::new(SECOND..slowest * SECOND, 8), lock)))
        .timing(Timing::Ticks { unit: SECOND }) // a message takes up to a second
        .observing(vec![], |writers: &mut Vec<u8>, seen| {
            if let Observation::Indication { indication, .. } = seen {
                writers.push(*indication);
                writers.dedup();
            }
        })
        .always("nobody writes after the next one")
        .history(|writers| writers.is_sorted())
        .sometimes("both write")
        .history(|writers| writers.len() == 2)
}

fn main() -> Result<(), Unsimulated> {
    let trusting = Lock { is_careful: false, pause: Duration::ZERO, fences: false };
    let careful = Lock { is_careful: true, ..trusting };
    let pausing = Lock { pause: 6 * SECOND, ..careful };
    let fenced = Lock { fences: true, ..pausing };
    println!("{}", check(&system(trusting)).violated("nobody writes after the next one"));
    println!("{}", check(&system(careful)).verified());
    println!("{}", check(&system(pausing)).violated("nobody writes after the next one"));
    println!("{}", check(&system(fenced)).verified());

    // The same systems in virtual time: each seed is another run.
    let failure = Simulation::new(system(pausing))?.search(1, 1_000_000).expect_err("a holder pauses");
    println!("{failure}\n{}", failure.shrink());
    let summary = Simulation::new(system(fenced))?.search(1, 1_000_000).expect("numbers are compared");
    println!("nothing is wrong in {} runs", summary.runs);
    Ok(())
}

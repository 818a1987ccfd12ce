//! An application of [`synod::time::lease`], a lock that expires at a deadline. The holder writes to a file while its
//! clock says that the lease is valid.
//!
//! This fails if the clock runs slow, unless the holder allows for the clock error. It also fails if the holder pauses
//! between reading the clock and writing, which no clock can prevent. So each lease carries a fencing token, and the
//! file rejects tokens below the largest it has seen. The checker finds both bugs and no other; a simulation shows the
//! pause and its fix.

use std::time::Duration;
use synod::check::check;
use synod::runtime::simulation::{Simulation, Unsimulated};
use synod::stack::{Layer, Outputs, Stack};
use synod::stateright::actor::Id;
use synod::system::{Observation, System, Timing};
use synod::time::clock::{Clock, Reading};
use synod::time::lease::{Fence, Grant, Indication, Leases, Request};

const SECOND: Duration = Duration::from_secs(1);

/// The application. Process 0 grants the lease, and each other process takes it for one term.
#[derive(Clone, Copy)]
struct Writer {
    /// Whether it allows for the error of its clock.
    is_careful: bool,
    /// How long it may pause before it writes.
    pause: Duration,
    /// Whether the file checks fencing tokens.
    fences: bool,
}

impl Layer for Writer {
    type Request = Reading;
    type Indication = u64; // the token of a write
    type RequestBelow = Request;
    type IndicationBelow = Indication;
    type State = Option<Grant>;
    type Storage = ();
    type Timer = u64; // the pause before a write with this token
    type Random = ();

    fn on_start(&self, me: Id, _: Option<&()>, out: &mut Outputs<Self>) -> Option<Grant> {
        if me != Id::from(0) {
            out.request(Request::Acquire);
        }
        None
    }

    fn on_request(&self, _: Id, held: &mut Option<Grant>, now: Reading, out: &mut Outputs<Self>) {
        out.request(Request::Time(now));
        let believed = if self.is_careful { now } else { Reading { latest: now.earliest, ..now } };
        if let Some(grant) = held.filter(|grant| grant.lease.is_valid(believed)) {
            out.set_timer(grant.token, Duration::ZERO..self.pause);
        }
    }

    fn on_indication(&self, _: Id, held: &mut Option<Grant>, indication: Indication, out: &mut Outputs<Self>) {
        if let Indication::Held(grant) = indication {
            *held = Some(grant);
            out.set_timer(grant.token, Duration::ZERO..self.pause);
            out.request(Request::Release); // no renewal: the lease runs out
        }
    }

    fn on_timeout(&self, _: Id, _: &mut Option<Grant>, token: &u64, out: &mut Outputs<Self>) {
        out.indicate(*token);
    }
}

/// The file: its fence, and the tokens of the writes that it has accepted.
type File = (Fence, Vec<u64>);

fn system(writer: Writer) -> System<Stack<Clock<Reading, u64>, Stack<Writer, Leases>>, File> {
    let leases = Leases::new(Id::from(0), 4 * SECOND);
    // One second on the clock of process 1 takes up to two real seconds.
    let clocks = [1, 2, 1].map(|slowest| Clock::new(SECOND..slowest * SECOND, 8));
    System::new(clocks.map(|clock| Stack::new(clock, Stack::new(writer, leases))))
        .timing(Timing::Ticks { unit: SECOND }) // a message takes up to a second
        .observing(File::default(), move |(fence, writes): &mut File, seen| {
            if let Observation::Indication { indication: token, .. } = *seen
                && (!writer.fences || fence.admit(token))
            {
                writes.push(token);
                writes.dedup();
            }
        })
        .always("no stale lock holder writes after its successor")
        .history(|(_, writes)| writes.is_sorted())
        .sometimes("both write")
        .history(|(_, writes)| writes.len() == 2)
}

fn main() -> Result<(), Unsimulated> {
    let trusting = Writer { is_careful: false, pause: Duration::ZERO, fences: false };
    let careful = Writer { is_careful: true, ..trusting };
    let pausing = Writer { pause: 6 * SECOND, ..careful };
    let fenced = Writer { fences: true, ..pausing };
    println!("{}", check(&system(trusting)).violated("no stale lock holder writes after its successor"));
    println!("{}", check(&system(careful)).verified());
    println!("{}", check(&system(pausing)).violated("no stale lock holder writes after its successor"));
    println!("{}", check(&system(fenced)).verified());

    // The same systems in virtual time: each seed is another run.
    let failure = Simulation::new(system(pausing))?.search(1, 1_000_000).expect_err("a holder pauses");
    println!("{failure}\n{}", failure.shrink());
    let summary = Simulation::new(system(fenced))?.search(1, 1_000_000).expect("numbers are compared");
    println!("nothing is wrong in {} runs", summary.runs);
    Ok(())
}

//! The systems of [`synod::transaction::commit_wait`].

use super::runs::{lost_update, placement, read, write};
use super::spec::held;
use super::{Ended, Outcomes, Scripts, Submit, serializable, submitting};
use crate::Algorithm;
use crate::conformance::Suite;
use stateright::actor::Id;
use std::time::Duration;
use synod::consistency::Judge;
use synod::event::Data;
use synod::stack::{Either, Layer, Outputs, Stack};
use synod::system::{Observation, System, Timing};
use synod::time::clock::{Clock, Reading};
use synod::transaction::commit_wait::{CommitWait, Note};

/// Returns the registry entry for commit wait.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "commit_wait",
        family: "transaction",
        summary: "commit wait: transactions take timestamps from bounded-error clocks and wait out the error",
        spec: "Transactions.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// two shards write their own keys without communicating: a transaction that starts after another ends has the
    /// larger timestamp
    stamps: verified(1_963, stamps());
    /// both shards write their own keys, and one first reads both keys
    snapshot: verified(6_805, timed(0, vec![vec![write(0, 1)], vec![read(), write(1, 2)]]));
    /// one shard writes the two keys in turn, and the other reads both
    two_writes: verified(14_619, timed(0, vec![vec![read()], vec![write(0, 1), write(1, 2)]]));
    /// both shards write a key if it is empty, and one then reads it
    lost_update: verified(8_683, timed(0, lost_update()));
    /// as `two_writes`, and either shard may crash: completed transactions are strictly serializable
    stops: verified(
        21_197, ticking(serializable(group(0), vec![vec![read()], vec![write(0, 1), write(1, 2)]])).crash_stop(1),
    );
    /// a clock lags by more than its error bound: expects that a read misses a completed write
    wrong_clock: violated(2_119, "strict serializability", 15, timed(2, vec![vec![write(0, 1)], vec![read()]]));
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let explored = vec![vec![write(1, 1).expect(1, None), write(1, 2).expect(1, None)], vec![read()]];
    Suite::of(held(group(0), explored, ticking).taking(101), held(group(0), lost_update(), ticking))
}

type Request = Either<Submit, Reading>;
type Indication = Either<Ended, Note>;
type Process = Stack<Clock<Request, Indication>, Stack<Behind, CommitWait<usize, u8>>>;

const TICK: Duration = Duration::from_millis(10);
/// After so many ticks the clocks stand still.
const TICKS: u32 = 6;

/// Sets all readings back by so much.
#[derive(Clone)]
struct Behind(Duration);

impl Layer for Behind {
    type Request = Request;
    type Indication = Indication;
    type RequestBelow = Request;
    type IndicationBelow = Indication;
    type State = ();
    type Storage = ();
    type Timer = ();
    type Random = ();

    fn on_start(&self, _me: Id, _stored: Option<&()>, _out: &mut Outputs<Self>) {}

    fn on_request(&self, _me: Id, (): &mut (), mut request: Request, out: &mut Outputs<Self>) {
        if let Either::Second(Reading { earliest, latest }) = &mut request {
            (*earliest, *latest) = (earliest.saturating_sub(self.0), latest.saturating_sub(self.0));
        }
        out.request(request);
    }

    fn on_indication(&self, _me: Id, (): &mut (), indication: Indication, out: &mut Outputs<Self>) {
        out.indicate(indication);
    }
}

/// The clock of process 0 may lag by two ticks, and says so. That of process 1 is behind by so many, and does not.
fn group(behind: u32) -> Vec<Process> {
    let process = |lag: u32, behind: u32| {
        Stack::new(
            Clock::new(TICK..TICK, TICKS).lagging(lag * TICK),
            Stack::new(Behind(behind * TICK), CommitWait::new(placement(), TICKS * TICK)),
        )
    };
    vec![process(2, 0), process(0, behind)]
}

fn ticking<H: Data>(system: System<Process, H>) -> System<Process, H> {
    system.timing(Timing::Ticks { unit: TICK })
}

fn timed(behind: u32, scripts: Scripts) -> System<Process, Outcomes> {
    ticking(serializable(group(behind), scripts)).eventually_always("termination, while the clocks go on").everything(
        |view| {
            let mut held = view.processes.states().flat_map(|(_, state)| &state.below.below.held);
            view.history.judge.is_idle() || held.any(|(stamp, ..)| *stamp >= Some(TICKS * TICK))
        },
    )
}

/// The history has, for each process, the stamp that it has to exceed, and its own.
fn stamps() -> System<Process, [(Option<Duration>, Option<Duration>); 2]> {
    ticking(submitting(group(0), vec![vec![write(0, 1)], vec![write(1, 2)]]))
        .observing([(None, None); 2], |stamps, seen| match *seen {
            Observation::Request { process, .. } => stamps[usize::from(process)].0 = stamps[1 - usize::from(process)].1,
            Observation::Indication { process, indication: Either::Second(Note::Stamped(_, stamp)) } => {
                stamps[usize::from(process)].1 = Some(stamp)
            }
            _ => {}
        })
        .always("stamps keep real time")
        .history(|stamps| stamps.iter().all(|(before, own)| own.is_none() || before < own))
        .sometimes("one commits after the other")
        .history(|stamps| stamps.iter().any(|(before, own)| before.is_some() && own.is_some()))
}

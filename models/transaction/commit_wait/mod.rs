//! The systems of [`synod::transaction::commit_wait`].

mod readings;
pub mod spec;

use super::runs::{lost_update, placement, read, write};
use super::{Ended, Outcomes, Scripts, Submit, Transaction, serializable, submitting};
use readings::Workload;
use stateright::actor::Id;
use std::time::Duration;
use synod::consistency::HistoryChecker;
use synod::event::Data;
use synod::stack::{Either, Layer, Outputs, Stack};
use synod::system::{Observation, Processes, System, Timing};
use synod::time::clock::{Clock, Reading};
use synod::transaction::Abort;
use synod::transaction::commit_wait::{CommitWait, Note, State};
use synod_models_common::pictures::interval;
use synod_testkit::Algorithm;
use synod_testkit::soak;
use synod_testkit::view::Picture;

/// Returns the registry entry for commit wait.
pub fn algorithm() -> Algorithm {
    Algorithm::new("commit_wait")
        .family("transaction")
        .summary("commit wait: transactions take timestamps from bounded-error clocks and wait out the error")
        .cases(Systems::all())
        .conformance("CommitWait.tla", spec::suite)
        .known_as("commit wait (Spanner)", &["truetime"])
        .view(|p| {
            let mut picture = Picture::new(&format!("shard {}", p.id()))
                .table(&["key", "versions"], crate::pictures::versions(p.get("keys")));
            picture = picture.badge(if p.get("latest").is_empty() { "no clock reading" } else { "" });
            picture = interval(picture, "clock", p.get("earliest"), p.get("latest"));
            p.get("held")
                .items()
                .iter()
                .fold(picture, |picture, it| interval(picture, "reply waits for", it.item(0), it.item(0)))
        })
}

systems! {
    /// two shards write their own keys without communicating: a transaction that starts after another ends has the
    /// larger timestamp
    timestamps_respect_real_time: verified(1_963, stamps());
    /// both shards write their own keys, and one first reads both keys
    snapshot_read: verified(6_805, timed(0, vec![vec![write(0, 1)], vec![read(), write(1, 2)]]));
    /// one shard writes the two keys in turn, and the other reads both
    snapshot_during_two_writes: verified(14_619, timed(0, vec![vec![read()], vec![write(0, 1), write(1, 2)]]));
    /// both shards write a key if it is empty, and one then reads it
    no_lost_update: verified(8_683, timed(0, lost_update()));
    /// as `snapshot_during_two_writes`, and either shard may crash: completed transactions are strictly serializable
    crash: verified(
        21_197, ticking(serializable(group(0), vec![vec![read()], vec![write(0, 1), write(1, 2)]])).crash_stop(1),
    );
    /// one client has three open transactions on two keys of a shard, and removes a key; another reads both shards
    two_keys: verified(2_998, two_keys());
    /// two clients write a key if it is empty, and the smaller timestamp may arrive last; a third reads the key
    writes_out_of_timestamp_order: verified(399, late_write());
    /// a snapshot reads an old and a new version on one shard, and a later snapshot may have a smaller timestamp
    snapshot_of_old_and_new_versions: verified(1_255, two_versions(write(2, 2)));
    /// a snapshot finds that a key was removed, and a later snapshot may have a smaller timestamp
    snapshot_of_removed_key: verified(1_399, two_versions(Transaction::default().write(0, None)));
    /// a key is overwritten, versions are kept briefly, and a shard's reading goes back; a read may be late
    old_versions_discarded: verified(2_737, retention());
    /// a transaction is refused if its reading ends before it begins, or if it writes and spans shards
    invalid_requests: verified(48, refusals());
    /// a clock lags by more than its error bound: expects that a read misses a completed write
    clock_error_stale_read: violated(
        2_119, "strict serializability", 15, timed(2, vec![vec![write(0, 1)], vec![read()]]),
    );
    /// three processes whose clocks lag differently submit random transactions, and one may crash
    soak: soak(soaked());
}

type Request = Either<Submit, Reading>;
type Indication = Either<Ended, Note>;
type Process = Stack<Clock<Request, Indication>, Stack<Behind, CommitWait<usize, u8>>>;

const TICK: Duration = Duration::from_millis(10);
/// The number of ticks after which the clocks stop.
const TICKS: u32 = 6;

/// Sets all readings back by this duration.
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

/// The clock of process 0 reports a possible lag of two ticks. That of process 1 lags by `behind` ticks, unreported.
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
    invariants(system).timing(Timing::Ticks { unit: TICK })
}

fn states(processes: Processes<'_, Process>) -> impl Iterator<Item = &State<usize, u8>> {
    processes.states().map(|(_, state)| &state.below.below)
}

/// Adds the invariants of every system.
fn invariants<H: Data>(system: System<Process, H>) -> System<Process, H> {
    system
        .always("a new write's timestamp exceeds all stored versions")
        .processes(|processes| {
            states(processes).all(|state| state.keys.values().all(|all| all.at(Duration::MAX) == all.at(state.closed)))
        })
        .always("a reply is held only until its timestamp has passed")
        .processes(|processes| {
            states(processes).all(|state| state.held.iter().all(|(stamp, ..)| *stamp >= Some(state.earliest)))
        })
}

/// Returns a system in which transactions abort for exactly these reasons. The last readings are past all timestamps.
fn scripted(workload: Workload, reasons: &'static [Abort]) -> System<Process, Outcomes> {
    let system = invariants(serializable(workload.processes(), Vec::new()));
    let system = workload
        .drive(system)
        .always("a transaction aborts only for an expected reason")
        .history(move |outcomes| outcomes.aborts.iter().all(|abort| reasons.contains(abort)))
        .finally("every transaction terminates and leaves no state")
        .everything(|view| {
            view.history.judge.is_idle() && states(view.processes).all(|it| it.open.is_empty() && it.held.is_empty())
        });
    match reasons.len() {
        0 => system,
        all => {
            system.sometimes("each expected abort reason occurs").history(move |outcomes| outcomes.aborts.len() == all)
        }
    }
}

fn two_keys() -> System<Process, Outcomes> {
    let removal = Transaction::default().expect(0, Some(1)).write(2, None);
    let writer = vec![(Some(2), write(0, 1).write(2, Some(1))), (Some(4), removal), (Some(9), read().read(2))];
    let coordinators = vec![writer, vec![(Some(2), Transaction::default().read(0).read(2))]];
    scripted(Workload { retention: 20, shards: [&[3, 20], &[]], coordinators }, &[Abort::Unexpected])
}

fn late_write() -> System<Process, Outcomes> {
    let write = |latest, value| vec![(Some(latest), write(0, value).expect(0, None))];
    let coordinators = vec![write(4, 1), write(2, 2), vec![(Some(9), Transaction::default().read(0))]];
    scripted(Workload { retention: 20, shards: [&[6, 20], &[]], coordinators }, &[Abort::Unexpected])
}

fn two_versions(second: Transaction) -> System<Process, Outcomes> {
    let read = |latest| (Some(latest), Transaction::default().read(0).read(2));
    let coordinators = vec![vec![(Some(1), write(0, 1)), (Some(4), second)], vec![read(5), read(3)]];
    scripted(Workload { retention: 20, shards: [&[2, 20], &[]], coordinators }, &[])
}

fn retention() -> System<Process, Outcomes> {
    let coordinators = vec![vec![(Some(1), write(0, 1)), (Some(3), write(0, 2))], vec![(Some(2), read())]];
    scripted(Workload { retention: 2, shards: [&[2, 5, 1, 9], &[]], coordinators }, &[Abort::TimedOut])
        .sometimes("an overwritten version is discarded")
        .everything(|view| {
            let mut versions = states(view.processes).flat_map(|state| state.keys.values());
            view.history.committed == 3 && versions.any(|all| all.count() == 1)
        })
}

fn refusals() -> System<Process, Outcomes> {
    let script = vec![(Some(1), Transaction::default()), (Some(1), write(0, 2).read(1)), (None, read())];
    let coordinators = vec![script, vec![(Some(2), write(0, 1))]];
    scripted(Workload { retention: 9, shards: [&[3], &[]], coordinators }, &[Abort::SeveralShards, Abort::NoTime])
}

fn timed(behind: u32, scripts: Scripts) -> System<Process, Outcomes> {
    ticking(serializable(group(behind), scripts)).eventually_always("termination while the clocks advance").everything(
        |view| {
            let mut held = view.processes.states().flat_map(|(_, state)| &state.below.below.held);
            view.history.judge.is_idle() || held.any(|(stamp, ..)| *stamp >= Some(TICKS * TICK))
        },
    )
}

/// The history has, for each process, the timestamp that it must exceed, and its own.
fn stamps() -> System<Process, [(Option<Duration>, Option<Duration>); 2]> {
    let system = submitting(group(0), vec![vec![write(0, 1)], vec![write(1, 2)]]).observing(
        [(None, None); 2],
        |stamps, seen| match *seen {
            Observation::Request { process, .. } => stamps[usize::from(process)].0 = stamps[1 - usize::from(process)].1,
            Observation::Indication { process, indication: Either::Second(Note::Stamped(_, stamp)) } => {
                stamps[usize::from(process)].1 = Some(stamp)
            }
            _ => {}
        },
    );
    ticking(system)
        .always("timestamps respect real time")
        .history(|stamps| stamps.iter().all(|(before, own)| own.is_none() || before < own))
        .sometimes("one transaction commits after another")
        .history(|stamps| stamps.iter().any(|(before, own)| before.is_some() && own.is_some()))
}

fn soaked() -> System<Process, Outcomes> {
    let process = |lag: u32| {
        let algorithm = CommitWait::new(placement(), 4 * TICK);
        Stack::new(Clock::new(TICK..TICK, u32::MAX).lagging(lag * TICK), Stack::new(Behind(Duration::ZERO), algorithm))
    };
    let system = invariants(serializable([2, 0, 1].map(process).to_vec(), Vec::new()));
    soak::responsive_without_crashes(
        super::runs::random(system).timing(Timing::PartialTicks { unit: TICK }).crash_stop(1),
    )
}

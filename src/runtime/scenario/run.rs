//! One simulated run, and its report.

use super::cluster::DELAY;
use super::outcomes::{Call, Kind, Outcome};
use crate::runtime::codec::Encoding;
use crate::runtime::env::simulated::{Faults, Process, World};
use crate::runtime::env::{BoxFuture, Tunable, lock};
use std::collections::BTreeMap;
use std::fmt::{self, Display};
use std::pin::pin;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll, Waker};
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// The machine of the operator and the clients, which has no faults.
pub(super) const OPERATOR: usize = 0;

/// The simulated time after which a run counts as hung.
const LIMIT: Duration = Duration::from_secs(3600);

/// The longest description of a failure, in characters.
const MAX_FAILURE: usize = 1000;

/// The most by which a clock runs fast. Locks allow a tenth.
pub(super) const DRIFT_PERCENT: Tunable<u32> = Tunable::new("clock drift in percent", 0, 10..=10);

/// The most by which the date of a healthy machine is behind.
pub(super) const MAX_DATE_LAG: Duration = Duration::from_secs(600);

/// The result of a simulated run. Reports are equal if the runs had the same steps, packets and writes. `Display`
/// lists the faults and the operator's actions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    seed: u64,
    failure: Option<String>,
    events: Vec<String>,
    /// The constants and settings that differ from their defaults.
    tuning: Vec<String>,
    elapsed: Duration,
    acknowledged: u64,
    outcomes: BTreeMap<Outcome, u64>,
    trace: u32,
}

impl Report {
    /// Returns the first violation, if there was one.
    pub fn failure(&self) -> Option<&str> {
        self.failure.as_deref()
    }

    /// Returns the simulated time.
    pub fn elapsed(&self) -> Duration {
        self.elapsed
    }

    /// Returns the number of writes that were acknowledged.
    pub fn acknowledged(&self) -> u64 {
        self.acknowledged
    }

    /// Returns how often each call of a handle has succeeded or returned each of its errors, and how often a fault has
    /// struck at each step of a protocol. The names are like `Propose: Unknown` and `fault at JoinCommitted`. What has
    /// never happened is listed with 0.
    pub fn outcomes(&self) -> impl Iterator<Item = (String, u64)> {
        self.outcomes.iter().map(|(outcome, count)| (outcome.to_string(), *count))
    }

    /// Returns the failure without its details.
    pub(super) fn kind(&self) -> Option<&str> {
        self.failure()?.split(':').next()
    }
}

impl Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "seed {}, after {:.1?}: {}", self.seed, self.elapsed, self.failure().unwrap_or("passed"))?;
        self.events.iter().try_for_each(|event| write!(f, "\n{event}"))?;
        if !self.tuning.is_empty() {
            write!(f, "\nsettings of this seed: {}", self.tuning.join(", "))?;
        }
        Ok(())
    }
}

pub(super) struct Run {
    pub world: Arc<World>,
    /// Whether the first part of the run still goes on, in which faults strike at any time.
    has_faults: AtomicBool,
    /// Whether a machine whose date is ahead may have been the only voter.
    pub may_believe_wrong_date: AtomicBool,
    clusters: AtomicUsize,
    /// The number of calls that bursts have started.
    burst_calls: AtomicUsize,
    /// The time at which the configuration changes from postcard to CBOR, unless it names no encoding.
    conversion: Option<Instant>,
    numbers: AtomicU64,
    acknowledged: AtomicU64,
    outcomes: Mutex<BTreeMap<Outcome, u64>>,
    events: Mutex<Vec<String>>,
    processes: Mutex<Vec<Process>>,
}

impl Run {
    /// Runs the operator until it is done or an oracle fails.
    pub async fn simulate(seed: u64, encoding: Encoding, operator: impl FnOnce(Arc<Run>) -> BoxFuture<()>) -> Report {
        let before = Instant::now();
        std::thread::sleep(Duration::from_micros(50));
        assert!(before.elapsed().is_zero(), "a scenario needs a paused clock; use #[tokio::test(start_paused = true)]");
        let world = World::seeded(seed);
        let conversion =
            (encoding == Encoding::Postcard).then(|| Instant::now() + world.up_to(Duration::from_secs(120)));
        let run = Arc::new(Run {
            world,
            has_faults: true.into(),
            may_believe_wrong_date: false.into(),
            clusters: 0.into(),
            burst_calls: 0.into(),
            conversion,
            numbers: 0.into(),
            acknowledged: 0.into(),
            outcomes: Mutex::new(Outcome::all().into_iter().map(|outcome| (outcome, 0)).collect()),
            events: Mutex::default(),
            processes: Mutex::default(),
        });
        let (operator, watched) = (operator(run.clone()), run.clone());
        let watch = async move {
            tokio::select! {
                biased;
                () = operator => {}
                () = watched.failed() => {}
            }
            watched.report(seed)
        };
        let report = run.start(OPERATOR).run(Box::pin(watch)).await.unwrap_or_else(|| run.report(seed));
        let processes = std::mem::take(&mut *lock(&run.processes));
        processes.iter().for_each(Process::kill);
        for process in processes {
            process.terminate().await;
        }
        report
    }

    pub fn start(&self, machine: usize) -> Process {
        let process = Process::start(&self.world, machine);
        lock(&self.processes).push(process.clone());
        process
    }

    /// Returns the properties of a new, healthy machine.
    pub fn new_machine(&self) -> Faults {
        Faults {
            disk_delay: DELAY,
            network_delay: DELAY,
            drift_percent: if self.one_in(2) { DRIFT_PERCENT.get() } else { 0 },
            date_lag: self.world.up_to(MAX_DATE_LAG),
            ..Faults::default()
        }
    }

    pub fn has_faults(&self) -> bool {
        self.has_faults.load(Relaxed)
    }

    pub fn end_faults(&self) {
        self.note("the faults end");
        self.has_faults.store(false, Relaxed);
    }

    pub fn clusters(&self) -> usize {
        self.clusters.load(Relaxed)
    }

    /// Returns the number of a new cluster.
    pub fn count_cluster(&self) -> usize {
        self.clusters.fetch_add(1, Relaxed)
    }

    /// Returns how many of the `wanted` calls a burst may start, if all bursts together may start `limit`.
    pub fn take_burst(&self, wanted: usize, limit: usize) -> usize {
        let calls = wanted.min(limit.saturating_sub(self.burst_calls.load(Relaxed)));
        self.burst_calls.fetch_add(calls, Relaxed);
        calls
    }

    pub fn note(&self, event: impl Display) {
        if self.world.failure.get().is_none() {
            lock(&self.events).push(format!("{:>9.3} s  {event}", self.world.elapsed().as_secs_f64()));
        }
    }

    /// Ends the run if an oracle has failed. Its message has the kind of the failure before the first colon.
    pub fn check(&self, verdict: Result<(), String>) {
        verdict.unwrap_or_else(|failure| self.fail(failure));
    }

    pub fn fail(&self, failure: String) {
        // It may quote a large value.
        self.world.failure.get_or_init(|| failure.chars().take(MAX_FAILURE).collect());
    }

    pub fn next_number(&self) -> u64 {
        self.numbers.fetch_add(1, Relaxed) + 1
    }

    pub fn count_acknowledgment(&self) {
        self.acknowledged.fetch_add(1, Relaxed);
    }

    pub fn count(&self, outcome: Outcome) {
        *lock(&self.outcomes).entry(outcome).or_default() += 1;
    }

    pub fn count_success(&self, call: Call) {
        self.count(Outcome::Success(call));
    }

    /// Counts an error, which the API page of the call must list.
    pub fn count_failure(&self, call: Call, kind: Kind, error: &dyn Display) {
        self.count(Outcome::Failure(call, kind));
        if !call.errors().any(|listed| listed == kind) {
            self.fail(format!("a call returned an error that it does not list: {call:?}: {kind:?}: {error}"));
        }
    }

    pub fn one_in(&self, odds: usize) -> bool {
        self.world.below(odds) == 0
    }

    pub fn pick<T: Clone>(&self, items: &[T]) -> Option<T> {
        items.get(self.world.below(items.len().max(1))).cloned()
    }

    /// Returns the time after which a client cancels its call. Some are shorter than a call takes, and some outlast a
    /// failure.
    pub fn deadline(&self) -> Duration {
        self.world.up_to(Duration::from_millis([20, 1000, 4000, 15_000, 40_000][self.world.below(5)]))
    }

    async fn failed(&self) {
        while self.world.failure.get().is_none() && self.world.elapsed() < LIMIT {
            sleep(Duration::from_millis(500)).await;
        }
        self.fail("a call or a shutdown hangs".into());
    }

    fn report(&self, seed: u64) -> Report {
        Report {
            seed,
            failure: self.world.failure.get().cloned(),
            events: lock(&self.events).clone(),
            tuning: self.world.tuning.describe(),
            elapsed: self.world.elapsed(),
            acknowledged: self.acknowledged.load(Relaxed),
            outcomes: lock(&self.outcomes).clone(),
            trace: self.world.trace(),
        }
    }

    /// Returns the encoding in the configuration.
    pub fn encoding(&self) -> Option<Encoding> {
        self.conversion.map(|time| if Instant::now() < time { Encoding::Postcard } else { Encoding::Cbor })
    }
}

/// Returns the output of a future that is ready.
pub(super) fn now<T>(future: impl Future<Output = T>) -> Option<T> {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(output) => Some(output),
        Poll::Pending => None,
    }
}

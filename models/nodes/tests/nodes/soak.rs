//! The soak system of a deployment: the workload and the oracle of the runs on nodes, under the simulation's faults.

use crate::clients::Status;
use crate::cluster::NODES;
use crate::driver::{Driver, TICK};
use libtest_mimic::Failed;
use stateright::actor::Id;
use std::collections::VecDeque;
use std::io::{self, Write};
use std::path::PathBuf;
use std::time::Duration;
use synod::event::Module;
use synod::link::perfect::PerfectLinks;
use synod::random::Random;
use synod::runtime::replay::Observed;
use synod::runtime::simulation::{Application, End, Simulation};
use synod::stack::linked;
use synod::system::{Faults, Network, Observation, System, Timing};
use synod_nodes::problem::{Machine, Problem, SERVER};
use synod_nodes::value::{Indication, Request};
use synod_nodes::{Deployment, Links, Tolerance};
use synod_replay::problem::Entry;
use synod_testkit::soak::lossy;

/// The virtual time that a step takes.
const STEP: Duration = Duration::from_micros(400);
/// The number of operations that must begin and complete after the faults.
const LAST_OPERATIONS: usize = 4;
/// The number of steps after the faults without a completed operation, after which a run has stalled.
const STALL: u64 = 30_000;
/// The number of steps after the faults if the algorithm promises no progress.
const EPILOGUE: u64 = 300;
/// The number of runs without an indication after which a test is vacuous.
const SILENT_RUNS: usize = 20;

/// A run that violates the oracle, stalls or panics.
#[derive(Debug)]
pub struct Failure {
    pub reason: String,
    pub history: Vec<Entry>,
}

impl From<Failure> for Failed {
    fn from(Failure { reason, history }: Failure) -> Self {
        let save = || -> io::Result<PathBuf> {
            let (mut file, path) = tempfile::NamedTempFile::with_prefix("history-")?.keep()?;
            history
                .iter()
                .try_for_each(|Entry { at, node, event }| writeln!(file, "{at} at node {node}: {event:?}"))?;
            Ok(path)
        };
        let place = save().map_or_else(|error| format!("not saved: {error}"), |path| path.display().to_string());
        format!("{reason}\nhistory: {place}").into()
    }
}

/// Simulates runs from consecutive seeds, until they have `events` events in total. Returns the digest of each.
pub fn run(row: Deployment, first_seed: u64, events: u64) -> Result<Vec<u64>, Failure> {
    let (actors, effort) = ((0..NODES).map(|id| (row.actor)(NODES, id)), (first_seed, events));
    match row.links {
        Links::Transport => simulate(row, actors, effort),
        Links::Perfect => simulate(row, actors.map(|actor| linked(actor, PerfectLinks::new())), effort),
        Links::Ordered => simulate(row, actors.map(|actor| linked(actor, PerfectLinks::new().in_order())), effort),
    }
}

/// Returns a system with the faults that the deployment tolerates.
fn system<A: Module>(row: Deployment, actors: impl Iterator<Item = A>) -> System<A> {
    let faults = row.faults;
    let mut system = System::new(actors).network(match faults.loss {
        Tolerance::None => Network::unordered(),
        // A fair-loss link passes duplicates on.
        Tolerance::Safe => Network::unordered().fair_loss(),
        Tolerance::Live => lossy(),
    });
    if faults.synchronous {
        system = system.timing(Timing::Synchronous { unit: Duration::from_millis(10) });
    }
    // These replicas lose their state in a restart, so one that is recovering counts as stopped.
    let is_in_memory = row.problem == Problem::StateMachine(Machine::Views) || row.algorithm == "viewstamped";
    if faults.stops != Tolerance::None {
        let stopped = faults.stopped as u8 - u8::from(is_in_memory);
        // Only the last of NTP's servers is a falseticker, so the others are needed for a majority.
        let first = if row.problem == Problem::Time { NODES - 1 } else { SERVER + 1 };
        system = system.crash_stop(Faults::at_most(stopped).among(first..NODES));
    }
    if faults.restarts {
        system = system.crash_recovery(if is_in_memory { 1 } else { u8::MAX }).fair_recovery();
    }
    system.soak()
}

fn simulate<A: Module<Request = Request, Indication = Indication>>(
    row: Deployment,
    actors: impl Iterator<Item = A>,
    (first_seed, events): (u64, u64),
) -> Result<Vec<u64>, Failure> {
    let simulation = Simulation::new(system(row, actors)).expect("the faults of a deployment are consistent");
    let (mut digests, mut total, mut has_indication) = (Vec::new(), 0, false);
    // A failure detector indicates nothing in a run without a crash.
    while total < events || !has_indication {
        assert!(has_indication || digests.len() < SILENT_RUNS, "none of {SILENT_RUNS} runs has an indication");
        let seed = first_seed.wrapping_add(digests.len() as u64);
        let mut soak = Soak::new(row, seed);
        let run = simulation.run_application(&mut soak, seed, u64::MAX);
        let history = soak.driver.history();
        // A violation of safety may be the cause of a stall, so it comes first.
        if let Some(why) = soak.driver.check().err().or(run.panic).or(soak.stall) {
            return Err(Failure { reason: format!("{why}\nin the run from seed {seed}"), history: history.to_vec() });
        }
        assert_eq!(run.end, End::Rest, "the system has no property of its own");
        has_indication |= history.iter().any(|entry| matches!(entry.event, Observed::Indication(_)));
        total += run.events;
        digests.push(run.digest);
    }
    Ok(digests)
}

struct Soak {
    row: Deployment,
    driver: Driver,
    /// The requests that wait at each node.
    queues: [VecDeque<Request>; NODES],
    now: Duration,
    next_tick: Duration,
    /// The number of completed operations at which the run ends. It is set when the faults end.
    target: Option<usize>,
    /// The number of completed operations, and of the polls after the faults in which it has not changed.
    progress: (usize, u64),
    stall: Option<String>,
}

impl Soak {
    fn new(row: Deployment, seed: u64) -> Self {
        let mut driver = Driver::new(row.problem, 1);
        driver.clients.random = Random::new(seed);
        driver.clients.in_flight = [1, 2, 5, 12][driver.clients.random.below(4)];
        let (queues, now, next_tick, progress) = Default::default();
        driver.clients.set_virtual_time(now);
        Soak { row, driver, queues, now, next_tick, target: None, progress, stall: None }
    }

    /// Time stands still while a request waits, because the reading of a clock must be true when it is handled.
    fn pass_time(&mut self) {
        if self.queues.iter().all(VecDeque::is_empty) {
            self.now += STEP;
            self.driver.clients.set_virtual_time(self.now);
        }
        if self.now >= self.next_tick {
            self.next_tick += TICK;
            self.driver.on_tick();
        }
    }

    fn promises_progress(&self) -> bool {
        let faults = self.row.faults;
        let has_stopped = self.driver.clients.status.contains(&Status::Gone);
        faults.loss != Tolerance::Safe && (faults.stops == Tolerance::Live || !has_stopped)
    }

    /// Returns `true` while the operations after the faults may still complete.
    fn finish(&mut self) -> bool {
        let clients = &mut self.driver.clients;
        // Randomized consensus needs the proposals of a quorum.
        clients.in_flight = clients.in_flight.max(NODES);
        let (completed, is_down) = (clients.completed, clients.status.contains(&Status::Down));
        let target = *self.target.get_or_insert(completed + clients.open.len() + LAST_OPERATIONS);
        self.progress = (completed, if completed > self.progress.0 { 0 } else { self.progress.1 + 1 });
        if self.driver.complete(target) && !is_down {
            return false;
        }
        if !self.promises_progress() {
            return self.progress.1 < EPILOGUE;
        }
        if self.progress.1 > STALL {
            self.stall = Some(format!("no progress for {STALL} steps: {}", self.driver.pending()));
        }
        self.stall.is_none()
    }

    fn queue_requests(&mut self) {
        for (node, request) in std::mem::take(&mut self.driver.clients.requests) {
            self.queues[node].extend((self.driver.clients.status[node] == Status::Up).then_some(request));
        }
    }
}

impl Application<Request, Indication> for Soak {
    fn poll(&mut self, faults_have_ended: bool) -> bool {
        self.pass_time();
        if !faults_have_ended && self.driver.clients.open.len() < self.driver.clients.in_flight {
            self.driver.offer();
        }
        let is_busy = !faults_have_ended || self.finish();
        self.queue_requests();
        is_busy
    }

    fn next_request(&self, process: Id) -> Option<&Request> {
        self.queues[usize::from(process)].front()
    }

    fn observe(&mut self, observation: Observation<Request, Indication>) {
        match observation {
            Observation::Request { process, request } => {
                self.queues[usize::from(process)].pop_front();
                self.driver.on_request(process.into(), request);
            }
            Observation::Indication { process, indication } => self.driver.on_indication(process.into(), indication),
            Observation::Crash { process } => {
                self.queues[usize::from(process)].clear();
                self.driver.on_stop(process.into(), Status::Down);
            }
            Observation::Recovery { process } => self.driver.on_restart(process.into()),
            Observation::Corruption { .. } => unreachable!("no deployment has Byzantine nodes"),
        }
        self.queue_requests();
    }

    fn on_permanent_crash(&mut self, process: Id) {
        self.driver.clients.status[usize::from(process)] = Status::Gone;
    }
}

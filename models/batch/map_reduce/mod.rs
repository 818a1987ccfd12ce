//! The systems of [`synod::batch::map_reduce`]. Process 0 is the coordinator, and the others are workers.

use hosts::{CoordinatorHost, Fault, File, Input, Program, Wire, WorkerHost};
use properties::{History, draining, ending, safe, succeeding};
use std::num::NonZeroU32;
use std::time::Duration;
use synod::batch::map_reduce::coordinator::{Coordinator, Indication};
use synod::batch::map_reduce::{Job, Phase, Worker};
use synod::stack::{Either, Role};
use synod::stateright::actor::Id;
use synod::system::{Faults, Network, Script, System, Timing};
use synod_testkit::Algorithm;
use synod_testkit::live::any_network;
use synod_testkit::soak;

pub mod hosts;
mod picture;
pub mod properties;
mod scheduling;
pub mod spec;
mod steps;

/// Returns the registry entry for MapReduce.
pub fn algorithm() -> Algorithm {
    Algorithm::new("map_reduce")
        .family("batch")
        .summary("MapReduce: a coordinator assigns tasks to workers, and assigns them again after failures")
        .cases(Systems::all())
        .conformance("MapReduce.tla", spec::suite)
        .known_as("MapReduce", &["mapreduce"])
        .view(picture::draw)
}

systems! {
    /// two workers, two splits and two partitions, without faults
    no_faults: verified(182, live(Setup::new(2, 2).system()));
    /// a job without input
    no_input: verified(79, live(Setup::new(0, 2).system()));
    /// any task may be slow enough for a backup
    backup_tasks: verified(1_623, live(Setup { backups: true, ..Setup::new(2, 1) }.system()));
    /// worker 1 never finishes a task, and backups complete the job
    straggler: verified(343, live(Setup { backups: true, hanging: true, ..Setup::new(2, 2) }.system()));
    /// either worker crashes, also after its map and before the shuffle
    worker_crashes: verified(5_644, live(crashing(Setup::new(2, 2).with_extra_attempts(1).system())));
    /// either worker is suspected falsely
    false_suspicion: verified(3_181, live(Setup { suspicions: 1, ..Setup::new(2, 2) }.system()));
    /// the only worker is suspected falsely, and its heartbeat brings it back
    suspected_worker_returns: verified(3_905, live(Setup { suspicions: 1, ..Setup::alone(1, 1) }.system()));
    /// a reduce cannot fetch from a live worker
    fetch_fails: verified(624, live(faulty(Fault::Unreachable(Id::from(2)), Setup::new(2, 2).system())));
    /// one attempt fails, and the next succeeds
    attempt_fails: verified(1_674, live(faulty(Fault::Error, Setup::alone(1, 1).system())));
    /// map fails in every attempt, and the coordinator restarts
    map_panics: verified(7_266,
        failing(restarting(0, Setup { program: Program::Panic, ..Setup::alone(1, 1) }.system())));
    /// every task fails at worker 1, and worker 2 completes the job
    broken_worker: verified(4_878, live(Setup { broken: true, ..Setup::new(2, 1) }.system())
        .always("no worker makes more attempts than there are tasks")
        .history(|history| history.attempts.values().all(|attempt| *attempt <= 3)));
    /// map makes its worker restart in every attempt, and the job fails
    map_kills_worker: verified(322, failing(Setup { program: Program::Abort, ..Setup::alone(1, 1) }.system())
        .always("a task runs at most max_attempts times")
        .history(|history| history.attempts.values().all(|attempt| *attempt <= u64::from(MAX_ATTEMPTS.get()))));
    /// a job is canceled at any time, and the coordinator restarts
    job_canceled: verified(1_850, draining(restarting(0, Setup { cancels: true, ..Setup::alone(0, 1) }.system()))
        .sometimes("the job fails").history(|history| history.succeeded == Some(false)));
    /// messages are lost, duplicated and reordered
    message_loss: verified(2_102, live(Setup::alone(1, 2).system().network(fair_loss().duplication(1))));
    /// the worker restarts
    worker_restarts: verified(4_841, live(restarting(1, Setup::alone(1, 1).system())));
    /// the coordinator restarts, and with it the job
    coordinator_restarts: verified(7_820, live(restarting(0, Setup::alone(1, 1).system())));
    /// a backup of the first job may finish during the second
    two_jobs: verified(13_802, draining(succeeding(2, Setup { jobs: 2, backups: true, ..Setup::new(1, 1) }.system())));
    /// two maps and a reduce each fail once, which is below the limit of each; bounded delays
    three_tasks_fail_once: verified(520, live(each_failing(Setup::alone(2, 1).system())));
    /// the first job fails, and the second succeeds
    job_after_failure: verified(5_074,
        recovering(Setup { jobs: 2, program: Program::Panic, ..Setup::alone(1, 1) }.system()));
    /// the coordinator restarts during, between or after two jobs without input
    restart_between_jobs: verified(6_602,
        draining(succeeding(2, restarting(0, Setup { jobs: 2, ..Setup::alone(0, 1) }.system()))));
    /// the coordinator restarts with two workers; safety only
    restart_with_two_workers: verified(4_805,
        succeeding(1, Setup::new(1, 2).system()).network(any_network()).crash_recovery(Faults::at_most(1).among([0])));
    /// backups, a false suspicion and a crash in one run, which together can end four attempts; safety only
    backups_suspicion_and_crash: verified(52_508, crashing(succeeding(1,
        Setup { suspicions: 1, ..Setup::new(1, 1) }.with_backups().with_extra_attempts(2).system()))).slow();
    /// backups and a crash, with two splits and two partitions
    backups_and_crash: verified(65_612,
        live(crashing(Setup::new(2, 2).with_backups().with_extra_attempts(1).system()))).slow();
    /// map is nondeterministic: expects that two reduces read different executions of it
    nondeterministic_map_wrong_output: violated(1_100, "the output equals that of a sequential run", 16,
        Setup { program: Program::Nondeterministic, suspicions: 1, ..Setup::new(1, 2) }.system());
    /// worker 1 never finishes a task, and there are no backups: expects that the job never ends
    straggler_blocks_without_backups: violated(
        31, "every job terminates", 4, ending(Setup { hanging: true, ..Setup::new(1, 1) }.system()),
    );
    /// the coordinator crashes and stays down: expects that the job never ends
    coordinator_crash_blocks: violated(98, "every job terminates", 2,
        ending(Setup::new(1, 1).system().crash_stop(Faults::at_most(1).among([0]))));
    /// three workers run random jobs with backup tasks, cancellations, false suspicions, failing attempts, restarts,
    /// loss and duplication
    soak: soak(soak::patching_part(soaked(), |saved| if let Either::First(job) = saved { Some(job) } else { None }));
}

const PERIOD: Duration = Duration::from_millis(20);
const TIMEOUT: Duration = PERIOD.saturating_mul(5);
const MAX_ATTEMPTS: NonZeroU32 = NonZeroU32::new(2).expect("it is not 0");

/// A process: the coordinator or a worker.
pub type Process = Role<CoordinatorHost, WorkerHost>;

/// The type of all systems.
pub type MapReduce = System<Process, History>;

/// The parameters of a system.
#[derive(Clone, Copy, Debug)]
pub struct Setup {
    workers: usize,
    jobs: u8,
    splits: u8,
    partitions: u32,
    /// The program of the first job. Later jobs count.
    program: Program,
    backups: bool,
    heartbeats: bool,
    /// Whether worker 1 never finishes a task.
    hanging: bool,
    /// Whether every task fails at worker 1, which sends heartbeats.
    broken: bool,
    cancels: bool,
    max_attempts: NonZeroU32,
    /// The number of false suspicions.
    suspicions: usize,
}

impl Setup {
    /// Returns one job for two workers. Their heartbeat timers do not expire, which keeps the system small.
    pub fn new(splits: u8, partitions: u32) -> Self {
        let (backups, heartbeats, hanging, broken, cancels) = Default::default();
        let (workers, jobs, program, max_attempts, suspicions) = (2, 1, Program::Count, MAX_ATTEMPTS, 0);
        Setup {
            workers,
            jobs,
            splits,
            partitions,
            program,
            backups,
            heartbeats,
            hanging,
            broken,
            cancels,
            max_attempts,
            suspicions,
        }
    }

    /// Enables backups, and allows each task one more attempt, because a fault can end both of its copies.
    fn with_backups(self) -> Self {
        Setup { backups: true, ..self }.with_extra_attempts(1)
    }

    /// One crash can end two attempts, because a late message of the worker gets it another.
    fn with_extra_attempts(self, count: u32) -> Self {
        Setup { max_attempts: self.max_attempts.saturating_add(count), ..self }
    }

    /// Returns one job for one worker that sends heartbeats.
    pub fn alone(splits: u8, partitions: u32) -> Self {
        Setup { workers: 1, heartbeats: true, ..Setup::new(splits, partitions) }
    }

    /// Returns a job whose splits have distinct powers of 3 as counts, so that a sum shows how often each was added.
    fn job(self, job: u8) -> Job<Program, File> {
        let split = |split: u8| {
            let count = 3_u8.pow(u32::from(job * self.splits + split));
            File { counts: [count, 2 * count], writer: None }
        };
        let program = if job == 0 { self.program } else { Program::Count };
        Job { program, splits: (0..self.splits).map(split).collect(), partitions: self.partitions }
    }

    /// Returns the system, with the safety properties.
    pub fn system(self) -> MapReduce {
        let coordinator = Coordinator::new(TIMEOUT, PERIOD).max_attempts(self.max_attempts);
        let worker = |id| {
            let worker = Worker::new(Id::from(0), PERIOD);
            let (hangs, is_broken) = (self.hanging && id == 1, self.broken && id == 1);
            Role::Second(WorkerHost { worker, hangs, is_broken })
        };
        let known_workers = if self.broken { self.workers } else { 0 };
        let mut processes = vec![Role::First(CoordinatorHost { coordinator, known_workers })];
        processes.extend((1..=self.workers).map(worker));
        let submissions = (0..self.jobs).map(|job| vec![Either::First(Input::Submit(self.job(job)))]);
        let suspicion = Vec::from_iter((1..=self.workers).map(|id| Either::First(Input::Suspect(Id::from(id)))));
        let cancellation = self.cancels.then(|| vec![Either::First(Input::Cancel)]);
        let mut script = Script::choosing(submissions.chain(vec![suspicion; self.suspicions]).chain(cancellation));
        if self.jobs > 1 {
            script = script.waiting_for(|_, indication| {
                matches!(indication, Either::First(Indication::Ready | Indication::Refused(_)))
            });
        }
        let mut system = safe(processes, self.max_attempts.get())
            .restriction("a worker times out only if it has crashed, or if the script says so");
        if !self.backups {
            system = system.filter_timers("no task runs long enough for a backup", |id, _| id != 0);
        }
        if !self.heartbeats {
            let description = "a healthy worker sends no periodic heartbeats";
            system = system.filter_timers(description, move |id, _| id == 0 || self.broken && id == 1);
        }
        system.network(Network::unordered().copies(1)).script(0, script)
    }
}

fn fair_loss() -> Network {
    Network::unordered().fair_loss().copies(1)
}

fn live(system: MapReduce) -> MapReduce {
    draining(succeeding(1, system))
}

fn failing(system: MapReduce) -> MapReduce {
    draining(system)
        .always("the job does not succeed")
        .history(|history| history.succeeded != Some(true))
        .sometimes("the job fails")
        .history(|history| history.succeeded == Some(false))
}

fn recovering(system: MapReduce) -> MapReduce {
    draining(system)
        .always("only the first job fails")
        .history(|history| history.succeeded.is_none_or(|succeeded| succeeded == (history.number == 2)))
        .sometimes("the second job succeeds")
        .history(|history| history.succeeded == Some(true))
}

fn each_failing(system: MapReduce) -> MapReduce {
    let tasks = [(Phase::Map, 0), (Phase::Map, 1), (Phase::Reduce, 0)];
    let faults = tasks.map(|(phase, index)| Either::Second(Fault::ErrorIn(phase, index)));
    system.timing(Timing::Synchronous { unit: PERIOD }).script(1, Script::at_any_time(faults))
}

fn crashing(system: MapReduce) -> MapReduce {
    system.crash_stop(Faults::at_most(1).among([1, 2])).crash_notifications(Wire::Crashed)
}

fn restarting(process: usize, system: MapReduce) -> MapReduce {
    system.network(fair_loss()).crash_recovery(Faults::at_most(1).among([process])).fair_recovery()
}

fn faulty(fault: Fault, system: MapReduce) -> MapReduce {
    system.script(1, Script::at_any_time([Either::Second(fault)]))
}

fn soaked() -> MapReduce {
    let setup = Setup { workers: 3, heartbeats: true, ..Setup::new(4, 2) }.with_backups();
    let jobs =
        [setup, Setup::new(2, 3), Setup::new(0, 1), Setup::new(1, 0), Setup { program: Program::Panic, ..setup }];
    let inputs = |place: u8| {
        let mut inputs = jobs.map(|setup| Input::Submit(setup.job(0))).to_vec();
        inputs.push(Input::Suspect(Id::from(1 + usize::from(place % 3))));
        inputs.extend(place.is_multiple_of(8).then_some(Input::Cancel));
        inputs.push(Input::Acknowledge(u64::from(place % 2)));
        inputs.into_iter().map(Either::First)
    };
    let faults = [Fault::Error, Fault::Unreachable(1.into()), Fault::Unreachable(2.into())].map(Either::Second);
    let script =
        |id| if id == 0 { Script::choosing((0..60).map(inputs)) } else { Script::choosing(vec![faults.clone(); 20]) };
    draining(soak::scripted(soak::restarting(setup.system().network(soak::lossy())), script))
        .assert_steps(move |step| steps::check(step, setup.max_attempts.get()))
        .assert_steps(move |step| scheduling::check(step, setup.max_attempts.get()))
        .sometimes("a third job succeeds")
        .history(|history| history.number >= 3 && history.succeeded == Some(true))
}

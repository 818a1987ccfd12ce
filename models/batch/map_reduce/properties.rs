//! The history of a run, and the properties of MapReduce.

use super::hosts::{File, Host, Input, Program};
use super::{MapReduce, Process};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use synod::batch::map_reduce::coordinator::{Saved, Status, Tasks, Timer};
use synod::batch::map_reduce::{Job, Phase, Task, coordinator, worker};
use synod::stack::Either;
use synod::stateright::actor::Id;
use synod::system::{Observation, ObservationOf, Processes, System};

/// What the applications have seen of the latest job.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct History {
    /// The number of the job.
    pub number: u64,
    /// The job.
    pub job: Option<Arc<Job<Program, File>>>,
    /// The first output that was committed for each partition.
    pub commits: BTreeMap<u32, File>,
    /// Whether the job has succeeded, according to its first result.
    pub succeeded: Option<bool>,
    /// The last attempt that each worker has run.
    pub attempts: BTreeMap<Id, u64>,
    /// The number of false suspicions that the script has requested.
    pub suspicions: u8,
    committed_twice: bool,
    result_changed: bool,
    attempt_repeated: bool,
}

impl History {
    fn observe(&mut self, seen: &ObservationOf<Process>) {
        match seen {
            Observation::Indication { indication: Either::First(indication), .. } => match indication {
                coordinator::Indication::Started { number, job } if *number != self.number => {
                    self.result_changed |= self.job.is_some() && self.succeeded.is_none();
                    (self.number, self.job, self.succeeded) = (*number, Some(job.clone()), None);
                    self.commits.clear();
                }
                coordinator::Indication::Started { job, .. } => self.result_changed |= self.job.as_ref() != Some(job),
                coordinator::Indication::Commit { partition, output } => {
                    self.committed_twice |= self.commits.entry(*partition).or_insert(*output) != output;
                }
                coordinator::Indication::Ended(result) => {
                    self.result_changed |= *self.succeeded.get_or_insert(result.is_ok()) != result.is_ok();
                }
                _ => {}
            },
            Observation::Indication { process, indication: Either::Second(worker::Indication::Run(assignment)) } => {
                self.attempt_repeated |= self.attempts.insert(*process, assignment.attempt) >= Some(assignment.attempt);
            }
            Observation::Request { request: Either::First(Input::Suspect(_)), .. } => self.suspicions += 1,
            _ => {}
        }
    }

    /// Returns `true` if the committed partitions are those of one sequential run, and a successful job has them all.
    fn is_sequential(&self) -> bool {
        let Some(job) = &self.job else { return self.commits.is_empty() };
        let [first, second] = [0, 1].map(|word| job.splits.iter().map(|split| split.counts[word]).sum::<u8>());
        let matches = |totals: [u8; 2]| {
            self.commits.iter().all(|(partition, file)| {
                let expected = |word: u32| if word % job.partitions == *partition { totals[word as usize] } else { 0 };
                file.counts == [0, 1].map(expected)
            })
        };
        // The nondeterministic job has one split, so it has two sequential runs.
        (matches([first, second]) || job.program == Program::Nondeterministic && matches([second, first]))
            && (self.succeeded != Some(true) || self.commits.len() == job.partitions as usize)
    }
}

type Coordinator = coordinator::State<Program, File>;

/// Returns the host of the coordinator, if it is up.
fn host<'a>(processes: Processes<'a, Process>) -> Option<&'a Host<Coordinator>> {
    if let Some(Either::First(host)) = processes.get(Id::from(0)).state() { Some(host) } else { None }
}

/// Each split is mapped or not, and each partition committed or not. A job that has ended has no tasks.
fn tasks_match_the_job(Coordinator { saved, tasks, .. }: &Coordinator, max_attempts: u32) -> bool {
    let is_running = |job: &&Arc<Job<_, _>>| saved.failure.is_none() && saved.committed.len() < job.partitions as usize;
    let Some(job) = saved.job.as_ref().filter(is_running) else { return *tasks == Tasks::default() };
    let are_all = |mut indices: Vec<u32>, count: u32| {
        indices.sort_unstable();
        indices.into_iter().eq(0..count)
    };
    let splits = tasks.unmapped.iter().chain(tasks.mapped.iter().map(|(split, ..)| split));
    are_all(splits.copied().collect(), job.splits.len() as u32)
        && are_all(tasks.unreduced.iter().chain(saved.committed.keys()).copied().collect(), job.partitions)
        && tasks.mapped.iter().all(|(_, holder, output)| output.writer.is_some_and(|(writer, _)| writer == *holder))
        && tasks
            .failures
            .iter()
            .all(|(task, failures)| task.job == saved.number && (1..max_attempts).contains(failures))
}

/// A task has at most one attempt that is not straggling. While a worker without failures is idle, every task that can
/// run has one.
fn tasks_are_scheduled(Coordinator { saved, tasks, workers, .. }: &Coordinator) -> bool {
    let timely = Vec::from_iter(workers.values().filter_map(|slot| match &slot.status {
        Status::Assigned { assignment, straggling: false } => Some(assignment.task),
        _ => None,
    }));
    let (phase, open) =
        if tasks.unmapped.is_empty() { (Phase::Reduce, &tasks.unreduced) } else { (Phase::Map, &tasks.unmapped) };
    let is_running = |index: &u32| timely.contains(&Task { job: saved.number, phase, index: *index });
    let has_failed = |id: &Id| tasks.strikes.contains_key(id) || tasks.failed_at.keys().any(|(_, at)| at == id);
    BTreeSet::from_iter(&timely).len() == timely.len()
        && (workers.iter().all(|(id, slot)| slot.status != Status::Idle || has_failed(id))
            || open.iter().all(is_running))
}

/// Every available worker has a timeout, and only a worker with a task has a timer for backups.
fn timers_match_the_workers(processes: Processes<'_, Process>) -> bool {
    let timers = &processes.get(Id::from(0)).timers;
    host(processes).is_none_or(|host| {
        host.actor.workers.iter().all(|(worker, slot)| {
            (slot.status == Status::Unavailable || host.watched.contains(*worker))
                && (matches!(slot.status, Status::Assigned { .. })
                    || !timers.contains_key(&Either::First(Timer::Straggling(*worker))))
        })
    })
}

/// Returns a system with the safety properties.
pub fn safe(processes: Vec<Process>, max_attempts: u32) -> MapReduce {
    System::new(processes)
        .observing(History::default(), |history: &mut History, seen| history.observe(seen))
        .always("the output equals that of a sequential run")
        .history(History::is_sequential)
        .always("each partition is committed once")
        .history(|history| !history.committed_twice)
        .always("each job has one result")
        .history(|history| !history.result_changed)
        .always("each attempt runs at most once")
        .history(|history| !history.attempt_repeated)
        .always("map output of a suspected worker is not used")
        .processes(|all| {
            host(all).is_none_or(|host| host.actor.tasks.mapped.iter().all(|(_, at, _)| host.watched.contains(*at)))
        })
        .durable(|state, saved| match (state, saved) {
            (Either::First(host), None) => matches!(host.actor.saved, Saved { number: 0, job: None, .. }),
            (Either::First(host), Some(Either::First(saved))) => host.actor.saved == *saved,
            (Either::Second(host), None) => host.actor.attempt == 0,
            (Either::Second(host), Some(Either::Second(attempt))) => host.actor.attempt == *attempt,
            _ => false,
        })
        .always("the task table matches the job")
        .processes(move |all| host(all).is_none_or(|host| tasks_match_the_job(&host.actor, max_attempts)))
        .always("tasks start promptly, and only stragglers run twice")
        .processes(|all| host(all).is_none_or(|host| tasks_are_scheduled(&host.actor)))
        .always("the timers match the workers")
        .processes(timers_match_the_workers)
}

/// Requires that every job that has started ends.
pub fn ending(system: MapReduce) -> MapReduce {
    system
        .eventually_always("every job terminates")
        .history(|history| history.job.is_none() || history.succeeded.is_some())
}

/// Requires that the coordinator responds to every request, and ends up without a job.
pub fn draining(system: MapReduce) -> MapReduce {
    ending(system).eventually_always("the coordinator becomes ready").processes(|all| {
        all.get(Id::from(0)).waiting.is_none() && host(all).is_some_and(|host| host.actor.saved.job.is_none())
    })
}

/// Requires that no job fails, and that the job with number `last` can succeed.
pub fn succeeding(last: u64, system: MapReduce) -> MapReduce {
    system
        .always("no job fails")
        .history(|history| history.succeeded != Some(false))
        .sometimes("the last job succeeds")
        .history(move |history| history.number == last && history.succeeded == Some(true))
}

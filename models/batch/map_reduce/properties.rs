//! The history of a run, and the properties of MapReduce.

use super::hosts::{File, Input, Program};
use super::{MapReduce, Process};
use std::collections::BTreeMap;
use std::sync::Arc;
use synod::batch::map_reduce::{Job, coordinator, worker};
use synod::stack::Either;
use synod::stateright::actor::Id;
use synod::system::{Observation, ObservationOf, System};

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

/// Returns a system with the safety properties.
pub fn safe(processes: Vec<Process>) -> MapReduce {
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
        .processes(|processes| {
            processes.states().all(|(_, state)| match state {
                Either::First(host) => host.actor.tasks.mapped.iter().all(|(_, at, _)| host.watched.contains(*at)),
                Either::Second(_) => true,
            })
        })
}

/// Requires that every job that has started ends.
pub fn ending(system: MapReduce) -> MapReduce {
    system.eventually_always("every job ends").history(|history| history.job.is_none() || history.succeeded.is_some())
}

/// Requires that no job fails, and that the job with number `last` can succeed.
pub fn succeeding(last: u64, system: MapReduce) -> MapReduce {
    system
        .always("no job fails")
        .history(|history| history.succeeded != Some(false))
        .sometimes("the last job succeeds")
        .history(move |history| history.number == last && history.succeeded == Some(true))
}

//! Batch jobs that add up numbers. An operation is one split, and it completes with its job.

use super::{Checks, Workload, value};
use crate::clients::{Clients, Status};
use std::collections::BTreeMap;
use std::sync::Arc;
use synod::map_reduce::coordinator::{self, Indication::*};
use synod::map_reduce::worker::{self, Finish};
use synod::map_reduce::{Assignment, Job, Outcome, Phase};
use synod::runtime::replay::Observed;
use synod::stack::Either;
use synod_nodes::problem::SERVER;
use synod_nodes::{Payload, value};
use synod_replay::problem::batch::{Indication, Request, map};
use synod_replay::problem::{Entry, typed};

/// The coordinator's default.
const MAX_ATTEMPTS: u32 = 4;

/// An output is a number whose last digit is the node that wrote it, and whose other digits are a sum.
fn output(sum: u64, node: usize) -> Payload {
    value(10 * sum + node as u64)
}

#[derive(Default)]
pub struct Jobs {
    is_ready: bool,
    /// The splits of the next job.
    waiting: Vec<Payload>,
    current: Option<(u64, Arc<Job<Payload, Payload>>)>,
}

/// A reduce multiplies its sum by the partition's number plus 1, so that partitions differ.
fn execute(clients: &Clients, node: usize, assignment: &Assignment<Payload, Payload>) -> Outcome<Payload> {
    let numbers = || assignment.inputs.iter().map(Payload::number);
    if assignment.task.phase == Phase::Map {
        return Outcome::Done(output(numbers().sum(), node));
    }
    match numbers().map(|number| number as usize % 10).find(|holder| clients.status[*holder] != Status::Up) {
        Some(holder) => Outcome::Unreachable(holder.into()),
        None => {
            let sum: u64 = numbers().map(|number| number / 10).sum();
            Outcome::Done(output(sum * u64::from(assignment.task.index + 1), node))
        }
    }
}

impl Workload for Jobs {
    fn offer(&mut self, clients: &mut Clients, node: usize) -> bool {
        if node == SERVER {
            self.waiting.push(value(clients.begin(SERVER, [SERVER])));
        }
        node == SERVER
    }

    fn on_tick(&mut self, clients: &mut Clients) {
        if self.is_ready && !self.waiting.is_empty() {
            self.is_ready = false;
            let job = Job { program: clients.payload(0), splits: self.waiting.drain(..).collect(), partitions: 3 };
            clients.request(SERVER, Request::First(coordinator::Request::Submit(job)));
        }
    }

    fn on_indication(&mut self, clients: &mut Clients, node: usize, indication: &value::Indication) {
        match indication.get() {
            Indication::First(Ready) => (self.is_ready, self.current) = (true, None),
            Indication::First(Started { number, job }) => self.current = Some((*number, job.clone())),
            Indication::First(Ended(result)) => {
                let (number, job) = self.current.as_ref().expect("the job has started");
                for split in job.splits.iter().map(Payload::number) {
                    if result.is_ok() { clients.reach(split, SERVER) } else { clients.refuse(split) }
                }
                clients.request(SERVER, Request::First(coordinator::Request::Acknowledge(*number)));
            }
            Indication::Second(worker::Indication::Run(assignment)) => {
                let outcome = execute(clients, node, assignment);
                clients.request(node, Request::Second(Finish { attempt: assignment.attempt, outcome }));
            }
            _ => {}
        }
    }

    fn on_stop(&mut self, _clients: &mut Clients, node: usize) {
        if node == SERVER {
            *self = Jobs::default();
        }
    }

    fn lag(&self, _clients: &Clients) -> Option<String> {
        (!self.is_ready).then(|| "the coordinator is not ready".to_string())
    }

    fn check(&self, history: &[Entry]) -> Result<(), String> {
        check(&typed(history))
    }
}

fn check(history: &[Entry<Request, Indication>]) -> Result<(), String> {
    let (mut latest, mut sum, mut partitions, mut commits) = (0, 0, 0, BTreeMap::new());
    let mut has_failed = false;
    for entry in history {
        match &entry.event {
            Observed::Indication(Either::First(Started { number, job })) if *number != latest => {
                require!(
                    *number == latest + 1 && (has_failed || commits.len() == partitions),
                    entry,
                    "one job at a time"
                );
                has_failed = false;
                sum = job.splits.iter().map(Payload::number).sum();
                (latest, partitions, commits) = (*number, job.partitions as usize, BTreeMap::new());
            }
            Observed::Indication(Either::First(Commit { partition, output })) => {
                require!(output.number() / 10 == sum * u64::from(partition + 1), entry, "sequential output");
                require!(*commits.entry(partition).or_insert(output) == output, entry, "one commit per partition");
            }
            Observed::Indication(Either::First(Ended(Ok(())))) => {
                require!(commits.len() == partitions, entry, "complete output");
            }
            Observed::Indication(Either::First(Ended(Err(failure)))) => {
                // No task fails by itself, but its worker may crash or be suspected.
                require!(failure.attempts == MAX_ATTEMPTS, entry, "no failure before the last attempt");
                has_failed = true;
            }
            _ => {}
        }
    }
    Ok(())
}

pub fn rejects() {
    let checks = Checks { oracle: &check, spec: Some(&|history| Ok(map(history))) };
    let event = |indication| (SERVER, Observed::Indication(Indication::First(indication)));
    let job = Arc::new(Job { program: value(0), splits: [value(3), value(4)].into(), partitions: 2 });
    let started = |number| event(Started { number, job: job.clone() });
    let commit = |sum, node| event(Commit { partition: 0, output: output(sum, node) });
    checks.oracle().reject("sequential output", &[started(1), commit(10, 1)]);
    checks.reject("one commit per partition", &[started(1), commit(7, 1), started(1), commit(7, 1), commit(7, 2)]);
    checks.reject("complete output", &[started(1), commit(7, 1), event(Ended(Ok(())))]);
    checks.reject("one job at a time", &[started(1), started(2)]);
}

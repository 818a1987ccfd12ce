//! The coordinator: assigns tasks, runs them again after failures, and commits each partition.

pub use super::interface::{Failure, Indication, Refusal, Request, TASKS_MAX};
pub use super::saved::Saved;
pub use super::table::{Slot, Status, Tasks};

use super::{Assignment, Job, Message, Outcome, Phase, Task};
use crate::event::{Data, Emit, Event};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::marker::PhantomData;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Duration;

/// The coordinator. Every process that sends it heartbeats is one of its workers.
#[derive(Clone, Debug)]
pub struct Coordinator<P, D> {
    timeout: Duration,
    backup_after: Duration,
    max_attempts: NonZeroU32,
    data: PhantomData<fn() -> (P, D)>,
}

/// A timer of the coordinator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Timer {
    /// The worker has sent no heartbeat within the timeout.
    Silent(Id),
    /// The worker's attempt is slow enough for a backup.
    Straggling(Id),
}

/// The state of the coordinator.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct State<P, D> {
    /// The part that survives a crash.
    pub saved: Saved<P, D>,
    /// The tasks of the running job.
    pub tasks: Tasks<D>,
    /// The workers.
    pub workers: BTreeMap<Id, Slot<P, D>>,
}

impl<P: Data, D: Data> Coordinator<P, D> {
    /// Creates a coordinator that suspects a worker after `timeout` without a heartbeat, and gives idle workers a
    /// backup of a task that has run for `backup_after`.
    ///
    /// # Panics
    ///
    /// Panics if `timeout` is zero.
    pub fn new(timeout: Duration, backup_after: Duration) -> Self {
        assert!(!timeout.is_zero(), "the coordinator's timeout must be longer than zero");
        Coordinator { timeout, backup_after, max_attempts: const { NonZeroU32::new(4).unwrap() }, data: PhantomData }
    }

    /// Sets the number of [failed](Outcome::Failed) attempts of one task at which the job fails. The default is 4. The
    /// count starts again when the coordinator restarts.
    pub fn max_attempts(self, max_attempts: NonZeroU32) -> Self {
        Coordinator { max_attempts, ..self }
    }

    fn on_submit(me: Id, state: &mut State<P, D>, job: Job<P, D>, out: &mut Out<Self>) {
        let busy = state.saved.job.as_ref().map(|_| Refusal::Busy(state.saved.number));
        if let Some(refusal) = busy.or(Refusal::of_size(job.splits.len(), job.partitions)) {
            return out.indicate(me, Indication::Refused(refusal));
        }
        state.saved = Saved::new(state.saved.number + 1, Some(Arc::new(job)));
        out.save(state.saved.clone());
        Self::start(me, state, out);
    }

    fn on_acknowledge(me: Id, state: &mut State<P, D>, number: u64, out: &mut Out<Self>) {
        if number == state.saved.number && state.saved.job.is_some() && state.tasks.unreduced.is_empty() {
            state.saved = Saved::new(number, None);
            out.save(state.saved.clone());
            out.wire_all(state.workers.keys().copied(), &Message::Discard(number));
            out.indicate(me, Indication::Ready);
        }
    }

    /// Starts the saved job, or restarts it.
    fn start(me: Id, state: &mut State<P, D>, out: &mut Out<Self>) {
        let Saved { number, job: Some(job), committed, .. } = &state.saved else {
            return out.indicate(me, Indication::Ready);
        };
        out.indicate(me, Indication::Started { number: *number, job: job.clone() });
        for (&partition, output) in committed.iter() {
            out.indicate(me, Indication::Commit { partition, output: output.clone() });
        }
        state.tasks.unmapped = (0..job.splits.len() as u32).collect();
        state.tasks.unreduced = (0..job.partitions).filter(|partition| !committed.contains_key(partition)).collect();
        Self::end_if_decided(me, state, out);
    }

    fn end_if_decided(me: Id, state: &mut State<P, D>, out: &mut Out<Self>) {
        if state.tasks.unreduced.is_empty() || state.saved.failure.is_some() {
            state.tasks = Tasks::default();
            out.indicate(me, Indication::Ended(state.saved.failure.clone().map_or(Ok(()), Err)));
        }
    }

    /// Handles the heartbeat of an idle worker, and returns the outcome of its assignment, if that is new.
    fn on_idle(
        slot: &mut Slot<P, D>,
        worker: Id,
        attempt: u64,
        finished: Option<(Task, Outcome<D>)>,
        out: &mut Out<Self>,
    ) -> Option<(Task, Outcome<D>)> {
        let mut outcome = None;
        if let Status::Assigned { assignment, .. } = &slot.status {
            if attempt < assignment.attempt {
                out.wire(worker, Message::Assign(assignment.clone()));
                return None;
            }
            // Before a restart, the coordinator may have used the same attempt number for another task.
            outcome = finished.filter(|(task, _)| *task == assignment.task);
            out.cancel_timer(Timer::Straggling(worker));
        }
        // A pause after a failure lets other workers try the task first.
        let has_failed = matches!(outcome, Some((_, Outcome::Failed(_))));
        slot.status = if has_failed { Status::Unavailable } else { Status::Idle };
        slot.attempt = slot.attempt.max(attempt);
        outcome
    }

    fn on_outcome(
        &self,
        me: Id,
        state: &mut State<P, D>,
        worker: Id,
        (task, outcome): (Task, Outcome<D>),
        out: &mut Out<Self>,
    ) {
        let State { saved, tasks, .. } = state;
        // Without this: mutant accepts_output_of_earlier_job.
        if task.job != saved.number {
            return;
        }
        // Without this: mutants counts_map_and_its_backup, commits_reduce_and_its_backup.
        if !tasks.open(task.phase).contains(&task.index) {
            return;
        }
        match (outcome, task.phase) {
            (Outcome::Done(output), Phase::Map) => {
                tasks.unmapped.remove(&task.index);
                tasks.mapped.insert((task.index, worker, output));
                out.indicate(me, Indication::Mapped(tasks.mapped.len()));
            }
            (Outcome::Done(output), Phase::Reduce) => {
                tasks.unreduced.remove(&task.index);
                saved.committed.insert(task.index, output.clone());
                // Without this: mutant commit_not_saved.
                out.save(saved.clone());
                out.indicate(me, Indication::Commit { partition: task.index, output });
            }
            (Outcome::Failed(reason), _) => {
                let attempts = tasks.failures.entry(task).or_default();
                *attempts += 1;
                if *attempts == self.max_attempts.get() {
                    saved.failure = Some(Failure { task, attempts: *attempts, worker, reason });
                    out.save(saved.clone());
                }
            }
            (Outcome::Unreachable(holder), _) => Self::lose_output(me, tasks, holder, out),
        }
        Self::end_if_decided(me, state, out);
    }

    fn lose_output(me: Id, tasks: &mut Tasks<D>, holder: Id, out: &mut Out<Self>) {
        let before = tasks.mapped.len();
        // Without this: mutant keeps_dead_workers_output.
        tasks.forget_output_of(holder);
        if tasks.mapped.len() != before {
            out.indicate(me, Indication::Mapped(tasks.mapped.len()));
        }
    }

    /// Assigns tasks to idle workers.
    fn schedule(&self, State { saved, tasks, workers }: &mut State<P, D>, out: &mut Out<Self>) {
        while let Some(job) = &saved.job
            && let Some(task) = tasks.next(saved.number, workers)
            && let Some((&worker, slot)) = workers.iter_mut().find(|(_, slot)| matches!(slot.status, Status::Idle))
        {
            let inputs = match task.phase {
                Phase::Map => [job.splits[task.index as usize].clone()].into(),
                Phase::Reduce => tasks.mapped.iter().map(|(.., output)| output.clone()).collect(),
            };
            slot.attempt += 1;
            let (program, partitions) = (job.program.clone(), job.partitions);
            let assignment = Assignment { attempt: slot.attempt, task, program, partitions, inputs };
            out.wire(worker, Message::Assign(assignment.clone()));
            out.set_timer(Timer::Straggling(worker), self.backup_after..self.backup_after);
            slot.status = Status::Assigned { assignment, straggling: false };
        }
    }
}

impl<P: Data, D: Data> Actor for Coordinator<P, D> {
    type Msg = Event<Request<P, D>, Indication<P, D>, Message<P, D>>;
    type State = State<P, D>;
    type Storage = Saved<P, D>;
    type Timer = Timer;
    type Random = ();

    fn on_start(&self, me: Id, saved: &Option<Saved<P, D>>, out: &mut Out<Self>) -> State<P, D> {
        let saved = saved.clone().unwrap_or_else(|| Saved::new(0, None));
        let mut state = State { saved, tasks: Tasks::default(), workers: BTreeMap::new() };
        Self::start(me, &mut state, out);
        state
    }

    fn on_msg(&self, me: Id, state: &mut Cow<State<P, D>>, from: Id, event: Self::Msg, out: &mut Out<Self>) {
        let state = state.to_mut();
        if let Event::Wire(Message::Busy | Message::Idle { .. }) = event {
            out.set_timer(Timer::Silent(from), self.timeout..self.timeout);
        }
        match event {
            Event::Request(Request::Submit(job)) => Self::on_submit(me, state, job, out),
            Event::Request(Request::Acknowledge(number)) => Self::on_acknowledge(me, state, number, out),
            Event::Wire(Message::Idle { attempt, finished }) => {
                let slot = state.workers.entry(from).or_default();
                if let Some(outcome) = Self::on_idle(slot, from, attempt, finished, out) {
                    self.on_outcome(me, state, from, outcome, out);
                }
            }
            Event::Wire(Message::Busy | Message::Assign(_) | Message::Discard(_)) | Event::Indication(_) => {}
        }
        self.schedule(state, out);
    }

    fn on_timeout(&self, me: Id, state: &mut Cow<State<P, D>>, timer: &Timer, out: &mut Out<Self>) {
        let state = state.to_mut();
        match *timer {
            Timer::Silent(worker) => {
                state.workers.entry(worker).and_modify(|slot| slot.status = Status::Unavailable);
                out.cancel_timer(Timer::Straggling(worker));
                Self::lose_output(me, &mut state.tasks, worker, out);
            }
            Timer::Straggling(worker) => {
                if let Some(Slot { status: Status::Assigned { straggling, .. }, .. }) = state.workers.get_mut(&worker) {
                    *straggling = true;
                }
            }
        }
        self.schedule(state, out);
    }

    fn name(&self) -> String {
        "Coordinator".to_string()
    }
}

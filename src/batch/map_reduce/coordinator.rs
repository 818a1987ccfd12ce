//! The coordinator: assigns tasks, runs them again after failures, and commits each partition.

pub use super::interface::{Failure, Indication, Refusal, Request, TASKS_MAX};
pub use super::saved::Saved;
pub use super::table::{Slot, Status, Tasks};

use super::table::EXCLUDED;
use super::{Assignment, Job, Message, Outcome, Phase, Task};
use crate::event::{Data, Emit, Event};
use stateright::actor::{Actor, Id, Out};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::marker::PhantomData;
use std::mem::replace;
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

    /// Sets the number of failed attempts of one task at which the job fails. The default is 4.
    ///
    /// An attempt also fails if its worker restarts or times out, or cannot fetch its input. A failure does not count
    /// while another live worker has failed less. The count starts again when the coordinator restarts.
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

    fn on_cancel(me: Id, state: &mut State<P, D>, out: &mut Out<Self>) {
        if !state.tasks.unreduced.is_empty() {
            state.saved.failure = Some(Failure::canceled(state.saved.number, me));
            // Without this: mutant cancellation_not_saved.
            out.save(state.saved.clone());
            Self::end_if_decided(me, state, out);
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
            // Without this: mutant worker_restart_not_counted.
            let restarted = || Some((assignment.task, Outcome::Failed("the worker restarted".to_string())));
            // Before a restart, the coordinator may have used the same attempt number for another task.
            outcome = finished.or_else(restarted).filter(|(task, _)| *task == assignment.task);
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
        if let Outcome::Done(_) = outcome {
            tasks.strikes.remove(&worker);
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
            (Outcome::Failed(reason), _) => self.on_failure(state, (task, worker), reason, out),
            // Either worker may be the cause, unless the holder is already known to have failed.
            (Outcome::Unreachable(holder), _) => {
                if Self::lose_output(me, tasks, holder, out) {
                    let reason = format!("cannot fetch map output from worker {}", usize::from(holder));
                    self.on_failure(state, (task, worker), reason, out);
                    state.tasks.strikes.insert(holder, EXCLUDED);
                }
            }
        }
        Self::end_if_decided(me, state, out);
    }

    fn on_failure(&self, state: &mut State<P, D>, (task, worker): (Task, Id), reason: String, out: &mut Out<Self>) {
        let State { saved, tasks, workers } = state;
        if !tasks.has_better((task, worker), workers, true) {
            let attempts = tasks.failures.entry(task).or_default();
            *attempts += 1;
            if *attempts == self.max_attempts.get() {
                saved.failure = Some(Failure { task, attempts: *attempts, worker, reason });
                out.save(saved.clone());
            }
        }
        let (failures, strikes) =
            (tasks.failed_at.entry((task, worker)).or_default(), tasks.strikes.entry(worker).or_default());
        (*failures, *strikes) = (self.max_attempts.get().min(*failures + 1), EXCLUDED.min(*strikes + 1));
    }

    fn on_silent(&self, me: Id, state: &mut State<P, D>, worker: Id, out: &mut Out<Self>) {
        out.cancel_timer(Timer::Straggling(worker));
        Self::lose_output(me, &mut state.tasks, worker, out);
        let status = state.workers.get_mut(&worker).map(|slot| replace(&mut slot.status, Status::Unavailable));
        if let Some(Status::Assigned { assignment, .. }) = status {
            let outcome = Outcome::Failed("the worker stopped responding".to_string());
            self.on_outcome(me, state, worker, (assignment.task, outcome), out);
        }
    }

    /// Returns `true` if the worker held any output.
    fn lose_output(me: Id, tasks: &mut Tasks<D>, holder: Id, out: &mut Out<Self>) -> bool {
        let before = tasks.mapped.len();
        // Without this: mutant keeps_dead_workers_output.
        tasks.forget_output_of(holder);
        let has_lost = tasks.mapped.len() != before;
        if has_lost {
            out.indicate(me, Indication::Mapped(tasks.mapped.len()));
        }
        has_lost
    }

    /// Assigns tasks to idle workers.
    fn schedule(&self, State { saved, tasks, workers }: &mut State<P, D>, out: &mut Out<Self>) {
        let idle = workers.iter().filter(|(_, slot)| matches!(slot.status, Status::Idle));
        for worker in Vec::from_iter(idle.map(|(worker, _)| *worker)) {
            let (Some(job), Some(task)) = (&saved.job, tasks.next(saved.number, worker, workers)) else { continue };
            let slot = workers.entry(worker).or_default();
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
            Event::Request(Request::Cancel) => Self::on_cancel(me, state, out),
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
            Timer::Silent(worker) => self.on_silent(me, state, worker, out),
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

//! Assertions about assignments, heartbeats and the count of failures.

use super::hosts::{File, Input, Program, Wire};
use super::{PERIOD, Process};
use synod::batch::map_reduce::coordinator::{self, Status, Timer};
use synod::batch::map_reduce::{Message, Outcome, Phase, Task, worker};
use synod::patch::Patch;
use synod::stack::Either::{First, Second};
use synod::stateright::actor::Id;
use synod::system::LocalStep;

/// The number of consecutive failures after which a worker is avoided.
const EXCLUDED: u32 = 2;

type Step<'a> = LocalStep<'a, Process>;
type State = coordinator::State<Program, File>;

pub(super) fn check(step: &Step<'_>, max_attempts: u32) {
    match (step.before(), step.after()) {
        (Some(First(before)), First(after)) => {
            if let Some((from, Wire::Protocol(Message::Busy | Message::Idle { .. }))) = step.message() {
                assert!(after.watched.union(after.crashed).contains(from), "a heartbeat must restart the timeout");
            }
            let [old, new] = [before, after].map(|host| &host.actor.saved);
            let is_same_job = old.number == new.number && old.job == new.job;
            assert_eq!(
                new.change_since(old).is_some(),
                is_same_job,
                "a job must be written once, and then only changes"
            );
            check_slots(step, &before.actor, &after.actor);
            // The host can expire a timeout in the same step as another input.
            if after.crashed.is_empty() {
                check_assignments(step, &before.actor, &after.actor);
                check_outcome(step, &before.actor, &after.actor, max_attempts);
            }
        }
        (Some(Second(before)), Second(after)) => check_worker(step, &before.actor, &after.actor),
        _ => {}
    }
}

fn check_worker(step: &Step<'_>, before: &worker::State<File>, after: &worker::State<File>) {
    assert!(step.is_timer_pending(&Second(())), "a worker must keep sending heartbeats");
    let idle = Message::Idle { attempt: after.attempt, finished: after.finished.clone() };
    let report = Wire::Protocol(if after.running.is_some() { Message::Busy } else { idle });
    let is_due = step.timeout().is_some() || (before.running.is_some() && after.running.is_none());
    assert!(step.sent().eq(is_due.then_some((Id::from(0), &report))), "a worker must report its status when it is due");
    if let Some((_, Wire::Protocol(Message::Assign(assignment)))) = step.message() {
        let is_new = before.running.is_none() && assignment.attempt > before.attempt;
        assert_eq!(before != after, is_new, "only an idle worker must start a task, and only in a new attempt");
        assert_eq!(step.saved(), is_new.then_some(&Second(assignment.attempt)), "an attempt must be saved");
    }
}

/// Returns the task of a worker, and whether it is overdue.
fn task_of(state: &State, worker: Id) -> Option<(Task, bool)> {
    let Status::Assigned { assignment, straggling, .. } = &state.workers.get(&worker)?.status else { return None };
    Some((assignment.task, *straggling))
}

fn check_slots(step: &Step<'_>, before: &State, after: &State) {
    for (&worker, slot) in &after.workers {
        let is_on_time = task_of(after, worker).is_some_and(|(_, is_overdue)| !is_overdue);
        let timer = First(Timer::Straggling(worker));
        assert_eq!(step.is_timer_pending(&timer), is_on_time, "a task must be timed until it is overdue");
        assert!(step.timer_set(&timer).is_none_or(|it| *it == (PERIOD..PERIOD)), "a backup must wait as configured");
        let sent = step.sent().find(|(to, sent)| *to == worker && matches!(sent, Wire::Protocol(Message::Assign(_))));
        let Status::Assigned { assignment, .. } = &slot.status else { continue };
        let is_new = before.workers.get(&worker).is_none_or(|earlier| earlier.attempt < assignment.attempt);
        let is_lost = matches!(step.message(), Some((from, Wire::Protocol(Message::Idle { .. }))) if from == worker);
        let expected = (is_new || is_lost).then(|| Wire::Protocol(Message::Assign(assignment.clone())));
        assert_eq!(sent.map(|(_, sent)| sent), expected.as_ref(), "an assignment must be sent until it is started");
    }
}

fn penalty(state: &State, task: Task, worker: Id) -> (u32, bool) {
    let tasks = &state.tasks;
    (tasks.failed_at.get(&(task, worker)).copied().unwrap_or(0), tasks.strikes.get(&worker) == Some(&EXCLUDED))
}

/// Returns `true` if a worker with a lower penalty for the task responds, and is not overdue unless that is allowed.
fn has_better(state: &State, (task, worker): (Task, Id), allows_overdue: bool) -> bool {
    state.workers.iter().any(|(&other, slot)| {
        let is_overdue = task_of(state, other).is_some_and(|(_, is_overdue)| is_overdue);
        let is_available = !matches!(slot.status, Status::Unavailable) && (allows_overdue || !is_overdue);
        is_available && penalty(state, task, other) < penalty(state, task, worker)
    })
}

fn open_tasks(State { saved, tasks, .. }: &State) -> Vec<Task> {
    let (phase, open) =
        if tasks.unmapped.is_empty() { (Phase::Reduce, &tasks.unreduced) } else { (Phase::Map, &tasks.unmapped) };
    open.iter().map(|&index| Task { job: saved.number, phase, index }).collect()
}

fn check_assignments(step: &Step<'_>, before: &State, after: &State) {
    let open = open_tasks(after);
    for (&worker, slot) in &after.workers {
        let others = after.workers.keys().filter(|other| **other != worker).filter_map(|other| task_of(after, *other));
        let copies =
            |task: Task| Vec::from_iter(others.clone().filter(|(it, _)| *it == task).map(|(_, overdue)| overdue));
        let suits = |task: &Task| !has_better(after, (*task, worker), false) && !copies(*task).contains(&false);
        assert!(!matches!(slot.status, Status::Idle) || !open.iter().any(suits), "no worker must idle beside work");
        let is_new = step.timer_set(&First(Timer::Straggling(worker))).is_some();
        let Some((task, _)) = task_of(after, worker).filter(|_| is_new) else { continue };
        assert!(open.contains(&task) && suits(&task), "a task must go to the best worker, and twice only if overdue");
        let has_fresh = open.iter().any(|task| suits(task) && copies(*task).is_empty());
        assert!(copies(task).is_empty() || !has_fresh, "a backup must wait until all other tasks run");
        assert!(before.workers.get(&worker).is_none_or(|it| it.attempt < slot.attempt), "an attempt must be new");
    }
}

fn check_outcome(step: &Step<'_>, before: &State, after: &State, max_attempts: u32) {
    let (worker, reported) = match (step.message(), step.request()) {
        (Some((from, Wire::Protocol(Message::Idle { attempt, finished }))), _) => {
            if before.workers.get(&from).is_some_and(|slot| *attempt < slot.attempt && task_of(before, from).is_some())
            {
                return assert!(before == after, "a stale heartbeat must change nothing");
            }
            (from, finished.clone())
        }
        (_, Some(&First(Input::Suspect(worker)))) if before != after => {
            assert!(matches!(after.workers[&worker].status, Status::Unavailable), "a silent worker must get no task");
            assert!(after.tasks.mapped.iter().all(|(_, holder, _)| *holder != worker), "its output must count as lost");
            (worker, None)
        }
        _ => return,
    };
    let task = task_of(before, worker).map(|(task, _)| task);
    let outcome = match reported {
        Some((finished, outcome)) => (Some(finished) == task).then_some(outcome),
        None => task.map(|_| Outcome::Failed(String::new())),
    };
    let is_available = !matches!(after.workers[&worker].status, Status::Unavailable);
    let has_failed = matches!(outcome, Some(Outcome::Failed(_)));
    assert!(step.message().is_none() || is_available != has_failed, "only a failure must make a worker skip its turn");
    let (old, new) = (&before.tasks, &after.tasks);
    let is_open = |task: &Task| {
        let open = if task.phase == Phase::Map { &old.unmapped } else { &old.unreduced };
        task.job == before.saved.number && open.contains(&task.index)
    };
    let (Some(task), Some(outcome), false) = (task.filter(is_open), outcome, new.unreduced.is_empty()) else {
        return assert!(new.unreduced.is_empty() || old.failed_at == new.failed_at, "an obsolete task must not fail");
    };
    let (mut strikes, mut failed_at) = (old.strikes.clone(), old.failed_at.clone());
    let holder = if let Outcome::Unreachable(holder) = outcome { Some(holder) } else { None };
    let holder = holder.filter(|holder| old.mapped.iter().any(|(_, other, _)| other == holder));
    if let Outcome::Done(_) = outcome {
        strikes.remove(&worker);
        assert!(!open_tasks(after).contains(&task), "a finished task must be closed");
    } else if has_failed || holder.is_some() {
        strikes.insert(worker, EXCLUDED.min(old.strikes.get(&worker).unwrap_or(&0) + 1));
        strikes.extend(holder.map(|holder| (holder, EXCLUDED)));
        failed_at.insert((task, worker), max_attempts.min(penalty(before, task, worker).0 + 1));
        let counted = old.failures.get(&task).unwrap_or(&0) + u32::from(!has_better(before, (task, worker), true));
        assert_eq!(new.failures.get(&task).unwrap_or(&0), &counted, "only a failure at the best worker must count");
        assert!(counted < max_attempts, "a job must fail with the last attempt of a task");
    }
    assert_eq!((&new.strikes, &new.failed_at), (&strikes, &failed_at), "each failure must count against its worker");
}

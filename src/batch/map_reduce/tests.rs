//! Tests of what the model-checked systems do not cover: refusals, progress, timers, unexpected requests and saves.

use super::coordinator::{Indication, Refusal, Request, TASKS_MAX, Timer};
use super::worker::Finish;
use super::*;
use crate::by_hand::Process;
use crate::patch::Patch;
use crate::step::{Change, Effects, Input};
use std::num::{NonZeroU32, NonZeroU64};
use std::time::Duration;

const SECOND: Duration = Duration::from_secs(1);

type Actor = Coordinator<(), u8>;

fn job(splits: usize, partitions: u32) -> Request<(), u8> {
    Request::Submit(Job { program: (), splits: vec![0; splits].into(), partitions })
}

/// Returns a coordinator with three idle workers.
fn coordinator() -> Process<Actor> {
    let actor = Coordinator::new(SECOND, 2 * SECOND).max_attempts(NonZeroU32::new(2).unwrap());
    let mut coordinator = Process::new(actor, 0, 4);
    (1..4).for_each(|worker| _ = coordinator.receive(worker, Message::Idle { attempt: 0, finished: None }));
    coordinator
}

fn task(phase: Phase, index: u32) -> Task {
    Task { job: 1, phase, index }
}

fn idle(attempt: u64, task: Task, outcome: Outcome<u8>) -> Message<(), u8> {
    Message::Idle { attempt, finished: Some((task, outcome)) }
}

/// Returns the worker, the attempt and the task of each assignment.
fn assigned(effects: &Effects<Actor>) -> Vec<(usize, u64, Task)> {
    let assignment = |(to, message): &(Id, Message<(), u8>)| match message {
        Message::Assign(assignment) => Some((usize::from(*to), assignment.attempt, assignment.task)),
        _ => None,
    };
    effects.sent.iter().filter_map(assignment).collect()
}

#[test]
fn invalid_and_concurrent_jobs_are_refused_without_effect() {
    let mut coordinator = coordinator();
    let mut refused = |request| match &coordinator.request(request).indications[..] {
        [Indication::Refused(refusal)] => Some(*refusal),
        _ => None,
    };
    assert_eq!(refused(job(1, 0)), Some(Refusal::Partitions(0)));
    assert_eq!(refused(job(1, 100_001)), Some(Refusal::Partitions(100_001)));
    assert_eq!(refused(job(TASKS_MAX + 1, 1)), Some(Refusal::Splits(100_001)));
    assert_eq!(refused(job(1, 1)), None);
    assert_eq!(refused(job(1, 1)), Some(Refusal::Busy(1)));
    assert_eq!(Refusal::of_size(TASKS_MAX, 100_000), None);
}

#[test]
fn only_an_ended_job_is_acknowledged_and_only_once() {
    let mut coordinator = coordinator();
    assert_eq!(Process::new(Actor::new(SECOND, SECOND), 0, 1).restart().indications, [Indication::Ready]);
    coordinator.request(job(0, 1));
    assert!(coordinator.request(Request::Acknowledge(1)).is_empty());
    coordinator.receive(1, idle(1, task(Phase::Reduce, 0), Outcome::Done(7)));
    assert!(coordinator.request(Request::Acknowledge(2)).is_empty());
    let effects = coordinator.request(Request::Acknowledge(1));
    assert_eq!(effects.indications, [Indication::Ready]);
    assert_eq!(effects.sent, [1, 2, 3].map(|worker| (Id::from(worker), Message::Discard(1))));
    assert!(coordinator.request(Request::Acknowledge(1)).is_empty());
    assert_eq!(coordinator.restart().indications, [Indication::Ready]);
}

#[test]
fn progress_decreases_when_map_output_is_lost() {
    let mut coordinator = coordinator();
    coordinator.request(job(2, 1));
    let done = coordinator.receive(1, idle(1, task(Phase::Map, 0), Outcome::Done(7)));
    assert_eq!(done.indications, [Indication::Mapped(1)]);
    assert!(done.changes.contains(&Change::CancelTimer(Timer::Straggling(1.into()))));
    assert_eq!(coordinator.step(Input::Timeout(Timer::Silent(3.into()))).indications, []);
    let lost = coordinator.step(Input::Timeout(Timer::Silent(1.into())));
    assert_eq!(lost.indications, [Indication::Mapped(0)]);
    assert!(lost.changes.contains(&Change::CancelTimer(Timer::Straggling(1.into()))));
}

#[test]
fn an_unreachable_workers_maps_run_again() {
    let mut coordinator = coordinator();
    coordinator.request(job(1, 2));
    coordinator.receive(1, idle(1, task(Phase::Map, 0), Outcome::Done(7)));
    let effects = coordinator.receive(2, idle(1, task(Phase::Reduce, 1), Outcome::Unreachable(1.into())));
    assert_eq!(assigned(&effects), [(2, 2, task(Phase::Map, 0))]);
    let effects = coordinator.receive(1, idle(2, task(Phase::Reduce, 0), Outcome::Unreachable(3.into())));
    assert_eq!((effects.indications, coordinator.state.tasks.failures.len()), (vec![], 1), "worker 3 held nothing");
    let effects = coordinator.receive(2, idle(2, task(Phase::Map, 0), Outcome::Done(7)));
    let reduce = |index| task(Phase::Reduce, index);
    assert_eq!(assigned(&effects), [(2, 3, reduce(0)), (3, 1, reduce(1))], "worker 1 is excluded");
    let ended = coordinator.receive(3, idle(1, reduce(1), Outcome::Unreachable(2.into()))).indications;
    let [_, Indication::Ended(Err(failure))] = &ended[..] else { panic!("{ended:?}") };
    assert_eq!(failure.reason, "cannot fetch map output from worker 2");
}

#[test]
fn a_restart_and_a_timeout_of_a_worker_count_as_attempts() {
    let mut coordinator = coordinator();
    coordinator.request(job(1, 1));
    coordinator.receive(1, Message::Idle { attempt: 1, finished: None });
    let ended = coordinator.step(Input::Timeout(Timer::Silent(2.into()))).indications;
    let [Indication::Ended(Err(failure))] = &ended[..] else { panic!("{ended:?}") };
    assert_eq!((failure.attempts, &*failure.reason), (2, "the worker stopped responding"));
}

#[test]
fn a_worker_that_fails_twice_gets_only_the_tasks_of_stragglers_and_its_failures_do_not_count() {
    let (mut coordinator, map) = (coordinator(), |index| task(Phase::Map, index));
    coordinator.request(job(9, 1));
    let fail = |coordinator: &mut Process<Actor>, attempt, index| {
        let report = idle(attempt, map(index), Outcome::Failed(String::new()));
        coordinator.receive(1, report.clone());
        assigned(&coordinator.receive(1, report))
    };
    assert_eq!([fail(&mut coordinator, 1, 0), fail(&mut coordinator, 2, 3)], [vec![(1, 2, map(3))], vec![]]);
    coordinator.step(Input::Timeout(Timer::Straggling(2.into())));
    assert_eq!(assigned(&coordinator.step(Input::Timeout(Timer::Straggling(3.into())))), [(1, 3, map(0))]);
    assert_eq!([3, 4].map(|attempt| fail(&mut coordinator, attempt, 0).len()), [1, 1]);
    assert_eq!(
        (coordinator.state.tasks.failures[&map(0)], coordinator.state.tasks.failed_at[&(map(0), 1.into())]),
        (1, 2)
    );
    coordinator.receive(1, idle(5, map(0), Outcome::Done(7)));
    assert!(coordinator.state.tasks.strikes.is_empty());
}

#[test]
fn an_attempt_does_not_count_if_a_worker_with_fewer_failures_appears_during_it() {
    let actor = Coordinator::new(SECOND, 2 * SECOND).max_attempts(NonZeroU32::new(2).unwrap());
    let (mut coordinator, map) = (Process::<Actor>::new(actor, 0, 3), task(Phase::Map, 0));
    let failed = |attempt| idle(attempt, map, Outcome::Failed("panic".into()));
    coordinator.request(job(1, 1));
    coordinator.receive(1, Message::Idle { attempt: 0, finished: None });
    coordinator.receive(1, failed(1));
    assert_eq!(assigned(&coordinator.receive(1, failed(1))), [(1, 2, map)]);
    coordinator.receive(2, Message::Idle { attempt: 0, finished: None });
    assert_eq!(assigned(&coordinator.receive(1, failed(2))), [(2, 1, map)]);
    let ended = coordinator.receive(2, failed(1)).indications;
    assert!(matches!(&ended[..], [Indication::Ended(Err(failure))] if failure.attempts == 2), "{ended:?}");
}

#[test]
fn only_a_running_job_is_canceled() {
    let mut coordinator = coordinator();
    assert!(coordinator.request(Request::Cancel).is_empty());
    coordinator.request(job(1, 1));
    let ended = coordinator.request(Request::Cancel).indications;
    assert!(matches!(&ended[..], [Indication::Ended(Err(failure))] if failure.to_string() == "job 1 was canceled"));
    assert!(coordinator.request(Request::Cancel).is_empty());
}

#[test]
fn a_backup_waits_for_a_straggler_and_for_all_other_tasks() {
    let mut coordinator = coordinator();
    let map = |index| task(Phase::Map, index);
    assert_eq!(assigned(&coordinator.request(job(4, 1))), [(1, 1, map(0)), (2, 1, map(1)), (3, 1, map(2))]);
    coordinator.step(Input::Timeout(Timer::Straggling(1.into())));
    assert_eq!(assigned(&coordinator.receive(2, idle(1, map(1), Outcome::Done(7)))), [(2, 2, map(3))]);
    assert_eq!(assigned(&coordinator.receive(3, idle(1, map(2), Outcome::Done(7)))), [(3, 2, map(0))]);
    assert_eq!(assigned(&coordinator.receive(2, idle(2, map(3), Outcome::Done(7)))), []);
}

#[test]
fn an_attempt_straggles_after_the_backup_delay() {
    let timer = Change::SetTimer(Timer::Straggling(1.into()), 2 * SECOND..2 * SECOND);
    assert_eq!(coordinator().request(job(1, 1)).changes, [timer]);
}

#[test]
fn a_failed_task_moves_to_another_worker_and_the_failure_survives_a_restart() {
    let mut coordinator = coordinator();
    let failed = || idle(1, task(Phase::Map, 0), Outcome::Failed("no space".to_string()));
    coordinator.request(job(1, 1));
    assert_eq!(assigned(&coordinator.receive(1, failed())), [(2, 1, task(Phase::Map, 0))]);
    let ended = coordinator.receive(2, failed()).indications;
    let [Indication::Ended(Err(failure))] = &ended[..] else { panic!("{ended:?}") };
    assert_eq!(failure.to_string(), "map task 0 of job 1 failed in attempt 2, at worker 2: no space");
    assert_eq!(coordinator.restart().indications.last(), ended.last());
}

#[test]
fn a_restarted_coordinator_resumes_attempt_numbers_from_worker_heartbeats() {
    let mut coordinator = coordinator();
    coordinator.request(job(2, 1));
    coordinator.restart();
    coordinator.receive(1, Message::Idle { attempt: 4, finished: None });
    let effects = coordinator.receive(1, idle(5, task(Phase::Map, 1), Outcome::Done(7)));
    assert_eq!((assigned(&effects), effects.indications), (vec![(1, 6, task(Phase::Map, 0))], vec![]));
}

#[test]
fn a_busy_worker_sends_heartbeats_and_ignores_other_attempts() {
    let mut worker = Process::new(Worker::<(), u8>::new(0.into(), SECOND), 1, 2);
    let assign = |attempt| {
        let task = task(Phase::Map, 0);
        Message::Assign(Assignment { attempt, task, program: (), partitions: 1, inputs: [0].into() })
    };
    worker.receive(0, assign(1));
    assert!(worker.receive(0, assign(2)).is_empty());
    assert!(worker.request(Finish { attempt: 2, outcome: Outcome::Done(7) }).is_empty());
    assert_eq!(worker.step(Input::Timeout(())).sent, [(Id::from(0), Message::Busy)]);
    let renewed = Change::SetTimer(Timer::Silent(1.into()), SECOND..SECOND);
    assert_eq!(coordinator().receive(1, Message::Busy).changes, [renewed]);
    assert_eq!(worker.receive(0, Message::Discard(1)).indications, [worker::Indication::Discard(1)]);
}

#[test]
fn a_commit_is_saved_as_one_entry_and_a_new_job_as_a_whole() {
    let mut coordinator = coordinator();
    let mut stored = coordinator.request(job(0, 3)).saved.unwrap();
    for (worker, index) in [(1, 0), (2, 1)] {
        let saved = coordinator.receive(worker, idle(1, task(Phase::Reduce, index), Outcome::Done(7))).saved.unwrap();
        let change = saved.change_since(&stored).unwrap();
        assert_eq!(change, (vec![(index, 7)], None));
        stored.apply(change);
        assert_eq!(stored, saved);
    }
    let failed = |attempt| idle(attempt, task(Phase::Reduce, 2), Outcome::Failed(String::new()));
    coordinator.receive(3, failed(1));
    let saved = coordinator.receive(1, failed(2)).saved.unwrap();
    stored.apply(saved.change_since(&stored).unwrap());
    assert!(stored == saved && stored.failure.is_some());
    assert_eq!(coordinator.request(Request::Acknowledge(1)).saved.unwrap().change_since(&stored), None);
    assert_eq!(coordinator.request(job(0, 3)).saved.unwrap().change_since(&stored), None);
}

#[test]
fn splits_and_partitions_do_not_overflow() {
    let size = |size| NonZeroU64::new(size).unwrap();
    assert_eq!(Vec::from_iter(splits(7, size(3))), [0..3, 3..6, 6..7]);
    assert_eq!(Vec::from_iter(splits(u64::MAX, size(1 << 63))), [0..1 << 63, 1 << 63..u64::MAX]);
    assert_eq!(partition(u64::MAX - 1, NonZeroU32::MAX), u32::MAX - 1);
}

#[test]
fn a_failure_is_charged_to_the_worker_of_the_attempt_which_then_pauses() {
    let (map, reduce) = (task(Phase::Map, 0), task(Phase::Reduce, 0));
    let failures = |coordinator: &Process<Actor>| Vec::from_iter(coordinator.state.tasks.failed_at.keys().copied());
    let mut silent = coordinator();
    silent.request(job(1, 1));
    silent.step(Input::Timeout(Timer::Silent(1.into())));
    assert_eq!(failures(&silent), [(map, 1.into())]);
    silent.receive(2, idle(1, map, Outcome::Done(7)));
    silent.receive(2, idle(2, reduce, Outcome::Failed(String::new())));
    assert_eq!(silent.state.workers[&2.into()].status, coordinator::Status::Unavailable);

    let mut fetching = coordinator();
    fetching.request(job(1, 2));
    fetching.receive(1, idle(1, map, Outcome::Done(7)));
    fetching.receive(2, idle(1, task(Phase::Reduce, 1), Outcome::Unreachable(1.into())));
    assert_eq!(failures(&fetching), [(task(Phase::Reduce, 1), 2.into())]);
}

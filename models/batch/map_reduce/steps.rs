//! Assertions that the coordinator's indications are true and complete.

use super::Process;
use super::hosts::{File, Input, Program, Wire};
use synod::batch::map_reduce::coordinator::{self, Refusal};
use synod::batch::map_reduce::{Message, worker};
use synod::stack::Either::{First, Second};
use synod::system::LocalStep;
use synod_testkit::view::Field;

type Step<'a> = LocalStep<'a, Process>;
type State = coordinator::State<Program, File>;
type Indication = coordinator::Indication<Program, File>;

pub(super) fn check(step: &Step<'_>, max_attempts: u32) {
    let First(after) = step.after() else {
        if let Some((_, Wire::Protocol(Message::Discard(job)))) = step.message() {
            assert!(step.indications().eq([&Second(worker::Indication::Discard(*job))]), "a worker must free its disk");
        }
        return;
    };
    let (after, indicates) =
        (&after.actor, |it: Indication| step.indications().any(|other| *other == First(it.clone())));
    let before = if let Some(First(host)) = step.before() { Some(&host.actor) } else { None };
    let is_new = |holds: &dyn Fn(&State) -> bool| holds(after) && !before.is_some_and(holds);

    assert_eq!(indicates(Indication::Ready), is_new(&|it| it.saved.job.is_none()), "readiness must be reported once");
    let result = after.saved.failure.clone().map_or(Ok(()), Err);
    assert_eq!(indicates(Indication::Ended(result)), is_new(&has_ended), "the result must be reported once");
    for (&partition, &output) in after.saved.committed.iter() {
        let is_due = is_new(&|it| it.saved.committed.contains_key(&partition));
        assert_eq!(indicates(Indication::Commit { partition, output }), is_due, "each commit must be reported once");
    }
    if let Some(failure) = after.saved.failure.as_ref().filter(|failure| !failure.is_canceled()) {
        assert_eq!((failure.task.job, failure.attempts), (after.saved.number, max_attempts), "a failure must be true");
    }
    if let Some((worker, Wire::Protocol(Message::Idle { attempt, .. }))) = step.message() {
        let last = Field::read(&after.workers[&worker], |slot| slot.get("attempt").number());
        assert!(last >= Some(*attempt as usize), "a worker's next attempt must follow the last that it has started");
    }
    let Some(before) = before else { return };
    let mapped = after.tasks.mapped.len();
    let has_changed = mapped != before.tasks.mapped.len();
    assert!(has_ended(after) || indicates(Indication::Mapped(mapped)) == has_changed, "progress must be reported");
    if is_new(&|it| it.saved.job.is_none()) {
        assert!(has_ended(before), "a running job must not be forgotten");
        let discards = step.sent().filter(|(_, sent)| **sent == Wire::Protocol(Message::Discard(after.saved.number)));
        assert_eq!(discards.count(), after.workers.len(), "all workers must learn that the job is over");
    }
    let is_refused = |reason| indicates(Indication::Refused(reason)) && before.saved == after.saved;
    let is_handled = match step.request() {
        Some(First(Input::Submit(_))) if before.saved.job.is_some() => is_refused(Refusal::Busy(before.saved.number)),
        Some(First(Input::Submit(job))) if job.partitions == 0 => is_refused(Refusal::Partitions(0)),
        Some(First(Input::Submit(job))) => {
            indicates(Indication::Started { number: before.saved.number + 1, job: job.clone().into() })
        }
        Some(First(Input::Cancel)) if before.saved.job.is_some() && !has_ended(before) => {
            after.saved.failure.as_ref().is_some_and(|failure| failure.is_canceled())
        }
        Some(First(Input::Cancel | Input::Acknowledge(1..))) => before.saved == after.saved,
        _ => true,
    };
    assert!(is_handled, "a request must have exactly its effect");
}

fn has_ended(State { saved, .. }: &State) -> bool {
    saved.job.as_ref().is_some_and(|job| saved.failure.is_some() || saved.committed.len() == job.partitions as usize)
}

//! The refinement mapping to `tla/batch/MapReduce.tla`.

use super::hosts::{Fault, File, Program, Wire};
use super::properties::History;
use super::{MapReduce, Process, Setup, any_network, faulty};
use synod::batch::map_reduce::coordinator::{Slot, Status};
use synod::batch::map_reduce::{Assignment, Message, Outcome, Phase, Task};
use synod::stack::Either;
use synod::stateright::actor::Id;
use synod::system::{Faults, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

/// Returns a suite that checks each fault in a small system, and samples combinations of them in larger ones.
pub fn suite() -> Suite {
    const UNSEEN: &str = "repeated messages";
    let one = Setup { heartbeats: false, ..Setup::alone(1, 1) };
    let unreachable = || faulty(Fault::Unreachable(Id::from(1)), one.system());
    let instance = |config, system, steps| conformance(config, system).taking(steps).besides(UNSEEN);
    let large = Setup { workers: 3, backups: true, heartbeats: true, ..Setup::new(2, 2) };
    let sample = |system: MapReduce, crashing: &[usize]| {
        let system = system.crash_recovery(Faults::at_most(2).among(crashing.iter().copied()));
        let constants =
            [("N", 3), ("M", 2), ("R", 2), ("MaxSuspicions", 2), ("MaxFailedFetches", 1), ("MaxCrashes", 2)];
        let check = conformance("MCMapReduceBackups", system);
        constants.into_iter().fold(check, |check, (name, value)| check.constant(name, number(value)))
    };
    // A process that crashes during a scripted fault uses up that fault too, which is no step of the specification.
    let scripted = faulty(Fault::Unreachable(Id::from(2)), Setup { suspicions: 2, ..large }.system());
    Suite {
        instances: vec![
            instance("MCMapReduceBackups", Setup { backups: true, ..Setup::new(1, 1) }.system(), 821),
            instance("MCMapReduceSuspicion", Setup { suspicions: 1, ..one }.system(), 73),
            instance("MCMapReduceFetch", unreachable(), 41),
            instance("MCMapReduceRestart", Setup { partitions: 2, ..one }.system().crash_recovery(1), 339),
            instance("MCMapReducePanics", Setup { program: Program::Panic, ..Setup::new(1, 1) }.system(), 146),
        ],
        walks: 10,
        sampled: vec![sample(scripted, &[2, 3]), sample(large.system(), &[0, 1])],
        mutants: Vec::new(),
    }
}

fn conformance(config: &'static str, system: MapReduce) -> Conformance {
    Conformance::new("MapReduce", config, system.network(any_network()), |view| state(&view))
        .between(|step| step.survived().into_iter().collect())
}

fn task(task: Task) -> Value {
    let phase = if task.phase == Phase::Map { "map" } else { "reduce" };
    record([("phase", string(phase)), ("index", number(task.index))])
}

/// A split has word 1 twice as often as word 0, so either count gives the specification's sum.
fn file(file: &File) -> Value {
    let (worker, attempt) = file.writer.expect("a task wrote the file");
    let sum = file.counts[0].max(file.counts[1] / 2);
    record([("sum", number(sum)), ("worker", process(worker)), ("attempt", number(attempt))])
}

fn assignment(to: Id, assignment: &Assignment<Program, File>) -> Value {
    let inputs = set(assignment.inputs.iter().filter(|input| input.writer.is_some()).map(file));
    let attempt = number(assignment.attempt);
    record([("to", process(to)), ("attempt", attempt), ("task", task(assignment.task)), ("inputs", inputs)])
}

fn finished(finished: &Option<(Task, Outcome<File>)>) -> Value {
    set(finished.iter().map(|(done, outcome)| {
        let (kind, output, holder) = match outcome {
            Outcome::Done(output) => ("done", Some(file(output)), None),
            Outcome::Failed(_) => ("failed", None, None),
            Outcome::Unreachable(holder) => ("unreachable", None, Some(process(*holder))),
            _ => ("unknown", None, None),
        };
        record([("task", task(*done)), ("kind", string(kind)), ("file", set(output)), ("holder", set(holder))])
    }))
}

fn slot(worker: Id, slot: &Slot<Program, File>) -> Value {
    let (status, assigned) = match &slot.status {
        Status::Unavailable => ("unavailable", None),
        Status::Idle => ("idle", None),
        Status::Assigned { assignment, straggling: false } => ("assigned", Some(assignment)),
        Status::Assigned { assignment, straggling: true } => ("straggling", Some(assignment)),
        _ => ("unknown", None),
    };
    let assigned = set(assigned.map(|assigned| assignment(worker, assigned)));
    record([("status", string(status)), ("attempt", number(slot.attempt)), ("assignment", assigned)])
}

fn first<A, B>(either: Option<&Either<A, B>>) -> Option<&A> {
    if let Some(Either::First(first)) = either { Some(first) } else { None }
}

fn second<A, B>(either: Option<&Either<A, B>>) -> Option<&B> {
    if let Some(Either::Second(second)) = either { Some(second) } else { None }
}

/// Saved values are mapped from the storage, so a missing save is rejected.
fn state(view: &View<'_, Process, History>) -> State {
    let coordinator = view.processes.get(Id::from(0));
    let (saved, table) = (first(coordinator.storage.as_ref()), first(coordinator.state()).map(|host| &host.actor));
    let by_worker = |value: &dyn Fn(Id) -> Value| tuple((1..view.processes.count()).map(|id| value(Id::from(id))));
    let entry = |index: u32, output: &File| record([("index", number(index)), ("file", file(output))]);
    let worker = |id: Id| {
        let process = view.processes.get(id);
        let running = second(process.choices.values().flatten().next());
        record([
            ("attempt", number(second(process.storage.as_ref()).copied().unwrap_or(0))),
            ("running", set(running.map(|running| assignment(id, running)))),
            ("finished", finished(second(process.state()).map_or(&None, |host| &host.actor.finished))),
        ])
    };
    let (mut assigns, mut reports) = (Vec::new(), Vec::new());
    for sent in view.messages.iter() {
        match &sent.message {
            Wire::Protocol(Message::Assign(assigned)) => assigns.push(assignment(sent.to, assigned)),
            Wire::Protocol(Message::Idle { attempt, finished: last }) => reports.push(record([
                ("from", process(sent.from)),
                ("attempt", number(*attempt)),
                ("finished", finished(last)),
            ])),
            _ => {}
        }
    }
    let job = saved.map_or("none", |saved| if saved.job.is_some() { "current" } else { "acknowledged" });
    let committed = saved.into_iter().flat_map(|saved| saved.committed.iter());
    let mapped = table.into_iter().flat_map(|table| &table.tasks.mapped);
    let failures = table.into_iter().flat_map(|table| &table.tasks.failures);
    let counted = failures.flat_map(|(failed, n)| (1..=*n).map(|n| tuple([task(*failed), number(n)])));
    let failed_at = table.into_iter().flat_map(|table| &table.tasks.failed_at);
    let at =
        failed_at.flat_map(|(&(failed, at), n)| (1..=*n).map(move |n| tuple([task(failed), process(at), number(n)])));
    let strikes = |id: Id| number(table.and_then(|table| table.tasks.strikes.get(&id)).copied().unwrap_or(0));
    let known = |id: Id| slot(id, table.and_then(|table| table.workers.get(&id)).unwrap_or(&Slot::default()));
    variables([
        ("job", string(job)),
        ("committed", set(committed.map(|(partition, output)| entry(*partition, output)))),
        ("failed", Value::Bool(saved.is_some_and(|saved| saved.failure.is_some()))),
        ("mapped", set(mapped.map(|(split, _, output)| entry(*split, output)))),
        ("failures", record([("counted", set(counted)), ("at", set(at)), ("strikes", by_worker(&strikes))])),
        ("slot", by_worker(&known)),
        ("worker", by_worker(&worker)),
        ("assigns", set(assigns)),
        ("reports", set(reports)),
        ("down", set(view.processes.iter().filter(|(_, cell)| !cell.is_up()).map(|(id, _)| process(id)))),
        ("suspicions", number(view.history.suspicions)),
        ("fetches", number(view.processes.get(Id::from(1)).asked)),
        ("crashes", number(view.spent.crashes)),
    ])
}

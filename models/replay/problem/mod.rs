//! Requests and indications, checked against the specification of their problem.
//!
//! Each module puts the interfaces of its algorithms into one form, and maps a history in that form to states of the
//! specification.
//!
//! | problem | specification | the check ends |
//! | --- | --- | --- |
//! | links, broadcast, active replication | `Delivery.tla` | at a restart, or at a [backlog](delivery::map) |
//! | handshake | `Handshake.tla` | at a restart, or after 100 requests |
//! | TCP | `Stream.tla`, for each connection | at a restart |
//! | job handlers | `Jobs.tla`, for each node | at a restart, or after 100 requests |
//! | consensus | `Consensus.tla` | at a restart, or after 100 requests |
//! | generals | `Generals.tla` | at a restart, or after 100 requests |
//! | registers, shared memory, state machines | `Histories.tla` | after 14 operations, or 6 concurrent ones |
//! | release consistency | `ReleaseConsistency.tla` | at a restart, or after 100 requests |
//! | commit | `Commit.tla`, for each transaction | |
//! | transactions | `Transactions.tla` | after 14 transactions, or 6 concurrent ones |
//! | detectors, elections, mutexes | `Detector.tla`, `Election.tla`, `Mutex.tla` | at a restart |
//! | NTP, leases | `Readings.tla`, `Tenures.tla` | at a restart, or after 100 requests |
//! | stores with siblings | `Siblings.tla` | at a restart, or after 100 requests |
//! | CRDTs | `Convergence.tla` | at a restart, or after 100 requests |
//! | batch jobs | `Batch.tla` | after 100 requests |
//!
//! The check of `durable_causal` also ends at a snapshot, that of a CRDT when a value is added twice, and that of
//! `LastWriter` after 10 values.
//!
//! A specification with a limit keeps every request in its state, or searches all orders or all subsets. The others
//! take linear time. Records of `commit_wait`, `spanner`, `gfs`, `counter` and `chandy_lamport` are not checked; the
//! verdict gives the reason.

pub mod batch;
pub mod commit;
pub mod consensus;
pub mod crdt;
pub mod delivery;
pub mod detector;
pub mod election;
pub mod generals;
pub mod handshake;
pub mod jobs;
pub mod machine;
pub mod memory;
pub mod mutex;
pub mod release;
pub mod siblings;
pub mod stream;
pub mod time;
pub mod transaction;

use std::any::Any;
use std::collections::BTreeSet;
use std::fmt::Debug;
use synod::runtime::replay::Observed;
use synod_models::conformance::value::{by_process, number, set};
use synod_models::conformance::{Report, Trace};
use synod_nodes::problem::Problem;
use synod_nodes::value::{Indication, Request};
use tla_eval::{State, Value};

/// An event of a history.
pub type Entry<R = Request, I = Indication> = synod_testkit::replay::Entry<R, I>;

/// The reason why a history is not mapped to a specification.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unmapped {
    /// The specification cannot be evaluated for it.
    Unknown(&'static str),
    /// The event with this index has no counterpart in the specification.
    Impossible(usize, &'static str),
}

/// The result of checking a history.
#[derive(Debug)]
pub struct Checked {
    /// The report of the specification.
    pub report: Report,
    /// The number of events that were checked.
    pub events: usize,
}

/// A history that has been checked as behaviors of a specification.
pub struct Mapped {
    /// The sum of the reports, up to the first behavior that is refused. `None` if there is no behavior.
    report: Option<Report>,
    /// The index of the first event that is left out.
    end: Option<usize>,
}

impl Mapped {
    fn whole(trace: Trace) -> Self {
        Mapped::new([trace], None)
    }

    fn new(traces: impl IntoIterator<Item = Trace>, end: Option<usize>) -> Self {
        Mapped::of_reports(traces.into_iter().map(|trace| trace.check()), end)
    }

    fn of_reports(mut reports: impl Iterator<Item = Report>, end: Option<usize>) -> Self {
        let report = reports.next().map(|mut all| {
            while all.refusal.is_none()
                && let Some(report) = reports.next()
            {
                all.transitions += report.transitions;
                all.pairs += report.pairs;
                all.actions.iter_mut().zip(report.actions).for_each(|((_, sum), (_, steps))| *sum += steps);
                all.refusal = report.refusal;
            }
            all
        });
        Mapped { report, end }
    }

    /// Returns the report on all behaviors, up to the first that is refused, or `None` if there is no behavior.
    pub fn report(self) -> Option<Report> {
        self.report
    }
}

/// Specifications enumerate sets of processes.
const PROCESSES_MAX: usize = 9;
/// The number of operations, and of concurrent ones, whose orders a specification may have to search.
const OPERATIONS_MAX: usize = 14;
const CONCURRENT_MAX: usize = 6;
/// The number of requests that a specification checks if each of them makes its later steps slower.
const REQUESTS_MAX: usize = 100;

/// Checks at most `events` events of a history of `n` nodes, besides the requests that a state machine refuses.
///
/// # Errors
///
/// When the history is not mapped to the specification.
pub fn check(problem: Problem, n: usize, history: &[Entry], events: usize) -> Result<Checked, Unmapped> {
    if n > PROCESSES_MAX {
        return Err(Unmapped::Unknown("the specification check supports at most 9 processes"));
    }
    let knows_restarts = matches!(
        problem,
        Problem::StateMachine(_) | Problem::Memory(..) | Problem::Commit | Problem::Transaction { .. } | Problem::Batch
    );
    let restart = (0..history.len()).find(|at| !knows_restarts && is_crash(history, *at, true));
    let events = match problem {
        Problem::StateMachine(machine) => machine::with_refusals(machine, history, events),
        Problem::Handshake
        | Problem::Jobs
        | Problem::Consensus { .. }
        | Problem::Generals
        | Problem::ReleaseConsistency
        | Problem::Time
        | Problem::Lease
        | Problem::Siblings { .. }
        | Problem::Crdt(_)
        | Problem::Batch => {
            let mut requests = (0..history.len()).filter(|at| matches!(history[*at].event, Observed::Request(_)));
            requests.nth(REQUESTS_MAX).map_or(events, |at| at.min(events))
        }
        _ => events,
    };
    let history = &history[..restart.unwrap_or(history.len()).min(events)];
    let mapped = match problem {
        Problem::Link { once, order } => delivery::map(n, once, order, &delivery::of_links(history))?,
        Problem::Broadcast { order, logged, .. } => {
            let merge = history.iter().position(|entry| logged && delivery::is_merge(entry));
            let before = delivery::of_broadcast(logged, &history[..merge.unwrap_or(history.len())]);
            let mapped = delivery::map(n, true, order, &before)?;
            Mapped { end: mapped.end.or(merge), ..mapped }
        }
        Problem::Handshake => handshake::map(&typed(history))?,
        Problem::Stream => stream::map(&typed(history))?,
        Problem::Jobs => jobs::map(n, &typed(history))?,
        Problem::Consensus { binary, .. } => consensus::map(n, &consensus::history(binary, history))?,
        Problem::StateMachine(machine) => machine::map(&machine::history(machine, history)),
        Problem::Generals => generals::map(n, &typed(history))?,
        Problem::Memory(cells, consistency) => memory::map(consistency, &memory::history(cells, n, history)),
        Problem::ReleaseConsistency => release::map(n, &typed(history))?,
        Problem::Commit => commit::map(n, &typed(history)),
        Problem::Transaction { clocked: false } => transaction::map(&transaction::history(false, history)),
        Problem::Transaction { clocked: true } | Problem::Spanner { .. } => {
            return Err(Unmapped::Unknown(
                "a transaction begins when its application reads the clock, which is not recorded",
            ));
        }
        Problem::Detector { perfect } => detector::map(n, perfect, &typed(history)),
        Problem::Election { orderly } => election::map(n, orderly, &typed(history)),
        Problem::Mutex => mutex::map(n, &typed(history)),
        Problem::Time => time::map_readings(n, &typed(history)),
        Problem::Lease => time::map_leases(n, &typed(history)),
        Problem::Siblings { fresh } => siblings::map(fresh, &typed(history)),
        Problem::Crdt(synod_nodes::problem::Crdt::Counter) => {
            return Err(Unmapped::Unknown("Counter.tla needs the states of the replicas"));
        }
        Problem::Crdt(crdt) => crdt::map(n, crdt, &crdt::history(crdt, history)),
        Problem::Batch => batch::map(&typed(history)),
        Problem::Appends => return Err(Unmapped::Unknown("Gfs.tla needs the contents of the replicas")),
        Problem::Snapshot => {
            return Err(Unmapped::Unknown("Snapshot.tla models only an application that passes coins around a ring"));
        }
    };
    let Mapped { report, end } = mapped;
    let report = report.ok_or(Unmapped::Unknown("the recordings contain no request that the specification models"))?;
    Ok(Checked { report, events: end.unwrap_or(history.len()) })
}

/// Returns whether an event stops a node; if `restarted`, one that starts again.
fn is_crash(history: &[Entry], at: usize, restarted: bool) -> bool {
    let Entry { node, event, .. } = &history[at];
    matches!(event, Observed::Stop) && (!restarted || history[at + 1..].iter().any(|later| later.node == *node))
}

/// Returns the number of crashes among the first events. As for protocols, these are the stops before a restart.
pub(crate) fn crashes(history: &[Entry], events: usize) -> usize {
    (0..events).filter(|at| is_crash(history, *at, true)).count()
}

/// Returns a history with the types of its actor.
pub fn typed<R: Any + Clone, I: Any + Clone>(history: &[Entry]) -> Vec<Entry<R, I>> {
    translated(history, |_, request| Some(request.get::<R>().clone()), |indication| Some(indication.get::<I>().clone()))
}

/// Translates the requests and indications of a history. `request` is also given the node.
fn translated<R, I, S, J, Js: IntoIterator<Item = J>>(
    history: &[Entry<R, I>],
    request: impl Fn(usize, &R) -> Option<S>,
    indication: impl Fn(&I) -> Js,
) -> Vec<Entry<S, J>> {
    let mut entries = Vec::new();
    for Entry { at, node, event } in history {
        let mut push = |event| entries.push(Entry { at: *at, node: *node, event });
        match event {
            Observed::Request(asked) => request(*node, asked).map(Observed::Request).into_iter().for_each(push),
            Observed::Indication(told) => indication(told).into_iter().map(Observed::Indication).for_each(push),
            Observed::Restart => push(Observed::Restart),
            _ => push(Observed::Stop),
        }
    }
    entries
}

/// Adds the state after an event to a trace.
fn step<R: Debug, I: Debug>(trace: &mut Trace, entry: &Entry<R, I>, state: State) {
    trace.step(entry.at, description(entry), state);
}

fn description<R: Debug, I: Debug>(entry: &Entry<R, I>) -> String {
    format!("node {}: {:?}", entry.node, entry.event)
}

/// Numbers values from 1 on, in the order in which they first occur.
struct Numbering<T>(Vec<T>);

impl<T> Default for Numbering<T> {
    fn default() -> Self {
        Numbering(Vec::new())
    }
}

impl<T: PartialEq + Clone> Numbering<T> {
    fn of(&mut self, value: &T) -> usize {
        let known = self.0.iter().position(|known| known == value);
        1 + known.unwrap_or_else(|| {
            self.0.push(value.clone());
            self.0.len() - 1
        })
    }

    fn len(&self) -> usize {
        self.0.len()
    }
}

fn numbers(members: impl IntoIterator<Item = usize>) -> Value {
    set(members.into_iter().map(number))
}

fn numbers_by_process(sets: &[BTreeSet<usize>]) -> Value {
    by_process(sets.iter().map(|members| numbers(members.iter().copied())))
}

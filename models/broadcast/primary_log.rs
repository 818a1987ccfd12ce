//! The properties and refinement mappings that Viewstamped Replication and Zab share.

use crate::line::{Causality, Line};
use crate::{Broadcasting, Payload};
use stateright::actor::Id;
use std::fmt::Debug;
use std::ops::Range;
use std::time::Duration;
use synod::broadcast::Broadcast;
use synod::broadcast::primary_log::Log;
use synod::consensus::replicated_log::{self, Entry, Position};
use synod::quorum::majority;
use synod::system::{Process, Script, System, Timing};
use synod_testkit::conformance::{Transition, value::*};
use synod_testkit::view::Field;
use tla_eval::{State, Value};

const DELAY: Duration = Duration::from_millis(1);

/// Timely messages.
pub const SYNCHRONOUS: Timing = Timing::Synchronous { unit: DELAY };

/// The heartbeat interval.
pub const HEARTBEAT: Duration = DELAY.saturating_mul(4);

/// The process that sends one entry per message.
pub const SLOW_SENDER: usize = 2;

/// Returns the timeout of a process. Those of different processes expire one after the other.
pub fn timeout(id: usize) -> Range<Duration> {
    let timeout = HEARTBEAT * (2 + id as u32);
    timeout..timeout
}

/// Returns the log with which a process would take part in a change of primary, and the view or epoch of that log.
pub type Candidate<A> = fn(&Process<A>) -> Option<(u64, &Log<Payload>)>;

const COMPLETENESS: &str = "the best log of any majority has all delivered messages";

/// Builds a system with the safety properties, in which process `p` broadcasts the increasing `scripts[p]`. They
/// include no creation and causal order if the history `first` records causality.
pub fn system<A: Broadcasting>(
    actors: Vec<A>,
    first: Line,
    scripts: &[&[Payload]],
    candidate: Candidate<A>,
) -> System<A, Line> {
    let is_causal = first.causality.is_some();
    let mut system = System::new(actors).observing(first, |line, seen| line.observe(seen, Ok));
    for (id, script) in scripts.iter().enumerate() {
        system = system.script(id, Script::at_any_time(script.iter().copied().map(Broadcast)));
    }
    if is_causal {
        system = system
            .always("no creation")
            .history(|line| line.causality.as_ref().is_some_and(|causality| !causality.has_creation))
            .always("causal order")
            .history(|line| line.causality.as_ref().is_some_and(|causality| !causality.is_violated))
            .sometimes("a reply is delivered")
            .history(|line| line.causality.as_ref().is_some_and(Causality::has_reply));
    }
    system
        .always("total order")
        .history(|line| !line.is_broken)
        .always("FIFO order, without duplicates")
        .history(is_fifo)
        .always(COMPLETENESS)
        .everything(move |view| {
            let mut logs = Vec::new();
            view.processes.iter().for_each(|(_, process)| logs.extend(candidate(process)));
            survives(view.history, &logs)
        })
        .sometimes("a message is delivered")
        .history(|line| !line.messages.is_empty())
}

/// Removes the properties of the total order. With FIFO order they imply causal order, so a mutant would violate them
/// first, and could not show that the check of causal order works.
pub fn without_total_order<A: Broadcasting>(system: System<A, Line>) -> System<A, Line> {
    system.without_property("total order").without_property(COMPLETENESS)
}

fn is_fifo(line: &Line) -> bool {
    let mut last = vec![0; line.places.len()];
    let increases = line
        .messages
        .values()
        .all(|&(sender, payload)| std::mem::replace(&mut last[usize::from(sender)], payload) < payload);
    increases && line.owed.iter().all(|owed| owed.1 > last[usize::from(owed.0)] || line.has(owed))
}

fn survives(line: &Line, logs: &[(u64, &Log<Payload>)]) -> bool {
    logs.iter().all(|(rank, log)| {
        let outranked = logs.iter().filter(|(other_rank, other)| (other_rank, other.last()) <= (rank, log.last()));
        outranked.count() < majority(line.places.len())
            || line.messages.iter().all(|(place, message)| message_at(log, place + 1) == Some(*message))
    })
}

fn message_at(log: &Log<Payload>, index: u64) -> Option<(Id, Payload)> {
    let Entry { payload: replicated_log::Payload::Command(proposal), .. } = log.get(index)? else { return None };
    proposal.operation.command().map(|message| (message.sender, message.payload))
}

/// The name of the property that [`live`] adds.
pub const LIVENESS: &str = "validity and uniform agreement (liveness)";

/// Requires that all processes that are up deliver all messages, except those whose sender has crashed first.
pub fn live<A: Broadcasting>(system: System<A, Line>) -> System<A, Line> {
    system.eventually_always(LIVENESS).everything(|view| {
        let line = view.history;
        let has_all = |id: Id| line.places[usize::from(id)] == line.messages.len() as u64;
        line.owed.iter().all(|owed| line.has(owed)) && view.processes.states().all(|(id, _)| has_all(id))
    })
}

/// The private fields that both protocols have.
pub struct Private {
    /// The name of the role or status.
    pub role: String,
    /// In Zab, whether the process knows an established leader.
    pub has_leader: bool,
    /// The transfer in progress, as text.
    pub transfer: Option<String>,
    /// The number of the process's broadcasts that it has not delivered.
    pub pending: usize,
    /// At a primary, the processes that have responded since a majority last did.
    responsive: Option<Vec<Option<usize>>>,
}

impl Private {
    /// Reads a state whose role is in the field `role`.
    pub fn of(state: &dyn Debug, role: &'static str) -> Self {
        Field::read(state, |state| {
            let (role, transfer) = (state.get(role), state.get("transfer"));
            let responsive = || role.get("responsive").items().iter().map(Field::number).collect();
            Private {
                role: role.name().to_string(),
                has_leader: state.items().iter().any(|field| field.key() == "leader" && !field.is_empty()),
                transfer: (!transfer.is_empty()).then(|| transfer.text().to_string()),
                pending: state.get("pending.waiting").items().len(),
                responsive: ["Primary", "Leading"].contains(&role.name()).then(responsive),
            }
        })
    }
}

/// Checks a step that may have left its view or epoch, and may have requested entries.
pub fn check_transfer([before, after]: [&Private; 2], has_left: bool, fetches: bool, is_timer_pending: bool) {
    assert_eq!(after.transfer.is_some(), is_timer_pending, "exactly a transfer needs its timer");
    let is_unchanged = !has_left && before.transfer == after.transfer;
    assert!(after.transfer.is_none() || is_unchanged || fetches, "a transfer must end with its view or epoch");
}

/// Checks a step in which only the response of `responder` to a primary may restart the failure timer.
pub fn check_responses([before, after]: [&Private; 2], responder: Option<Id>, processes: usize, restarts: bool) {
    let (Some(earlier), Some(responder)) = (&before.responsive, responder) else {
        return assert!(!restarts, "only a sign of life may restart the failure timer");
    };
    let count = earlier.len() + usize::from(!earlier.contains(&Some(responder.into())));
    assert_eq!(restarts, count + 1 >= majority(processes), "a primary must stay exactly while a majority responds");
    assert_eq!(
        after.responsive.as_ref().map(Vec::len),
        Some(if restarts { 0 } else { count }),
        "each response must count once"
    );
}

/// Returns a log of the specifications: the view or epoch of each entry.
pub fn terms(log: &Log<Payload>) -> Value {
    tuple(log.iter().map(|entry| number(entry.term)))
}

/// Returns the variable `announced`: the logs that primaries have announced. Each message gives its view or epoch, a
/// position, and the number of new entries after it.
pub fn announced(messages: &[(u64, Position, usize)]) -> Value {
    let log = |&(term, mut position, added): &(u64, Position, usize)| {
        let mut terms = vec![term; added];
        while position.index > 0 {
            let created = messages.iter().find(|it| it.0 == position.term && it.1.index < position.index);
            let (_, previous, _) = created.expect("each entry was announced");
            terms.resize(terms.len() + (position.index - previous.index) as usize, position.term);
            position = *previous;
        }
        record([("term", number(term)), ("log", tuple(terms.into_iter().rev().map(number)))])
    };
    let end = |message: &(u64, Position, usize)| message.1.index + message.2 as u64;
    set(messages.iter().filter(|it| messages.iter().all(|other| other.0 != it.0 || end(other) <= end(it))).map(log))
}

/// Returns the variable `acks`: the highest index that each process has acknowledged in each view or epoch.
pub fn acks(messages: &[(Id, u64, u64)]) -> Value {
    let highest =
        messages.iter().filter(|it| messages.iter().all(|other| (other.0, other.1) != (it.0, it.1) || other.2 <= it.2));
    set(highest
        .map(|&(by, term, index)| record([("by", process(by)), ("term", number(term)), ("index", number(index))])))
}

/// Splits a step into the change of the view or epoch `term`, the protocol's action, the deliveries, and a crash.
pub fn parts(step: &Transition<'_>, term: &str) -> Vec<State> {
    // A crash resets the deliveries together with the log.
    if step.survived().is_none()
        && step.before().get("failed") != step.after().get("failed")
        && step.before()[term] == step.after()[term]
    {
        return Vec::new();
    }
    let complete = step.survived().unwrap_or_else(|| step.after().clone());
    let (mut advanced, mut acted) = (step.before().clone(), complete.clone());
    advanced.insert(term.to_string(), complete[term].clone());
    acted.insert("delivered".to_string(), step.before()["delivered"].clone());
    let mut states = vec![advanced, acted, complete];
    states.dedup();
    states.retain(|state| state != step.before() && state != step.after());
    states
}

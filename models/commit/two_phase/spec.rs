//! The refinement mapping to `tla/commit/TwoPhase.tla`.

use super::variant::{Variant, saved};
use super::{any_network, first, one_transaction, three};
use crate::Outcomes;
use stateright::actor::Id;
use std::collections::BTreeMap;
use synod::commit::two_phase::{Joined, Message, Round, Unvoted};
use synod::commit::{Decision, Transaction, Vote};
use synod::quorum::ProcessSet;
use synod::system::{Envelope, Process, System, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value};

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let explored = one_crash(three()).taking(14_374).besides("questions, and messages that are repeated");
    Suite { walks: 400, ..Suite::in_full_view(explored, four_processes()) }
}

/// A coordinator and two participants, of which one may crash once.
pub fn one_crash<A: Variant>(actors: Vec<A>) -> Conformance {
    let system = crate::system(actors).network(any_network()).crash_recovery(1);
    in_the_words_of("MCTwoPhaseOneCrash", one_transaction(system, &[1, 2]), the_first())
}

fn four_processes() -> Conformance {
    let system = crate::system(super::group(4)).network(any_network()).crash_recovery(2);
    in_the_words_of("MCTwoPhaseOneCrash", one_transaction(system, &[1, 2, 3]), the_first())
        .constant("N", number(4))
        .constant("Participants", record([("T", set((1..=3).map(number)))]))
        .constant("MaxCrashes", number(2))
}

/// The parameters of a conformance instance.
struct Instance {
    /// The transactions, each with its name in the spec.
    transactions: BTreeMap<Transaction, String>,
    /// Whether each application makes a single request, which a crash may lose.
    has_one_request: bool,
}

/// One transaction, which the spec calls T.
fn the_first() -> Instance {
    Instance { transactions: BTreeMap::from([(first(), "T".to_string())]), has_one_request: true }
}

/// Creates a conformance check for `transactions`, each given with its participants. The system must have at most
/// `crashes` crashes and must lose no request.
pub fn committing<A: Variant>(
    system: System<A, Outcomes>,
    crashes: usize,
    transactions: &BTreeMap<Transaction, ProcessSet>,
) -> Conformance {
    let name = |of: &Transaction| format!("{}.{}", usize::from(of.coordinator), of.number);
    let of_each = |value: &dyn Fn(&Transaction, &ProcessSet) -> Value| {
        Value::record(transactions.iter().map(|(transaction, all)| (name(transaction), value(transaction, all))))
    };
    let processes = number(system.process_count());
    let named = transactions.keys().map(|transaction| (*transaction, name(transaction))).collect();
    let instance = Instance { transactions: named, has_one_request: false };
    in_the_words_of("MCTwoPhaseOneCrash", system, instance)
        .constant("N", processes)
        .constant("Coordinator", of_each(&|transaction, _| process(transaction.coordinator)))
        .constant("Participants", of_each(&|_, participants| set(participants.iter().map(process))))
        .constant("MaxCrashes", number(crashes))
}

/// A crash during a step, after its state is persisted, maps to the step followed by a crash.
fn in_the_words_of<A: Variant>(config: &'static str, system: System<A, Outcomes>, instance: Instance) -> Conformance {
    Conformance::new("TwoPhase", config, system, move |view| state(&instance, view))
        .between(|transition| transition.survived().into_iter().collect())
}

/// Durable variables are read from storage, so unsaved state does not count.
fn state<A: Variant>(instance: &Instance, view: View<'_, A, Outcomes>) -> State {
    let processes = || view.processes.iter();
    let of_each = |value: &dyn Fn(Transaction) -> Value| {
        Value::record(instance.transactions.iter().map(|(transaction, name)| (name.clone(), value(*transaction))))
    };
    let coordinator = |of: Transaction| view.processes.get(of.coordinator);
    let heard = |of: Transaction| heard::<A>(of, coordinator(of));
    let is_lost = |process: &Process<A>| instance.has_one_request && process.asked > 0;
    let asked = |of: Transaction| view.history.asked.contains_key(&of) || is_lost(coordinator(of));
    let said = |of: Transaction, (id, process): (Id, &Process<A>)| match view.history.votes.get(&(of, id)) {
        // The coordinator is asked to commit, and not to vote.
        _ if id == of.coordinator => "nothing",
        Some(seen) => vote(*seen),
        None if is_lost(process) => "lost",
        None => "nothing",
    };
    let told = |of, id| view.history.decided.get(&(of, id)).and_then(|decisions| decisions.first().copied());
    let part = |of, (id, process): (Id, &Process<A>)| string(part::<A>(of, process, told(of, id)));
    let messages = view.messages.iter().filter_map(|envelope| message(instance, envelope));
    variables([
        ("coord", of_each(&|of| string(coordinated::<A>(of, coordinator(of))))),
        ("votes", of_each(&|of| set(heard(of).0.iter().map(process)))),
        ("acked", of_each(&|of| set(heard(of).1.iter().map(process)))),
        ("part", of_each(&|of| by_process(processes().map(|process| part(of, process))))),
        ("asked", of_each(&|of| Value::Bool(asked(of)))),
        ("said", of_each(&|of| by_process(processes().map(|process| string(said(of, process)))))),
        ("up", by_process(processes().map(|(_, process)| Value::Bool(process.is_up())))),
        ("msgs", set(messages)),
        ("crashes", number(view.spent.crashes)),
    ])
}

fn decision(decision: Decision) -> &'static str {
    match decision {
        Decision::Commit => "commit",
        Decision::Abort => "abort",
    }
}

fn vote(vote: Vote) -> &'static str {
    match vote {
        Vote::Yes => "yes",
        Vote::No => "no",
    }
}

fn coordinated<A: Variant>(of: Transaction, coordinator: &Process<A>) -> &'static str {
    let log = saved::<A>(coordinator);
    match log.begun.get(&of) {
        Some(begun) => begun.decision.map_or("voting", decision),
        None if log.last >= Some(of) => "over",
        None => "none",
    }
}

/// Returns the participants from which the coordinator has a yes vote, and those that have acknowledged.
fn heard<A: Variant>(of: Transaction, coordinator: &Process<A>) -> (ProcessSet, ProcessSet) {
    let none = ProcessSet::new();
    let Some(state) = coordinator.state().map(A::state) else { return (none, none) };
    match state.rounds.get(&of) {
        Some(Round::Voting { votes }) => {
            (votes.iter().filter(|(_, vote)| **vote == Some(Vote::Yes)).map(|(from, _)| *from).collect(), none)
        }
        Some(Round::Telling { waiting }) => (none, state.log.begun[&of].participants.difference(*waiting)),
        None => (none, none),
    }
}

/// A process may forget a decision that it has applied. The decision is then the one that its application received.
fn part<A: Variant>(of: Transaction, process: &Process<A>, told: Option<Decision>) -> &'static str {
    let log = saved::<A>(process);
    let over = log.over.get(&of.coordinator);
    match log.joined.get(&of) {
        Some(Joined::Decided(decided)) => decision(*decided),
        Some(Joined::InDoubt) => "doubt",
        None if over.is_some_and(|numbers| numbers.contains(of.number)) => told.map_or("none", decision),
        None => match process.state().and_then(|state| A::state(state).unvoted.remove(&of)) {
            Some(Unvoted::Ready) => "ready",
            Some(Unvoted::Asked) => "asked",
            None => "none",
        },
    }
}

/// The specification omits the queries of in-doubt participants.
fn message(instance: &Instance, envelope: &Envelope<Message>) -> Option<Value> {
    let (from, to) = (("from", process(envelope.from)), ("to", process(envelope.to)));
    let (kind, transaction, fields) = match envelope.message {
        Message::Prepare { transaction } => ("prepare", transaction, vec![to]),
        Message::Vote { transaction, vote: said } => ("vote", transaction, vec![from, ("vote", string(vote(said)))]),
        Message::Decision { transaction, decision: decided, .. } => {
            ("decision", transaction, vec![to, ("decision", string(decision(decided)))])
        }
        Message::Acknowledge { transaction } => ("acknowledgement", transaction, vec![from]),
        Message::Ask { .. } => return None,
    };
    let about = string(instance.transactions.get(&transaction)?);
    let fields = [("type", string(kind)), ("about", about)].into_iter().chain(fields);
    Some(Value::record(fields.map(|(name, value)| (name.to_string(), value))))
}

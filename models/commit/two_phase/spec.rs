//! The refinement mapping to `tla/commit/TwoPhase.tla`.

use super::properties::{Protocol, Said};
use super::{any_network, first, one_transaction, three};
use crate::commit::Outcomes;
use crate::conformance::value::*;
use crate::conformance::{Conformance, Suite};
use stateright::actor::Id;
use std::collections::BTreeMap;
use synod::commit::{Decision, Transaction, Vote};
use synod::quorum::ProcessSet;
use synod::system::{Envelope, Process, System, View};
use tla_eval::{State, Value};

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite {
        instances: vec![one_crash(three()).taking(14_374).besides("questions, and messages that are repeated")],
        walks: 400,
        sampled: vec![four_processes()],
        mutants: Vec::new(),
    }
}

/// A coordinator and two participants, of which one may crash once.
pub fn one_crash<A: Worded>(actors: Vec<A>) -> Conformance {
    let system = crate::commit::system(actors).network(any_network()).crash_recovery(1);
    in_the_words_of("MCTwoPhaseOneCrash", one_transaction(system, &[1, 2]), the_first())
}

fn four_processes() -> Conformance {
    let system = crate::commit::system(super::group(4)).network(any_network()).crash_recovery(2);
    in_the_words_of("MCTwoPhaseOneCrash", one_transaction(system, &[1, 2, 3]), the_first())
        .constant("N", number(4))
        .constant("Participants", record([("T", set((1..=3).map(number)))]))
        .constant("MaxCrashes", number(2))
}

/// What an instance is about.
struct Instance {
    /// The transactions, each with its name in the spec.
    transactions: BTreeMap<Transaction, String>,
    /// Whether each application has one thing to say, which may be lost with a crash.
    has_one_request: bool,
}

/// One transaction, which the spec calls T.
fn the_first() -> Instance {
    Instance { transactions: BTreeMap::from([(first(), "T".to_string())]), has_one_request: true }
}

/// Creates a conformance check for `transactions`, each given with its participants. The system must have at most
/// `crashes` crashes and must lose no request.
pub fn committing<A: Worded>(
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

/// A process that dies in a step, once that is durable, takes the step and crashes then.
fn in_the_words_of<A: Worded>(config: &'static str, system: System<A, Outcomes>, instance: Instance) -> Conformance {
    Conformance::new("TwoPhase", config, system, move |view| state(&instance, view))
        .between(|transition| transition.survived().into_iter().collect())
}

/// What is durable is mapped from the storage, so that what is believed and not saved counts as nothing.
fn state<A: Worded>(instance: &Instance, view: View<'_, A, Outcomes>) -> State {
    let processes = || view.processes.iter();
    let of_each = |value: &dyn Fn(Transaction) -> Value| {
        Value::record(instance.transactions.iter().map(|(transaction, name)| (name.clone(), value(*transaction))))
    };
    let coordinator = |of: Transaction| view.processes.get(of.coordinator);
    let heard = |of: Transaction| coordinator(of).state().map_or_else(Default::default, |state| A::heard(state, of));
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
    let messages = view.messages.iter().filter_map(|envelope| message::<A>(instance, envelope));
    variables([
        ("coord", of_each(&|of| string(coordinated::<A>(of, coordinator(of))))),
        ("votes", of_each(&|of| set(heard(of).0.into_iter().map(process)))),
        ("acked", of_each(&|of| set(heard(of).1.into_iter().map(process)))),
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

fn coordinated<A: Worded>(of: Transaction, coordinator: &Process<A>) -> &'static str {
    let Some(log) = &coordinator.storage else {
        return "none";
    };
    match find(A::begun(log), of) {
        Some(Some(decided)) => decision(decided),
        Some(None) => "voting",
        None if A::has_begun(log, of) => "over",
        None => "none",
    }
}

/// Whoever has applied a decision may forget it: then it is the one that its application was told.
fn part<A: Worded>(of: Transaction, process: &Process<A>, told: Option<Decision>) -> &'static str {
    let log = process.storage.as_ref();
    match log.and_then(|log| find(A::joined(log), of)) {
        Some(Some(decided)) => decision(decided),
        Some(None) => "doubt",
        None if log.is_some_and(|log| A::has_applied(log, of)) => told.map_or("none", decision),
        None => process.state().and_then(|state| A::unvoted(state, of)).unwrap_or("none"),
    }
}

/// What is written down of a transaction.
fn find(log: Vec<(Transaction, Option<Decision>)>, of: Transaction) -> Option<Option<Decision>> {
    log.into_iter().find(|(transaction, _)| *transaction == of).map(|(_, decided)| decided)
}

/// Questions of those in doubt are not in the spec.
fn message<A: Worded>(instance: &Instance, envelope: &Envelope<A::Wire>) -> Option<Value> {
    let (transaction, said) = A::said(&envelope.message);
    let name = instance.transactions.get(&transaction)?;
    let about = |kind| [("type", string(kind)), ("about", string(name))];
    let (from, to) = (("from", process(envelope.from)), ("to", process(envelope.to)));
    match said {
        Said::Prepare => {
            let [kind, about] = about("prepare");
            Some(record([kind, about, to]))
        }
        Said::Vote(said) => {
            let [kind, about] = about("vote");
            Some(record([kind, about, from, ("vote", string(vote(said)))]))
        }
        Said::Decision(decided, _) => {
            let [kind, about] = about("decision");
            Some(record([kind, about, to, ("decision", string(decision(decided)))]))
        }
        Said::Acknowledge => {
            let [kind, about] = about("acknowledgement");
            Some(record([kind, about, from]))
        }
        Said::Ask => None,
    }
}

/// An actor whose data can be mapped to the specification: the library's, or a mutant of it.
pub trait Worded: Protocol {
    /// Whether the process has ever begun a transaction.
    fn has_begun(log: &Self::Storage, transaction: Transaction) -> bool;
    /// Whether the transaction is over for the process: its application has applied the decision.
    fn has_applied(log: &Self::Storage, transaction: Transaction) -> bool;
    /// Returns the participants from which the coordinator has a yes vote, and those that have acknowledged.
    fn heard(state: &Self::State, transaction: Transaction) -> (Vec<Id>, Vec<Id>);
    /// Returns the phase of a participant that has not voted.
    fn unvoted(state: &Self::State, transaction: Transaction) -> Option<&'static str>;
}

const _: () = {
    use stateright::actor::Id;
    use synod::commit::Transaction;
    use synod::commit::two_phase::{Log, Round, State, TwoPhase, Unvoted};

    impl crate::commit::two_phase::spec::Worded for TwoPhase {
        fn has_begun(log: &Log, transaction: Transaction) -> bool {
            log.last >= Some(transaction)
        }

        fn has_applied(log: &Log, transaction: Transaction) -> bool {
            log.over.get(&transaction.coordinator).is_some_and(|numbers| numbers.contains(transaction.number))
        }

        fn heard(state: &State, transaction: Transaction) -> (Vec<Id>, Vec<Id>) {
            match state.rounds.get(&transaction) {
                Some(Round::Voting { votes }) => {
                    let said_yes = votes.iter().filter(|(_, vote)| **vote == Some(synod::commit::Vote::Yes));
                    (said_yes.map(|(from, _)| *from).collect(), Vec::new())
                }
                Some(Round::Telling { waiting }) => {
                    let participants = state.log.begun[&transaction].participants;
                    (Vec::new(), participants.difference(*waiting).iter().collect())
                }
                None => (Vec::new(), Vec::new()),
            }
        }

        fn unvoted(state: &State, transaction: Transaction) -> Option<&'static str> {
            state.unvoted.get(&transaction).map(|unvoted| match unvoted {
                Unvoted::Ready => "ready",
                Unvoted::Asked => "asked",
            })
        }
    }
};

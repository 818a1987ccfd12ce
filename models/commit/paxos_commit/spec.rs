//! The refinement mapping to `tla/commit/PaxosCommit.tla`.
//!
//! Process 0 is the arbiter of every consensus instance, and takes no other part. The network keeps every message, so
//! the proposals and the chosen votes can be read from it.

use super::{On, on_an_arbiter, transaction};
use crate::runs::{ANY, voting};
use stateright::actor::Id;
use synod::commit::paxos_commit::{Log, Message};
use synod::commit::{Decision, Request, Vote, Voter};
use synod::consensus::arbiter::Arbiter;
use synod::stack::{Either, Keyed};
use synod::system::{EnvelopeOf, Faults, Script};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::live::any_network;
use tla_eval::Value;

type Process = On<Arbiter<Vote>>;

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let sampled = instance(3, &[2, 3], Faults::at_most(2).among(1..=3));
    let sampled = sampled.constant("N", number(3)).constant("Participants", set([number(2), number(3)]));
    let explored = instance(2, &[1, 2], Faults::at_most(1).among([2])).taking(27_247);
    Suite::in_full_view(explored.besides("the arbiter's own state, and repeated messages"), sampled)
}

fn instance(last: usize, participants: &[usize], restarts: Faults) -> Conformance {
    let transaction = transaction(1);
    let script = |process| {
        let commit = Request::Commit { number: 1, participants: participants.iter().copied().map(Id::from).collect() };
        let votes = Vec::from_iter(ANY.iter().map(|&vote| Request::Vote { transaction, vote }));
        let places = [(process == 1).then(|| vec![commit]), participants.contains(&process).then_some(votes)];
        Script::choosing(places.into_iter().flatten().chain([vec![Request::Applied { transaction }]]))
    };
    let system = voting(on_an_arbiter(last + 1), 1, participants, ANY);
    let system = (1..=last).fold(system, |system, process| system.replace_script(process, script(process)));
    let system = system.network(any_network()).crash_recovery(restarts);
    Conformance::new("PaxosCommit", "MCPaxosCommit", system, |view| {
        let processes = || view.processes.iter().skip(1).map(|(_, process)| process);
        let logs = processes().map(|process| {
            log(process.storage.as_ref().and_then(|saved| saved.layer.as_deref()).map(Log::from).as_ref())
        });
        let learned = processes().map(|process| {
            let votes = process.state().into_iter().flat_map(|state| &state.layer.process().votes);
            set(votes.map(|((_, participant), vote)| pair(*participant, *vote)))
        });
        variables([
            ("log", tuple(logs)),
            ("learned", tuple(learned)),
            ("chosen", set(view.messages.iter().filter_map(chosen))),
            ("messages", set(view.messages.iter().filter_map(message))),
        ])
    })
    .between(|transition| transition.survived().into_iter().collect())
}

/// The log is mapped from the storage, so a missing save is refused.
fn log(log: Option<&Log>) -> Value {
    let entry = log.and_then(|log| log.records.get(&transaction(1))).copied().unwrap_or_default();
    let voter = match entry.voter {
        Voter::Unasked => string("unasked"),
        Voter::Early(early) => vote(early),
        Voter::Asked => string("asked"),
        Voter::Voted => string("voted"),
        Voter::Decided(Decision::Commit) => string("commit"),
        Voter::Decided(Decision::Abort) => string("abort"),
    };
    record([
        ("voter", voter),
        ("prepared", Value::Bool(entry.participants.is_some())),
        ("applied", Value::Bool(entry.is_applied)),
        ("appliedBy", set(entry.applied_by.iter().map(process))),
        ("over", Value::Bool(log.is_some_and(|log| !log.over.is_empty()))),
    ])
}

fn vote(vote: Vote) -> Value {
    string(if vote == Vote::Yes { "yes" } else { "no" })
}

fn pair(participant: Id, cast: Vote) -> Value {
    tuple([process(participant), vote(cast)])
}

fn chosen(sent: &EnvelopeOf<Process>) -> Option<Value> {
    let Either::Second(Keyed { key: (_, participant), what }) = sent.message else { return None };
    (usize::from(sent.from) == 0).then(|| pair(participant, what))
}

fn message(sent: &EnvelopeOf<Process>) -> Option<Value> {
    let (from, is_for_arbiter) = (("from", process(sent.from)), usize::from(sent.to) == 0);
    match sent.message {
        Either::First(message) if !is_for_arbiter => {
            let kind = match message {
                Message::Prepare(..) => "prepare",
                Message::Applied(_) => "applied",
                Message::Over(_) => "over",
            };
            Some(record([("type", string(kind)), from, ("to", process(sent.to))]))
        }
        Either::Second(Keyed { key: (_, participant), what }) if is_for_arbiter => {
            Some(record([("type", string("propose")), from, ("instance", process(participant)), ("vote", vote(what))]))
        }
        _ => None,
    }
}

//! The refinement mapping to `tla/consensus/Paxos.tla`.

#[cfg(test)]
mod larger;

use super::{any_network, three};
use crate::{Value, Word};
use synod::consensus::Propose;
use synod::consensus::paxos::{Ballot, Message, Paxos, Phase, Proposal, Vote};
use synod::quorum::Majority;
use synod::system::{Envelope, Script, System, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::{State, Value as Spec};

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite {
        instances: vec![two_ballots(three()).taking(48_399).besides("a recovery")],
        walks: 400,
        sampled: vec![three_ballots(three())],
        mutants: Vec::new(),
    }
}

/// Two proposers, with a ballot each; one process may crash.
pub fn two_ballots(actors: Vec<Paxos<Value, Majority>>) -> Conformance {
    let system = System::new(actors).network(any_network()).crash_recovery(1);
    let system = system.script(0, proposing([1])).script(1, proposing([2]));
    in_the_words_of("MCPaxosOneCrash", system)
}

fn three_ballots(actors: Vec<Paxos<Value, Majority>>) -> Conformance {
    let system = System::new(actors).network(any_network()).crash_recovery(2);
    let system = system.script(0, proposing([1, 3])).script(1, proposing([2]));
    in_the_words_of("MCPaxosThreeBallots", system).constant("MaxCrashes", number(2))
}

fn proposing<I>(values: impl IntoIterator<Item = Value>) -> Script<Propose<Value>, I> {
    Script::at_any_time(values.into_iter().map(Propose))
}

/// Creates a conformance check of `system` with the constants of the TLC run `config`.
///
/// A crash during a step, after its state is persisted, maps to the step followed by a crash. A recovery is a
/// stuttering step, because the specification lets a crashed process simply continue.
pub fn in_the_words_of<V: Word>(config: &'static str, system: System<Paxos<V, Majority>>) -> Conformance {
    Conformance::new("Paxos", config, system, state).between(|transition| transition.survived().into_iter().collect())
}

/// Durable variables are read from storage, so unsaved state does not count.
fn state<V: Word>(view: View<'_, Paxos<V, Majority>, ()>) -> State {
    let processes = || view.processes.iter().map(|(_, process)| process);
    let acceptors = || processes().map(|process| process.storage.as_ref());
    let n = view.processes.count();
    let states = || processes().map(|process| process.state());
    variables([
        ("promised", by_process(acceptors().map(|saved| ballot(saved.and_then(|saved| saved.promised), n)))),
        ("vote", by_process(acceptors().map(|saved| vote(saved.and_then(|saved| saved.vote.as_ref()), n)))),
        ("proposal", by_process(states().map(|up| proposal(up.and_then(|up| up.proposal.as_ref()), n)))),
        ("decided", by_process(states().map(|up| value(up.and_then(|up| up.decided.clone()))))),
        ("msgs", set(view.messages.iter().map(|envelope| message(envelope, n)))),
        ("asked", by_process(processes().map(|process| number(process.asked)))),
        ("crashes", number(view.spent.crashes)),
    ])
}

/// Maps a ballot to a number of the specification, preserving the order.
fn ballot(ballot: Option<Ballot>, n: usize) -> Spec {
    number(ballot.map_or(0, |Ballot { round, owner }| (round as usize - 1) * n + usize::from(owner) + 1))
}

/// Returns the specification's name for `value`, or "None".
pub fn value<V: Word>(value: Option<V>) -> Spec {
    string(value.map_or_else(|| "None".to_string(), |value| value.word()).as_str())
}

fn vote<V: Word>(vote: Option<&Vote<V>>, n: usize) -> Spec {
    let (on, voted) = vote.map(|vote| (vote.ballot, vote.value.clone())).unzip();
    record([("ballot", ballot(on, n)), ("value", value(voted))])
}

fn proposal<V: Word>(proposal: Option<&Proposal<V>>, n: usize) -> Spec {
    let promise = |(from, last): (&_, &Option<_>)| record([("from", process(*from)), ("vote", vote(last.as_ref(), n))]);
    let (promises, chosen, votes) = match proposal.map(|proposal| &proposal.phase) {
        Some(Phase::Preparing { answers }) => (set(answers.iter().map(promise)), None, set([])),
        Some(Phase::Voting { value, votes }) => (set([]), Some(value.clone()), set(votes.iter().map(process))),
        None => (set([]), None, set([])),
    };
    record([
        ("ballot", ballot(proposal.map(|proposal| proposal.ballot), n)),
        ("value", value(proposal.map(|proposal| proposal.value.clone()))),
        ("promises", promises),
        ("chosen", value(chosen)),
        ("votes", votes),
    ])
}

fn message<V: Word>(envelope: &Envelope<Message<V>>, n: usize) -> Spec {
    let on = |on: &Ballot| ("ballot", ballot(Some(*on), n));
    let of = |of: &V| ("value", value(Some(of.clone())));
    match &envelope.message {
        Message::Prepare { ballot } => addressed("prepare", envelope, [on(ballot)]),
        Message::Promise { ballot, vote: last } => {
            addressed("promise", envelope, [on(ballot), ("vote", vote(last.as_ref(), n))])
        }
        Message::Accept { ballot, value } => addressed("accept", envelope, [on(ballot), of(value)]),
        Message::Accepted { ballot } => addressed("accepted", envelope, [on(ballot)]),
        Message::Decided { value } => addressed("decided", envelope, [of(value)]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use synod_testkit::conformance::Manifest;

    /// One process starts two ballots and may crash once. It is a quorum by itself, so it decides in one step.
    fn one_process() -> System<Paxos<Value, Majority>> {
        let system = System::new([Paxos::new(Majority::new(1))]);
        system.network(any_network()).crash_recovery(1).script(0, proposing([1, 2]))
    }

    #[test]
    fn a_single_process_conforms() {
        let report = in_the_words_of("MCPaxosOne", one_process()).explore();
        report.is_not_refused();
        assert_eq!(Some(report.mapped), Manifest::read().run("MCPaxosOne").distinct);
    }

    #[test]
    fn a_crash_during_a_step_is_rejected_without_intermediate_states() {
        let report = Conformance::new("Paxos", "MCPaxosOne", one_process(), state).explore();
        let refusal = report.refusal.expect("it is refused");
        assert_eq!(refusal.kind, "request");
        assert!(refusal.step.contains("crashes"), "{refusal}");
    }
}

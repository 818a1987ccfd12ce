//! A system of Paxos of any size, checked with symmetry reduction and without dead messages.

use super::{ACCEPTORS, Decisions, Paxos, Value, group, invariants, properties, proposing};
use synod::consensus::paxos::{Message, Phase, State};
use synod::quorum::Majority;
use synod::system::{Envelope, Parameter, System};
use synod_testkit::live::any_network;

const SIZES: [Parameter; 4] = [
    ACCEPTORS,
    Parameter::new("ballots", 3, 2..=6),
    Parameter::new("proposers", 2, 2..=3),
    Parameter::new("crashes", 0, 0..=3),
];

systems! {
    /// the ballots are dealt to the proposers in turn, each with its own value; unlimited loss and duplication
    cluster: resizable(14_254, SIZES, cluster);
}

fn cluster([acceptors, ballots, proposers, crashes]: [usize; 4]) -> System<Paxos<Value, Majority>, Decisions> {
    let system = super::super::system(group(acceptors)).network(any_network()).crash_recovery(crashes as u8);
    let values = |proposer: usize| (1..=ballots as Value).skip(proposer).step_by(proposers);
    let system = (0..proposers).fold(system, |system, proposer| proposing(system, proposer, values(proposer)));
    // The key invariant reads messages, also dead ones.
    let system = properties::contention(invariants::of_states(system, Majority::new(acceptors)));
    // A restart forgets the decision.
    let is_known = move |state: &State<Value>, sent: &Envelope<Message<Value>>| {
        crashes == 0 && state.decided.is_some() && matches!(sent.message, Message::Decided { .. })
    };
    let system = system.dead_messages(move |state, sent| is_obsolete(state, sent) || is_known(state, sent));
    if acceptors - proposers >= 2 { system.interchangeable(proposers..acceptors) } else { system }
}

/// Returns `true` for a request below the acceptor's promise, and for a response that the proposer no longer awaits.
fn is_obsolete(state: &State<Value>, sent: &Envelope<Message<Value>>) -> bool {
    let phase = |ballot| state.proposal.as_ref().filter(|own| own.ballot == ballot).map(|own| &own.phase);
    match sent.message {
        Message::Prepare { ballot } => Some(ballot) <= state.acceptor.promised,
        Message::Accept { ballot, .. } => Some(ballot) < state.acceptor.promised,
        Message::Promise { ballot, .. } => {
            !matches!(phase(ballot), Some(Phase::Preparing { answers }) if !answers.contains_key(&sent.from))
        }
        Message::Accepted { ballot } => {
            !matches!(phase(ballot), Some(Phase::Voting { votes, .. }) if !votes.contains(sent.from))
        }
        Message::Decided { .. } => false,
    }
}

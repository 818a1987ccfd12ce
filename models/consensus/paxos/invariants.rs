//! The invariants of Paxos that read only the states of the processes.

use super::duel::Duellist;
use super::properties::Synod;
use crate::{Decisions, Value};
use stateright::actor::Id;
use synod::consensus::paxos::{Acceptor, Ballot, Phase, Proposal, State, Vote};
use synod::event::Module;
use synod::quorum::Quorums;
use synod::system::{Processes, System};

/// Paxos, or an actor that contains it.
pub(super) trait HasPaxos: Module {
    fn paxos(state: &Self::State) -> &State<Value>;
    fn acceptor(storage: &Self::Storage) -> Option<&Acceptor<Value>>;
}

impl<A: Synod> HasPaxos for A {
    fn paxos(state: &State<Value>) -> &State<Value> {
        state
    }

    fn acceptor(storage: &Acceptor<Value>) -> Option<&Acceptor<Value>> {
        Some(storage)
    }
}

impl HasPaxos for Duellist {
    fn paxos(state: &Self::State) -> &State<Value> {
        &state.below
    }

    fn acceptor(storage: &Self::Storage) -> Option<&Acceptor<Value>> {
        storage.below.as_deref()
    }
}

/// Adds the invariant that every promise and vote is saved.
pub(super) fn durable<A: HasPaxos>(system: System<A, Decisions>) -> System<A, Decisions> {
    system.durable(|state, saved| A::paxos(state).acceptor == saved.and_then(A::acceptor).cloned().unwrap_or_default())
}

/// Adds all invariants of this module.
pub(super) fn of_states<A: HasPaxos>(system: System<A, Decisions>, quorums: impl Quorums) -> System<A, Decisions> {
    durable(system)
        .always("no vote exceeds the promised ballot")
        .each_process(|_, p| p.storage.as_ref().and_then(A::acceptor).is_none_or(|it| voted(it) <= it.promised))
        .always("a proposer's view of the acceptors is accurate")
        .processes(|p| {
            p.states().all(|(id, state)| A::paxos(state).proposal.as_ref().is_none_or(|it| is_true(p, id, it)))
        })
        // This stays true because later ballots have the same value.
        .always("a decided value is chosen")
        .processes(move |p| {
            p.states().filter_map(|(_, state)| A::paxos(state).decided).all(|value| {
                let voters = acceptors(p).filter(|(_, it)| it.vote.as_ref().is_some_and(|vote| vote.value == value));
                quorums.is_write_quorum(voters.map(|(id, _)| id).collect())
            })
        })
}

fn acceptors<A: HasPaxos>(processes: Processes<'_, A>) -> impl Iterator<Item = (Id, &Acceptor<Value>)> {
    processes.stored().filter_map(|(id, storage)| Some((id, A::acceptor(storage)?)))
}

fn voted(acceptor: &Acceptor<Value>) -> Option<Ballot> {
    acceptor.vote.as_ref().map(|vote| vote.ballot)
}

/// Returns whether the acceptors have saved the promises and votes that `proposer` has counted, or later ones.
fn is_true<A: HasPaxos>(processes: Processes<'_, A>, proposer: Id, proposal: &Proposal<Value>) -> bool {
    let ballot = proposal.ballot;
    let saved = |id| processes.get(id).storage.as_ref().and_then(A::acceptor);
    let has_promised = |id| saved(id).is_some_and(|acceptor| acceptor.promised >= Some(ballot));
    let are_saved = match &proposal.phase {
        Phase::Preparing { answers } => answers.iter().all(|(id, vote)| {
            has_promised(*id) && saved(*id).is_some_and(|it| voted(it) > Some(ballot) || it.vote == *vote)
        }),
        Phase::Voting { value, votes } => votes.iter().all(|id| {
            saved(id).is_some_and(|it| voted(it) > Some(ballot) || it.vote == Some(Vote { ballot, value: *value }))
        }),
    };
    ballot.owner == proposer && has_promised(proposer) && are_saved
}

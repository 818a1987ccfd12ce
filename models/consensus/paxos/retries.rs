//! Paxos with proposers that retry, in systems where the retries must succeed.

use super::duel::{Duellist, each_ballot};
use super::invariants;
use crate::{Decisions, system};
use std::collections::BTreeSet;
use std::time::Duration;
use synod::consensus::Propose;
use synod::consensus::paxos::Paxos;
use synod::consensus::proposal_retry::{ProposalRetry, State};
use synod::quorum::Majority;
use synod::stack::Stack;
use synod::system::{Limit, Network, Parts, Script, System, Timing};
use synod_testkit::soak;

const UNIT: Duration = Duration::from_millis(10);

/// Two processes whose messages arrive before they retry, or never.
fn timely() -> System<Duellist, Decisions> {
    let process = |timeout| Stack::new(ProposalRetry::new(timeout..timeout), Paxos::new(Majority::new(2)));
    invariants::of_states(system([5 * UNIT, 7 * UNIT].map(process)), Majority::new(2))
        .timing(Timing::Synchronous { unit: UNIT })
        .sometimes("a decision")
        .history(|decisions| !decisions.decided.is_empty())
}

pub(super) fn after_losses() -> System<Duellist, Decisions> {
    timely()
        .network(Network::unordered().loss(2))
        .script(0, Script::at_any_time([Propose(1)]))
        .script(1, Script::at_any_time([Propose(2)]))
        .eventually("termination (liveness)")
        .history(|decisions| decisions.by.len() == 2)
}

/// Restarts need unlimited loss, with which every ballot may fail. So the decision is only required to stay reachable.
pub(super) fn after_restarts() -> System<Duellist, Decisions> {
    timely()
        .network(Network::unordered().loss(Limit::Unlimited))
        .crash_recovery(2)
        .script(0, Script::at_any_time([Propose(1), Propose(2)]))
        .normalize("the rounds in use are consecutive", close_gaps)
        .always_possibly("the proposer decides unless a crash erases its proposal")
        .processes(|p| {
            let proposer = p.get(0.into());
            proposer.asked == 2 && proposer.state().is_some_and(|state| !matches!(state.layer, State::Proposing(_)))
        })
}

/// A single proposer has promised the highest round, so only the order of the rounds matters.
fn close_gaps(parts: &mut Parts<Duellist, Decisions>) {
    let mut rounds = BTreeSet::new();
    each_ballot(parts, &mut |ballot| _ = rounds.insert(ballot.round));
    each_ballot(parts, &mut |ballot| ballot.round = rounds.range(..=ballot.round).count() as u64);
}

pub(super) fn soaked() -> System<Duellist, Decisions> {
    let process = Stack::new(ProposalRetry::new(5 * UNIT..7 * UNIT), Paxos::new(Majority::new(5)));
    let system = invariants::of_states(system(vec![process; 5]), Majority::new(5));
    soak::restarting(crate::runs::long(system, 4))
        .crash_stop(2)
        .eventually_always("every proposer decides")
        .processes(|p| p.states().all(|(_, state)| !matches!(state.layer, State::Proposing(_))))
}

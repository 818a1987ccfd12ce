//! CheckQuorum: a leader steps down when it loses contact with a quorum.

use super::{FIRST, Known, Server, THE_SAME_TWO, contested, live, properties, servers, without_earlier_terms};
use synod::consensus::raft::{Raft, Role};
use synod::stateright::actor::Id;
use synod::system::{Processes, System, processes};

systems! {
    /// a leader steps down when it loses contact with a quorum (candidates: 0)
    check_quorum: verified(1_628, check_quorum());
    /// two servers campaign in each of two terms, and a leader may step down (candidates: 0 and 1, 0 and 1)
    check_quorum_in_two_terms: verified(113_082, check_quorum_in_two_terms()).slow();
    /// synchronous; two of three servers may crash, and an isolated leader steps down (candidates: any)
    majority_crashes: verified(29_329, a_majority_stops(careful(live::servers())));
}

/// One server campaigns, becomes leader, and may lose contact with the others.
fn check_quorum() -> System<Server> {
    stepping_down(contested(System::new(careful(servers(3))), FIRST))
}

/// Two servers campaign, and one may succeed the other after it steps down.
fn check_quorum_in_two_terms() -> System<Server> {
    let system = contested(System::new(careful(servers(3))), THE_SAME_TWO);
    let system = stepping_down(without_earlier_terms(properties::succession(system)));
    system.sometimes("a new leader is elected after one steps down").processes(|p| {
        let mut states = p.states();
        states.any(|(_, state)| state.is_leader() && state.term() == 2)
            && p.states().any(|(id, state)| has_stepped_down(id, state))
    })
}

pub(super) fn careful(servers: Vec<Server>) -> Vec<Server> {
    servers.into_iter().map(Raft::check_quorum).collect()
}

/// Synchronous. Two of three servers may crash.
fn a_majority_stops(servers: Vec<Server>) -> System<Server> {
    let is_alone = |p: Processes<'_, Server>| p.states().count() == 1;
    let leads = |p: Processes<'_, Server>| p.states().any(|(_, state)| state.is_leader());
    live::in_step(System::new(servers))
        .crash_stop(2)
        .leads_to(
            "a leader without a quorum steps down",
            processes(move |p| is_alone(p) && leads(p)),
            processes(move |p| !leads(p)),
        )
        .sometimes("a leader has no quorum")
        .processes(move |p| is_alone(p) && leads(p))
}

fn stepping_down(system: System<Server>) -> System<Server> {
    system
        .sometimes("a leader steps down")
        .processes(|p: Processes<'_, Server>| p.states().any(|(id, state)| has_stepped_down(id, state)))
        .sometimes("a leader has heard from a follower")
        .processes(|p: Processes<'_, Server>| {
            p.states().any(|(_, state)| matches!(&state.role, Role::Leader { heard, .. } if !heard.is_empty()))
        })
}

/// Returns `true` if the server no longer leads a term that it began.
fn has_stepped_down(id: Id, state: &Known) -> bool {
    let began = state.durable.ballot.vote == Some(id) && state.durable.log.last().term == state.term();
    began && !state.is_leader()
}

//! Workloads shared by the systems of consensus.

use super::{Deciding, Decisions, system};
use synod::consensus::Propose;
use synod::system::{Network, Script, System};

/// Creates a system in which all processes must decide.
pub fn terminating<A: Deciding>(actors: Vec<A>) -> System<A, Decisions> {
    let processes = actors.len();
    system(actors).finally("termination").history(move |decisions| decisions.by.len() == processes)
}

/// Requires a run in which some process decides.
pub fn deciding<A: Deciding>(system: System<A, Decisions>) -> System<A, Decisions> {
    system.finally("a decision").history(|decisions| !decisions.decided.is_empty())
}

/// Two processes propose, on FIFO links.
pub fn two_proposals<A: Deciding>(system: System<A, Decisions>) -> System<A, Decisions> {
    let system = system.network(Network::fifo());
    let system = system.sometimes("the second proposal wins").history(|decisions| decisions.decided.contains(&2));
    system.script(0, Script::at_any_time([Propose(1)])).script(1, Script::at_any_time([Propose(2)]))
}

/// Three processes propose, on FIFO links.
pub fn three_proposals<A: Deciding>(system: System<A, Decisions>) -> System<A, Decisions> {
    let system = two_proposals(system).script(2, Script::at_any_time([Propose(3)]));
    system.sometimes("the last proposal wins").history(|decisions| decisions.decided.contains(&3))
}

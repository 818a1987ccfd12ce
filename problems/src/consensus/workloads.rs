//! Workloads for model checking and simulation.

use super::{ConsensusActor, Decisions, system};
use synod::consensus::Propose;
use synod::system::{Network, Script, System};

/// Creates a system in which all processes must decide.
pub fn terminating<A: ConsensusActor>(actors: Vec<A>) -> System<A, Decisions> {
    let processes = actors.len();
    system(actors).finally("termination").history(move |decisions| decisions.by.len() == processes)
}

/// Adds the property that some process has decided in every quiescent state.
pub fn deciding<A: ConsensusActor>(system: System<A, Decisions>) -> System<A, Decisions> {
    system.finally("a decision").history(|decisions| !decisions.decided.is_empty())
}

/// Adds a workload in which processes 0 and 1 propose. The second proposal must win in some run. The links are FIFO,
/// unless the system has a network.
pub fn two_proposals<A: ConsensusActor>(system: System<A, Decisions>) -> System<A, Decisions> {
    let system = system.with_defaults(|system| system.network(Network::fifo()));
    let system = system.sometimes("the second proposal wins").history(|decisions| decisions.decided.contains(&2));
    system.script(0, Script::at_any_time([Propose(1)])).script(1, Script::at_any_time([Propose(2)]))
}

/// Adds a workload in which processes 0 to 2 propose, like [`two_proposals`]. Each of the last two must win in some
/// run.
pub fn three_proposals<A: ConsensusActor>(system: System<A, Decisions>) -> System<A, Decisions> {
    let system = two_proposals(system).script(2, Script::at_any_time([Propose(3)]));
    system.sometimes("the last proposal wins").history(|decisions| decisions.decided.contains(&3))
}

/// Adds a workload for simulation, in which every process proposes a value of its own `proposals` times. The system
/// keeps its network and faults.
pub fn long<A: ConsensusActor>(system: System<A, Decisions>, proposals: u8) -> System<A, Decisions> {
    let system = system.sometimes("a process decides").history(|decisions| !decisions.decided.is_empty());
    (0..system.process_count()).zip(1..).fold(system, |system, (process, value)| {
        system.script(process, Script::at_any_time(vec![Propose(value); proposals.into()]))
    })
}

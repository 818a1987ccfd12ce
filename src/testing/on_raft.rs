//! Simulates a state machine on Raft, with faults.

use super::Invariant;
use crate::consensus::raft::{Configuration, Raft, Request, StateMachine};
use crate::quorum::ProcessSet;
use crate::runtime::simulation::Summary;
use crate::system::{AnySystem, Faults, Network, Processes, Script, System};

const SERVERS: usize = 3;
const REQUESTS_PER_SERVER: u64 = 12;
const EVENTS: u64 = 10_000;
const APPLIED: &str = "every server has changed its machine";

pub(super) fn simulate<M: StateMachine>(
    machine: M,
    commands: &[M::Command],
    invariant: Invariant<M>,
) -> Result<Summary, String> {
    let simulation = AnySystem::from(system(machine, commands, invariant)).simulation();
    let result = simulation.expect("the settings are consistent").search(1, EVENTS);
    let summary = result.map_err(|failure| format!("on Raft, {}", failure.shrink()))?;
    if !summary.reached.contains(&APPLIED) {
        return Err("no run of Raft changed the machine: pass fewer commands that have no effect".to_string());
    }
    Ok(summary)
}

fn system<M: StateMachine>(machine: M, commands: &[M::Command], invariant: Invariant<M>) -> System<Raft<M>> {
    let voters = Configuration::new(ProcessSet::all(SERVERS)).expect("there are voters");
    let mut system = System::new(vec![Raft::new(voters, machine.clone()).snapshots(2, 0); SERVERS]);
    for id in 0..SERVERS {
        let proposals = |number| commands.iter().cloned().map(move |command| Request::Propose { number, command });
        system = system.script(id, Script::choosing((1..=REQUESTS_PER_SERVER).map(proposals)));
    }
    system
        .network(Network::unordered().duplication(u8::MAX).fair_loss())
        .crash_recovery(Faults::at_most(u8::MAX))
        .fair_recovery()
        .always("the invariant")
        .processes(move |all| all.states().all(|(_, server)| invariant(&server.machine)))
        .always("servers with equal commit indexes have equal machines")
        .processes(machines_agree)
        .eventually_always("all servers catch up")
        .processes(have_caught_up)
        .sometimes(APPLIED)
        .processes(move |all| all.states().filter(|(_, server)| server.machine != machine).count() == SERVERS)
        .soak()
}

fn machines_agree<M: StateMachine>(all: Processes<'_, Raft<M>>) -> bool {
    all.states().all(|(id, one)| {
        all.states().all(|(peer, other)| peer <= id || one.commit != other.commit || one.machine == other.machine)
    })
}

fn have_caught_up<M: StateMachine>(all: Processes<'_, Raft<M>>) -> bool {
    let mut leaders = all.states().filter(|(_, server)| server.is_leader());
    leaders.any(|(_, leader)| all.states().all(|(_, server)| server.commit == leader.durable.log.last().index))
}

mod spec;

use arbiter::Arbiter;
use std::process::ExitCode;
use synod::consensus::Propose;
use synod::system::{AnySystem, Network, Parameter, Script, System};
use synod_problems::consensus::{self, Decisions};
use synod_tool::replay::Replayer;
use synod_tool::{Algorithm, Tool};

const PROCESSES: Parameter = Parameter::new("processes", 3, 2..=9);
const CRASHES: Parameter = Parameter::new("crashes", 1, 0..=3);

/// Every process except the arbiter proposes its own ID.
fn system([processes, crashes]: [usize; 2]) -> System<Arbiter, Decisions> {
    let system = consensus::system(vec![Arbiter; processes])
        .network(Network::unordered().fair_loss().copies(1))
        .crash_recovery(crashes as u8)
        .always("a timer runs exactly while a proposer waits")
        .processes(|all| {
            all.states().all(|(id, state)| {
                all.get(id).timers.is_empty() == (state.proposal.is_none() || state.decision.is_some())
            })
        })
        .sometimes("a process decides")
        .history(|decisions| !decisions.decided.is_empty())
        .eventually_always("every proposer decides, unless a process is down")
        .processes(move |all| {
            let is_waiting = all.states().any(|(_, state)| state.proposal.is_some() && state.decision.is_none());
            !is_waiting || all.states().count() < processes
        });
    (1..processes).fold(system, |system, id| system.script(id, Script::at_any_time([Propose(id as u8)])))
}

fn algorithms() -> [Algorithm; 1] {
    let arbiter = Algorithm::new("arbiter").system("lossy", AnySystem::resizable([PROCESSES, CRASHES], system));
    [arbiter.conformance("Arbiter.tla", spec::suite)]
}

fn main() -> ExitCode {
    let replayer = Replayer::new("arbiter", |_| Arbiter).with_oracle(consensus::Oracle);
    Tool::new(algorithms).replay(|| [replayer.with_conformance(spec::conformance).boxed()]).run()
}

use arbiter::Arbiter;
use synod::consensus::Propose;
use synod::system::{Network, Script, System};
use synod_tool::conformance::value::{by_process, number, set, variables};
use synod_tool::conformance::{Conformance, Suite};

/// Maps each state of the system to a state of the specification.
pub fn conformance(system: System<Arbiter>) -> Conformance {
    let values = |value: Option<u8>| set(value.map(number));
    let conformance = Conformance::from_file("tla/Arbiter.tla", system, move |view| {
        let chosen = view.processes.stored().map(|(_, value)| *value).next();
        let decisions = view.processes.iter().map(|(_, process)| process.state().and_then(|state| state.decision));
        variables([("chosen", values(chosen)), ("decided", by_process(decisions.map(values)))])
    });
    conformance.run("Three")
}

pub fn suite() -> Suite {
    let system = System::new([Arbiter, Arbiter, Arbiter])
        .network(Network::unordered().fair_loss().copies(1))
        .crash_recovery(1)
        .script(1, Script::at_any_time([Propose(1)]))
        .script(2, Script::at_any_time([Propose(2)]));
    Suite::new().exhaustive(conformance(system))
}

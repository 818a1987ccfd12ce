//! Conformance to `Consensus.tla`, the abstract specification of consensus.

use super::{ConsensusActor, Value};
use std::collections::BTreeSet;
use synod::consensus::{Decide, Propose};
use synod::system::{Life, Network, Observation, ObservationOf, Script, System, View};
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use tla_eval::State;

/// The source of `Consensus.tla`.
pub const SOURCE: &str = include_str!("../../tla/Consensus.tla");

/// The history that the specification refers to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Outcomes {
    proposed: BTreeSet<Value>,
    /// What each process has decided, by its id.
    decided: Vec<BTreeSet<Value>>,
}

impl Outcomes {
    fn observe<A: ConsensusActor>(&mut self, seen: &ObservationOf<A>) {
        match seen {
            Observation::Request { request: Propose(value), .. } => drop(self.proposed.insert(*value)),
            Observation::Indication { process, indication: Decide(value) } => {
                self.decided[usize::from(*process)].insert(*value);
            }
            Observation::Crash { .. } | Observation::Recovery { .. } | Observation::Corruption { .. } => {}
        }
    }
}

/// Returns a suite that checks two processes exhaustively and samples three, on `network`. Two processes propose, and
/// all may crash.
///
/// `steps` is the number of distinct specification steps that the two-process system takes. `besides` describes the
/// algorithm's stuttering steps.
pub fn suite<A: ConsensusActor>(
    group: fn(usize) -> Vec<A>,
    network: Network,
    steps: u64,
    besides: &'static str,
) -> Suite {
    let deciding = |processes: usize| {
        let system = System::new(group(processes)).network(network.clone()).crash_stop(processes as u8);
        conformance(system.script(0, Script::at_any_time([Propose(1)])).script(1, Script::at_any_time([Propose(2)])))
    };
    Suite::in_full_view(deciding(2).taking(steps).besides(besides), deciding(3))
}

/// Creates a conformance check for a system that has no history yet.
///
/// A process that recovers keeps its decision in the specification, so it may repeat the decision but not change it.
pub fn conformance<A: ConsensusActor>(system: System<A>) -> Conformance {
    let processes = system.process_count();
    let decided = vec![BTreeSet::new(); processes];
    let first = Outcomes { proposed: BTreeSet::new(), decided };
    let system = system.observing(first, |outcomes: &mut Outcomes, seen| outcomes.observe::<A>(seen));
    Conformance::from_modules("Consensus", &[("Consensus", SOURCE)], system, state)
        .named("MCConsensusTwo")
        .constant("N", number(processes))
        .constant("Values", set((0..=Value::MAX).map(number)))
}

fn state<A: ConsensusActor>(view: View<'_, A, Outcomes>) -> State {
    let outcomes = view.history;
    let crashed = view.processes.iter().filter(|(_, process)| matches!(process.life, Life::Stopped));
    let names = |values: &BTreeSet<Value>| set(values.iter().copied().map(number));
    variables([
        ("proposed", names(&outcomes.proposed)),
        ("decided", by_process(outcomes.decided.iter().map(names))),
        ("crashed", set(crashed.map(|(id, _)| process(id)))),
    ])
}

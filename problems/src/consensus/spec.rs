//! Conformance of consensus to the problem specification `tla/consensus/Consensus.tla`.

use super::{Deciding, Value, Word};
use crate::conformance::value::*;
use crate::conformance::{Conformance, Suite};
use std::collections::BTreeSet;
use synod::consensus::{Decide, Propose};
use synod::quorum::ProcessSet;
use synod::system::{Network, Observation, ObservationOf, Script, System};
use tla_eval::State;

/// What the specification knows of a run.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Outcomes {
    proposed: BTreeSet<Value>,
    /// What each process has decided, by its id.
    decided: Vec<BTreeSet<Value>>,
    stopped: ProcessSet,
}

impl Outcomes {
    fn observe<A: Deciding>(&mut self, seen: &ObservationOf<A>) {
        match seen {
            Observation::Request { request: Propose(value), .. } => drop(self.proposed.insert(*value)),
            Observation::Indication { process, indication: Decide(value) } => {
                self.decided[usize::from(*process)].insert(*value);
            }
            Observation::Crash { process } => drop(self.stopped.insert(*process)),
            Observation::Recovery { .. } | Observation::Corruption { .. } => {}
        }
    }
}

/// Returns a suite that checks two processes exhaustively and samples three, on `network`. Two processes propose, and
/// all may crash.
///
/// `steps` is the number of distinct specification steps that the two-process system takes. `besides` describes the
/// algorithm's stuttering steps.
pub fn suite<A: Deciding>(group: fn(usize) -> Vec<A>, network: Network, steps: u64, besides: &'static str) -> Suite {
    let deciding = |processes: usize| {
        let system = System::new(group(processes)).network(network.clone()).crash_stop(processes as u8);
        conformance(system.script(0, Script::at_any_time([Propose(1)])).script(1, Script::at_any_time([Propose(2)])))
    };
    Suite::in_full_view(deciding(2).taking(steps).besides(besides), deciding(3))
}

/// Creates a conformance check for a system that has no history yet.
pub fn conformance<A: Deciding>(system: System<A>) -> Conformance {
    let processes = system.process_count();
    let decided = vec![BTreeSet::new(); processes];
    let first = Outcomes { proposed: BTreeSet::new(), decided, stopped: ProcessSet::new() };
    let system = system.observing(first, |outcomes: &mut Outcomes, seen| outcomes.observe::<A>(seen));
    Conformance::new("Consensus", "MCConsensusTwo", system, |view| state(view.history)).constant("N", number(processes))
}

fn state(outcomes: &Outcomes) -> State {
    let names = |values: &BTreeSet<Value>| set(values.iter().map(|value| string(&value.word())));
    variables([
        ("proposed", names(&outcomes.proposed)),
        ("decided", by_process(outcomes.decided.iter().map(names))),
        ("crashed", set(outcomes.stopped.iter().map(process))),
    ])
}

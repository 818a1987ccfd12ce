//! Paxos: consensus on a single value, while a majority is up.

use super::grader::{Grader, Meanings};
use super::scenario::{Goal, Scenario, actors};
use super::{Stage, narrow};
use crate::consensus::{ConsensusActor, Decisions, Value};
use synod::consensus::Propose;
use synod::event::processes;
use synod::quorum::ProcessSet;
use synod::system::{Observation, ObservationOf, Script, System};

const MEANINGS: Meanings = &[
    ("agreement", "All decisions are equal, including those of processes that have crashed since."),
    ("validity", "A decided value was proposed by some process."),
    ("integrity", "Between two of its crashes, a process decides at most once."),
    ("termination", "If a process proposes and does not crash afterward, every process that stays up decides."),
];

const GOALS: &[Goal<History>] = &[("termination", |history, up| {
    let has_decided = |process| !up[usize::from(process)] || history.decided.contains(process);
    history.proposers.is_empty() || processes(up.len()).all(has_decided)
})];

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct History {
    decisions: Decisions,
    /// The processes that have proposed, and not crashed since.
    proposers: ProcessSet,
    /// The processes that have ever decided. One that restarts need not decide again.
    decided: ProcessSet,
}

impl History {
    fn observe<A: ConsensusActor>(&mut self, seen: &ObservationOf<A>) {
        self.decisions.observe::<A>(seen);
        match *seen {
            Observation::Request { process, .. } => self.proposers.insert(process),
            Observation::Indication { process, .. } => self.decided.insert(process),
            Observation::Crash { process } => self.proposers.remove(process),
            Observation::Recovery { .. } | Observation::Corruption { .. } => false,
        };
    }
}

/// Creates the grader. `new` creates a process, given the number of processes.
pub fn grader<A: ConsensusActor>(new: impl Fn(usize) -> A) -> Grader {
    let workload = |processes, scripts: &[&[Value]]| {
        let mut system = System::new(actors(&new, processes))
            .observing(History::default(), History::observe::<A>)
            .always("agreement")
            .history(|history| history.decisions.decided.len() <= 1)
            .always("validity")
            .history(|history| history.decisions.decided.is_subset(&history.decisions.proposed))
            .always("integrity")
            .history(|history| !history.decisions.twice);
        for (process, values) in scripts.iter().enumerate() {
            system = system.script(process, Script::at_any_time(values.iter().copied().map(Propose)));
        }
        system
    };
    let workloads = [
        ("two of three processes propose", workload(3, &[&[1], &[2]])),
        ("three processes propose twice each", workload(3, &[&[3, 4], &[1, 6], &[5, 2]])),
        ("three of four processes propose", workload(4, &[&[2], &[], &[3], &[1]])),
    ];
    let mut scenarios = Scenario::all(Stage::ALL, &workloads, GOALS);
    let [(two_propose, smallest), (all_propose, _), _] = &workloads;
    narrow::add(&mut scenarios, two_propose, |stage| narrow::contests(stage, smallest));
    // A vote for an earlier ballot does harm if its proposer has changed its value since.
    let second_value = narrow::star(workload(3, &[&[3], &[1], &[5, 2]])).firings(0);
    narrow::add(&mut scenarios, all_propose, |stage| {
        Vec::from_iter((stage == Stage::Reordering).then(|| second_value.clone()))
    });
    Grader::new("paxos", MEANINGS, scenarios)
}

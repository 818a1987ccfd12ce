//! Each grader passes two different correct designs, and fails its skeleton.
//!
//! These tests use a small share of a grader's effort. With `--ignored`, they use all of it.

mod failures;
mod layers;
mod timers;

use layers::{Reporting, Reproposing};
use std::time::Duration;
use synod::broadcast::{causal::Causal, eager::Eager, raft_broadcast::RaftBroadcast, uniform::Uniform};
use synod::commit::two_phase::TwoPhase;
use synod::consensus::paxos::Paxos;
use synod::crdt::or_set::{Edit, OrSet};
use synod::crdt::state_based::StateBased;
use synod::link::perfect::PerfectLinks;
use synod::quorum::Majority;
use synod::register::abd::{Abd, Stubborn};
use synod::stack::{Stack, linked};
use synod_problems::assignments::{Grader, Stage};

const BRIEF_PERCENT: u32 = 1;
const TICK: Duration = Duration::from_millis(100);

fn passes_every_stage(grader: Grader) {
    grader.stages().into_iter().for_each(|stage| grader.test(stage));
}

/// `synod assignment` writes a test for each stage that the statement names.
fn is_described_by(grader: &Grader, statement: &str) {
    let named = Vec::from_iter(statement.split('`').filter(|code| code.starts_with("stage_")));
    let test = |stage: Stage| format!("stage_{}_{}", stage.number(), stage.name());
    assert_eq!(named, Vec::from_iter(grader.stages().into_iter().map(test)));
    for (property, _) in grader.properties() {
        assert!(statement.to_lowercase().contains(&format!("**{property}")), "the statement omits {property}");
    }
}

/// Takes an assignment, its skeleton, the property that the skeleton violates, and the library's solution.
macro_rules! assignment {
    ($name:ident, $skeleton:ident, $violated:literal, $library:expr) => {
        mod $name {
            use super::*;
            use synod_problems::assignments::$name::grader;

            #[test]
            fn the_librarys_design_passes() {
                passes_every_stage(grader($library).effort_percent(BRIEF_PERCENT));
            }

            #[test]
            fn a_design_on_timers_passes() {
                passes_every_stage(grader(timers::$name::Solution::new).effort_percent(BRIEF_PERCENT));
            }

            #[test]
            #[ignore = "slow"]
            fn both_designs_pass_with_full_effort() {
                passes_every_stage(grader($library));
                passes_every_stage(grader(timers::$name::Solution::new));
            }

            #[test]
            fn the_skeleton_fails_every_stage() {
                let grader = grader($skeleton::Solution::new).effort_percent(BRIEF_PERCENT);
                for stage in grader.stages() {
                    assert_eq!(grader.grade(stage).violated(), Some($violated), "{stage:?}");
                }
                is_described_by(&grader, include_str!(concat!("../../assignments/", stringify!($name), "/README.md")));
            }
        }
    };
}

#[path = "../../assignments/causal_broadcast/solution.rs"]
mod causal_skeleton;
#[path = "../../assignments/two_phase_commit/solution.rs"]
mod commit_skeleton;
#[path = "../../assignments/perfect_links/solution.rs"]
mod links_skeleton;
#[path = "../../assignments/paxos/solution.rs"]
mod paxos_skeleton;
#[path = "../../assignments/raft/solution.rs"]
mod raft_skeleton;
#[path = "../../assignments/register/solution.rs"]
mod register_skeleton;
#[path = "../../assignments/or_set/solution.rs"]
mod set_skeleton;
#[path = "../../assignments/uniform_broadcast/solution.rs"]
mod uniform_skeleton;

assignment!(perfect_links, links_skeleton, "reliable delivery", |_| PerfectLinks::new());
assignment!(uniform_broadcast, uniform_skeleton, "validity", |n| {
    linked(Uniform::new(Majority::new(n)), PerfectLinks::new())
});
assignment!(causal_broadcast, causal_skeleton, "validity", |n| {
    linked(Stack::new(Causal::new(), Eager::new(n)), PerfectLinks::new())
});
assignment!(register, register_skeleton, "termination", |n| Stubborn::new(Abd::many_writers(Majority::new(n))));
assignment!(two_phase_commit, commit_skeleton, "termination", |_| TwoPhase::new(10 * TICK, TICK));
assignment!(paxos, paxos_skeleton, "termination", |n| Stack::new(Reproposing, Paxos::new(Majority::new(n))));
assignment!(raft, raft_skeleton, "validity", RaftBroadcast::<u8>::new);
assignment!(or_set, set_skeleton, "immediate edits", |n| {
    let elements = |set: &OrSet<u8>| set.iter().copied().collect();
    Stack::new(Reporting { add: Edit::Add, remove: Edit::Remove, elements }, StateBased::new(n, OrSet::default(), TICK))
});

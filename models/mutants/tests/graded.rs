//! Tests that the graders of the assignments fail every mutant whose bug an application of the assignment can see.
//!
//! `ungraded.txt` lists the other mutants, each with its reason.

#[path = "../../../problems/tests/assignments/layers.rs"]
mod layers;

use layers::{Reporting, Reproposing};
use std::time::Duration;
use synod::broadcast::{best_effort::BestEffort, causal::Causal, eager::Eager, uniform::Uniform};
use synod::crdt::{Replica, state_based::StateBased};
use synod::link::{perfect::PerfectLinks, stubborn::StubbornLinks};
use synod::quorum::{Majority, ReadWrite};
use synod::stack::{Stack, linked};
use synod_mutants::{with_mutant, wrong};
use synod_problems::assignments::{self, Grader, Stage};

const TICK: Duration = Duration::from_millis(100);

/// A solution that is built from a copy of an algorithm.
struct Design {
    /// The one mutant that the copy contains, or `None` for the copy that the other mutants share.
    mutant: Option<&'static str>,
    /// The last stage that the design passes without a mutation.
    last_stage: Stage,
    grader: fn() -> Grader,
}

/// Takes an algorithm and its copies, and a grader in which `copy` stands for each of them.
macro_rules! designs {
    ($algorithm:ident [$($name:ident),*] $last_stage:ident, $grader:expr) => {
        [$(Design {
            mutant: Some(stringify!($name)).filter(|name| *name != "switched"),
            last_stage: Stage::$last_stage,
            grader: || {
                use wrong::$algorithm::$name as copy;
                $grader
            },
        }),*]
    };
}

impl Design {
    /// Returns a stage that fails, and the violated property. The last stages have the most faults, so they come first.
    fn failure(&self, effort_percent: u32) -> Option<(Stage, &'static str)> {
        let grader = (self.grader)().effort_percent(effort_percent);
        let mut stages = grader.stages().into_iter().rev().filter(|stage| *stage <= self.last_stage);
        stages.find_map(|stage| Some((stage, grader.grade(stage).violated()?)))
    }
}

fn ungraded(algorithm: &str) -> Vec<&'static str> {
    let names = include_str!("ungraded.txt").lines().filter(|line| !line.starts_with('#'));
    names.filter_map(|line| line.strip_prefix(algorithm)?.strip_prefix('/')).collect()
}

fn fails_mutants(algorithm: &str, designs: &[&[Design]]) {
    let designs = Vec::from_iter(designs.iter().copied().flatten());
    for design in designs.iter().filter(|design| design.mutant.is_none()) {
        assert_eq!(design.failure(5), None, "{algorithm} fails without a mutation");
    }
    let names = Vec::from_iter(synod_mutants::of(algorithm).iter().map(|mutant| mutant.name));
    let ungraded = ungraded(algorithm);
    assert!(ungraded.iter().all(|name| names.contains(name)), "ungraded.txt names a missing mutant of {algorithm}");
    let mut passed = Vec::new();
    for name in names.into_iter().filter(|name| !ungraded.contains(name)) {
        let own_copy = designs.iter().find_map(|design| design.mutant.filter(|mutant| *mutant == name));
        let failure = |percent| {
            designs.iter().filter(|design| design.mutant == own_copy).find_map(|design| design.failure(percent))
        };
        // More effort only extends a grader's search and its runs, so a brief failure is one at full effort too.
        match with_mutant(algorithm, name, || [1, 10, 100].into_iter().find_map(failure)).flatten() {
            Some((stage, property)) => println!("{algorithm}/{name}: {property}, in {}", stage.name()),
            None => passed.push(name),
        }
    }
    assert!(passed.is_empty(), "these mutants of {algorithm} pass every stage: {passed:?}");
}

#[test]
fn perfect_links() {
    let default =
        designs!(perfect [switched] Restarts, assignments::perfect_links::grader(|_| copy::PerfectLinks::new()));
    let small_window = designs!(perfect [switched] Restarts, {
        assignments::perfect_links::grader(|_| copy::PerfectLinks::new().max_inflight_messages(2))
    });
    let probing = designs!(perfect [switched] Restarts, {
        let links = |_| copy::PerfectLinks::new().max_inflight_messages(4).max_inflight_bytes(70);
        assignments::perfect_links::grader(links)
    });
    fails_mutants("perfect", &[&default, &small_window, &probing]);
}

/// Perfect links hide the mutants that mishandle duplicates, and stubborn links those that forget a message.
#[test]
fn uniform_broadcast() {
    let with_duplicates = designs!(uniform [switched, acks_keyed_by_sequence_only, duplicate_acks_counted] Crashes, {
        assignments::uniform_broadcast::grader(|n| linked(copy::Uniform::new(Majority::new(n)), StubbornLinks::new()))
    });
    let without_duplicates = designs!(uniform [switched] Crashes, {
        assignments::uniform_broadcast::grader(|n| linked(copy::Uniform::new(Majority::new(n)), PerfectLinks::new()))
    });
    fails_mutants("uniform", &[&with_duplicates, &without_duplicates]);
}

#[test]
fn causal_broadcast() {
    let with_duplicates = designs!(causal [
        switched, buffers_duplicates, wrong_clock_entry_incremented, wrong_sender_reported
    ] Loss, {
        let process = |n| linked(Stack::new(copy::Causal::new(), BestEffort::new(n)), StubbornLinks::new());
        assignments::causal_broadcast::grader(process)
    });
    let with_late_own_deliveries = designs!(causal [switched] Crashes, {
        let process = |n| linked(Stack::new(copy::Causal::new(), Uniform::new(Majority::new(n))), StubbornLinks::new());
        assignments::causal_broadcast::grader(process)
    });
    fails_mutants("causal", &[&with_duplicates, &with_late_own_deliveries]);
}

/// Returns quorums that tell a read from a write. With them, a design cannot tolerate a crash.
fn unequal_quorums(processes: usize, reads_all: bool) -> ReadWrite {
    let new = if reads_all { ReadWrite::read_all_write_one } else { ReadWrite::read_one_write_all };
    new(processes).expect("a workload has processes")
}

#[test]
fn register() {
    let majorities = designs!(abd [switched] Restarts, {
        assignments::register::grader(|n| copy::Stubborn::new(copy::Abd::many_writers(Majority::new(n))))
    });
    let read_one = designs!(abd [switched] Loss, {
        assignments::register::grader(|n| copy::Stubborn::new(copy::Abd::many_writers(unequal_quorums(n, false))))
    });
    let read_all = designs!(abd [switched] Loss, {
        assignments::register::grader(|n| copy::Stubborn::new(copy::Abd::many_writers(unequal_quorums(n, true))))
    });
    fails_mutants("abd", &[&majorities, &read_one, &read_all]);
}

#[test]
fn two_phase_commit() {
    let plain = designs!(two_phase [switched] Restarts, {
        assignments::two_phase_commit::grader(|_| copy::TwoPhase::new(10 * TICK, TICK))
    });
    let scalable = designs!(two_phase [switched] Restarts, {
        assignments::two_phase_commit::grader(|_| copy::TwoPhase::new(10 * TICK, TICK).scalable())
    });
    fails_mutants("two_phase", &[&scalable, &plain]);
}

#[test]
fn paxos() {
    let majorities = designs!(paxos [switched, default_value_without_earlier_vote] Restarts, {
        assignments::paxos::grader(|n| Stack::new(Reproposing, copy::Paxos::new(Majority::new(n))))
    });
    let read_one = designs!(paxos [switched] Loss, {
        assignments::paxos::grader(|n| Stack::new(Reproposing, copy::Paxos::new(unequal_quorums(n, false))))
    });
    let read_all = designs!(paxos [switched] Loss, {
        assignments::paxos::grader(|n| Stack::new(Reproposing, copy::Paxos::new(unequal_quorums(n, true))))
    });
    fails_mutants("paxos", &[&majorities, &read_one, &read_all]);
}

#[test]
fn raft() {
    let default =
        designs!(raft [switched] Restarts, assignments::raft::grader(copy::broadcast::RaftBroadcast::<u8>::new));
    // By default, a follower gets all missing entries in one message, which hides Figure 8 and its relatives.
    let single_entries = designs!(raft [switched] Restarts, {
        let configure = |raft: copy::Raft<_>| raft.max_message_entries(1).check_quorum();
        assignments::raft::grader(|n| copy::broadcast::RaftBroadcast::<u8>::new(n).configured(configure))
    });
    // Only if the missing entries are too large to repeat does a leader send a message that stops short of a conflict.
    let small_messages = designs!(raft [switched] Restarts, {
        let configure = |raft: copy::Raft<_>| raft.max_message_bytes(40);
        assignments::raft::grader(|n| copy::broadcast::RaftBroadcast::<u8>::new(n).configured(configure))
    });
    fails_mutants("raft", &[&single_entries, &small_messages, &default]);
}

#[test]
fn raft_broadcast() {
    let designs =
        designs!(raft_broadcast [switched] Restarts, assignments::raft::grader(copy::RaftBroadcast::<u8>::new));
    fails_mutants("raft_broadcast", &[&designs]);
}

#[test]
fn or_set() {
    use wrong::or_set::switched::{Edit, OrSet};
    fn reporting() -> Reporting<OrSet<u8>> {
        Reporting { add: Edit::Add, remove: Edit::Remove, elements: |set| set.iter().copied().collect() }
    }
    let states = designs!(or_set [switched] Restarts, {
        assignments::or_set::grader(|n| Stack::new(reporting(), StateBased::new(n, copy::OrSet::default(), TICK)))
    });
    let operations = designs!(or_set [switched] Crashes, {
        assignments::or_set::grader(|n| {
            let broadcast = Stack::new(Causal::new(), Eager::new(n));
            let replica = Stack::new(Replica::on_broadcast(copy::OrSet::default()), broadcast);
            linked(Stack::new(reporting(), replica), PerfectLinks::new())
        })
    });
    fails_mutants("or_set", &[&states, &operations]);
}

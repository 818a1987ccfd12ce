//! Two-phase commit: a transaction commits at all its participants, or at none.

use super::Stage;
use super::grader::{Grader, Meanings};
use super::scenario::{Goal, Scenario, actors};
use crate::commit::{self, CommitActor, Outcomes};
use stateright::actor::Id;
use synod::commit::{Decision, Request, Transaction, Vote};
use synod::quorum::ProcessSet;
use synod::system::Script;

const MEANINGS: Meanings = &[
    ("atomicity", "All processes report the same decision on a transaction."),
    ("stability", "A process never changes its decision, even after a restart."),
    ("validity", "A transaction commits only if the first vote of each participant was yes."),
    ("a decision is reported once", "Between two of its crashes, a process reports a decision at most once."),
    ("termination", "Once all have voted and all are up, the coordinator and every participant report a decision."),
    ("non-triviality", "If all vote yes, nothing fails and no timer fires early, the transaction commits."),
];

const TERMINATION: Goal<Outcomes> = ("termination", |outcomes, up| {
    let is_reported = |transaction, process| outcomes.decided.contains_key(&(transaction, process));
    let is_decided = |transaction| outcomes.concerned(transaction).iter().all(|it| is_reported(transaction, it));
    up.contains(&false) || fully_voted(outcomes).all(is_decided)
});

const NON_TRIVIALITY: Goal<Outcomes> = ("non-triviality", |outcomes, _| {
    fully_voted(outcomes).all(|transaction| outcomes.is_decided_everywhere(transaction, Decision::Commit))
});

/// Returns the requested transactions on which every participant's application has voted.
fn fully_voted(outcomes: &Outcomes) -> impl Iterator<Item = Transaction> {
    let has_votes = |(transaction, participants): &(&Transaction, &ProcessSet)| {
        participants.iter().all(|process| outcomes.votes.contains_key(&(**transaction, process)))
    };
    outcomes.asked.iter().filter(has_votes).map(|(transaction, _)| *transaction)
}

/// The requests among which an application chooses at each position of its script.
type Positions = Vec<Vec<Request>>;

/// Creates the grader. `new` creates a process, given the number of processes.
pub fn grader<A: CommitActor>(new: impl Fn(usize) -> A) -> Grader {
    let workload = |scripts: [Positions; 3]| {
        let mut system = commit::system(actors(&new, scripts.len()));
        for (process, script) in scripts.into_iter().enumerate() {
            system = system.script(process, Script::choosing(script));
        }
        system
    };
    let workloads = [
        ("p0 coordinates a transaction, and p1 and p2 vote", workload(one_transaction(ANY))),
        ("p0 coordinates and votes too, and requests are repeated", workload(repeated_requests())),
        ("p0 coordinates two transactions, and p1 a third", workload(three_transactions())),
    ];
    let mut scenarios = Scenario::all(Stage::ALL, &workloads, &[TERMINATION]);
    for stage in [Stage::NoFaults, Stage::Reordering] {
        let about = "p0 coordinates a transaction, and p1 and p2 vote yes";
        let scenario = Scenario::new(stage, about, workload(one_transaction(YES)), &[TERMINATION, NON_TRIVIALITY]);
        scenarios.push(Scenario { is_always_timely: true, ..scenario });
    }
    Grader::new("two_phase_commit", MEANINGS, scenarios)
}

const ANY: &[Vote] = &[Vote::Yes, Vote::No];
const YES: &[Vote] = &[Vote::Yes];

fn one_transaction(votes: &[Vote]) -> [Positions; 3] {
    [vec![begin(1, &[1, 2])], vec![vote(0, 1, votes)], vec![vote(0, 1, votes)]]
}

fn repeated_requests() -> [Positions; 3] {
    [
        vec![begin(1, &[0, 1, 2]), vote(0, 1, ANY), begin(1, &[0, 1, 2])],
        vec![vote(0, 1, YES), vote(0, 1, &[Vote::No]), applied(0, 1)],
        vec![vote(0, 1, YES), applied(0, 1)],
    ]
}

fn three_transactions() -> [Positions; 3] {
    [
        vec![begin(1, &[1, 2]), begin(2, &[1, 2]), vote(1, 1, YES), applied(0, 1)],
        vec![vote(0, 1, YES), applied(0, 1), vote(0, 2, ANY), applied(0, 2), begin(1, &[0, 2])],
        vec![vote(0, 2, YES), vote(0, 1, ANY), applied(0, 1), applied(0, 2), vote(1, 1, YES)],
    ]
}

fn begin(number: u64, participants: &[usize]) -> Vec<Request> {
    vec![Request::Commit { number, participants: participants.iter().map(|id| Id::from(*id)).collect() }]
}

fn vote(coordinator: usize, number: u64, votes: &[Vote]) -> Vec<Request> {
    let transaction = Transaction { coordinator: coordinator.into(), number };
    votes.iter().map(|&vote| Request::Vote { transaction, vote }).collect()
}

fn applied(coordinator: usize, number: u64) -> Vec<Request> {
    vec![Request::Applied { transaction: Transaction { coordinator: coordinator.into(), number } }]
}

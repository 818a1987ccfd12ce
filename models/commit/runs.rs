//! The workloads of atomic commit: [those of the problem](synod_problems::commit::workloads), and some with two
//! transactions.

pub use synod_problems::commit::workloads::*;

use super::{Committing, Outcomes, system};
use stateright::actor::Id;
use synod::commit::{Decision, Request, Transaction, Vote};
use synod::quorum::ProcessSet;
use synod::system::{Script, System};
use synod_testkit::soak;

/// Returns two transactions with these coordinators. Those of different coordinators have the same number.
pub fn two_of(coordinators: [usize; 2]) -> [Transaction; 2] {
    let [first, second] = coordinators.map(Id::from);
    let number = if first == second { 2 } else { 1 };
    [Transaction { coordinator: first, number: 1 }, Transaction { coordinator: second, number }]
}

/// Creates a system with the [two transactions](two_of) of `coordinators`. The last participant votes no on the
/// second, and all other votes are yes.
pub fn two_transactions<A: Committing>(
    actors: Vec<A>,
    coordinators: [usize; 2],
    participants: &[usize],
) -> System<A, Outcomes> {
    let (both, all) = (two_of(coordinators), participants.iter().copied().map(Id::from).collect());
    let script = |process: usize| {
        let own = both.into_iter().filter(|transaction| transaction.coordinator == Id::from(process));
        let commits = own.map(|Transaction { number, .. }| Request::Commit { number, participants: all });
        let last = if participants.last() == Some(&process) { Vote::No } else { Vote::Yes };
        let votes = [(both[1], last), (both[0], Vote::Yes)].into_iter().filter(|_| participants.contains(&process));
        Script::at_any_time(commits.chain(votes.map(|(transaction, vote)| Request::Vote { transaction, vote })))
    };
    let system = (0..actors.len()).fold(system(actors), |system, process| system.script(process, script(process)));
    system.sometimes("one transaction commits, and the other aborts").history(move |outcomes| is_split(outcomes, both))
}

/// Adds termination and non-triviality to a system of [`two_transactions`] without faults.
pub fn independent<A: Committing>(system: System<A, Outcomes>, coordinators: [usize; 2]) -> System<A, Outcomes> {
    let both = two_of(coordinators);
    terminating(system).finally("non-triviality").history(move |outcomes| is_split(outcomes, both))
}

fn is_split(outcomes: &Outcomes, [first, second]: [Transaction; 2]) -> bool {
    outcomes.asked.len() == 2
        && outcomes.is_decided_everywhere(first, Decision::Commit)
        && outcomes.is_decided_everywhere(second, Decision::Abort)
}

/// Adds termination as a liveness property: from some point on, every live process that has coordinated or voted knows
/// the decision.
pub fn eventually_terminating<A: Committing>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.eventually_always("termination (liveness)").everything(|view| {
        let (up, outcomes): (ProcessSet, _) = (view.processes.states().map(|(id, _)| id).collect(), view.history);
        outcomes.is_decided_at(up)
            && outcomes.votes.keys().all(|voted| !up.contains(voted.1) || outcomes.decided.contains_key(voted))
    })
}

/// Nine overlapping transactions with changing coordinators and participants. Some votes may be no, and applications
/// report earlier transactions as applied, whether or not these are decided.
pub fn soak<A: Committing>(actors: Vec<A>) -> System<A, Outcomes> {
    soak_with_gaps(actors, false)
}

/// Like [`soak()`]. With `has_gaps`, the coordinators skip every other number and repeat earlier requests, and some
/// processes vote on the skipped numbers.
pub fn soak_with_gaps<A: Committing>(actors: Vec<A>, has_gaps: bool) -> System<A, Outcomes> {
    let n = actors.len();
    soak::scripted(system(actors), |id| Script::choosing(soak_requests(n, id, has_gaps)))
        .sometimes("two transactions commit, and another aborts")
        .history(|outcomes| count(outcomes, Decision::Commit) >= 2 && count(outcomes, Decision::Abort) > 0)
}

fn count(outcomes: &Outcomes, decision: Decision) -> usize {
    outcomes.asked.keys().filter(|it| outcomes.has(it.coordinator, **it, decision)).count()
}

fn soak_requests(n: usize, id: usize, has_gaps: bool) -> Vec<Vec<Request>> {
    let number = |index: usize| (1 + index as u64 / 3) * (1 + u64::from(has_gaps));
    let nth = |index: usize| Transaction { coordinator: Id::from(index % 3), number: number(index) };
    let applied = |index| Request::Applied { transaction: nth(index) };
    let members = |index: usize| (0..n).filter(|other| *other != index % (n + 1)).map(Id::from).collect::<ProcessSet>();
    let commit = |index| Request::Commit { number: number(index), participants: members(index) };
    let mut requests = Vec::new();
    for index in 0..9 {
        let (transaction, participants) = (nth(index), members(index));
        if has_gaps && index % 4 == id {
            let skipped = Transaction { number: transaction.number - 1, ..transaction };
            requests.push(vec![Request::Vote { transaction: skipped, vote: Vote::Yes }]);
        }
        if transaction.coordinator == id.into() {
            requests.push(vec![commit(index)]);
        } else if has_gaps && index % 3 == (id + 2) % 3 && index > id {
            requests.push((id..index).step_by(3).map(commit).collect());
        }
        if participants.contains(id.into()) {
            let votes = if (index + id).is_multiple_of(5) { ANY } else { YES };
            requests.push(votes.iter().map(|&vote| Request::Vote { transaction, vote }).collect());
        }
        requests.push((index.saturating_sub(3)..=index).map(applied).collect());
    }
    requests.extend((0..9).map(|index| vec![applied(index)]));
    requests
}

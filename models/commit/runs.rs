//! The workloads of atomic commit: [those of the problem](synod_problems::commit::workloads), and some with two
//! transactions.

pub use synod_problems::commit::workloads::*;

use super::{Committing, Outcomes, system};
use stateright::actor::Id;
use synod::commit::{Decision, Request, Transaction, Vote};
use synod::quorum::ProcessSet;
use synod::system::{Script, System};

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

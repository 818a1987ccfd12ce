//! Workloads for model checking and simulation.

use super::{CommitActor, Outcomes, system};
use stateright::actor::Id;
use synod::commit::{Decision, Request, Transaction, Vote};
use synod::quorum::ProcessSet;
use synod::system::{Script, System};

/// Every participant votes yes.
pub const YES: &[Vote] = &[Vote::Yes];
/// Each participant may vote yes or no.
pub const ANY: &[Vote] = &[Vote::Yes, Vote::No];

/// Creates a system that runs one transaction. A coordinator that is also a participant votes when it is asked; the
/// other participants vote at any time.
pub fn voting<A: CommitActor>(
    actors: Vec<A>,
    coordinator: usize,
    participants: &[usize],
    votes: &[Vote],
) -> System<A, Outcomes> {
    let transaction = Transaction { coordinator: Id::from(coordinator), number: 1 };
    let commit = Request::Commit { number: 1, participants: participants.iter().copied().map(Id::from).collect() };
    let votes: Vec<_> = votes.iter().map(|vote| Request::Vote { transaction, vote: *vote }).collect();
    let system = (0..actors.len()).fold(system(actors), |system, process| {
        let votes = participants.contains(&process).then(|| votes.clone());
        match process == coordinator {
            true => system
                .script(process, Script::choosing([vec![commit]].into_iter().chain(votes)).waiting_for(|_, _| true)),
            false => system.script(process, Script::choosing(votes)),
        }
    });
    let concerned: ProcessSet = participants.iter().chain([&coordinator]).copied().map(Id::from).collect();
    system
        .always("non-participants are not notified")
        .history(move |outcomes| outcomes.decided.keys().all(|(_, told)| concerned.contains(*told)))
        .sometimes("all participants commit")
        .history(|outcomes| outcomes.is_everywhere(Decision::Commit))
}

/// Adds termination: every live process that has coordinated or voted eventually decides.
pub fn terminating<A: CommitActor>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.finally("termination").everything(|view| {
        let (up, outcomes): (ProcessSet, _) = (view.processes.states().map(|(id, _)| id).collect(), view.history);
        outcomes.is_decided_at(up)
            && outcomes.votes.keys().all(|voted| !up.contains(voted.1) || outcomes.decided.contains_key(voted))
    })
}

/// Adds termination and non-triviality: only a no vote aborts a transaction. For systems in which no process crashes or
/// is suspected.
pub fn faultless<A: CommitActor>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    terminating(system).finally("non-triviality").history(|outcomes| {
        outcomes.votes.values().any(|vote| *vote == Vote::No) || outcomes.is_everywhere(Decision::Commit)
    })
}

/// Creates a system with redundant requests, which must be harmless: process 1 repeats its commit request, process 0
/// tries to change its vote, and a second transaction has no participants.
pub fn repeating<A: CommitActor>(actors: Vec<A>) -> System<A, Outcomes> {
    let transaction = Transaction { coordinator: Id::from(1), number: 1 };
    let commit = |number, participants| Request::Commit { number, participants: ProcessSet::all(participants) };
    let vote = |vote| Request::Vote { transaction, vote };
    faultless(voting(actors, 1, &[0], YES))
        .replace_script(0, Script::at_any_time([vote(Vote::Yes), vote(Vote::No)]))
        .replace_script(1, Script::at_any_time([commit(1, 1), commit(1, 1), commit(2, 0), commit(1, 1)]))
}

/// Creates a system for simulation, in which process 0 coordinates `transactions` transactions and all other processes
/// vote on each, at any time. One vote in eleven is no.
pub fn long<A: CommitActor>(actors: Vec<A>, transactions: u8) -> System<A, Outcomes> {
    let (processes, numbers) = (actors.len(), 1..=u64::from(transactions));
    let participants: ProcessSet = (1..processes).map(Id::from).collect();
    let commits = numbers.clone().map(|number| Request::Commit { number, participants });
    let system = (1..processes).fold(system(actors), |system, process| {
        let votes = numbers.clone().map(|number| {
            let transaction = Transaction { coordinator: Id::from(0), number };
            Request::Vote { transaction, vote: super::nodes::vote_of(process, number) }
        });
        system.script(process, Script::at_any_time(votes))
    });
    system.script(0, Script::at_any_time(commits)).sometimes("a transaction commits").history(Outcomes::has_commits)
}

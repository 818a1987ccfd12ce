//! Properties specific to two-phase commit: consistent stable storage, termination without crashes, and reachability.

use super::variant::{Variant, saved};
use crate::{Committing, Outcomes};
use stateright::actor::Id;
use std::collections::BTreeSet;
use synod::commit::two_phase::{Joined, Message, Round, State, Timer};
use synod::commit::{Decision, Transaction, Vote};
use synod::quorum::ProcessSet;
use synod::system::{Messages, Process, Processes, System, View};

/// Returns `true` if the process has logged a yes vote and no decision.
fn in_doubt<A: Variant>(process: &Process<A>) -> bool {
    saved::<A>(process).joined.values().any(|joined| *joined == Joined::InDoubt)
}

fn some_in_doubt<A: Variant>(processes: Processes<'_, A>) -> bool {
    processes.iter().any(|(_, process)| in_doubt::<A>(process))
}

/// Returns `true` if a crashed coordinator has logged a transaction whose decision satisfies `is`.
fn down_with<A: Variant>(processes: Processes<'_, A>, is: impl Fn(Option<Decision>) -> bool) -> bool {
    processes
        .iter()
        .any(|(_, process)| !process.is_up() && saved::<A>(process).begun.values().any(|begun| is(begun.decision)))
}

/// Returns the decisions that processes have logged, as coordinators and as participants.
fn written<A: Variant>(processes: Processes<'_, A>) -> Vec<(Transaction, Decision)> {
    let logs = Vec::from_iter(processes.stored().map(|(_, log)| A::log(log)));
    let begun = logs.iter().flat_map(|log| &log.begun).filter_map(|(of, begun)| Some((*of, begun.decision?)));
    let joined = logs.iter().flat_map(|log| &log.joined).filter_map(|(of, joined)| match joined {
        Joined::InDoubt => None,
        Joined::Decided(decision) => Some((*of, *decision)),
    });
    begun.chain(joined).collect()
}

/// Returns a timer for each event that the process waits for.
fn needed_timers(state: &State) -> BTreeSet<Timer> {
    let rounds = state.rounds.iter().map(|(transaction, round)| match round {
        Round::Voting { .. } => Timer::Votes(*transaction),
        Round::Telling { .. } => Timer::Acknowledgements(*transaction),
    });
    let unvoted = state.unvoted.keys().copied().map(Timer::Unvoted);
    let doubts = state.log.joined.iter().filter(|(_, joined)| **joined == Joined::InDoubt);
    rounds.chain(unvoted).chain(doubts.map(|(transaction, _)| Timer::Doubt(*transaction))).collect()
}

/// Adds the invariant that all logged decisions on a transaction agree, across processes and roles.
pub fn logs_agree<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.always("logged decisions agree").processes(|p| {
        let written = written(p);
        written.iter().all(|(one, decision)| written.iter().all(|(other, another)| one != other || decision == another))
    })
}

/// Adds the invariant that each process's in-memory log equals its stable storage.
pub fn what_is_believed_is_saved<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.durable(|state, saved| A::state(state).log == saved.map(A::log).unwrap_or_default())
}

/// Adds the invariant that each yes and each acknowledgement that a coordinator has counted is in its sender's log.
pub fn counts_are_true<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.always("a coordinator counts only logged votes and acks").processes(|p| {
        let has_logged = |id: Id, transaction: &Transaction, is: fn(&Joined) -> bool| {
            p.get(id).storage.as_ref().map(A::log).is_some_and(|log| {
                let is_over = log.over.get(&transaction.coordinator).is_some_and(|it| it.contains(transaction.number));
                log.joined.get(transaction).map_or(is_over, is)
            })
        };
        p.states().all(|(_, state)| {
            let state = A::state(state);
            state.rounds.iter().all(|(transaction, round)| match round {
                Round::Voting { votes } => votes
                    .iter()
                    .all(|(id, vote)| vote.is_none() || has_logged(*id, transaction, |it| *it == Joined::InDoubt)),
                Round::Telling { waiting } => {
                    let mut counted = state.log.begun[transaction].participants.difference(*waiting).iter();
                    counted.all(|id| has_logged(id, transaction, |it| *it != Joined::InDoubt))
                }
            })
        })
    })
}

/// Adds the invariant that a running process has reported each decision in its log since it last started.
pub fn decisions_are_reported<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.always("a logged decision is reported until it is applied").everything(|view| {
        view.processes.states().all(|(id, state)| {
            let is_decided = |transaction| matches!(A::joined(state, transaction), Some(Joined::Decided(_)));
            view.history.asked.keys().all(|it| view.history.told.contains(&(*it, id)) || !is_decided(*it))
        })
    })
}

/// Adds the invariant that a process has a timer for each event that it waits for, and no other timer. The timer may
/// have used up its firings.
pub fn whoever_waits_has_a_timer<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.always("exactly the waiting processes have timers").processes(|p| {
        p.iter().all(|(_, process)| {
            process
                .state()
                .is_none_or(|state| needed_timers(&A::state(state)) == process.timers.keys().copied().collect())
        })
    })
}

/// Requires that both outcomes, commit and abort, are reachable.
pub fn both_ends<A: Committing>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    aborts(commits(system))
}

/// Requires a reachable state in which all transactions are committed everywhere.
pub fn commits<A: Committing>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.sometimes("all participants commit").history(|o: &Outcomes| o.is_everywhere(Decision::Commit))
}

/// Requires a reachable state in which all transactions are aborted everywhere.
pub fn aborts<A: Committing>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.sometimes("all participants abort").history(|o: &Outcomes| o.is_everywhere(Decision::Abort))
}

/// Returns the transaction and the process of the only decision so far, if it is an abort.
fn first_to_abort(outcomes: &Outcomes) -> Option<(Transaction, Id)> {
    let mut decided = outcomes.decided.iter();
    match (decided.next(), decided.next()) {
        (Some((first, decisions)), None) if decisions.contains(&Decision::Abort) => Some(*first),
        _ => None,
    }
}

/// Requires that each row of the source's table of timeouts is reachable.
pub fn time_outs<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    let vote = |o: &Outcomes, of| o.votes.get(&of).copied();
    system
        .sometimes("the coordinator aborts on missing votes")
        .history(|o: &Outcomes| {
            let nobody_says_no = o.votes.values().all(|vote| *vote == Vote::Yes);
            nobody_says_no && first_to_abort(o).is_some_and(|(transaction, process)| transaction.coordinator == process)
        })
        .sometimes("a ready participant aborts without a vote request")
        .history(move |o: &Outcomes| {
            o.asked.is_empty() && first_to_abort(o).is_some_and(|first| vote(o, first) == Some(Vote::Yes))
        })
        .sometimes("a participant aborts as its application does not vote")
        .history(move |o: &Outcomes| {
            first_to_abort(o).is_some_and(|first| first.0.coordinator != first.1 && vote(o, first).is_none())
        })
        .sometimes("a participant votes no, and aborts at once")
        .history(move |o: &Outcomes| first_to_abort(o).is_some_and(|first| vote(o, first) == Some(Vote::No)))
        .sometimes("a participant in doubt asks for the decision")
        .messages(|m: Messages<'_, A>| m.iter().any(|sent| matches!(sent.message, Message::Ask { .. })))
}

/// Requires that crashes are reachable at the points that the source identifies as critical, and a commit after
/// recovery.
pub fn recoveries<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system
        .sometimes("undecided coordinator down, participant in doubt")
        .processes(|p| down_with(p, |decision| decision.is_none()) && some_in_doubt(p))
        .sometimes("the coordinator is down with an unannounced decision")
        .everything(|view: View<'_, A, Outcomes>| {
            down_with(view.processes, |decision| decision.is_some()) && view.history.decided.is_empty()
        })
        .sometimes("coordinator down, one committed, another in doubt")
        .everything(|view: View<'_, A, Outcomes>| {
            let commit = |p: Processes<'_, A>| down_with(p, |decision| decision == Some(Decision::Commit));
            let participants = view.history.asked.iter().flat_map(|(t, all)| all.iter().map(|p| (*t, p)));
            commit(view.processes)
                && some_in_doubt(view.processes)
                && participants.into_iter().any(|(t, p)| view.history.has(p, t, Decision::Commit))
        })
        .sometimes("a participant is down while in doubt")
        .processes(|p| p.iter().any(|(_, process)| !process.is_up() && in_doubt::<A>(process)))
        .sometimes("a recovery, and all participants commit")
        .everything(|view: View<'_, A, Outcomes>| {
            view.spent.crashes > 0
                && view.processes.iter().all(|(_, process)| process.is_up())
                && view.history.is_everywhere(Decision::Commit)
        })
}

/// Requires a run in which all processes decide after a crash and recovery.
pub fn crashes<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.sometimes("a recovery, and all participants decide").everything(|view: View<'_, A, Outcomes>| {
        let processes: ProcessSet = view.processes.states().map(|(id, _)| id).collect();
        let asked = !view.history.asked.is_empty();
        view.spent.crashes > 0
            && processes.len() == view.processes.count()
            && asked
            && view.history.is_decided_at(processes)
    })
}

/// Requires a run in which one transaction commits everywhere and another aborts everywhere.
pub fn either_end<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.sometimes("one transaction is committed, and another aborted").history(|o: &Outcomes| {
        let comes_to = |decision| o.asked.keys().any(|transaction| o.is_decided_everywhere(*transaction, decision));
        comes_to(Decision::Commit) && comes_to(Decision::Abort)
    })
}

/// Requires a run that commits despite a lost message.
pub fn losses<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system
        .sometimes("a loss, and all participants commit")
        .everything(|view: View<'_, A, Outcomes>| view.spent.losses > 0 && view.history.is_everywhere(Decision::Commit))
}

/// Requires a run that commits despite a duplicated message.
pub fn duplications<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.sometimes("a duplication, and all participants commit").everything(|view: View<'_, A, Outcomes>| {
        view.spent.duplications > 0 && view.history.is_everywhere(Decision::Commit)
    })
}

/// Requires a run with a partition while a participant is in doubt, and one with a commit and a healed partition.
pub fn cuts<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system
        .sometimes("a partition while a participant is in doubt")
        .everything(|view: View<'_, A, Outcomes>| view.spent.cut.is_some() && some_in_doubt(view.processes))
        .sometimes("a heal, and all participants commit")
        .everything(|view: View<'_, A, Outcomes>| {
            view.spent.cuts > 0 && view.spent.cut.is_none() && view.history.is_everywhere(Decision::Commit)
        })
}

/// Requires a run in which a process crashes permanently while in doubt.
pub fn stops<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.sometimes("a process crashes permanently while in doubt").everything(|view: View<'_, A, Outcomes>| {
        view.spent.stops > 0 && view.processes.iter().any(|(_, p)| !p.is_up() && in_doubt::<A>(p))
    })
}

/// Adds termination: in every final state, each live process knows the decisions of its transactions.
pub fn everyone_decides<A: Committing>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.finally("termination").everything(|view: View<'_, A, Outcomes>| {
        let up: ProcessSet = view.processes.states().map(|(id, _)| id).collect();
        view.history.is_decided_at(up)
    })
}

/// Adds termination as a liveness property: from some point on, each live process knows the decisions of its
/// transactions.
pub fn everyone_decides_eventually<A: Committing>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.eventually_always("termination (liveness)").everything(|view: View<'_, A, Outcomes>| {
        let up: ProcessSet = view.processes.states().map(|(id, _)| id).collect();
        view.history.is_decided_at(up)
    })
}

/// Adds non-triviality: in every final state, all processes have committed.
pub fn everyone_commits<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system.finally("the transaction commits everywhere").history(|o: &Outcomes| o.is_everywhere(Decision::Commit))
}

/// Adds the property that in every final state no coordinator has a decision left to send, so its memory is freed.
pub fn everyone_acknowledges<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system
        .finally("no coordinator has an unfinished transaction")
        .processes(|p| p.stored().all(|(_, log)| A::log(log).begun.is_empty()))
}

/// Adds the property that in every final state all logs are empty.
pub fn everything_is_forgotten<A: Variant>(system: System<A, Outcomes>) -> System<A, Outcomes> {
    system
        .finally("all transactions are discarded from the logs")
        .processes(|p| p.stored().map(|(_, log)| A::log(log)).all(|log| log.begun.is_empty() && log.joined.is_empty()))
}

//! The invariants of every system of Paxos Commit.

use crate::{Committing, Outcomes};
use stateright::actor::Id;
use synod::commit::paxos_commit::{Log, Record, State};
use synod::commit::{Transaction, Vote, Voter};
use synod::system::{Process, Processes, System};

/// Reads the layer of a process, whatever its variant and the modules below it.
pub struct Lens<A: Committing> {
    pub state: fn(&A::State) -> &State,
    pub saved: fn(&A::Storage) -> Log,
    pub has_timer: fn(&Process<A>, Transaction) -> bool,
}

/// Adds the invariants about the state of the layer.
pub fn checked<A: Committing>(system: System<A, Outcomes>, lens: Lens<A>) -> System<A, Outcomes> {
    let Lens { state, saved, has_timer } = lens;
    system
        .durable(move |now, stored| state(now).log == stored.map(saved).unwrap_or_default())
        .always("an undecided transaction has a timer")
        .processes(move |processes| {
            records(processes, state).all(|(id, it, record)| !is_open(record) || has_timer(processes.get(id), it))
        })
        .always("an unapplied decision is reported and has no timer")
        .everything(move |view| {
            let mut waiting = records(view.processes, state).filter(|(.., record)| !record.is_applied);
            waiting.all(|(id, it, record)| {
                !matches!(record.voter, Voter::Decided(_))
                    || view.history.told.contains(&(it, id)) && !has_timer(view.processes.get(id), it)
            })
        })
        .always("only participants are asked to vote")
        .processes(move |processes| {
            let mut asked = records(processes, state).filter(|(.., record)| record.voter == Voter::Asked);
            asked.all(|(id, _, record)| record.participants.is_some_and(|participants| participants.contains(id)))
        })
        .always("a learned yes vote was cast by its participant")
        .everything(move |view| {
            let mut votes = view.processes.states().flat_map(|(_, now)| &state(now).votes);
            votes.all(|(seat, vote)| *vote == Vote::No || view.history.votes.get(seat) == Some(vote))
        })
        .always("a transaction is discarded only after all have decided")
        .everything(move |view| {
            view.processes.states().all(|(_, now)| {
                let (log, outcomes) = (&state(now).log, view.history);
                let mut over = outcomes.asked.keys().filter(|transaction| is_over(log, **transaction));
                let has_decided = |transaction: Transaction, id: Id| outcomes.decided.contains_key(&(transaction, id));
                over.all(|&transaction| outcomes.concerned(transaction).iter().all(|id| has_decided(transaction, id)))
                    && log.records.iter().all(|(&it, record)| record.applied_by.iter().all(|id| has_decided(it, id)))
            })
        })
        .always("a discarded transaction has no votes")
        .processes(move |processes| {
            let mut states = processes.states().map(|(_, now)| state(now));
            states.all(|state| state.votes.keys().all(|(transaction, _)| !is_over(&state.log, *transaction)))
        })
}

fn records<A: Committing>(
    processes: Processes<'_, A>,
    state: fn(&A::State) -> &State,
) -> impl Iterator<Item = (Id, Transaction, &Record)> {
    let of_process = move |(id, now)| state(now).log.records.iter().map(move |(it, record)| (id, *it, record));
    processes.states().flat_map(of_process)
}

/// Returns whether a record awaits a decision. A record may also hold only a report that precedes the commit request.
pub fn is_open(record: &Record) -> bool {
    match record.voter {
        Voter::Decided(_) => false,
        Voter::Unasked => record.participants.is_some(),
        Voter::Early(_) | Voter::Asked | Voter::Voted => true,
    }
}

fn is_over(log: &Log, transaction: Transaction) -> bool {
    log.over.get(&transaction.coordinator) >= Some(&transaction.number)
}

//! The systems of [`synod::commit::three_phase`].

pub mod spec;

use super::Outcomes;
use super::runs::{
    ANY, YES, eventually_terminating, faultless, independent, repeating, terminating, two_transactions, voting,
};
use stateright::actor::Id;
use synod::commit::three_phase::{Awaited, Body, Message, Record, ThreePhase};
use synod::commit::{Decision, Vote};
use synod::detector::oracle::{CrashNotification, Oracle};
use synod::link::fair_loss::FairLossLinks;
use synod::quorum::ProcessSet;
use synod::stack::{Both, Either, Stack};
use synod::system::{Faults, Network, System, View};
use synod_testkit::Algorithm;

/// Returns the registry entry for three-phase commit.
pub fn algorithm() -> Algorithm {
    Algorithm::new("three_phase")
        .family("commit")
        .summary("three-phase commit (3PC): non-blocking atomic commit, given a perfect failure detector")
        .cases(Systems::all())
        .conformance("ThreePhase.tla", spec::suite)
        .known_as("three-phase commit (3PC)", &["3pc", "three-phase-commit"])
        .view(crate::pictures::three_phase)
}

/// The state count of `one_participant`. The request is not yet made or in flight, and the participant has voted or
/// not: 4. It is asked to vote: 1. One of four further messages is in flight, or all is done: 5.
const PAIR: u64 = 4 + 1 + 5;

systems! {
    /// a coordinator and one participant; the state count is derived by hand
    one_participant: verified(PAIR, checked(faultless(voting(group(2), 0, &[1], YES))));
    /// three participants vote freely, without faults
    no_faults: verified(438, checked(faultless(voting(group(3), 1, &[0, 1, 2], ANY))));
    /// repeated requests, and a transaction without participants
    repeated_requests: verified(59, checked(repeating(group(2))));
    /// a coordinator and two participants; any two may crash
    crash: verified(3_305, stopping(voting(group(3), 0, &[1, 2], ANY), 3));
    /// a coordinator and three participants; the coordinator and its successor crash
    coordinator_and_successor_crash: verified(13_136, stopping(voting(group(4), 0, &[1, 2, 3], YES), 2));
    /// the coordinator is a participant and is not the first process; any two processes may crash
    coordinator_participates: verified(1_599, stopping(voting(group(3), 1, &[0, 1, 2], YES), 3));
    /// two coordinators use the same number, and only one of the two transactions gets a no
    two_coordinators: verified(105, checked(independent(two_transactions(group(2), [0, 1], &[0, 1]), [0, 1])));
    /// the coordinator of two transactions crashes: the participants decide both
    two_transactions_with_crash: verified(
        26_046, stopping(two_transactions(group(3), [0, 0], &[1, 2]), 1).network(Network::fifo()),
    );
    /// liveness: the coordinator may crash, and every live process eventually decides
    liveness: verified(3_095, crashing(eventually_terminating(voting(group(3), 0, &[1, 2], ANY)), 1));
    /// coordinator and participant falsely suspect each other, as in a partition: expects that one commits and the
    /// other aborts
    partition_splits_decision: violated(85, "atomicity", 6, voting(erring(&[&[1], &[0]]), 0, &[1], YES));
    /// as `partition_splits_decision`, with free votes: neither process changes its own decision
    false_suspicions: verified(271, split(voting(erring(&[&[1], &[0]]), 0, &[1], ANY)));
    /// the coordinator and its successor suspect each other, and both lead a third process: no decision changes
    competing_leaders: verified(2_178, split(voting(erring(&[&[1], &[0], &[]]), 0, &[1, 2], YES)));
    /// four processes run nine overlapping transactions, and two may crash
    soak: soak(stopping(super::runs::soak(group(4)), 4));
}

type Process = Stack<ThreePhase, Both<Oracle, FairLossLinks<Message>>>;

fn process(detector: Oracle) -> Process {
    Stack::new(ThreePhase, Both::new(detector, FairLossLinks::new()))
}

fn group(n: usize) -> Vec<Process> {
    vec![process(Oracle::new()); n]
}

/// Returns processes of which each may falsely suspect the processes that are listed for it.
fn erring(mistakes: &[&[usize]]) -> Vec<Process> {
    mistakes.iter().map(|about| process(Oracle::erring(about.iter().copied().map(Id::from)))).collect()
}

/// Replaces atomicity, which false suspicions break, by the property that they do break it. Stability remains.
fn split(system: System<Process, Outcomes>) -> System<Process, Outcomes> {
    announcing(system.without_property("atomicity"))
        .sometimes("two processes decide differently")
        .history(|outcomes| outcomes.asked.keys().any(|transaction| outcomes.on(*transaction).len() == 2))
}

/// Adds the invariant that extends stability to what a process sends. With a perfect detector, atomicity covers that.
fn announcing(system: System<Process, Outcomes>) -> System<Process, Outcomes> {
    system.always("a leader announces its own decision").everything(|view| {
        view.messages.iter().all(|envelope| match envelope.message {
            Either::Second(Message(transaction, _, Body::Decided(decision))) => {
                view.history.has(envelope.from, transaction, decision)
            }
            _ => true,
        })
    })
}

/// Two of the first `mortal` processes may crash.
fn stopping(system: System<Process, Outcomes>, mortal: usize) -> System<Process, Outcomes> {
    crashing(terminating(system), mortal)
}

fn crashing(system: System<Process, Outcomes>, mortal: usize) -> System<Process, Outcomes> {
    let system = checked(system).crash_stop(Faults::at_most(2).among(0..mortal));
    system.crash_notifications(|stopped| Either::First(CrashNotification(stopped)))
}

/// Adds the invariants that hold with a perfect detector.
fn checked(system: System<Process, Outcomes>) -> System<Process, Outcomes> {
    system
        .always("only crashed processes are skipped")
        .processes(|p| p.states().all(|(_, state)| state.layer.stopped.iter().all(|id| !p.get(id).is_up())))
        .always("no participant follows a leader known to have crashed")
        .processes(|p| {
            p.states().all(|(id, state)| {
                let mut own = state.layer.records.values().filter(|record| record.participants.contains(id));
                own.all(|record| !state.layer.stopped.contains(record.leader))
            })
        })
        .always("a yes vote is counted only if it was cast")
        .everything(|view| {
            records(view).all(|(_, record)| {
                let counted = match record.awaited {
                    _ if record.is_precommitted => record.participants,
                    Some(Awaited::Votes(missing)) => record.participants.difference(missing),
                    _ => ProcessSet::new(),
                };
                counted.iter().all(|id| view.history.votes.get(&(record.transaction, id)) == Some(&Vote::Yes))
            })
        })
        .always("commit implies all live participants precommitted")
        .everything(|view| {
            let is_committed = |record: &Record| view.history.on(record.transaction).contains(&Decision::Commit);
            let mut own = records(view).filter(|(id, record)| record.participants.contains(*id));
            own.all(|(_, record)| record.is_precommitted || !is_committed(record))
        })
}

fn records(view: View<'_, Process, Outcomes>) -> impl Iterator<Item = (Id, &Record)> {
    view.processes.states().flat_map(|(id, state)| state.layer.records.values().map(move |record| (id, record)))
}

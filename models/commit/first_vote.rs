//! The systems of [`synod::commit::first_vote`].

use super::runs::{
    ANY, YES, eventually_terminating, faultless, independent, repeating, terminating, two_transactions, voting,
};
use super::{Outcomes, spec};
use stateright::actor::Id;
use synod::broadcast::sequencer::Sequencer;
use synod::commit::Vote;
use synod::commit::first_vote::{FirstVote, Message};
use synod::detector::oracle::{CrashNotification, Oracle};
use synod::stack::{Both, Either, Stack};
use synod::system::{Faults, Network, System};
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;
use synod_testkit::view::Picture;

/// Returns the registry entry for atomic commit by total order broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm::new("first_vote")
        .family("commit")
        .summary("atomic commit over total order broadcast: the first vote by or for each participant counts")
        .cases(Systems::all())
        .conformance("Commit.tla", suite)
        .known_as("atomic commit over total order broadcast", &["total-order-commit"])
        .view(|p| Picture::new("participant").rows(p, &["transactions=open", "suspects=suspected"]))
}

systems! {
    /// three participants vote freely, without faults
    no_faults: verified(1_360, forgetting(faultless(voting(group(3), 1, &[0, 1, 2], ANY))));
    /// one process is neither coordinator nor participant, and receives no indication
    non_participant: verified(30, forgetting(faultless(voting(group(3), 1, &[2], ANY))));
    /// repeated requests, and a transaction without participants
    repeated_requests: verified(195, forgetting(repeating(group(2))));
    /// the coordinator, another participant or both crash: the others decide
    crash: verified(4_581, stopping(voting(group(3), 1, &[0, 1, 2], YES), &[1, 2]));
    /// the coordinator and another participant may falsely suspect each other at any time
    false_suspicion: verified(11_964, suspected());
    /// two coordinators use the same number, and only one of the two transactions gets a no
    two_coordinators: verified(256, forgetting(independent(two_transactions(group(2), [0, 1], &[0, 1]), [0, 1])));
    /// a participant or the coordinator of two transactions crashes: the other decides both
    two_transactions_with_crash: verified(3_143, stopping(two_transactions(group(3), [1, 1], &[2]), &[1, 2]));
    /// liveness: the coordinator or the other participant may crash, and every live process eventually decides
    liveness: verified(3_839, crashing(eventually_terminating(voting(group(3), 1, &[1, 2], ANY)), &[1, 2]));
    /// the sequencer crashes: expects that no process decides
    sequencer_crash_blocks: violated(72, "termination", 5, stopping(voting(group(3), 1, &[1, 2], YES), &[0]));
    /// four processes run nine overlapping transactions, and two may crash
    soak: soak(stopping(super::runs::soak(group(4)), &[1, 2, 3]));
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let sampled = stopping(voting(group(4), 1, &[0, 2, 3], ANY), &[1, 2]);
    Suite::of(spec::held(&[1, 2], suspected()).taking(46), spec::held(&[0, 2, 3], sampled))
}

type Process = Stack<FirstVote, Both<Oracle, Sequencer<Message>>>;

fn process(n: usize, detector: Oracle) -> Process {
    Stack::new(FirstVote, Both::new(detector, Sequencer::new(n)))
}

fn group(n: usize) -> Vec<Process> {
    vec![process(n, Oracle::new()); n]
}

/// Adds FIFO links, and the invariants about the state.
fn checked(system: System<Process, Outcomes>) -> System<Process, Outcomes> {
    system
        .network(Network::fifo())
        .always("suspicions match the failure detector")
        .processes(|p| p.states().all(|(_, state)| state.layer.suspected == state.below.first))
        .always("a yes vote is counted only if it was cast")
        .everything(|view| {
            let open = view.processes.states().flat_map(|(_, state)| &state.layer.open);
            open.filter(|(_, open)| !open.missing.is_empty()).all(|(transaction, open)| {
                let mut counted = view.history.asked[transaction].difference(open.missing).iter();
                counted.all(|id| view.history.votes.get(&(*transaction, id)) == Some(&Vote::Yes))
            })
        })
}

fn forgetting(system: System<Process, Outcomes>) -> System<Process, Outcomes> {
    let system = checked(system);
    system
        .finally("all transactions are discarded")
        .processes(|p| p.states().all(|(_, state)| state.layer.open.is_empty()))
}

fn stopping(system: System<Process, Outcomes>, mortal: &[usize]) -> System<Process, Outcomes> {
    crashing(terminating(system), mortal)
}

fn crashing(system: System<Process, Outcomes>, mortal: &[usize]) -> System<Process, Outcomes> {
    let system = checked(system).crash_stop(Faults::at_most(2).among(mortal.to_vec()));
    system.crash_notifications(|stopped| Either::First(CrashNotification(stopped)))
}

fn suspected() -> System<Process, Outcomes> {
    let group = [None, Some(2), Some(1)].map(|suspect| process(3, Oracle::erring(suspect.map(Id::from))));
    forgetting(terminating(voting(group.to_vec(), 1, &[1, 2], YES)))
}

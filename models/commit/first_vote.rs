//! The systems of [`synod::commit::first_vote`].

use super::runs::{ANY, YES, faultless, repeating, terminating, voting};
use super::{Outcomes, spec};
use crate::Algorithm;
use crate::conformance::Suite;
use stateright::actor::Id;
use synod::broadcast::sequencer::Sequencer;
use synod::commit::first_vote::{FirstVote, Message};
use synod::detector::oracle::{Obituary, Oracle};
use synod::stack::{Both, Either, Stack};
use synod::system::{Faults, Network, System};

/// Returns the registry entry for atomic commit by total order broadcast.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "first_vote",
        family: "commit",
        summary: "atomic commit over total order broadcast: the first vote by or for each participant counts",
        spec: "Commit.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// three participants vote freely, without faults
    faultless: verified(1_360, forgetting(faultless(voting(group(3), 1, &[0, 1, 2], ANY))));
    /// one process is neither coordinator nor participant, and receives no indication
    bystander: verified(30, forgetting(faultless(voting(group(3), 1, &[2], ANY))));
    /// repeated requests, and a transaction without participants
    repeating: verified(195, forgetting(repeating(group(2))));
    /// the coordinator, another participant or both crash: the others decide
    stops: verified(4_581, stopping(voting(group(3), 1, &[0, 1, 2], YES), &[1, 2]));
    /// the coordinator and another participant may falsely suspect each other at any time
    suspected: verified(11_964, suspected());
    /// the sequencer crashes: expects that no process decides
    sequencer_stops: violated(72, "termination", 5, stopping(voting(group(3), 1, &[1, 2], YES), &[0]));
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

fn forgetting(system: System<Process, Outcomes>) -> System<Process, Outcomes> {
    let system = system.network(Network::fifo());
    system.finally("all is forgotten").processes(|p| p.states().all(|(_, state)| state.layer.open.is_empty()))
}

fn stopping(system: System<Process, Outcomes>, mortal: &[usize]) -> System<Process, Outcomes> {
    let system = terminating(system).network(Network::fifo()).crash_stop(Faults::at_most(2).among(mortal.to_vec()));
    system.obituaries(|stopped| Either::First(Obituary(stopped)))
}

fn suspected() -> System<Process, Outcomes> {
    let group = [None, Some(2), Some(1)].map(|suspect| process(3, Oracle::erring(suspect.map(Id::from))));
    forgetting(terminating(voting(group.to_vec(), 1, &[1, 2], YES)))
}

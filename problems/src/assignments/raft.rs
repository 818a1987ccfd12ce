//! Raft's election and log, seen from outside: total order broadcast among processes that may restart.

use super::grader::{Grader, Meanings};
use super::scenario::{Goal, Scenario, actors};
use super::uniform_broadcast::NO_CREATION;
use super::{Stage, narrow};
use crate::broadcast::{BroadcastActor, Payload};
use stateright::actor::Id;
use std::collections::BTreeSet;
use synod::broadcast::{Broadcast, Deliver};
use synod::system::{Observation, Script, System};

const MEANINGS: Meanings = &[
    NO_CREATION,
    ("no duplication", "A message appears in the log at most once."),
    ("total order", "All processes deliver the same log, in order, and from its first message after each restart."),
    ("validity", "A message enters the log, unless its sender crashes after broadcasting it."),
    ("uniform agreement", "Every process that stays up delivers all that any process has ever delivered."),
];

const GOALS: &[Goal<History>] = &[
    ("validity", |history, _| history.owed.iter().all(|message| history.log.contains(message))),
    ("uniform agreement", |history, up| {
        history.delivered.iter().zip(up).all(|(delivered, is_up)| !is_up || *delivered == history.log.len())
    }),
];

/// The history of a log. That of `crate::broadcast` does not allow a restarted process to deliver a message again.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct History {
    broadcast: BTreeSet<(Id, Payload)>,
    /// The messages whose senders have not crashed since.
    owed: BTreeSet<(Id, Payload)>,
    /// The longest sequence that a process has delivered.
    log: Vec<(Id, Payload)>,
    /// The number of messages that each process has delivered since it last started.
    delivered: Vec<usize>,
    /// The first delivery that differed from the log.
    conflict: Option<(Id, Payload)>,
}

impl History {
    fn observe(&mut self, seen: &Observation<Broadcast<Payload>, Deliver<Payload>>) {
        match *seen {
            Observation::Request { process, request: Broadcast(payload) } => {
                self.broadcast.insert((process, payload));
                self.owed.insert((process, payload));
            }
            Observation::Indication { process, indication: Deliver { sender, payload } } => {
                let position = &mut self.delivered[usize::from(process)];
                match self.log.get(*position) {
                    None => self.log.push((sender, payload)),
                    Some(message) if *message == (sender, payload) => {}
                    Some(_) => self.conflict = self.conflict.or(Some((sender, payload))),
                }
                *position += 1;
            }
            Observation::Crash { process } => {
                self.delivered[usize::from(process)] = 0;
                self.owed.retain(|(sender, _)| *sender != process);
            }
            Observation::Recovery { .. } | Observation::Corruption { .. } => {}
        }
    }

    fn has_no_creation(&self) -> bool {
        self.log.iter().all(|message| self.broadcast.contains(message))
    }

    fn has_no_duplication(&self) -> bool {
        (1..self.log.len()).all(|index| !self.log[..index].contains(&self.log[index]))
    }
}

/// Creates the grader. `new` creates a process, given the number of processes.
pub fn grader<A: BroadcastActor>(new: impl Fn(usize) -> A) -> Grader {
    let workload = |processes, scripts: &[&[Payload]]| {
        let mut system = System::new(actors(&new, processes))
            .observing(History { delivered: vec![0; processes], ..History::default() }, History::observe)
            .always("no creation")
            .history(History::has_no_creation)
            .always("no duplication")
            .history(History::has_no_duplication)
            .always("total order")
            .history(|history| history.conflict.is_none());
        for (process, payloads) in scripts.iter().enumerate() {
            system = system.script(process, Script::at_any_time(payloads.iter().copied().map(Broadcast)));
        }
        system
    };
    let workloads = [
        ("two of three processes broadcast", workload(3, &[&[1], &[2]])),
        ("three processes broadcast twice each", workload(3, &[&[1, 2], &[3, 4], &[5, 6]])),
        ("three processes broadcast four times each", workload(3, &[&[1, 2, 3, 4], &[5, 6, 7, 8], &[9, 10, 11, 12]])),
        ("three of four processes broadcast", workload(4, &[&[1], &[], &[2], &[3]])),
        ("three of five processes broadcast", workload(5, &[&[1], &[], &[2], &[], &[3]])),
    ];
    let mut scenarios = Scenario::all(Stage::ALL, &workloads, GOALS);
    let (two_broadcast, smallest) = &workloads[0];
    narrow::add(&mut scenarios, two_broadcast, |stage| narrow::contests(stage, smallest));
    for scenario in &mut scenarios {
        scenario.has_leaders = true;
    }
    Grader::new("raft", MEANINGS, scenarios)
}

//! Perfect links: every message is delivered exactly once, over a network that loses and duplicates.

use super::Stage;
use super::grader::{Grader, Meanings};
use super::scenario::{Goal, Scenario, actors};
use stateright::actor::Id;
use std::collections::BTreeMap;
use synod::event::Module;
use synod::link::{Deliver, Send};
use synod::system::{Observation, Script, System};

const MEANINGS: Meanings = &[
    ("no creation", "A process delivers a message only if the named sender has sent it to that process."),
    ("no duplication", "Between two of its crashes, a process delivers a message at most as often as it was sent."),
    ("reliable delivery", "A message is eventually delivered, unless its sender or receiver crashes after it is sent."),
];

const GOALS: &[Goal<History>] =
    &[("reliable delivery", |history, up| history.owed.keys().all(|(_, to, _)| !up[usize::from(*to)]))];

/// A multiset of messages, each with its sender and receiver.
type Messages = BTreeMap<(Id, Id, u8), u8>;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct History {
    sent: Messages,
    /// What each process has delivered since it last started.
    delivered: Messages,
    /// What must still be delivered.
    owed: Messages,
}

impl History {
    fn observe(&mut self, seen: &Observation<Send<u8>, Deliver<u8>>) {
        match *seen {
            Observation::Request { process, request: Send { to, message } } => {
                *self.sent.entry((process, to, message)).or_default() += 1;
                *self.owed.entry((process, to, message)).or_default() += 1;
            }
            Observation::Indication { process, indication: Deliver { from, message } } => {
                let key = (from, process, message);
                let delivered = self.delivered.entry(key).or_default();
                *delivered = delivered.saturating_add(1);
                self.owed.entry(key).and_modify(|copies| *copies -= 1);
                self.owed.retain(|_, copies| *copies > 0);
            }
            Observation::Crash { process } => {
                self.delivered.retain(|(_, to, _), _| *to != process);
                self.owed.retain(|(from, to, _), _| *from != process && *to != process);
            }
            Observation::Recovery { .. } | Observation::Corruption { .. } => {}
        }
    }

    fn has_no_creation(&self) -> bool {
        self.delivered.keys().all(|message| self.sent.contains_key(message))
    }

    fn has_no_duplication(&self) -> bool {
        self.delivered.iter().all(|(message, copies)| self.sent.get(message).is_none_or(|sent| copies <= sent))
    }
}

/// Creates the grader. `new` creates a process, given the number of processes.
pub fn grader<A: Module<Request = Send<u8>, Indication = Deliver<u8>>>(new: impl Fn(usize) -> A) -> Grader {
    // Each script lists receivers and messages.
    let workload = |scripts: &[&[(usize, u8)]]| {
        let mut system = System::new(actors(&new, scripts.len()))
            .observing(History::default(), History::observe)
            .always("no creation")
            .history(History::has_no_creation)
            .always("no duplication")
            .history(History::has_no_duplication);
        for (process, script) in scripts.iter().enumerate() {
            let requests = script.iter().map(|&(to, message)| Send { to: to.into(), message });
            system = system.script(process, Script::at_any_time(requests));
        }
        system
    };
    let workloads = [
        ("p0 sends two messages to p1", workload(&[&[(1, 1), (1, 2)], &[]])),
        (
            "p0 sends five messages to p1, of which two are equal",
            workload(&[&[(1, 1), (1, 1), (1, 2), (1, 3), (1, 4)], &[]]),
        ),
        (
            "three processes send to each other, and p2 also to itself",
            workload(&[&[(1, 1), (2, 2), (1, 3)], &[(0, 4), (2, 2)], &[(2, 5), (0, 6)]]),
        ),
    ];
    Grader::new("perfect_links", MEANINGS, Scenario::all(Stage::ALL, &workloads, GOALS))
}

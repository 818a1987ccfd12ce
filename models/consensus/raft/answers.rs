//! The responses that applications receive for their commands, and a check that they are correct. In all systems, a
//! request's number equals its command.

use super::asked::{Asked, Asking, answered_once};
use super::{Known, Server};
use std::collections::{BTreeMap, BTreeSet};
use synod::consensus::raft::Indication;
use synod::rename::Rename;
use synod::stateright::actor::Id;
use synod::system::{Observation, ObservationOf, Process, System};

/// The history of responses that the properties check.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Answers {
    /// For each log index, the command reported as applied there and its position in the state machine.
    pub at: BTreeMap<u64, (u64, usize)>,
    /// The commands that were reported as applied without a result, each with the process that was notified.
    pub covered: BTreeSet<(Id, u64)>,
    /// Whether two different responses were given for the same log index.
    pub contradiction: bool,
    /// Whether a requested leadership transfer was reported as complete.
    pub transferred: bool,
    /// The pending requests.
    asked: Asked,
}

impl Asking for Answers {
    fn asked(&self) -> &Asked {
        &self.asked
    }
}

impl Answers {
    fn observe(&mut self, seen: &ObservationOf<Server>) {
        self.asked.observe(seen);
        match seen {
            Observation::Indication { indication: Indication::Applied { number, index, output }, .. } => {
                let before = self.at.insert(*index, (*number, *output));
                self.contradiction |= before.is_some_and(|before| before != (*number, *output));
            }
            Observation::Indication { process, indication: Indication::Covered { number } } => {
                self.covered.insert((*process, *number));
            }
            Observation::Indication { indication: Indication::Transferred { .. }, .. } => self.transferred = true,
            _ => {}
        }
    }
}

/// Builds a system from `servers` that records the responses to commands, and asserts that they are correct.
pub fn answered(servers: Vec<Server>) -> System<Server, Answers> {
    let system = System::new(servers);
    answered_once(system.observing(Answers::default(), |answers: &mut Answers, seen| answers.observe(seen)))
        .always("responses agree on the command at each index")
        .history(|answers: &Answers| !answers.contradiction)
        .always("acknowledged commands are applied, in order")
        .each_process_with_history(are_true)
}

/// Returns `true` if the responses match a server's state.
///
/// A server that has committed up to the last reported index must have applied each reported command at the
/// reported position, in log order. A server that reported a command as applied without a result must have applied it.
fn are_true(id: Id, process: &Process<Server>, answers: &Answers) -> bool {
    let Answers { at, covered, .. } = answers;
    let is_at = |state: &Known, (command, place): &(u64, usize)| {
        let applied = place.checked_sub(1).and_then(|before| state.machine.0.get(before));
        applied.is_some_and(|applied| u64::from(*applied) == *command)
    };
    let last = at.last_key_value().map_or(0, |(index, _)| *index);
    let has_applied =
        |state: &Known, command: u64| state.machine.0.iter().any(|applied| u64::from(*applied) == command);
    at.values().is_sorted_by_key(|(_, place)| place)
        && process.state().is_none_or(|state| {
            (state.commit < last || at.values().all(|answer| is_at(state, answer)))
                && covered.iter().all(|(notified, command)| *notified != id || has_applied(state, *command))
        })
}

//! What applications are told of their commands, and whether that is true. In all systems a request has the number of
//! its command.

use super::asked::{Asked, Asking, answered_once};
use super::{Known, Replica};
use std::collections::{BTreeMap, BTreeSet};
use synod::consensus::raft::Indication;
use synod::rename::Rename;
use synod::stateright::actor::Id;
use synod::system::{Observation, ObservationOf, System, View};

/// What the properties read of what applications are told.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Rename)]
pub struct Answers {
    /// Which command was answered for which index, and at which place the machine has it.
    pub at: BTreeMap<u64, (u64, usize)>,
    /// Of which commands somebody was told that they are applied, and no more.
    pub covered: BTreeSet<(Id, u64)>,
    /// Whether two commands were answered for the same index.
    pub contradiction: bool,
    /// Whether somebody was told that another leads, as it had asked for.
    pub transferred: bool,
    /// What applications wait for.
    asked: Asked,
}

impl Asking for Answers {
    fn asked(&self) -> &Asked {
        &self.asked
    }
}

impl Answers {
    fn observe<R: Replica>(&mut self, seen: &ObservationOf<R>) {
        self.asked.observe::<R>(seen);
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

/// Closes servers off, and keeps what applications are told of their commands.
pub fn answered<R: Replica>(servers: Vec<R>) -> System<R, Answers> {
    let system = System::new(servers);
    answered_once(system.observing(Answers::default(), |answers: &mut Answers, seen| answers.observe::<R>(seen)))
}

/// Whoever knows of as much as was answered has applied what was answered, where the answers say, and in the order of
/// their places in the log. Who was told no more than that a command is applied has applied it.
pub fn are_true<R: Replica>(view: View<'_, R, Answers>) -> bool {
    let Answers { at, covered, .. } = view.history;
    let is_at = |state: &Known, (command, place): &(u64, usize)| {
        let applied = place.checked_sub(1).and_then(|before| state.machine.0.get(before));
        applied.is_some_and(|applied| u64::from(*applied) == *command)
    };
    let last = at.last_key_value().map_or(0, |(index, _)| *index);
    let mut knowing = view.processes.states().filter(|(_, state)| state.commit >= last);
    let has_applied = |(process, command): &(Id, u64)| {
        let told = view.processes.get(*process).state();
        told.is_none_or(|state| state.machine.0.iter().any(|applied| u64::from(*applied) == *command))
    };
    at.values().is_sorted_by_key(|(_, place)| place)
        && knowing.all(|(_, state)| at.values().all(|answer| is_at(state, answer)))
        && covered.iter().all(has_applied)
}

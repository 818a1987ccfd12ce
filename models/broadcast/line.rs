//! The history of total order broadcasts that deliver all messages again after a restart.

use crate::Payload;
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use synod::broadcast::{Broadcast, Deliver};
use synod::system::Observation;

/// The total order of deliveries at any process, and each process's position in it since its last start.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Line {
    /// The message at each position.
    pub messages: BTreeMap<u64, (Id, Payload)>,
    /// The position of each process.
    pub places: Vec<u64>,
    /// Whether two processes have delivered different messages at a position.
    pub is_broken: bool,
    /// The number of missed messages last reported to each process since its last start.
    pub missed: Vec<Option<u64>>,
    /// The messages that must be delivered: those whose sender has not crashed since it broadcast them.
    pub owed: BTreeSet<(Id, Payload)>,
}

impl Line {
    /// Creates an empty history.
    pub fn new(processes: usize) -> Self {
        Line { places: vec![0; processes], missed: vec![None; processes], ..Line::default() }
    }

    /// Records an event. `read` returns the message of an indication, or else the number of missed messages.
    pub fn observe<I: Clone>(
        &mut self,
        seen: &Observation<Broadcast<Payload>, I>,
        read: fn(I) -> Result<Deliver<Payload>, u64>,
    ) {
        match seen {
            Observation::Request { process, request: Broadcast(payload) } => _ = self.owed.insert((*process, *payload)),
            Observation::Indication { process, indication } => {
                let process = usize::from(*process);
                let place = &mut self.places[process];
                match read(indication.clone()) {
                    Ok(Deliver { sender, payload }) => {
                        let message = (sender, payload);
                        self.is_broken |= *self.messages.entry(*place).or_insert(message) != message;
                        *place += 1;
                    }
                    Err(messages) => {
                        self.is_broken |= messages == 0;
                        *place += messages;
                        self.missed[process] = Some(messages);
                    }
                }
            }
            Observation::Crash { process } => {
                (self.places[usize::from(*process)], self.missed[usize::from(*process)]) = (0, None);
                self.owed.retain(|(sender, _)| sender != process);
            }
            _ => {}
        }
    }

    /// Returns `true` if some process has delivered `message`.
    pub fn has(&self, message: &(Id, Payload)) -> bool {
        self.messages.values().any(|delivered| delivered == message)
    }
}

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
    /// The happened-before relation, if the system checks causal order. It multiplies the number of states.
    pub causality: Option<Causality>,
}

/// The happened-before relation between messages. It does not rely on the total order, so that it can fail by itself.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Causality {
    /// For each message that was broadcast: all that its sender had delivered in any incarnation, and had broadcast in
    /// that one. The broadcasts of an earlier incarnation may be lost.
    causes: BTreeMap<(Id, Payload), BTreeSet<(Id, Payload)>>,
    /// What each process has delivered since its last start.
    delivered: Vec<BTreeSet<(Id, Payload)>>,
    /// What each process has ever delivered.
    ever: Vec<BTreeSet<(Id, Payload)>>,
    /// Whether a process has delivered a message that had not been broadcast.
    pub has_creation: bool,
    /// Whether a process has delivered a message before one of its causes.
    pub is_violated: bool,
}

impl Causality {
    fn broadcast(&mut self, message: (Id, Payload), owed: &BTreeSet<(Id, Payload)>) {
        let own = owed.iter().filter(|(sender, _)| *sender == message.0);
        self.causes.insert(message, own.chain(&self.ever[usize::from(message.0)]).copied().collect());
    }

    fn deliver(&mut self, process: usize, message: (Id, Payload)) {
        match self.causes.get(&message) {
            Some(causes) => self.is_violated |= !causes.is_subset(&self.delivered[process]),
            None => self.has_creation = true,
        }
        self.delivered[process].insert(message);
        self.ever[process].insert(message);
    }

    /// Returns `true` if a process has delivered a message that has a cause from another sender.
    pub fn has_reply(&self) -> bool {
        let is_reply = |message: &(Id, Payload)| {
            self.causes.get(message).is_some_and(|causes| causes.iter().any(|(sender, _)| *sender != message.0))
        };
        self.ever.iter().flatten().any(is_reply)
    }
}

impl Line {
    /// Creates an empty history.
    pub fn new(processes: usize) -> Self {
        Line { places: vec![0; processes], missed: vec![None; processes], ..Line::default() }
    }

    /// Creates an empty history that also records [causality](Causality). No process may miss messages.
    pub fn with_causality(processes: usize) -> Self {
        let causality = Causality {
            causes: BTreeMap::new(),
            delivered: vec![BTreeSet::new(); processes],
            ever: vec![BTreeSet::new(); processes],
            has_creation: false,
            is_violated: false,
        };
        Line { causality: Some(causality), ..Line::new(processes) }
    }

    /// Records an event. `read` returns the message of an indication, or else the number of missed messages.
    pub fn observe<I: Clone>(
        &mut self,
        seen: &Observation<Broadcast<Payload>, I>,
        read: fn(I) -> Result<Deliver<Payload>, u64>,
    ) {
        match seen {
            Observation::Request { process, request: Broadcast(payload) } => {
                if let Some(causality) = &mut self.causality {
                    causality.broadcast((*process, *payload), &self.owed);
                }
                self.owed.insert((*process, *payload));
            }
            Observation::Indication { process, indication } => {
                let process = usize::from(*process);
                let place = &mut self.places[process];
                match read(indication.clone()) {
                    Ok(Deliver { sender, payload }) => {
                        let message = (sender, payload);
                        self.is_broken |= *self.messages.entry(*place).or_insert(message) != message;
                        *place += 1;
                        if let Some(causality) = &mut self.causality {
                            causality.deliver(process, message);
                        }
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
                if let Some(causality) = &mut self.causality {
                    causality.delivered[usize::from(*process)].clear();
                }
            }
            _ => {}
        }
    }

    /// Returns `true` if some process has delivered `message`.
    pub fn has(&self, message: &(Id, Payload)) -> bool {
        self.messages.values().any(|delivered| delivered == message)
    }
}

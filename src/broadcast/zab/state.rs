//! The state of a process.

use crate::broadcast::primary_log::{Acknowledgements, Client, Entries, Log, Transfer};
use crate::consensus::replicated_log::{Position, Sessions};
use crate::event::Data;
use crate::patch::Patch;
use crate::quorum::ProcessSet;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use stateright::actor::Id;

/// What a process saves.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Durable<P> {
    /// The number of restarts.
    pub incarnation: u64,
    /// The process accepts nothing from epochs before this one (f.p).
    pub promised: u64,
    /// The epoch of the last leader whose history the process has accepted (f.a).
    pub accepted: u64,
    /// A prefix of that leader's history, with at least its initial history.
    pub history: Log<P>,
}

/// A save writes the three numbers, the length of the unchanged prefix of the history, and the rest of it.
impl<P: Data + Serialize + DeserializeOwned> Patch for Durable<P> {
    type Change = ([u64; 3], u64, Entries<P>);

    fn change_since(&self, before: &Self) -> Option<Self::Change> {
        let kept = self.history.agrees_up_to(&before.history);
        let appended = self.history.run(kept + 1, self.history.last().index);
        Some(([self.incarnation, self.promised, self.accepted], kept, appended))
    }

    fn apply(&mut self, (numbers, kept, appended): Self::Change) {
        [self.incarnation, self.promised, self.accepted] = numbers;
        self.history.truncate(kept);
        // A change that belongs to another value must not panic.
        if std::iter::once(self.history.last().term).chain(appended.iter().map(|entry| entry.term)).is_sorted() {
            self.history.append(appended);
        }
    }

    fn follow(&mut self, now: &Self, _: Self::Change) {
        *self = now.clone();
    }
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct State<P> {
    /// The saved part.
    pub durable: Durable<P>,
    pub(super) role: Role,
    /// The established leader of the promised epoch, if the process knows it.
    pub(super) leader: Option<Id>,
    pub(super) transfer: Option<Transfer<P>>,
    pub(super) client: Client<P>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Role {
    /// The process has no leader, and has not yet timed out.
    Looking,
    /// The process collects `CurrentEpoch`.
    Electing {
        supporters: ProcessSet,
        highest: u64,
    },
    /// The process collects `AckEpoch`, and then fetches the best history.
    Discovering {
        promisers: ProcessSet,
        /// The greatest accepted epoch and last zxid among their promises, with the sender.
        best: Option<(u64, Position, Id)>,
    },
    Leading {
        acknowledgements: Acknowledgements,
        client_table: Sessions,
    },
    Following,
}

/// A timer of a process.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Timer {
    /// Sends the leader's heartbeat, and retransmits requests.
    Heartbeat,
    /// Abandons the current leader or election, and starts an election.
    Election,
    /// Retransmits `Fetch`.
    Transfer,
}

impl<P: Data> State<P> {
    pub(super) fn new(saved: Option<Durable<P>>) -> Self {
        let durable = match saved {
            Some(saved) => Durable { incarnation: saved.incarnation + 1, ..saved },
            None => Durable { incarnation: 0, promised: 0, accepted: 0, history: Log::default() },
        };
        State { client: Client::new(durable.incarnation), durable, role: Role::Looking, leader: None, transfer: None }
    }

    /// Returns the number of messages that this incarnation has delivered.
    pub fn delivered(&self) -> u64 {
        self.client.delivered()
    }
}

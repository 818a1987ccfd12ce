//! The state of a replica.

use crate::broadcast::primary_log::{Acknowledgements, Client, Log, Transfer};
use crate::consensus::replicated_log::{Position, Sessions};
use crate::event::Data;
use crate::quorum::ProcessSet;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// What a replica saves, at each start and view change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Durable {
    /// The number of restarts.
    pub incarnation: u64,
    /// The highest view that the replica has seen.
    pub view: u64,
}

crate::patch::written_whole!(Durable);

/// The state of a replica.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct State<P> {
    /// The saved part.
    pub durable: Durable,
    /// The last view in which the replica's status was normal.
    pub last_normal: u64,
    /// A prefix of the primary's log in that view, with at least the entries that the view started with.
    pub log: Log<P>,
    pub(super) status: Status,
    pub(super) transfer: Option<Transfer<P>>,
    pub(super) client: Client<P>,
    /// The number of heartbeat intervals for which the primary still counts as live.
    pub(super) live_intervals: u32,
    /// Present from the first timeout in a view change or recovery until the status is normal again.
    pub(super) outage: Option<Outage>,
}

/// Evidence that too many replicas have restarted.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Outage {
    /// The replicas that have requested recovery in this round.
    pub recovering: ProcessSet,
    /// The number of rounds in which they have left no majority.
    pub rounds: u8,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Status {
    Primary {
        acknowledgements: Acknowledgements,
        client_table: Sessions,
    },
    Backup,
    ViewChange {
        /// The senders of `StartViewChange`.
        started: ProcessSet,
        /// The senders of `DoViewChange`.
        reported: ProcessSet,
        /// The greatest last normal view and last entry among their reports, with the sender.
        best: Option<(u64, Position, Id)>,
    },
    /// The replica fetches the log with which it enters its view.
    Joining,
    Recovering {
        responded: ProcessSet,
        /// The last entry in the response of the current view's primary.
        target: Option<Position>,
    },
}

/// A timer of a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[non_exhaustive]
pub enum Timer {
    /// Sends the primary's heartbeat, and retransmits requests.
    Heartbeat,
    /// Starts or retries a view change, or retries recovery.
    View,
    /// Retransmits `GetState`.
    Transfer,
}

impl<P: Data> State<P> {
    pub(super) fn new(saved: Option<Durable>) -> Self {
        let durable = match saved {
            Some(Durable { incarnation, view }) => Durable { incarnation: incarnation + 1, view },
            None => Durable { incarnation: 0, view: 0 },
        };
        let status = Status::Recovering { responded: ProcessSet::new(), target: None };
        State {
            durable,
            last_normal: 0,
            log: Log::default(),
            status,
            transfer: None,
            client: Client::new(durable.incarnation),
            live_intervals: 0,
            outage: None,
        }
    }

    /// Returns the commit-number: the number of messages that this incarnation has delivered.
    pub fn delivered(&self) -> u64 {
        self.client.delivered()
    }

    /// Returns `true` if the replica has restarted, and does not yet take part in the protocol.
    pub fn is_recovering(&self) -> bool {
        matches!(self.status, Status::Recovering { .. })
    }

    /// Returns `true` if the replica is the primary or a backup of its view.
    pub fn is_normal(&self) -> bool {
        matches!(self.status, Status::Primary { .. } | Status::Backup)
    }
}

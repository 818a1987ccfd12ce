//! A process's own broadcasts, which it forwards to each primary until they are delivered, and its deliveries.

use super::{Entries, Log, Settings};
use crate::broadcast::{Deliver, raft_broadcast::Order};
use crate::consensus::replicated_log::forwarding::{self, Trigger};
use crate::consensus::replicated_log::{Operation, Payload, Proposals, Sessions, Turn, operations};
use crate::event::Data;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

/// Consecutive broadcasts of one process, with the sequence number of the first.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Forwarded<P>(Turn, Vec<Operation<Deliver<P>>>);

impl<P: Data> Forwarded<P> {
    /// Returns entries for the broadcasts that come next according to `table`, if any do, and records them there.
    pub fn admit(self, table: &mut Sessions, sender: Id, term: u64) -> Option<Entries<P>> {
        let Forwarded(first, broadcasts) = self;
        let known = table.admit_all(sender, first, broadcasts.len());
        (known < broadcasts.len())
            .then(|| operations::entries_of(term, sender, first, broadcasts.into_iter()).skip(known).collect())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Client<P> {
    incarnation: u64,
    pending: Proposals<Operation<Deliver<P>>>,
    delivered: u64,
    /// The last delivered broadcast of each process.
    table: Sessions,
}

impl<P: Data> Client<P> {
    pub fn new(incarnation: u64) -> Self {
        Client { incarnation, pending: Proposals::default(), delivered: 0, table: Sessions::default() }
    }

    /// Returns the index of the last delivered entry.
    pub fn delivered(&self) -> u64 {
        self.delivered
    }

    pub fn broadcast(&mut self, sender: Id, payload: P) -> Trigger {
        Trigger::Added(self.pending.add(0, Operation::Apply(Deliver { sender, payload })))
    }

    /// Returns the messages to send to the primary now.
    pub fn forward(&mut self, trigger: Trigger, settings: &Settings) -> Vec<Forwarded<P>> {
        let mut messages = Vec::new();
        for (serial, broadcasts) in forwarding::forward::<Order<P>>(&mut self.pending, trigger, &settings.limits) {
            messages.push(Forwarded(Turn { incarnation: self.incarnation, serial }, broadcasts));
        }
        messages
    }

    /// Returns the undelivered entries of `log` up to `commit`, which process `id` must now deliver.
    pub fn deliver(&mut self, id: Id, log: &Log<P>, commit: u64) -> Vec<Deliver<P>> {
        let mut deliveries = Vec::new();
        for entry in log.entries(self.delivered + 1..=commit) {
            self.delivered += 1;
            let Payload::Command(proposal) = &entry.payload else { continue };
            self.table.admit(proposal.process, proposal.turn);
            if (proposal.process, proposal.turn.incarnation) == (id, self.incarnation) {
                self.pending.applied(proposal.turn.serial);
            }
            deliveries.extend(proposal.operation.command().cloned());
        }
        deliveries
    }

    /// Returns the last broadcast of each process in `log`, which must extend what was delivered.
    pub fn table_of(&self, log: &Log<P>) -> Sessions {
        let mut table = self.table.clone();
        for entry in log.entries(self.delivered + 1..=u64::MAX) {
            if let Payload::Command(proposal) = &entry.payload {
                table.admit(proposal.process, proposal.turn);
            }
        }
        table
    }
}

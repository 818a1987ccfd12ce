//! On the leader, [retires](Healing::retirement) the voters that have been silent for the declared time.

use super::Driver;
use crate::quorum::ProcessSet;
use crate::runtime::replica::log::command::Command;
use crate::runtime::replica::members::healing::{Declaration, Healing};
use stateright::actor::Id;
use std::collections::BTreeMap;
use tokio::time::Instant;

/// The number of messages from each peer, and the time at which the leader first saw that number.
pub(super) type Contacts = BTreeMap<Id, (u64, Instant)>;

impl Driver {
    pub(super) fn heal(&mut self) {
        let Some(Declaration { voters, silence }) = self.shared.settings.healing else { return };
        let view = self.shared.log.view.borrow().clone();
        // Only a leader expects messages from all members, and only one with a majority knows that it is not cut off.
        if !view.may_reconfigure {
            return self.contacts.clear();
        }
        let mut peers = view.roster.voters();
        peers.remove(self.shared.id.into());
        self.contacts
            .retain(|peer, (count, _)| peers.contains(*peer) && *count == self.shared.counters.received_from(*peer));
        for peer in peers.iter() {
            self.contacts.entry(peer).or_insert_with(|| (self.shared.counters.received_from(peer), Instant::now()));
        }
        let silent: ProcessSet = peers.iter().filter(|peer| self.contacts[peer].1.elapsed() >= silence).collect();
        if self.own_command.is_none()
            && !view.is_changing
            && self.shared.members.has_healing()
            && let Some(retirement) = Healing::retirement(&view.roster, view.configuration.voters(), silent, voters)
        {
            tracing::warn!("the replicas {silent:?} have been silent for {silence:?}; removing one that is replaced");
            self.own_command = Some(Command::Healing(Box::new(retirement)));
        }
    }
}

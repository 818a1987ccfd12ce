//! Connects the founding to the member record, and to the introductions that hosts exchange.

use super::Founding;
use crate::quorum::ProcessSet;
use crate::runtime::env::Milestone;
use crate::runtime::host::Members;
use crate::runtime::host::record::{Record, Stage};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use tokio::sync::watch;

/// A founder's part of an introduction.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(in crate::runtime::host) struct Standing {
    founding: Founding,
    /// Whether it has listened for former peers, and is connected to all founders.
    is_ready: bool,
}

/// What a running founder knows about the founding, apart from its record.
#[derive(Debug, Default)]
pub(in crate::runtime::host) struct Hearing {
    /// This founder's part, as it was last saved.
    saved: Option<Founding>,
    is_ready: bool,
    /// Reports a change of those two.
    pub news: watch::Sender<()>,
    /// The parts of the peers, from their last introductions.
    peers: BTreeMap<usize, Standing>,
    /// The nodes to which it is connected now.
    reachable: ProcessSet,
}

impl Hearing {
    pub fn on_save(&mut self, saved: Option<Founding>) {
        if self.saved != saved {
            self.saved = saved;
            self.news.send_replace(());
        }
    }

    fn set_ready(&mut self, is_ready: bool) {
        if std::mem::replace(&mut self.is_ready, is_ready) != is_ready {
            self.news.send_replace(());
        }
    }
}

impl Record {
    /// Returns whether the admission of node `own` depends on the founders' agreement.
    pub fn is_founding(&self, own: usize) -> bool {
        self.founding.is_some() && self.stage == Stage::Waiting && own < self.founders
    }

    /// Makes the recorded storage of the peers match the list.
    fn follow_list(&mut self) {
        let Some(founding) = &self.founding else { return };
        for (peer, claim) in founding.list.iter().filter(|(peer, _)| !self.generations.contains_key(peer)) {
            if let Some(store) = self.stores.get_mut(peer).filter(|store| **store != claim.store) {
                tracing::warn!("founder {peer} has started with other storage during the founding");
                *store = claim.store;
                self.seen.remove(peer);
            }
        }
    }
}

impl Members {
    /// Returns this founder's part for an introduction, which promises only what is durable.
    pub(in crate::runtime::host) fn standing(&self) -> Option<Standing> {
        let saved = self.live().founding.saved.clone()?;
        let now = self.record().founding.clone()?;
        let founding = Founding { confirmed: saved.confirmed, is_complete: saved.is_complete, ..now };
        Some(Standing { founding, is_ready: self.live().founding.is_ready })
    }

    /// Notes the part in the last introduction of a peer, which decides whether its refusal is final.
    pub(in crate::runtime::host) fn note_standing(&self, peer: usize, theirs: Option<&Standing>) {
        if peer >= self.founders() {
            return;
        }
        let peers = &mut self.live().founding.peers;
        match theirs {
            Some(theirs) => _ = peers.insert(peer, theirs.clone()),
            None => _ = peers.remove(&peer),
        }
    }

    /// Takes the part of a peer whose introduction was accepted.
    pub(in crate::runtime::host) fn hear_standing(&self, peer: usize, theirs: &Standing) {
        let theirs = &theirs.founding;
        let mut record = self.record();
        let founders = record.founders;
        if !record.is_founding(self.id()) || peer >= founders {
            return;
        }
        let recorded = record.stores.get(&peer).copied();
        let is_other_storage = recorded.is_some() && recorded != theirs.list.get(&peer).map(|claim| claim.store);
        let Some(founding) = &mut record.founding else { return };
        // The former storage is in no list, and may have been admitted without any confirmation.
        if is_other_storage && !founding.list.contains_key(&peer) {
            return;
        }
        founding.hear(self.id(), founders, peer, theirs);
        record.follow_list();
        drop(record);
        self.notify();
    }

    /// Notes the nodes to which this one is connected.
    pub(in crate::runtime) fn set_reachable(&self, reachable: ProcessSet) {
        let before = std::mem::replace(&mut self.live().founding.reachable, reachable);
        if before != reachable && self.record().is_founding(self.id()) {
            self.notify();
        }
    }

    /// Confirms the list and completes the founding, as far as that is possible now. The next save must follow.
    pub(in crate::runtime::host) fn advance_founding(&self) {
        if !self.record().is_founding(self.id()) {
            return;
        }
        let has_met_all = self.record().awaited(self.id(), None).is_empty();
        let is_ready = has_met_all && self.unreachable_founders().is_empty();
        let mut live = self.live();
        live.founding.set_ready(is_ready);
        let mut peers = live.founding.peers.clone();
        // Only a connection shows that the peer does not take this storage for an old copy.
        peers.retain(|peer, _| live.connected.contains(peer));
        drop(live);
        let mut record = self.record();
        let founders = record.founders;
        let Some(founding) = &mut record.founding else { return };
        // A confirmation limits later replacements, so it waits until the founding is about to succeed.
        let agrees = |theirs: &Standing| {
            theirs.is_ready && theirs.founding.list.range(..founders).eq(founding.list.range(..founders))
        };
        let mut others = founding.list.range(..founders).filter(|(id, _)| **id != self.id());
        if is_ready && others.all(|(id, _)| peers.get(id).is_some_and(agrees)) {
            founding.confirm(founders);
            Milestone::FoundersConfirmed.reach();
        }
        founding.try_complete(self.id(), &peers.into_iter().map(|(id, theirs)| (id, theirs.founding)).collect());
        if founding.is_complete {
            record.stage = Stage::Admitted;
            record.was_refused = false;
            record.follow_list();
        }
    }

    /// Returns the other founders to which this node is not connected now.
    pub(in crate::runtime::host) fn unreachable_founders(&self) -> Vec<usize> {
        let reachable = self.live().founding.reachable;
        (0..self.founders()).filter(|id| *id != self.id() && !reachable.contains((*id).into())).collect()
    }

    /// Returns whether this founder would still take new storage of `peer`.
    pub(in crate::runtime::host) fn may_replace_founder(&self, peer: usize) -> bool {
        let record = self.record();
        let may_replace = |founding: &Founding| founding.may_replace(peer, record.founders);
        record.is_founding(self.id()) && record.founding.as_ref().is_some_and(may_replace)
    }

    /// Returns whether `peer` would still take this founder's storage in place of another, so that its refusal is not
    /// final.
    pub(in crate::runtime::host) fn may_be_taken_by(&self, peer: usize) -> bool {
        let founders = self.founders();
        let Hearing { saved, peers, .. } = &self.live().founding;
        saved.is_some() && peers.get(&peer).is_some_and(|theirs| theirs.founding.may_replace(self.id(), founders))
    }

    /// Returns whether all other founders have taken this storage in place of another. A caller that expects the
    /// former storage is then merely late.
    pub(in crate::runtime::host) fn has_replaced_founder(&self) -> bool {
        let record = self.record();
        let confirmed = record.founding.as_ref().and_then(|founding| founding.confirmed.as_ref());
        confirmed.and_then(|list| list.get(&self.id())).is_some_and(|claim| claim.attempt > 0)
    }
}

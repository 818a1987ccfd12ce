//! A founder's part in the agreement on the list of storage IDs. It is pure, and `model.rs` checks it.

use crate::quorum::majority;
use crate::runtime::transport::tcp::StoreNumber;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The storage of a founder.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Claim {
    /// Only a higher attempt replaces other storage, so that no list returns to an earlier value.
    pub attempt: u64,
    pub store: StoreNumber,
}

pub type List = BTreeMap<usize, Claim>;

/// It is saved in the member record, and sent in each introduction.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Founding {
    pub list: List,
    /// The last list that this founder has confirmed. Peers must not see it before it is durable.
    pub confirmed: Option<List>,
    /// The founders whose storage it has replaced since its first confirmation.
    pub replaced: BTreeSet<usize>,
    /// Whether the confirmed list is final. Peers must not see that before it is durable.
    pub is_complete: bool,
}

impl Founding {
    pub fn new(own: usize, store: StoreNumber) -> Self {
        let list = List::from([(own, Claim { attempt: 0, store })]);
        Founding { list, confirmed: None, replaced: BTreeSet::new(), is_complete: false }
    }

    /// Returns whether this founder would list new storage of `peer` in place of the storage that it has listed.
    pub fn may_replace(&self, peer: usize, founders: usize) -> bool {
        // With its confirmation, a majority of the others may have served without it.
        let lost = self.replaced.len() + usize::from(!self.replaced.contains(&peer));
        !self.is_complete && self.list.contains_key(&peer) && lost < majority(founders)
    }

    /// Takes the introduction of a peer.
    pub fn hear(&mut self, own: usize, founders: usize, peer: usize, theirs: &Founding) {
        let Some(&claim) = theirs.list.get(&peer).filter(|_| !self.is_complete) else { return };
        if let Some(rival) = theirs.list.get(&own) {
            self.outbid(own, *rival);
        }
        let known = *self.list.entry(peer).or_insert(claim);
        if claim.attempt <= known.attempt {
            return;
        }
        if claim.store != known.store {
            if !self.may_replace(peer, founders) {
                return;
            }
            if self.confirmed.is_some() {
                self.replaced.insert(peer);
            }
        }
        self.list.insert(peer, claim);
    }

    /// Raises this founder's attempt above that of other storage that a peer lists for it.
    fn outbid(&mut self, own: usize, rival: Claim) {
        if let Some(claim) = self.list.get_mut(&own).filter(|claim| **claim != rival) {
            let is_other_storage = rival.store != claim.store;
            claim.attempt = claim.attempt.max(rival.attempt.saturating_add(is_other_storage.into()));
        }
    }

    /// Confirms the list. This founder must have met all others.
    pub fn confirm(&mut self, founders: usize) {
        if !self.is_complete {
            // The number of founders may have been corrected.
            self.list.retain(|id, _| *id < founders);
            self.confirmed = Some(self.list.clone());
        }
    }

    /// Completes the founding, if the last introductions of the peers allow that.
    pub fn try_complete(&mut self, own: usize, peers: &BTreeMap<usize, Founding>) {
        let Some(confirmed) = self.confirmed.as_ref().filter(|_| !self.is_complete) else { return };
        let has_confirmed = |id| peers.get(id).is_some_and(|theirs| theirs.confirmed.as_ref() == Some(confirmed));
        let agreed = if confirmed.keys().filter(|id| **id != own).all(has_confirmed) {
            Some(confirmed)
        } else {
            peers.iter().find_map(|(peer, theirs)| theirs.final_list().filter(|list| self.may_follow(own, *peer, list)))
        };
        if let Some(agreed) = agreed.cloned() {
            self.complete_with(agreed);
        }
    }

    /// Returns whether this founder may take the list with which `peer` has completed. If it has confirmed a successor
    /// of that peer, others may have completed with the successor.
    fn may_follow(&self, own: usize, peer: usize, list: &List) -> bool {
        let Some(confirmed) = &self.confirmed else { return false };
        let own_store = |list: &List| list.get(&own).map(|claim| claim.store);
        own_store(list) == own_store(confirmed) && list.get(&peer) == confirmed.get(&peer)
    }

    pub fn final_list(&self) -> Option<&List> {
        self.confirmed.as_ref().filter(|_| self.is_complete)
    }

    pub fn complete_with(&mut self, list: List) {
        self.list.clone_from(&list);
        self.confirmed = Some(list);
        self.is_complete = true;
    }
}

//! The host's decisions on founding, identity and lost state. They are pure functions of the member record, and
//! `model.rs` checks them exhaustively.

use super::admission::Admission;
use super::record::{Record, Stage};
use crate::quorum::{ProcessSet, majority};
use crate::runtime::transport::tcp::StoreNumber;
use serde::{Deserialize, Serialize};

pub(super) const FOREIGN: &str = "it belongs to another cluster of the same name; check the addresses";

/// What a node shows of its record when it connects.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Credentials {
    pub founders: usize,
    pub cluster: Option<u64>,
    pub store: StoreNumber,
    #[serde(default)]
    pub admission: Admission,
    /// Whether the sender dials an edited address, at which it has not met the receiver yet. It may be mistyped.
    pub is_address_new: bool,
    /// The storage IDs that the sender knows, apart from replaceable storage.
    #[serde(default)]
    pub stores: Vec<(usize, StoreNumber)>,
    /// The IDs of the replaceable storage that it knows.
    #[serde(default)]
    pub replaceable: Vec<(usize, StoreNumber)>,
}

impl Record {
    pub(super) fn credentials(&self, own: usize, peer: usize, may_found: bool) -> Credentials {
        Credentials {
            founders: self.founders,
            cluster: self.cluster,
            store: self.store,
            admission: self.admission(own, may_found),
            is_address_new: self.unconfirmed.contains(&peer),
            stores: self.known_stores(own, false),
            replaceable: self.known_stores(own, true),
        }
    }

    /// Returns why node `own` takes the peer for a node of another cluster.
    pub(super) fn objection(&self, own: usize, peer: usize, theirs: &Credentials) -> Option<String> {
        let is_edited = theirs.is_address_new || self.unconfirmed.contains(&peer);
        let lacks_founders = self.founders == 0 || theirs.founders == 0;
        let is_foreign = if lacks_founders && let Some((here, there)) = self.cluster.zip(theirs.cluster) {
            // An old copy from before the founding may have founded again, and must learn that it is one.
            here != there && self.stores.get(&peer) != Some(&theirs.store)
        } else if lacks_founders {
            // All replaceable storage may be new, so it counts only against an edited address.
            let all = [false, true].map(|is_replaceable| self.known_stores(own, is_replaceable));
            are_unrelated(&all[0], &theirs.stores)
                || is_edited && are_unrelated(&all.concat(), &[&theirs.stores[..], &theirs.replaceable].concat())
        } else if theirs.founders != self.founders {
            let (there, here) = (theirs.founders, self.founders);
            return Some(format!("its cluster was founded by {there} nodes, and this node's by {here}"));
        } else {
            let is_recorded = self.stores.get(&peer) == Some(&theirs.store);
            // Founders derive different IDs if one of them replaces its storage during the founding.
            let is_related =
                is_recorded || self.known_stores(own, false).iter().any(|known| theirs.stores.contains(known));
            match theirs.cluster.zip(self.cluster) {
                Some((there, here)) => !is_related && there != here,
                // A founder has no cluster ID until it has met all others.
                None => is_edited && are_unrelated(&self.known_stores(own, false), &theirs.stores),
            }
        };
        is_foreign.then(|| FOREIGN.to_string())
    }

    /// A peer expects other storage at this node's address. Returns whether that is evidence of a loss even if the peer
    /// seems foreign: a node that has lost its storage has also lost the identity of its cluster.
    pub fn may_have_replaced(&self, peer: usize, is_first_run: bool) -> bool {
        let has_no_identity = self.founders == 0 && self.cluster.is_none() && !self.stores.contains_key(&peer);
        self.stage != Stage::Admitted || is_first_run && self.stores.is_empty() || has_no_identity
    }

    /// Records the peer's storage. Returns `false` if another is recorded.
    pub fn meet(&mut self, peer: usize, store: StoreNumber) -> bool {
        *self.stores.entry(peer).or_insert(store) == store
    }

    /// Returns the peers that have yet to record the storage of node `own`; none once it may be admitted. A later
    /// member needs the `voters` of a membership that includes it.
    pub fn awaited(&self, own: usize, voters: Option<ProcessSet>) -> Vec<usize> {
        let is_founder = self.is_founder(own);
        let peers = match voters {
            _ if self.stage == Stage::Admitted => return Vec::new(),
            _ if is_founder => Vec::from_iter(0..self.founders),
            Some(voters) => voters.iter().map(usize::from).collect(),
            None => (0..).zip(self.addresses()).filter(|(_, address)| !address.is_empty()).map(|(id, _)| id).collect(),
        };
        let peers = peers.into_iter().filter(|peer| *peer != own);
        let (met, awaited): (Vec<_>, Vec<_>) = peers.partition(|peer| self.seen.contains_key(peer));
        if !is_founder && met.len() >= majority(met.len() + awaited.len()) { Vec::new() } else { awaited }
    }

    /// Returns whether these voters prove a loss. A later member votes only after it has been admitted.
    pub fn is_lost_voter(&self, own: usize, voters: ProcessSet) -> bool {
        !self.is_founder(own) && self.stage == Stage::Waiting && voters.contains(own.into())
    }

    /// Admits node `own` if enough peers have recorded its storage.
    pub fn try_admit(&mut self, own: usize, voters: Option<ProcessSet>) {
        if self.is_founding(own) {
            return;
        }
        let is_member = self.is_founder(own) || voters.is_some_and(|voters| !self.is_lost_voter(own, voters));
        if matches!(self.stage, Stage::Waiting | Stage::Suspected) && is_member && self.awaited(own, voters).is_empty()
        {
            (self.stage, self.was_refused) = (Stage::Admitted, false);
        }
    }

    /// Notes that a peer has refused node `own`. A sole founder then listens for its former peers at the next start
    /// too, although it was admitted.
    pub fn on_refusal(&mut self, own: usize) {
        self.was_refused = self.stage == Stage::Waiting;
        if self.founders == 1 && own == 0 && self.stores.is_empty() && self.stage == Stage::Admitted {
            self.stage = Stage::Suspected;
        }
    }

    /// Continues the identity of storage that has taken no step. Peers may have recorded it, and may have been admitted
    /// because it has recorded them.
    pub fn inherit(&mut self, mut unused: Record) {
        unused.stores.retain(|peer, _| {
            self.configured.get(*peer).zip(unused.configured.get(*peer)).is_none_or(|(new, old)| new == old)
        });
        (self.store, self.stores) = (unused.store, unused.stores);
        self.waiting_incarnation = unused.waiting_incarnation;
        self.founding = unused.founding;
        if unused.reuses_id {
            self.reuses_id = true;
            self.generation = unused.generation;
            self.cluster = unused.cluster;
        }
    }

    /// Derives the cluster's ID, if node `own` has recorded the storage IDs of all founders.
    pub fn identify_cluster(&mut self, own: usize) {
        let store = |id| if id == own { Some(self.store) } else { self.stores.get(&id).copied() };
        // FNV-1a, on whole storage IDs. It must be the same in every release.
        let mix = |hash: u64, id| Some((hash ^ u64::from(store(id)?.get())).wrapping_mul(0x100_0000_01b3));
        // Until the founding is complete, the storage of a founder may still be replaced.
        let is_final = self.founding.is_none() || self.stage == Stage::Admitted;
        // A later member may have met a later holder of a founder's ID.
        let knows_founders =
            self.is_founder(own) || !self.reuses_id && self.generations.range(..self.founders).all(|(_, it)| *it == 0);
        if self.cluster.is_none() && self.founders > 0 && is_final && knows_founders {
            self.cluster = (0..self.founders).try_fold(0xcbf2_9ce4_8422_2325, mix);
        }
    }

    fn known_stores(&self, own: usize, is_replaceable: bool) -> Vec<(usize, StoreNumber)> {
        let peers = self.stores.iter().map(|(id, store)| (*id, *store, self.generations.get(id).map_or(0, |it| *it)));
        let all = peers.chain([(own, self.store, self.generation)]);
        all.filter(|(.., generation)| (*generation > 0) == is_replaceable).map(|(id, store, _)| (id, store)).collect()
    }
}

/// A cluster without an ID is identified by the storage that its nodes have met. Two nodes that have both met peers
/// belong to different clusters if they agree on no storage, and disagree on some.
fn are_unrelated(ours: &[(usize, StoreNumber)], theirs: &[(usize, StoreNumber)]) -> bool {
    let shares_id = ours.iter().any(|(id, _)| theirs.iter().any(|(other, _)| id == other));
    ours.len() > 1 && theirs.len() > 1 && shares_id && !ours.iter().any(|known| theirs.contains(known))
}

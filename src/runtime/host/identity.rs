//! What hosts say about themselves when they connect, and which nodes they reject as foreign.

use super::Members;
use super::admission::Admission;
use super::decisions::{Credentials, FOREIGN};
use super::digests::Byzantine;
use super::features::Announcement;
use super::founding::Standing;
use super::record::Stage;
use crate::runtime::codec::Encoding;
use crate::runtime::transport::counters::Refusal;
use crate::runtime::transport::tcp::{Introductions, JoinHandler, Reception, StoreNumber};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::sync::watch;

/// The field of the program that has its label for the cluster.
const LABEL: &str = "cluster_label";

/// It is sent as JSON, so that later releases can add fields.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Introduction {
    algorithm: String,
    #[serde(flatten)]
    credentials: Credentials,
    #[serde(default)]
    generation: u64,
    /// The latest generation that the sender knows for the receiver's ID, if the cluster reuses IDs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    receiver_generation: Option<u64>,
    #[serde(default = "Encoding::released")]
    encoding: Encoding,
    #[serde(default)]
    synod: Announcement,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    founding: Option<Standing>,
    application: Map<String, Value>,
}

impl Members {
    pub(in crate::runtime) fn set_join_handler(&self, handler: Arc<dyn JoinHandler>) {
        self.live().join_handler = Some(handler);
    }

    pub(in crate::runtime) fn set_cluster_label(&self, label: String) {
        self.set(LABEL, label);
    }

    /// Sets a field for the peers alone. The record keeps its value.
    pub(in crate::runtime) fn announce(&self, key: &str, value: impl Serialize) {
        self.live().announced.insert(key.into(), serde_json::to_value(value).expect("the fields are plain data"));
    }

    /// Returns what this node has [announced](Self::announce).
    pub(in crate::runtime) fn announced<T: DeserializeOwned>(&self, key: &str) -> Option<T> {
        T::deserialize(self.live().announced.get(key)?).ok()
    }

    pub(in crate::runtime) fn algorithm(&self) -> &str {
        &self.owner.algorithm
    }

    fn announced_fields(&self) -> Map<String, Value> {
        let mut fields = self.record().application.clone();
        fields.extend(self.live().announced.clone());
        fields
    }

    /// Returns a field of the program on each peer that has connected since this node started, if the peer has it.
    pub(in crate::runtime) fn of_peers<T: DeserializeOwned>(&self, key: &str) -> BTreeMap<usize, T> {
        let live = self.live();
        let field = |id: &usize| Some((*id, T::deserialize(live.introductions.get(id)?.application.get(key)?).ok()?));
        live.connected.iter().filter_map(field).collect()
    }

    /// Like [`of_peers`](Self::of_peers), for one peer.
    pub(in crate::runtime) fn of_peer<T: DeserializeOwned>(&self, id: usize, key: &str) -> Option<T> {
        T::deserialize(self.live().introductions.get(&id)?.application.get(key)?).ok()
    }

    /// Returns why a peer was rejected, if one was and has not been accepted since.
    pub(in crate::runtime) fn rejection(&self) -> Option<String> {
        self.live().rejected.first_key_value().map(|(peer, reason)| format!("node {peer} is rejected: {reason}"))
    }

    /// A member that joined after a founder had left can learn the cluster's ID only in this way.
    pub(super) fn adopt_cluster_of(&self, peer: usize) {
        let Some(Credentials { store, cluster, .. }) =
            self.live().introductions.get(&peer).map(|it| it.credentials.clone())
        else {
            return;
        };
        let mut record = self.record();
        if !record.is_founder(self.id()) && record.stores.get(&peer) == Some(&store) {
            record.cluster = record.cluster.or(cluster);
        }
    }

    /// Returns whether this storage may be recorded for an ID whose latest holder has this generation. The handshake of
    /// an earlier holder may have begun before this node knew that.
    pub(super) fn is_holder(&self, peer: usize, store: StoreNumber, generation: u64) -> bool {
        let is_it = |theirs: &Introduction| theirs.generation == generation && theirs.credentials.store == store;
        self.is_static || generation == 0 || self.live().introductions.get(&peer).is_some_and(is_it)
    }

    /// Stops this node if a member of its cluster knows a later holder of its ID, whatever program that member runs.
    fn hear_of_successor(&self, theirs: &Introduction) {
        let is_same_cluster = self.cluster().is_some_and(|cluster| theirs.credentials.cluster == Some(cluster));
        if let Some(generation) = theirs.receiver_generation.filter(|_| is_same_cluster) {
            self.learn_generation(self.id(), generation);
        }
    }

    /// Records the peer's storage in place of its former one, if it has a later generation.
    fn accept_replacement(&self, peer: usize, theirs: &Introduction) {
        if !self.is_static {
            return self.learn_generation(peer, theirs.generation);
        }
        let mut record = self.record();
        if theirs.generation > record.generations.get(&peer).copied().unwrap_or(0) {
            record.generations.insert(peer, theirs.generation);
            if record.stores.get(&peer).is_some_and(|former| *former != theirs.credentials.store) {
                tracing::warn!(
                    node = self.id(),
                    "node {peer} has lost its storage, and has started with a replacement"
                );
                record.stores.insert(peer, theirs.credentials.store);
                record.seen.remove(&peer);
            }
        }
    }

    fn is_peer(&self, id: usize) -> bool {
        self.peer_addresses().get(id).is_some_and(|address| !address.is_empty())
    }

    /// Keeps the reason for the errors of calls, and logs it unless that was done before.
    fn note_rejection(&self, peer: usize, reason: &str) {
        let before = self.live().rejected.insert(peer, reason.into());
        if before.as_deref() != Some(reason) {
            tracing::error!(node = self.id(), "rejecting node {peer}: {reason}");
        }
    }

    fn objection(&self, peer: usize, theirs: &Introduction) -> Option<String> {
        let (fields, record, algorithm) = (self.announced_fields(), self.record(), &self.owner.algorithm);
        let labels = theirs.application.get(LABEL).zip(record.application.get(LABEL));
        if !theirs.synod.is_supported() {
            Some(Refusal::OLD_RELEASE.into())
        } else if let Some((there, here)) = labels.filter(|(there, here)| there != here) {
            Some(format!("it belongs to the cluster {there}, and this node to {here}"))
        } else if record.founders > 0 && theirs.credentials.founders > 0 && theirs.algorithm != *algorithm {
            // Without a founding, nodes have never had to agree on that name.
            Some(format!("it runs {:?}, and this node {algorithm:?}", theirs.algorithm))
        } else if !self.is_static && theirs.generation < record.generation_of(peer) {
            Some("it was removed, and another replica has its ID now".to_string())
        } else if self.has_no_founders && record.differs_in_having_an_id(peer, &theirs.credentials) {
            Some(FOREIGN.to_string())
        } else {
            let are_founders = record.is_founder(self.id()) && peer < record.founders && theirs.generation == 0;
            let of_program = || self.extension?.objection(&fields, &theirs.application, are_founders);
            let of_types = || record.objection_to_types(&theirs.application, theirs.encoding);
            record.objection(self.id(), peer, &theirs.credentials).or_else(of_program).or_else(of_types)
        }
    }
}

impl Introductions for Members {
    fn introduce(&self, peer: Id) -> Vec<u8> {
        let application = self.announced_fields();
        let synod = self.announcement();
        let founding = self.standing();
        let may_found = self.may_found();
        let is_saved = self.is_admitted();
        let record = self.record();
        let mut credentials = record.credentials(self.id(), peer.into(), may_found);
        // After a crash, this node would found again with another ID, and its peers would keep the first one.
        if self.has_no_founders && record.stage == Stage::Admitted && record.seen.is_empty() && !is_saved {
            credentials.admission = Admission::Joining;
            credentials.cluster = None;
        }
        let introduction = Introduction {
            algorithm: self.owner.algorithm.clone(),
            credentials,
            generation: record.generation,
            receiver_generation: record.generations.get(&peer.into()).copied().filter(|_| !self.is_static),
            encoding: record.encoding,
            synod,
            founding,
            application,
        };
        serde_json::to_vec(&introduction).expect("it is plain data")
    }

    fn receive(&self, peer: Id, introduction: &[u8]) -> Reception {
        let peer = usize::from(peer);
        let Ok(theirs) = serde_json::from_slice::<Introduction>(introduction) else { return Reception::Rejected };
        // Any node may dial, with any ID, so only the introductions of peers are kept.
        let is_peer = self.is_peer(peer);
        let mut objection = self.objection(peer, &theirs).or_else(|| self.compare_settings(&theirs.application));
        self.hear_of_successor(&theirs);
        self.note_standing(peer, theirs.founding.as_ref());
        if objection.is_none() && !self.admission().may_meet(theirs.credentials.admission) {
            self.live().rejected.remove(&peer);
            return Reception::Premature;
        }
        if objection.is_none() && is_peer && self.has_no_founders {
            self.record().accept_invitation(self.id(), &theirs.credentials);
            // Another connection may have been faster.
            objection = self.objection(peer, &theirs);
        }
        if objection.is_none() {
            if let Some(standing) = &theirs.founding {
                self.hear_standing(peer, standing);
            }
            self.accept_replacement(peer, &theirs);
            // The transport is about to reject a node with other storage, which must not speak for the member.
            let is_same_storage = self.record().stores.get(&peer).is_none_or(|it| *it == theirs.credentials.store);
            if is_peer && is_same_storage {
                self.hear_announcement(peer, &theirs.synod);
                self.note_types_of(peer, &theirs.application);
                self.adopt_encoding(peer, theirs.encoding);
                self.adopt_digests(peer, &theirs.application);
            }
        }
        match &objection {
            _ if !is_peer => {}
            Some(reason) => self.note_rejection(peer, reason),
            None => {
                let mut live = self.live();
                live.rejected.remove(&peer);
                live.introductions.insert(peer, theirs);
            }
        }
        if objection.is_none() { Reception::Accepted } else { Reception::Rejected }
    }

    fn accepts_without_introduction(&self, peer: Id) -> bool {
        let peer = usize::from(peer);
        // Only a plain node or a client can run without a host.
        let is_plain = self.is_static && !self.live().has_encoded_values;
        if is_plain || self.is_client(peer) {
            return true;
        }
        if self.is_peer(peer) {
            self.note_rejection(peer, Refusal::OLD_RELEASE);
        }
        false
    }

    fn reached(&self, peer: Id) {
        let store = self.live().introductions.get(&peer.into()).map(|theirs| theirs.credentials.store);
        let mut record = self.record();
        if record.stores.get(&peer.into()).is_none_or(|known| Some(*known) == store) {
            record.unconfirmed.remove(&peer.into());
        }
    }

    fn may_be_misdialed(&self, introduction: &[u8]) -> bool {
        serde_json::from_slice::<Introduction>(introduction).is_ok_and(|theirs| theirs.credentials.is_address_new)
    }

    fn may_have_replaced(&self, peer: Id, introduction: Option<&[u8]>) -> bool {
        let theirs = introduction.and_then(|bytes| serde_json::from_slice::<Introduction>(bytes).ok());
        self.note_standing(peer.into(), theirs.as_ref().and_then(|theirs| theirs.founding.as_ref()));
        let is_first_run = self.live().is_first_run;
        let record = self.record();
        let is_alike = |theirs: Introduction| {
            theirs.algorithm == self.owner.algorithm
                && theirs.application.get(LABEL).zip(record.application.get(LABEL)).is_none_or(|(a, b)| a == b)
        };
        theirs.is_none_or(is_alike) && record.may_have_replaced(peer.into(), is_first_run)
    }

    fn may_be_replaced(&self, peer: Id) -> bool {
        self.may_replace_founder(peer.into())
    }

    fn believes_refusal(&self, peer: Id) -> bool {
        if self.may_be_taken_by(peer.into()) {
            return false;
        }
        let (founders, mut live) = (self.founders(), self.live());
        let Some(Byzantine { faulty, .. }) = live.byzantine else { return true };
        if usize::from(peer) < founders {
            live.accusers.insert(peer);
        }
        live.accusers.len() > faulty
    }

    fn note_rollback(&self, peer: Id, is_rolled_back: bool) {
        let peer = usize::from(peer);
        let mut record = self.record();
        let has_changed = if is_rolled_back { record.outrun_by.insert(peer) } else { record.outrun_by.remove(&peer) };
        drop(record);
        if has_changed {
            self.notify();
        }
    }

    fn is_old_copy(&self) -> bool {
        !self.record().outrun_by.is_empty()
    }

    fn needs_gossip(&self) -> bool {
        // Each exchange of views also repeats the introductions, which carry the founders' confirmations.
        let is_founding = self.record().founding.is_some();
        !self.is_admitted() && (!self.is_founder() || is_founding)
    }

    fn news(&self) -> watch::Receiver<()> {
        self.live().founding.news.subscribe()
    }

    fn encoding(&self) -> Encoding {
        Members::encoding(self)
    }

    fn is_waiting(&self) -> bool {
        self.record().stage == Stage::Waiting
    }

    fn is_replacement(&self) -> bool {
        self.has_replaced_founder() || self.record().generation > 0
    }

    fn has_volatile_peers(&self) -> bool {
        self.is_static
    }

    fn join_handler(&self) -> Option<Arc<dyn JoinHandler>> {
        self.live().join_handler.clone()
    }
}

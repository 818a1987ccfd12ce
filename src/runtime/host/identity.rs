//! What hosts say about themselves when they connect, and which nodes they reject as foreign.

use super::Members;
use super::record::Stage;
use crate::runtime::transport::tcp::{Introductions, StoreNumber};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use stateright::actor::Id;
use std::collections::BTreeMap;

/// The field of the program that has its label for the cluster.
const LABEL: &str = "cluster_label";

/// It is sent as JSON, so that later releases can add fields.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Introduction {
    algorithm: String,
    founders: usize,
    cluster: Option<u64>,
    store: StoreNumber,
    #[serde(default)]
    generation: u64,
    /// Whether the sender dials an edited address, at which it has not met the receiver yet. It may be mistyped.
    is_address_new: bool,
    application: Map<String, Value>,
}

impl Members {
    pub(in crate::runtime) fn set_cluster_label(&self, label: String) {
        self.set(LABEL, label);
    }

    /// Returns a field of the program on each peer that has connected since this node started, if the peer has it.
    pub(in crate::runtime) fn of_peers<T: DeserializeOwned>(&self, key: &str) -> BTreeMap<usize, T> {
        let live = self.live();
        let field = |id: &usize| Some((*id, T::deserialize(live.introductions.get(id)?.application.get(key)?).ok()?));
        live.connected.iter().filter_map(field).collect()
    }

    /// Returns why a peer was rejected, if one was and has not been accepted since.
    pub(in crate::runtime) fn rejection(&self) -> Option<String> {
        self.live().rejected.first_key_value().map(|(peer, reason)| format!("node {peer} is rejected: {reason}"))
    }

    /// A member that joined after a founder had left can learn the cluster's ID only in this way.
    pub(super) fn adopt_cluster_of(&self, peer: usize) {
        let Some((store, cluster)) = self.live().introductions.get(&peer).map(|it| (it.store, it.cluster)) else {
            return;
        };
        let mut record = self.record();
        if self.id() >= record.founders && record.stores.get(&peer) == Some(&store) {
            record.cluster = record.cluster.or(cluster);
        }
    }

    /// Records the peer's storage in place of its former one, if it has a later generation.
    fn accept_replacement(&self, peer: usize, theirs: &Introduction) {
        let mut record = self.record();
        if theirs.generation > record.generations.get(&peer).copied().unwrap_or(0) {
            record.generations.insert(peer, theirs.generation);
            if record.stores.get(&peer).is_some_and(|former| *former != theirs.store) {
                tracing::warn!(
                    node = self.id(),
                    "node {peer} has lost its storage, and has started with a replacement"
                );
                record.stores.insert(peer, theirs.store);
                record.seen.remove(&peer);
            }
        }
    }

    fn objection(&self, peer: usize, theirs: &Introduction) -> Option<String> {
        let (record, algorithm) = (self.record(), &self.owner.algorithm);
        let is_recorded = record.stores.get(&peer) == Some(&theirs.store);
        let labels = theirs.application.get(LABEL).zip(record.application.get(LABEL));
        if let Some((there, here)) = labels.filter(|(there, here)| there != here) {
            Some(format!("it belongs to the cluster {there}, and this node to {here}"))
        } else if record.founders == 0 || theirs.founders == 0 {
            // Without a founding, nodes have never had to agree on more than the cluster's name.
            None
        } else if theirs.algorithm != *algorithm {
            Some(format!("it runs {:?}, and this node {algorithm:?}", theirs.algorithm))
        } else if theirs.founders != record.founders {
            let (there, here) = (theirs.founders, record.founders);
            Some(format!("its cluster was founded by {there} nodes, and this node's by {here}"))
        } else if !is_recorded && theirs.cluster.zip(record.cluster).is_some_and(|(there, here)| there != here) {
            Some("it belongs to another cluster of the same name; check the addresses".to_string())
        } else {
            let are_founders = peer.max(self.id()) < record.founders;
            self.extension?.objection(&record.application, &theirs.application, are_founders)
        }
    }
}

impl Introductions for Members {
    fn introduce(&self, peer: Id) -> Vec<u8> {
        let has_connected = self.live().connected.contains(&peer.into());
        let record = self.record();
        let introduction = Introduction {
            algorithm: self.owner.algorithm.clone(),
            founders: record.founders,
            cluster: record.cluster,
            store: record.store,
            generation: record.generation,
            is_address_new: !has_connected && record.edited.contains_key(&peer.into()),
            application: record.application.clone(),
        };
        serde_json::to_vec(&introduction).expect("it is plain data")
    }

    fn accepts(&self, peer: Id, introduction: &[u8]) -> bool {
        let (peer, Ok(theirs)) = (usize::from(peer), serde_json::from_slice(introduction)) else { return false };
        // Any node may dial, with any ID, so only the introductions of peers are kept.
        let is_peer = self.peer_addresses().get(peer).is_some_and(|address| !address.is_empty());
        let objection = self.objection(peer, &theirs);
        if objection.is_none() {
            self.accept_replacement(peer, &theirs);
        }
        let mut live = self.live();
        match &objection {
            _ if !is_peer => {}
            Some(reason) if live.rejected.get(&peer) == Some(reason) => {}
            Some(reason) => {
                tracing::error!(node = self.id(), "rejecting node {peer}: {reason}");
                live.rejected.insert(peer, reason.clone());
            }
            None => {
                live.rejected.remove(&peer);
                live.introductions.insert(peer, theirs);
            }
        }
        objection.is_none()
    }

    fn may_have_replaced(&self, introduction: Option<&[u8]>) -> bool {
        let theirs = introduction.and_then(|bytes| serde_json::from_slice::<Introduction>(bytes).ok());
        if theirs.is_some_and(|theirs| theirs.is_address_new || theirs.algorithm != self.owner.algorithm) {
            return false;
        }
        let is_first_run = self.live().is_first_run;
        let record = self.record();
        record.stage != Stage::Admitted || is_first_run && record.stores.is_empty()
    }

    fn is_replacement(&self) -> bool {
        self.record().generation > 0
    }

    fn has_volatile_peers(&self) -> bool {
        self.is_static
    }
}

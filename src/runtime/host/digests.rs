//! The form of a PBFT cluster's digests. Saved certificates cover them, so it is fixed at the founding.
//!
//! A new cluster sorts every map before it hashes a value. One that an earlier release has founded sorts only hash
//! containers and flattened fields, and a new directory must follow it. A Byzantine replica may claim either form, so
//! the directory follows only more than f replicas.
//!
//! A new replica meets all others before its admission. A new client is admitted at once, but it asks a quorum for its
//! last timestamp before it signs a command.

use super::Members;
use super::record::{Record, Stage};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// The field of the program with the [`Form`]. The records of earlier releases lack it.
const DIGESTS: &str = "digests";

#[derive(Default, Serialize, Deserialize)]
struct Form {
    sorts_maps: bool,
    /// The replicas with the earlier form that this node has met while it could still follow them.
    earlier_replicas: BTreeSet<usize>,
}

/// What a node knows if its peers may be Byzantine.
#[derive(Clone, Debug)]
pub(in crate::runtime) struct Byzantine {
    /// The number of founders that may lie.
    pub faulty: usize,
    /// The node's digests read their form here.
    pub sorts_maps: Arc<AtomicBool>,
}

impl Members {
    /// Makes the node believe only what enough founders say, and sets the form of its digests.
    pub(in crate::runtime) fn tolerate_byzantine(&self, byzantine: Byzantine, has_data: bool) {
        let is_new = !has_data && self.may_follow(&self.record());
        let form = self.get(DIGESTS).unwrap_or(Form { sorts_maps: is_new, ..Form::default() });
        byzantine.sorts_maps.store(form.sorts_maps, Relaxed);
        self.set(DIGESTS, form);
        self.live().byzantine = Some(byzantine);
    }

    /// Notes the form of a peer that has introduced itself with these fields.
    pub(super) fn adopt_digests(&self, peer: usize, fields: &Map<String, Value>) {
        let Some(byzantine) = self.live().byzantine.clone() else { return };
        let form_in = |fields: &Map<String, Value>| Form::deserialize(fields.get(DIGESTS)?).ok();
        let mut record = self.record();
        let is_earlier = !form_in(fields).unwrap_or_default().sorts_maps;
        if !self.may_follow(&record) || peer >= record.founders || !is_earlier {
            return;
        }
        let mut own = form_in(&record.application).unwrap_or_default();
        own.earlier_replicas.insert(peer);
        own.sorts_maps &= own.earlier_replicas.len() <= byzantine.faulty;
        byzantine.sorts_maps.store(own.sorts_maps, Relaxed);
        record.application.insert(DIGESTS.into(), serde_json::to_value(own).expect("it is plain data"));
    }

    /// Only a replica saves digests.
    fn may_follow(&self, record: &Record) -> bool {
        record.stage <= Stage::Waiting || !record.is_founder(self.id())
    }
}

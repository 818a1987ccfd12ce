//! Feature negotiation: the one place where the protocol between hosts grows.
//!
//! In its introduction, each host announces its version of Synod and the names of its features. A feature *starts* once
//! all members have announced it, or a peer reports that it has started, and it never stops. Anything that an earlier
//! release cannot decode must wait for a feature: for its start if it enters the log, and otherwise for the receiver's
//! announcement.
//!
//! A founder is admitted only after it has met all others, so a new cluster takes its first step with every feature.
//!
//! # Rollbacks
//!
//! The start of a feature changes no data, so a member may still return to a release that lacks it, and is not
//! rejected. Its peers warn that it cannot follow once the application uses the feature. A program that promises
//! such a return [defers](Members::defer) the start.

use super::Members;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

const VERSION: &str = env!("CARGO_PKG_VERSION");

/// An extension of the protocol that earlier releases lack.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Feature {
    /// A learner reports how far its machine has applied the log.
    Progress,
    /// A command carries a time, an idempotency key or a lock operation.
    Context,
    /// An operator confirms a version of the application that is held back.
    Confirmation,
    /// A replica that joins is assigned the ID of a removed one.
    Reuse,
    /// A request to PBFT limits the size of its reply.
    ReplyLimit,
    /// A node of Dynamo lists its keys for a peer.
    Listing,
    /// The snapshot of a CRDT has compact parts, such as the packed runs of a text.
    CompactParts,
}

impl Feature {
    /// The features of this release. A new variant must be added here, or it never starts.
    const ALL: &[Feature] = &[
        Feature::Progress,
        Feature::Context,
        Feature::Confirmation,
        Feature::Reuse,
        Feature::ReplyLimit,
        Feature::Listing,
        Feature::CompactParts,
    ];

    /// Returns the name in announcements and in the member record. It must never change, or be used again.
    pub fn name(self) -> &'static str {
        match self {
            Feature::Progress => "progress",
            Feature::Context => "context",
            Feature::Confirmation => "confirmation",
            Feature::Reuse => "reuse",
            Feature::ReplyLimit => "reply limit",
            Feature::Listing => "listing",
            Feature::CompactParts => "compact parts",
        }
    }
}

/// What a node says about its release. The default stands for a release that announces nothing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
pub struct Announcement {
    /// The version of Synod.
    version: Option<String>,
    /// The names of its features, which this release need not know.
    features: BTreeSet<String>,
    /// The features that have started, as far as the node knows.
    started: BTreeSet<String>,
    /// The version of the membership that the node knows.
    membership: u64,
}

impl Announcement {
    /// Returns the announcement of a node of this release that is not a member yet.
    pub fn of_this_release() -> Self {
        let features = Feature::ALL.iter().map(|feature| feature.name().to_string()).collect();
        Announcement { version: Some(VERSION.into()), features, ..Announcement::default() }
    }

    /// Names the release in a message.
    fn release(&self) -> String {
        match &self.version {
            Some(version) => format!("Synod {version}"),
            None => "an earlier release of Synod".into(),
        }
    }
}

/// The part of the member record that concerns features. Earlier releases keep it as a field of the program.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Features {
    /// It includes what a later release has started on this node.
    pub started: BTreeSet<String>,
    /// The features that this node starts only after a peer has.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    deferred: BTreeSet<String>,
    /// The last announcement of each peer.
    announced: BTreeMap<usize, Announcement>,
}

impl Features {
    /// Starts every feature, for a cluster in which all nodes are known to run this release.
    pub fn start_all(&mut self) {
        self.started.extend(Announcement::of_this_release().features);
    }

    /// Starts the features that a peer has started, and those that all `others` have announced. They are the other
    /// members in version `membership`.
    fn advance(&mut self, others: &[usize], membership: u64) {
        // A newer membership may have a member that this node has never heard of.
        let is_current = self.announced.values().all(|theirs| theirs.membership <= membership);
        for feature in Feature::ALL {
            let is_reported = self.announced.values().any(|theirs| theirs.started.contains(feature.name()));
            let is_announced = is_current && others.iter().all(|id| self.peer_has(*id, *feature));
            if is_reported || is_announced && !self.deferred.contains(feature.name()) {
                self.started.insert(feature.name().into());
            }
        }
    }

    /// Forgets the announcement of a former holder of this ID.
    pub fn forget(&mut self, id: usize) {
        self.announced.remove(&id);
    }

    fn peer_has(&self, id: usize, feature: Feature) -> bool {
        self.announced.get(&id).is_some_and(|theirs| theirs.features.contains(feature.name()))
    }
}

impl Members {
    /// Returns whether the feature has started. Once that is true it stays so, also across restarts. The call takes one
    /// lock that is never held for long, and allocates nothing.
    pub fn has_started(&self, feature: Feature) -> bool {
        self.live().started.contains(feature.name())
    }

    /// Sets whether this node leaves the start of a feature to its peers, since it may return to a release without it.
    pub fn defer(&self, feature: Feature, is_deferred: bool) {
        let name = feature.name();
        let has_changed = match &mut self.record().features.deferred {
            deferred if is_deferred => deferred.insert(name.into()),
            deferred => deferred.remove(name),
        };
        if has_changed {
            self.notify();
        }
    }

    /// Returns whether the last announcement of node `id` has the feature. This node has them all.
    pub fn peer_has(&self, id: usize, feature: Feature) -> bool {
        id == self.id() || self.record().features.peer_has(id, feature)
    }

    /// Returns the members that have not announced the feature. Before its start, these are the ones that it waits for.
    pub fn members_without(&self, feature: Feature) -> Vec<usize> {
        let (others, _) = self.other_members();
        others.into_iter().filter(|id| !self.peer_has(*id, feature)).collect()
    }

    /// Returns the names of the features that have started, and that the announcement lacks.
    pub fn started_features_missing_from(&self, theirs: &Announcement) -> Vec<String> {
        self.record().features.started.difference(&theirs.features).cloned().collect()
    }

    /// Returns the version of Synod that each member has announced last, including this node. It is `None` for a member
    /// that this node has not met, or whose release announces none.
    pub fn synod_versions(&self) -> BTreeMap<usize, Option<String>> {
        let (others, _) = self.other_members();
        let record = self.record();
        let version = |id| record.features.announced.get(&id).and_then(|theirs| theirs.version.clone());
        let others = others.into_iter().map(|id| (id, version(id)));
        others.chain([(self.id(), Some(VERSION.into()))]).collect()
    }

    /// Returns this node's announcement.
    pub(super) fn announcement(&self) -> Announcement {
        let (_, membership) = self.other_members();
        let started = self.live().started.clone();
        Announcement { started, membership, ..Announcement::of_this_release() }
    }

    /// Records the announcement of a peer. It takes effect with the next save.
    pub(super) fn hear_announcement(&self, peer: usize, theirs: &Announcement) {
        let before = self.record().features.announced.insert(peer, theirs.clone());
        if before.as_ref() == Some(theirs) {
            return;
        }
        self.notify();
        let missing = self.started_features_missing_from(theirs);
        if !missing.is_empty() {
            tracing::warn!(
                node = self.id(),
                "node {peer} runs {}, which lacks features that have started in this cluster ({}); it cannot follow \
                 once the application uses them, so upgrade Synod on node {peer} before that",
                theirs.release(),
                missing.join(", ")
            );
        }
        let unknown = Vec::from_iter(theirs.started.difference(&Announcement::of_this_release().features).cloned());
        if !unknown.is_empty() {
            tracing::warn!(
                node = self.id(),
                "this node runs Synod {VERSION}, which lacks features that have started in this cluster ({}); it \
                 cannot follow once the application uses them, so upgrade Synod on this node before that",
                unknown.join(", ")
            );
        }
    }

    /// Starts in the record the features that are due, and forgets the announcements of former peers.
    pub(super) fn advance_features(&self) {
        // New storage is saved before the host has been told who the members are.
        if self.is_new() {
            return;
        }
        let (others, membership) = self.other_members();
        let addresses = self.peer_addresses();
        let is_peer = |id: usize| addresses.get(id).is_some_and(|address| !address.is_empty());
        let features = &mut self.record().features;
        features.advance(&others, membership);
        features.announced.retain(|id, _| is_peer(*id));
    }

    /// Returns the other members, including removed ones that may still vote, and the version of that membership.
    fn other_members(&self) -> (Vec<usize>, u64) {
        let record = self.with_gossip();
        let mut ids = BTreeSet::from_iter(record.changes.members(record.founders));
        ids.extend(record.leaving.keys());
        if self.is_static {
            let addresses = record.addresses();
            ids.extend((0..addresses.len()).filter(|id| !addresses[*id].is_empty()));
        }
        ids.remove(&self.id());
        (Vec::from_iter(ids), record.version)
    }
}

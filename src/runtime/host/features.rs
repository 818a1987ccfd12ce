//! Feature negotiation: the one place where the protocol between hosts grows.
//!
//! In its introduction, each host announces its version of Synod and the names of its features. A feature *starts* once
//! all members have announced it, or a peer reports that it has started, and it never stops. Anything that the previous
//! release cannot decode must wait for the start of a feature. A host that announces no version is refused.
//!
//! A founder is admitted only after it has met all others, so a new cluster takes its first step with every feature.
//!
//! # Rollbacks
//!
//! The start of a feature changes no data, so a member may still return to a release that lacks it, and is not
//! rejected. Its peers warn that it cannot follow once the application uses the feature.

use super::Members;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

const VERSION: &str = env!("CARGO_PKG_VERSION");

/// The features of the oldest release that may be a peer. They have always started. The announcement must say so,
/// because that release waits for them. A name must never change, or be used again.
const BASELINE: [&str; 7] = ["progress", "context", "confirmation", "reuse", "reply limit", "listing", "compact parts"];

/// Idempotency keys age on a [clock of their own](crate::service::idempotency), and no key displaces another.
const KEY_CLOCK: &str = "key clock";

/// The ID of a client's session names its cluster.
const NAMED_SESSIONS: &str = "named sessions";

/// A part of a replica's snapshot may have 4 GiB or more.
const LONG_PARTS: &str = "long parts";

/// An entry of a replica's log may have several commands.
const PACKS: &str = "packs";

/// A replica's commands may carry the leader's clock, and its log may fire timers.
const TIMERS: &str = "timers";

/// A replica's snapshots may have events.
const EVENTS: &str = "events";

/// A replica's log may replace a learner, and retire a silent voter.
const HEALING: &str = "healing";

/// What a node says about its release.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
pub struct Announcement {
    /// The version of Synod. Releases before 0.1.1 announce none.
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
        let started = BTreeSet::from(BASELINE.map(String::from));
        let mut features = started.clone();
        features.extend([KEY_CLOCK, NAMED_SESSIONS, LONG_PARTS, PACKS, TIMERS, EVENTS, HEALING].map(String::from));
        Announcement { version: Some(VERSION.into()), features, started, membership: 0 }
    }

    /// Returns whether this release can run beside the one that has made the announcement.
    pub(super) fn is_supported(&self) -> bool {
        self.version.is_some()
    }
}

/// The part of the member record that concerns features.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
pub(in crate::runtime) struct Features {
    /// It includes what a later release has started on this node.
    pub started: BTreeSet<String>,
    /// The last announcement of each peer.
    announced: BTreeMap<usize, Announcement>,
}

impl Features {
    /// Starts those of this node's `own` features that a peer has started, or that all `others` have announced. They
    /// are the other members in version `membership`.
    fn advance(&mut self, own: Announcement, others: &[usize], membership: u64) {
        // A newer membership may have a member that this node has never heard of.
        let is_current = self.announced.values().all(|theirs| theirs.membership <= membership);
        for feature in own.features {
            let is_reported = self.announced.values().any(|theirs| theirs.started.contains(&feature));
            let has_it = |id| self.announced.get(id).is_some_and(|theirs| theirs.features.contains(&feature));
            if is_reported || is_current && others.iter().all(has_it) {
                self.started.insert(feature);
            }
        }
    }

    /// Forgets the announcement of a former holder of this ID.
    pub fn forget(&mut self, id: usize) {
        self.announced.remove(&id);
    }
}

impl Members {
    /// Returns whether the log may have the entries that start and advance the clock of idempotency keys. Once that is
    /// true it stays so, also across restarts.
    pub fn has_key_clock(&self) -> bool {
        self.live().started.contains(KEY_CLOCK)
    }

    /// Starts every feature with the next save, for a new cluster whose nodes all run this release.
    pub fn start_all_features(&self) {
        self.record().features.started.extend(Announcement::of_this_release().features);
    }

    /// Returns the names of the features that have started, and that the announcement lacks.
    pub fn started_features_missing_from(&self, theirs: &Announcement) -> Vec<String> {
        self.record().features.started.difference(&theirs.features).cloned().collect()
    }

    /// Returns whether all members accept a session whose ID names the cluster.
    pub(in crate::runtime) fn has_named_sessions(&self) -> bool {
        self.live().started.contains(NAMED_SESSIONS)
    }

    /// Returns whether all members can read a snapshot with a part of 4 GiB or more.
    pub(in crate::runtime) fn has_long_parts(&self) -> bool {
        self.live().started.contains(LONG_PARTS)
    }

    /// Returns whether all members can read an entry of a replica's log that has several commands.
    pub(in crate::runtime) fn has_packs(&self) -> bool {
        self.live().started.contains(PACKS)
    }

    /// Returns whether all members can read the entries and the notes that have the leader's clock.
    pub(in crate::runtime) fn has_timers(&self) -> bool {
        self.live().started.contains(TIMERS)
    }

    /// Returns whether all members can read a snapshot that has events.
    pub(in crate::runtime) fn has_events(&self) -> bool {
        self.live().started.contains(EVENTS)
    }

    /// Returns whether all members can read the entries that replace a learner or retire a voter.
    pub(in crate::runtime) fn has_healing(&self) -> bool {
        self.live().started.contains(HEALING)
    }

    /// Returns the version of Synod that each member has announced last, including this node. It is `None` for a member
    /// that has announced none to this node yet.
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
        let mut announcement = Announcement { membership, ..Announcement::of_this_release() };
        announcement.started.extend(self.live().started.iter().cloned());
        announcement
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
                "node {peer} runs a release of Synod that lacks features that have started in this cluster ({}); it \
                 cannot follow once the application uses them, so upgrade Synod on node {peer} before that",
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
        features.advance(Announcement::of_this_release(), &others, membership);
        features.announced.retain(|id, _| is_peer(*id));
    }

    /// Returns the other members, including removed ones that may still vote, and the version of that membership.
    fn other_members(&self) -> (Vec<usize>, u64) {
        self.with_gossip(|record| {
            let mut ids = BTreeSet::from_iter(record.changes.members(record.founders));
            ids.extend(record.leaving.keys());
            if self.is_static {
                let addresses = record.addresses();
                ids.extend((0..addresses.len()).filter(|id| !addresses[*id].is_empty()));
            }
            ids.remove(&self.id());
            (Vec::from_iter(ids), record.version)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NEXT: &str = "next";

    fn next_release(has_started: bool, membership: u64) -> Announcement {
        let mut announcement = Announcement { membership, ..Announcement::of_this_release() };
        announcement.features.insert(NEXT.into());
        announcement.started.extend(has_started.then(|| NEXT.into()));
        announcement
    }

    /// Returns whether the feature starts on node 0 of three, which knows version 1 of the membership.
    fn starts_after<const N: usize>(announced: [(usize, Announcement); N]) -> bool {
        let mut features = Features { announced: announced.into(), ..Features::default() };
        features.advance(next_release(false, 1), &[1, 2], 1);
        features.started.contains(NEXT)
    }

    #[test]
    fn a_feature_starts_once_all_current_members_have_announced_it() {
        assert!(starts_after([(1, next_release(false, 1)), (2, next_release(false, 0))]));
        assert!(!starts_after([(1, next_release(false, 1))]));
        assert!(!starts_after([(1, next_release(false, 1)), (2, Announcement::of_this_release())]));
        assert!(!starts_after([(1, next_release(false, 1)), (2, next_release(false, 2))]));
    }

    /// A node that older peers have refused is advised to run 0.1.1 first, which obeys the record.
    #[test]
    fn the_baseline_is_recorded_only_after_a_supported_peer_was_met() {
        let mut features = Features::default();
        features.advance(Announcement::of_this_release(), &[1, 2], 0);
        assert!(features.started.is_empty());

        features.announced.insert(1, Announcement::of_this_release());
        features.advance(Announcement::of_this_release(), &[1, 2], 0);
        assert_eq!(features.started, Announcement::of_this_release().started);
    }

    #[test]
    fn the_key_clock_waits_for_a_member_of_the_previous_release() {
        let mut previous = Announcement::of_this_release();
        previous.features.remove(KEY_CLOCK);
        let mut features = Features::default();
        features.announced.insert(1, Announcement::of_this_release());
        for (last, has_started) in [(previous, false), (Announcement::of_this_release(), true)] {
            features.announced.insert(2, last);
            features.advance(Announcement::of_this_release(), &[1, 2], 0);
            assert_eq!(features.started.contains(KEY_CLOCK), has_started);
        }
    }

    #[test]
    fn a_feature_starts_once_a_peer_reports_its_start() {
        assert!(starts_after([(1, next_release(true, 2))]));
    }
}

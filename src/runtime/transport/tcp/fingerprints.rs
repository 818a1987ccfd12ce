//! Fingerprints of a node's state, by which replicas detect that they differ.
//!
//! The **origin** identifies the initial state. The dialing node sends it in its [handshake](super::wire), so that
//! earlier releases, which have no origin, reject a node that has one, and talk to all others as before.
//!
//! The **digest** describes a later state, and accompanies every keepalive. Its frame begins like those of
//! [`rollback`](super::rollback), so earlier releases ignore it.

use super::Tcp;
use super::frame::HEADER;
use super::handshake::{Failure, number};
use super::peers::Shared;
use super::storage_ids::Known;
use crate::runtime::store::Moment;
use crate::runtime::transport::counters::Refusal;
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The first bytes of a frame with a digest: an encoding that no sequence number uses.
const PREFIX: [u8; 10] = [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0];

/// The origin and the latest state digest of a node, and what it knows of its peers'. Clones share their contents.
///
/// Nodes with different origins refuse each other's connections. Digests are only delivered: the application decides
/// what they contain, and compares them.
#[derive(Clone, Debug, Default)]
pub struct Fingerprints {
    origin: Option<u64>,
    exchanged: Arc<Mutex<Exchanged>>,
}

#[derive(Debug, Default)]
struct Exchanged {
    own: Option<Vec<u8>>,
    peers: BTreeMap<Id, Vec<u8>>,
    foreign: BTreeSet<Id>,
}

impl Fingerprints {
    /// The maximum length of a digest, in bytes.
    pub const DIGEST_LIMIT: usize = 64;

    /// Creates the fingerprints of a node whose initial state has this checksum. `None` stands for the default state,
    /// and is the origin of every node that sets no fingerprints.
    pub fn new(origin: Option<u64>) -> Self {
        Fingerprints { origin, exchanged: Arc::default() }
    }

    /// Replaces the digest that is sent to the peers with each keepalive.
    ///
    /// # Panics
    ///
    /// Panics if `digest` is longer than [`DIGEST_LIMIT`](Self::DIGEST_LIMIT).
    pub fn publish(&self, digest: Vec<u8>) {
        assert!(digest.len() <= Self::DIGEST_LIMIT, "a digest must have at most {} bytes", Self::DIGEST_LIMIT);
        self.exchanged().own = Some(digest);
    }

    /// Returns the latest digest received from each peer.
    pub fn of_peers(&self) -> BTreeMap<Id, Vec<u8>> {
        self.exchanged().peers.clone()
    }

    /// Returns the peers that were rejected for their origin, and have not connected since.
    pub fn foreign(&self) -> Vec<Id> {
        self.exchanged().foreign.iter().copied().collect()
    }

    /// Takes note of a frame that is no message, and records its digest if it has one.
    pub(super) fn hear(&self, peer: Id, frame: &[u8]) {
        let mut exchanged = self.exchanged();
        exchanged.foreign.remove(&peer);
        if let Some(digest) = frame.strip_prefix(&PREFIX).filter(|digest| digest.len() <= Self::DIGEST_LIMIT) {
            exchanged.peers.insert(peer, digest.to_vec());
        }
    }

    fn exchanged(&self) -> MutexGuard<'_, Exchanged> {
        self.exchanged.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Tcp {
    /// Sets the node's origin, and the channel for its state digests.
    ///
    /// # Panics
    ///
    /// Panics unless [`with_store`](Tcp::with_store) was called before.
    #[must_use]
    pub fn with_fingerprints(mut self, fingerprints: Fingerprints) -> Self {
        self.known.as_mut().expect("with_store must be called before with_fingerprints").fingerprints = fingerprints;
        self
    }
}

impl Known {
    /// Returns the frames that replace an empty keepalive: the store's [news](Known::news), and the digest.
    pub(super) fn keepalive(&self, told: &mut Option<Moment>) -> Option<Vec<u8>> {
        let mut frames = self.news(told).unwrap_or_default();
        if let Some(digest) = &self.fingerprints.exchanged().own {
            let length: [u8; HEADER] = ((PREFIX.len() + digest.len()) as u32).to_be_bytes();
            frames.extend([&length[..], &PREFIX, digest].concat());
        }
        Some(frames).filter(|frames| !frames.is_empty())
    }
}

impl<W> Shared<W> {
    /// Returns this node's origin.
    pub(super) fn origin(&self) -> Option<u64> {
        self.known.as_ref()?.fingerprints.origin
    }

    /// Rejects a dialing node with another origin. This must precede anything that records the node's storage ID, so
    /// that the node can return with the right storage.
    pub(super) fn check_origin(&self, peer: Id, origin: Option<u64>) -> Result<(), Failure> {
        if origin == self.origin() {
            return Ok(());
        }
        if let Some(known) = self.known.as_ref().filter(|_| self.peer(peer).is_some())
            && known.fingerprints.exchanged().foreign.insert(peer)
        {
            tracing::error!(
                node = self.identity.number(),
                "rejecting node {}: it started from a different initial state, such as another backup",
                number(peer)
            );
        }
        Err(Failure::Refused(Refusal::Cluster))
    }
}

#[cfg(test)]
mod tests {
    use super::super::frame;
    use super::*;

    /// Releases that exchange storage positions skip every frame that begins with nine bytes 0xff, and read a position
    /// only after the number `u64::MAX`.
    #[test]
    fn a_digest_is_neither_a_message_nor_a_position() {
        assert_eq!(PREFIX[..9], [0xff; 9]);
        let digest = [&PREFIX[..], &[1, 2, 3]].concat();
        assert!(!matches!(frame::decode::<Moment>(&digest), Ok((u64::MAX, _))));
        let fingerprints = Fingerprints::default();
        fingerprints.hear(Id::from(1), &digest);
        fingerprints.hear(Id::from(2), &[&PREFIX[..], &[0; Fingerprints::DIGEST_LIMIT + 1]].concat());
        assert_eq!(fingerprints.of_peers(), BTreeMap::from([(Id::from(1), vec![1, 2, 3])]));
    }
}

//! The comparison of state digests, for replicas and for the key-value server. Digests travel with keepalives.

use crate::consensus::replicated_log::Configuration;
use crate::runtime::transport::tcp::Fingerprints;
use serde::{Serialize, de::DeserializeOwned};
use stateright::actor::Id;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The maximum time between two comparisons.
const MAX_INTERVAL: Duration = Duration::from_secs(600);

/// The ratio of that time to the time that a digest takes, which limits digests to 1% of a core.
const IDLE_RATIO: u32 = 100;

/// The result of the last comparison with each member.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Comparison {
    equal: BTreeSet<usize>,
    different: BTreeSet<usize>,
}

impl Comparison {
    /// Returns the time until the next comparison, given the `cost` of a digest.
    pub fn interval(minimum: Duration, cost: Duration) -> Duration {
        (IDLE_RATIO * cost).min(MAX_INTERVAL).max(minimum)
    }

    /// Replaces the digest that the peers get.
    pub fn publish(fingerprints: &Fingerprints, digest: &impl Serialize) {
        fingerprints.publish(postcard::to_vec(digest).expect("numbers can be encoded"));
    }

    /// Returns what each member has published last.
    pub fn published<T: DeserializeOwned>(fingerprints: &Fingerprints, members: Configuration) -> BTreeMap<usize, T> {
        let peers = fingerprints.of_peers().into_iter().filter(|(peer, _)| members.members().contains(*peer));
        peers.filter_map(|(peer, bytes)| Some((peer.into(), postcard::from_bytes(&bytes).ok()?))).collect()
    }

    /// Records a result, and returns whether it is a new difference.
    pub fn record(&mut self, peer: usize, is_equal: bool) -> bool {
        let Comparison { equal, different } = self;
        let (now, before) = if is_equal { (equal, different) } else { (different, equal) };
        before.remove(&peer);
        now.insert(peer) && !is_equal
    }

    /// Forgets the nodes that have left.
    pub fn retain(&mut self, members: Configuration) {
        for peers in [&mut self.equal, &mut self.different] {
            peers.retain(|peer| members.members().contains(Id::from(*peer)));
        }
    }

    /// Returns the members whose state differs from this node's.
    pub fn different(&self) -> &BTreeSet<usize> {
        &self.different
    }
}

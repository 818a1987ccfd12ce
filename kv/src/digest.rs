//! Detects nodes whose data differ, by comparing digests of the store at the same log index.
//!
//! The leader periodically announces a checkpoint: its current log index and version. Every node computes the digest of
//! its keys at that checkpoint, going back through the history of changes if it has applied more. Digests travel with
//! the transport's keepalives, so they add nothing to the log, and nodes of earlier versions ignore them.
//!
//! A node whose data differs from a majority's is *outvoted*, and serves no client until a majority agrees with it. The
//! member record keeps that verdict across restarts.

use super::backend::{Replicated, Standing};
use super::config::Settings;
use super::members::Members;
use super::origin::Origin;
use crate::exit::Refusal;
use metrics::{describe_gauge, gauge};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use synod::runtime::host;
use synod::runtime::transport::tcp::Fingerprints;
use synod::service::key_value::KeyValue;
use synod::service::key_value::keyspace::Keyspace;
use synod::stateright::actor::Id;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep};

/// The minimum time between two checkpoints.
const INTERVAL: Duration = Duration::from_secs(10);

/// How often a node looks at its peers' digests.
const POLL: Duration = Duration::from_millis(200);

/// The field of the member record that says whether the node is outvoted.
const OUTVOTED: &str = "outvoted";

/// Returns a checksum of the store's version, and of its keys with their values and versions. It must be the same in
/// every build.
pub fn digest(store: &KeyValue) -> u32 {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(&store.version().to_le_bytes());
    // The empty key holds the membership, and has no history.
    for (key, held) in store.range("", Some("")) {
        let numbers = [key.len() as u64, held.value.len() as u64, held.version].map(u64::to_le_bytes);
        [numbers.as_flattened(), key.as_bytes(), &held.value].into_iter().for_each(|bytes| hasher.update(bytes));
    }
    hasher.finalize()
}

/// A point in the log, as a node publishes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Checkpoint {
    /// A random number, which distinguishes the checkpoints of an idle cluster.
    round: u32,
    index: u64,
    /// The leader's version at that index.
    version: u64,
    /// The node's digest; `None` while it is being computed, or if the history does not reach back far enough.
    digest: Option<u32>,
}

impl Checkpoint {
    /// Computes the digest of a store that has applied the log up to `applied`, which is at least the index.
    fn digest_of(self, store: &Keyspace, applied: u64) -> Option<u32> {
        match applied == self.index || store.map().version() <= self.version {
            true => Some(digest(store.map())),
            false => store.at(self.version).ok().as_ref().map(digest),
        }
    }
}

/// The results of the comparisons.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Comparison {
    /// The log index of this node's latest digest.
    index: Option<u64>,
    /// That digest.
    digest: Option<u32>,
    /// The members whose data was equal or different.
    #[serde(flatten)]
    pub members: host::Comparison,
}

/// What a node knows about the agreement of its data with its peers'.
#[derive(Debug)]
pub struct Integrity {
    /// The backup that the cluster was restored from.
    pub origin: Option<Origin>,
    /// The transport's side of the comparison.
    pub fingerprints: Fingerprints,
    comparison: Mutex<Comparison>,
    is_outvoted: AtomicBool,
    cluster: String,
    id: usize,
    interval: Duration,
}

impl Integrity {
    /// Reads the node's origin, and the verdict of its last comparison.
    pub fn open(settings: &Settings, members: &Members) -> Result<Arc<Self>, Refusal> {
        let (origin, node) = (Origin::read(&settings.data)?, &settings.node);
        Ok(Arc::new(Integrity {
            origin,
            fingerprints: Fingerprints::new(origin.map(Origin::fingerprint)),
            comparison: Mutex::default(),
            is_outvoted: AtomicBool::new(members.get(OUTVOTED) == Some(true)),
            cluster: node.cluster.clone(),
            id: node.id,
            interval: INTERVAL.mul_f64(node.timers.scale.clamp(0.2, 1.0)),
        }))
    }

    /// Returns the results so far.
    pub fn comparison(&self) -> MutexGuard<'_, Comparison> {
        self.comparison.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns whether a majority has had other data, and none has had this node's since.
    pub fn is_outvoted(&self) -> bool {
        self.is_outvoted.load(Relaxed)
    }

    /// Computes and compares digests until the node stops.
    pub async fn compare(self: Arc<Self>, standing: watch::Receiver<Standing>, members: Arc<Members>) {
        describe_gauge!("synod_state_differs", "Number of members whose data differs from this node's");
        let differs = gauge!("synod_state_differs", "cluster" => self.cluster.clone(), "node" => self.id.to_string());
        let (mut own, mut due) = (None::<Checkpoint>, Instant::now());
        let mut saved = self.is_outvoted();
        while standing.has_changed().is_ok() {
            sleep(POLL).await;
            let Standing { leader, applied, replicated, .. } = standing.borrow().clone();
            let (Some(applied), Some(replicated)) = (applied, replicated) else { continue };
            let peers = host::Comparison::published(&self.fingerprints, replicated.configuration);
            if let Some(own) = own {
                differs.set(self.record(own, &peers, &replicated) as f64);
            }
            let is_outvoted = self.is_outvoted();
            // A save that fails is repeated at the next poll.
            if saved != is_outvoted && save_verdict(members.clone(), is_outvoted).await {
                saved = is_outvoted;
            }
            let next = if leader == Some(self.id) {
                let (round, version) = (RandomState::new().hash_one(()) as u32, replicated.machine.map().version());
                (Instant::now() >= due).then_some(Checkpoint { round, index: applied, version, digest: None })
            } else {
                let announced = leader.and_then(|leader| peers.get(&leader).copied());
                announced.filter(|next| next.index <= applied && own.is_none_or(|own| own.round != next.round))
            };
            if let Some(next) = next {
                let started = Instant::now();
                own = Some(self.measure(next, replicated.machine, applied).await);
                due = Instant::now() + host::Comparison::interval(self.interval, started.elapsed());
            }
        }
    }

    /// Publishes a checkpoint at once, while the peers' histories still reach it, and again with its digest.
    async fn measure(&self, checkpoint: Checkpoint, store: Keyspace, applied: u64) -> Checkpoint {
        let publish = |digest| {
            let checkpoint = Checkpoint { digest, ..checkpoint };
            host::Comparison::publish(&self.fingerprints, &checkpoint);
            checkpoint
        };
        publish(None);
        publish(spawn_blocking(move || checkpoint.digest_of(&store, applied)).await.ok().flatten())
    }

    /// Compares the digests that have the same index, and returns the number of members that differ.
    fn record(&self, own: Checkpoint, peers: &BTreeMap<usize, Checkpoint>, replicated: &Replicated) -> usize {
        let mut comparison = self.comparison();
        let Comparison { index, digest, members } = &mut *comparison;
        if own.digest.is_some() {
            (*index, *digest) = (Some(own.index), own.digest);
        }
        let mut agreeing = vec![self.id];
        for (peer, other) in peers.iter().filter(|(_, other)| other.index == own.index) {
            let Some((here, there)) = own.digest.zip(other.digest) else { continue };
            agreeing.extend((here == there).then_some(*peer));
            if members.record(*peer, here == there) {
                tracing::error!(
                    "the data of node {peer} differs from this node's at log index {}: its digest is {there}, not \
                     {here}; replace the node that differs from the majority",
                    own.index
                );
            }
        }
        members.retain(replicated.configuration);
        let different = Vec::from_iter(members.different().iter().copied());
        let is_majority =
            |ids: &[usize]| replicated.configuration.is_quorum(ids.iter().copied().map(Id::from).collect());
        // The verdict stands while neither holds: a restart or the removal of a peer repairs nothing.
        if is_majority(&different) {
            self.is_outvoted.store(true, Relaxed);
        } else if is_majority(&agreeing) {
            self.is_outvoted.store(false, Relaxed);
        }
        different.len()
    }
}

/// Returns whether the member record has the verdict durably.
async fn save_verdict(members: Arc<Members>, is_outvoted: bool) -> bool {
    members.set(OUTVOTED, is_outvoted);
    matches!(spawn_blocking(move || members.save()).await, Ok(Ok(())))
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;
    use synod::consensus::raft::StateMachine;
    use synod::service::key_value::Condition;
    use synod::service::key_value::keyspace::Action;

    fn store(writes: &[(&str, &str)]) -> Keyspace {
        let mut store = Keyspace::default();
        for (key, value) in writes {
            store.apply(&Action::Put { key: (*key).into(), value: (*value).into(), condition: Condition::Always });
        }
        store
    }

    /// The value is from zlib's CRC-32 of the same bytes. Origins in data directories depend on it.
    #[test]
    fn the_digest_is_stable_and_covers_keys_values_and_versions() {
        assert_eq!(digest(store(&[("a", "bc")]).map()), 3_618_970_207);
        let stores: [&[_]; 5] =
            [&[("a", "bc")], &[("ab", "c")], &[("a", "bd")], &[("a", "1"), ("b", "1")], &[("b", "1"), ("a", "1")]];
        assert_eq!(BTreeSet::from(stores.map(|writes| digest(store(writes).map()))).len(), stores.len());
    }

    #[test]
    fn a_node_that_has_applied_more_computes_the_digest_of_the_checkpoint() {
        let writes = [("a", "1"), ("", "members"), ("a", "2"), ("", "other members"), ("b", "3")];
        let checkpoint = Checkpoint { round: 0, index: 7, version: 2, digest: None };
        let leader = checkpoint.digest_of(&store(&writes[..2]), 7);
        assert!(leader.is_some() && checkpoint.digest_of(&store(&writes), 10) == leader);
        assert_ne!(checkpoint.digest_of(&store(&writes), 7), leader, "another version at the same index");
        let mut installed = Keyspace::default();
        installed.restore(store(&writes).snapshot().iter());
        assert_eq!(checkpoint.digest_of(&installed, 10), None, "a snapshot has no history");
    }
}

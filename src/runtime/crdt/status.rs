//! What a replica knows about its peers.

use crate::runtime::env::lock;
use crate::runtime::host::Members;
use crate::time::vector::VectorClock;
use serde::Serialize;
use stateright::actor::Id;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::time::Instant;

/// The field of an introduction that says that its sender has failed to read a message. That failure closes the
/// connection, so the introduction arrives where a keepalive might not.
pub(super) const CANNOT_READ: &str = "cannot_read";

/// The state of a [`Replica`](super::Replica), for monitoring.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Status {
    /// The number of edits that this replica has from each process.
    pub version: VectorClock,
    /// Whether this replica, since its start, has received edits that its program cannot read. It gets those and all
    /// that follow once it runs their author's release.
    pub cannot_read: bool,
    /// The replicas that this one has ever met, unless their address is empty now.
    pub peers: BTreeMap<usize, PeerStatus>,
}

/// What a replica knows about one peer.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct PeerStatus {
    /// The time since the peer's last message, or `None` if there was none since this replica started. A healthy peer
    /// sends several each second.
    pub last_contact: Option<Duration>,
    /// The number of edits that this replica has, and the peer did not have at that contact.
    pub lacks: Option<u64>,
    /// Whether the peer, since its start, has received edits that its program cannot read.
    pub cannot_read: bool,
    /// Whether the peer had another value than this replica when both last had the same version. That is a bug in the
    /// CRDT or in its serialization. Both replicas keep serving.
    pub state_differs: bool,
}

/// The last contact with each peer. Clones share their contents.
#[derive(Clone, Default)]
pub(super) struct Contacts(Arc<Mutex<BTreeMap<usize, Contact>>>);

struct Contact {
    time: Instant,
    version: VectorClock,
    state_differs: bool,
}

impl Contacts {
    pub fn note(&self, peer: Id, version: &VectorClock) {
        let time = Instant::now();
        let mut contacts = lock(&self.0);
        let new = || Contact { time, version: VectorClock::default(), state_differs: false };
        let contact = contacts.entry(peer.into()).or_insert_with(new);
        contact.time = time;
        contact.version.merge(version);
    }

    /// Records the result of a comparison, and returns whether it is a new difference.
    pub fn record(&self, peer: Id, state_differs: bool) -> bool {
        let mut contacts = lock(&self.0);
        let Some(contact) = contacts.get_mut(&peer.into()) else { return false };
        let differed = std::mem::replace(&mut contact.state_differs, state_differs);
        state_differs && !differed
    }

    pub fn status(&self, version: VectorClock, host: &Members) -> Status {
        let mut peers = BTreeMap::new();
        for id in host.known_peers() {
            let cannot_read = host.of_peer(id, CANNOT_READ).unwrap_or(false);
            let contacts = lock(&self.0);
            let contact = contacts.get(&id);
            let peer = PeerStatus {
                last_contact: contact.map(|contact| contact.time.elapsed()),
                lacks: contact.map(|contact| version.events() - version.meet(&contact.version).events()),
                cannot_read,
                state_differs: contact.is_some_and(|contact| contact.state_differs),
            };
            peers.insert(id, peer);
        }
        Status { cannot_read: host.announced(CANNOT_READ).unwrap_or(false), version, peers }
    }
}

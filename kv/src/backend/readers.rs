//! Feature negotiation for rolling upgrades: tracks which nodes can decode the newer entry types. Such an entry must
//! not be proposed until every node supports it, because a node stops at an entry that it cannot decode.
//!
//! Each node announces its support once, in a form that every release understands and retains. It opens a Raft client
//! session and proposes a no-op command whose serial number encodes the node's ID and feature level.
//!
//! A cluster that was bootstrapped at this level has no older nodes, so it does not wait for a founder that is absent.

use super::Standing;
use super::quorum::LOOK_AGAIN;
use crate::members::{KEY, LEVEL};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use synod::consensus::raft::{Clients, Indication, Request};
use synod::quorum::ProcessSet;
use synod::runtime::{Handle, node};
use synod::service::key_value::Condition;
use synod::service::key_value::keyspace::{Action, Reply};
use synod::stateright::actor::Id;
use tokio::sync::watch;
use tokio::time::sleep;

/// How many bits of the serial number hold the ID. The feature level is above them.
const BELOW: u32 = 32;

/// The bit of the serial number that says that the cluster was bootstrapped at that level.
const INITIAL: u64 = 1 << 63;

/// What the nodes have announced about this build's feature level.
#[derive(Clone, Copy, Debug)]
pub struct Readers {
    /// The nodes that support it.
    pub confirmed: ProcessSet,
    /// Whether the cluster was bootstrapped at this level, so that it has no older nodes to wait for.
    pub is_initial: bool,
}

/// Collects the announcements.
pub fn readers(clients: &Clients<Reply>) -> Readers {
    let serials = || clients.iter().map(|(_, client)| client.serial).filter(|it| (it & !INITIAL) >> BELOW >= LEVEL);
    let ids = serials().map(|serial| serial as u32 as usize).filter(|id| *id < ProcessSet::LIMIT);
    Readers { confirmed: ids.map(Id::from).collect(), is_initial: serials().any(|serial| serial & INITIAL != 0) }
}

/// Announces this node's level as soon as it is in the cluster, unless that was done before.
pub async fn say(
    node: Handle<Request<Action>, Indication<Reply>>,
    mut standing: watch::Receiver<Standing>,
    requests: Arc<AtomicU64>,
    is_initial: bool,
) {
    let own = Id::from(node.status().id);
    let serial = if is_initial { INITIAL } else { 0 } | LEVEL << BELOW | usize::from(own) as u64;
    let is_in = |standing: &Standing| {
        let replicated = standing.replicated.as_ref();
        standing.leader.is_some() && replicated.is_some_and(|now| now.configuration.members().contains(own))
    };
    while let Ok(there) = standing.wait_for(is_in).await.map(|now| now.replicated.clone()) {
        if there.is_none_or(|there| there.readers.confirmed.contains(own)) {
            return;
        }
        match node.call(Request::Open { number: requests.fetch_add(1, Relaxed) }, Request::is_answered_by).await {
            Ok(Indication::Opened { session, .. }) => {
                let number = requests.fetch_add(1, Relaxed);
                // No value has the number 0.
                let command = Action::Delete { key: KEY.into(), condition: Condition::Version(0) };
                let request = Request::ProposeOnce { number, session, serial, command };
                let _ = node.call(request, Request::is_answered_by).await;
            }
            Ok(_) | Err(node::Error::Suspended(_)) => {}
            Err(_) => return,
        }
        sleep(LOOK_AGAIN).await;
    }
}

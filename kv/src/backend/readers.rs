//! Feature negotiation for rolling upgrades: tracks which nodes can decode the newer entry types. Such an entry must
//! not be proposed until every node supports it, because a node stops at an entry that it cannot decode.
//!
//! Each node announces its support once, in a form that every release understands and retains. It opens a Raft client
//! session and proposes a no-op command whose serial number encodes the node's ID and feature level.

use super::Standing;
use super::quorum::LOOK_AGAIN;
use crate::members::KEY;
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

/// What this version can read. A later one that has more to say counts on.
const LEVEL: u64 = 1;

/// How many bits an id has below that.
const BELOW: u32 = 32;

/// Those that have said that they can read what this version writes.
pub fn readers(clients: &Clients<Reply>) -> ProcessSet {
    let can_read = clients.iter().filter(|(_, client)| client.serial >> BELOW >= LEVEL);
    let ids = can_read.map(|(_, client)| client.serial as u32 as usize);
    ids.filter(|id| *id < ProcessSet::LIMIT).map(Id::from).collect()
}

/// Says it of this node, as soon as it is in the cluster, unless it was said before.
pub async fn say(
    node: Handle<Request<Action>, Indication<Reply>>,
    mut standing: watch::Receiver<Standing>,
    requests: Arc<AtomicU64>,
) {
    let own = Id::from(node.status().id);
    let is_in = |standing: &Standing| {
        let replicated = standing.replicated.as_ref();
        standing.leader.is_some() && replicated.is_some_and(|now| now.configuration.members().contains(own))
    };
    while let Ok(there) = standing.wait_for(is_in).await.map(|now| now.replicated.clone()) {
        if there.is_none_or(|there| there.readers.contains(own)) {
            return;
        }
        match node.call(Request::Open { number: requests.fetch_add(1, Relaxed) }, Request::is_answered_by).await {
            Ok(Indication::Opened { session, .. }) => {
                let (number, serial) = (requests.fetch_add(1, Relaxed), LEVEL << BELOW | usize::from(own) as u64);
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

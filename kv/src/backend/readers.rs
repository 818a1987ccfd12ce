//! Which nodes can read what earlier versions of the program cannot. None of that may come into the log before all of
//! them can: a node that cannot read an entry stops there.
//!
//! Each node says it once, in a way that every version understands and keeps: it opens a session in the log, as clients
//! of Raft may, and has something done there that changes nothing, under a number that says who it is and what it can
//! read.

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

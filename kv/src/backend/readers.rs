//! Announces that this node reads transactions, leases and idempotency keys. A node of 0.1.1 refuses those requests
//! until the voters have announced that. This build waits for no announcement, because all its peers read them.
//!
//! A node announces once. It opens a Raft client session, and proposes a no-op command whose serial number encodes its
//! ID and feature level. A new kind of entry waits for a feature of the host instead.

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

/// The feature level of every release since 8e0ae24. The serial number of an ordinary command has level 0.
const LEVEL: u64 = 1;

/// The number of low bits of a serial number that hold the ID. The feature level is above them.
const ID_BITS: u32 = 32;

/// The bit which says that the cluster has no node below that level, so that 0.1.1 does not wait for an absent voter.
const NO_OLDER_NODES: u64 = 1 << 63;

/// Returns the serial number with which `node` announces its level.
fn serial_of(node: Id) -> u64 {
    NO_OLDER_NODES | LEVEL << ID_BITS | usize::from(node) as u64
}

/// Returns the node that has announced its level with this serial number, if it is an announcement.
fn announcer(serial: u64) -> Option<Id> {
    let node = serial as u32 as usize;
    ((serial & !NO_OLDER_NODES) >> ID_BITS >= LEVEL && node < ProcessSet::LIMIT).then(|| Id::from(node))
}

/// Returns the nodes that have announced their level.
pub fn announced(clients: &Clients<Reply>) -> ProcessSet {
    clients.iter().filter_map(|(_, client)| announcer(client.serial)).collect()
}

/// Announces this node's level as soon as it is in the cluster, unless that was done before.
pub async fn announce(
    node: Handle<Request<Action>, Indication<Reply>>,
    mut standing: watch::Receiver<Standing>,
    requests: Arc<AtomicU64>,
) {
    let own = Id::from(node.status().id);
    let serial = serial_of(own);
    let is_in = |standing: &Standing| {
        let replicated = standing.replicated.as_ref();
        standing.leader.is_some() && replicated.is_some_and(|now| now.configuration.members().contains(own))
    };
    while let Ok(there) = standing.wait_for(is_in).await.map(|now| now.replicated.clone()) {
        if there.is_none_or(|there| there.announced.contains(own)) {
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_announcement_keeps_its_serial_number() {
        assert_eq!(serial_of(Id::from(63)), 0x8000_0001_0000_003f);
        assert_eq!(announcer(0x8000_0001_0000_003f), Some(Id::from(63)));
        assert_eq!(announcer(0x0000_0001_0000_0002), Some(Id::from(2)));
        assert_eq!(announcer(7), None);
    }
}

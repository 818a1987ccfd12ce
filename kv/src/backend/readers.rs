//! Feature negotiation for rolling upgrades: tracks which nodes can decode the newer entry types. Such an entry must
//! not be proposed until every node supports it, because a node stops at an entry that it cannot decode.
//!
//! Each node announces its support once, in a form that every release understands and retains. It opens a Raft client
//! session and proposes a no-op command whose serial number encodes the node's ID and feature level.
//!
//! A cluster that was bootstrapped at this level has no older nodes, so it does not wait for a founder that is absent.
//!
//! This form stays for level 1. A new kind of entry waits for a [`Feature`](synod::runtime::host::Feature) instead.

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

/// What a node announces. Only this type reads or writes the serial number that carries it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Announcement {
    node: usize,
    /// The node's feature level. It is 0 for the serial number of an ordinary command.
    level: u64,
    /// Whether the cluster was bootstrapped at that level.
    is_initial: bool,
}

impl Announcement {
    /// The number of low bits that hold the ID. The feature level is above them.
    const ID_BITS: u32 = 32;

    const INITIAL: u64 = 1 << 63;

    fn from_serial(serial: u64) -> Self {
        Announcement {
            node: serial as u32 as usize,
            level: (serial & !Self::INITIAL) >> Self::ID_BITS,
            is_initial: serial & Self::INITIAL != 0,
        }
    }

    fn to_serial(self) -> u64 {
        let initial = if self.is_initial { Self::INITIAL } else { 0 };
        initial | self.level << Self::ID_BITS | self.node as u64
    }
}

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
    let all = || clients.iter().map(|(_, client)| Announcement::from_serial(client.serial));
    let current = || all().filter(|announcement| announcement.level >= LEVEL);
    let ids = current().map(|announcement| announcement.node).filter(|id| *id < ProcessSet::LIMIT);
    let is_initial = current().any(|announcement| announcement.is_initial);
    Readers { confirmed: ids.map(Id::from).collect(), is_initial }
}

/// Announces this node's level as soon as it is in the cluster, unless that was done before.
pub async fn say(
    node: Handle<Request<Action>, Indication<Reply>>,
    mut standing: watch::Receiver<Standing>,
    requests: Arc<AtomicU64>,
    is_initial: bool,
) {
    let own = Id::from(node.status().id);
    let serial = Announcement { node: own.into(), level: LEVEL, is_initial }.to_serial();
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

#[cfg(test)]
mod tests {
    use super::Announcement;

    #[test]
    fn an_announcement_keeps_its_serial_number() {
        for (serial, announcement) in [
            (0x0000_0001_0000_0002, Announcement { node: 2, level: 1, is_initial: false }),
            (0x8000_0001_0000_003f, Announcement { node: 63, level: 1, is_initial: true }),
            (7, Announcement { node: 7, level: 0, is_initial: false }),
        ] {
            assert_eq!(announcement.to_serial(), serial);
            assert_eq!(Announcement::from_serial(serial), announcement);
        }
    }
}

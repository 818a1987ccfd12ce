//! Gives a restored cluster versions that no earlier cluster has issued.
//!
//! The first version is the time in microseconds since the Unix epoch. No cluster issues a million versions a second,
//! so versions never overtake the clock, and each restore starts above all earlier ones: also if the same backup is
//! restored twice, which no offset derived from the backup would achieve.

use super::Standing;
use super::quorum::LOOK_AGAIN;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::{SystemTime, UNIX_EPOCH};
use synod::consensus::raft::{Indication, Request};
use synod::runtime::Handle;
use synod::service::key_value::keyspace::{Action, Reply};
use tokio::sync::watch;
use tokio::time::sleep;

/// The reason why a restored node does not serve clients yet.
pub const ADVANCING: &str = "the restored cluster has not chosen its first version yet";

/// Returns the version with which a cluster restored now would start.
pub fn first_version() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |since| since.as_micros() as u64)
}

/// Proposes the first version, if the node's store awaits one.
pub async fn advance(
    node: Handle<Request<Action>, Indication<Reply>>,
    mut standing: watch::Receiver<Standing>,
    requests: Arc<AtomicU64>,
) {
    let awaits = |now: &Standing| now.replicated.as_ref().is_some_and(|now| now.machine.awaits_advance());
    while standing.wait_for(|now| now.leader.is_some()).await.is_ok_and(|now| awaits(&now)) {
        let (number, command) = (requests.fetch_add(1, Relaxed), Action::Advance { to: first_version() });
        // The outcome shows in the store.
        let _ = node.call(Request::Propose { number, command }, Request::is_answered_by).await;
        if standing.has_changed().is_err() {
            return;
        }
        sleep(LOOK_AGAIN).await;
    }
}

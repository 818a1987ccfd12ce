//! Detects that a node is too far behind its leader to answer clients.
//!
//! A follower cannot tell from its own log how much it lacks, or how long that will take to arrive. So the node
//! periodically makes a linearizable read, as a client would.

use super::Standing;
use super::quorum::LOOK_AGAIN;
use crate::members::KEY;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use synod::consensus::raft::{Indication, Request};
use synod::runtime::Handle;
use synod::service::key_value::keyspace::{Action, Reply};
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

/// The time between two reads, and the least time that one may take.
const INTERVAL: Duration = Duration::from_millis(500);

/// The reason that a lagging node reports.
pub const BEHIND: &str = "this node cannot answer reads in time: it is catching up with the leader, or stalled";

/// Sets `is_current` to whether the last read was answered within half the clients' timeout. Runs until the node stops.
pub async fn probe(
    node: Handle<Request<Action>, Indication<Reply>>,
    mut standing: watch::Receiver<Standing>,
    requests: Arc<AtomicU64>,
    client_timeout: Duration,
    is_current: Arc<AtomicBool>,
) {
    let limit = INTERVAL.max(client_timeout / 2);
    loop {
        if standing.borrow().leader.is_none() {
            is_current.store(false, Relaxed);
        }
        if standing.wait_for(|standing| standing.leader.is_some()).await.is_err() {
            return;
        }
        let request = Request::Read { number: requests.fetch_add(1, Relaxed), query: Action::Get { key: KEY.into() } };
        let mut read = pin!(node.call(request, Request::is_answered_by));
        let answer = timeout(limit, &mut read).await;
        let is_answered = matches!(answer, Ok(Ok(Indication::Answered { .. })));
        is_current.store(is_answered, Relaxed);
        if answer.is_err() {
            // A read stays in the node until it is answered, so more would pile up.
            let _ = read.await;
        }
        sleep(if is_answered { INTERVAL } else { LOOK_AGAIN }).await;
    }
}

//! Reconciles the cluster's membership with the desired membership.
//!
//! The desired membership is replicated data, which any node can change. Each node passes it to its host, which
//! updates the transport and the member record. The leader also changes the log's configuration step by step until it
//! lists the same nodes, so a new leader resumes a change that is in progress.

use super::membership::wanted;
use super::quorum::Reach;
use super::{Replicated, Standing};
use crate::members::{Changes, Members, changes_in};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use synod::consensus::raft::{Configuration, Indication, Request};
use synod::runtime::Handle;
use synod::runtime::host::Reconciler;
use synod::service::key_value::keyspace::{Action, Reply};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

/// The least time between two rounds, and before a refused request is repeated.
const PAUSE: Duration = Duration::from_millis(50);

/// The longest wait for a new state of the node. Gossip and connections change without one.
const IDLE: Duration = Duration::from_millis(200);

/// The task that connects a node to its host and to the host's reconciler.
pub struct MembershipTask {
    pub node: Handle<Request<Action>, Indication<Reply>>,
    /// Its current state.
    pub standing: watch::Receiver<Standing>,
    /// Its connections.
    pub reach: Reach,
    /// Its view of the membership.
    pub members: Arc<Members>,
    /// The number of its next request.
    pub requests: Arc<AtomicU64>,
}

impl MembershipTask {
    /// Runs until the node stops.
    pub async fn work(mut self) {
        let (own, mut is_removed) = (usize::from(self.reach.own()), false);
        let (mut reconciler, mut request) = (None::<Reconciler>, None);
        while !matches!(timeout(IDLE, self.standing.changed()).await, Ok(Err(_))) {
            let standing = self.standing.borrow_and_update().clone();
            let Some(replicated) = &standing.replicated else { continue };
            let changes = changes_in(replicated.machine.map());
            self.members.follow(
                &changes.clone().unwrap_or_default(),
                replicated.configuration,
                replicated.is_committed,
            );
            if !is_removed && self.members.is_removed(own) {
                tracing::warn!(
                    "this node was removed from the cluster; stop it once the other nodes no longer list it"
                );
                is_removed = true;
            }
            let changes = changes.filter(|_| replicated.leads);
            reconciler.take_if(|it| Some(it.version()) != changes.as_ref().map(Changes::version));
            if let Some(changes) = changes.filter(|_| replicated.is_committed) {
                let reconciler = reconciler.get_or_insert_with(|| self.begin(&changes, standing.commit.unwrap_or(0)));
                self.lead(reconciler, &mut request, replicated);
            }
            // Many batches may pass meanwhile.
            sleep(PAUSE).await;
        }
    }

    fn begin(&self, changes: &Changes, commit: u64) -> Reconciler {
        let wanted = wanted(&self.members.addresses_with(changes));
        Reconciler::new(self.reach.own(), commit, changes.version(), wanted, wanted)
    }

    /// Requests the next configuration on the way to the desired membership, if a step is possible.
    fn lead(&self, reconciler: &mut Reconciler, request: &mut Option<JoinHandle<()>>, replicated: &Replicated) {
        if request.take_if(|request| request.is_finished()).is_some() {
            reconciler.on_response();
        }
        let next = reconciler.next_request(replicated.configuration, &replicated.matched, || self.reach.all());
        if let Some(next) = next {
            *request = Some(tokio::spawn(reconfigure(self.node.clone(), self.requests.clone(), next)));
        }
    }
}

async fn reconfigure(
    node: Handle<Request<Action>, Indication<Reply>>,
    requests: Arc<AtomicU64>,
    configuration: Configuration,
) {
    let number = requests.fetch_add(1, Relaxed);
    let request = Request::Reconfigure { number, configuration };
    match node.call(request, Request::is_answered_by).await {
        Ok(Indication::Refused { reason, .. }) => {
            tracing::debug!("membership change deferred: {reason:?}");
            sleep(PAUSE).await;
        }
        Ok(_) => tracing::info!("membership changed: {configuration:?}"),
        Err(error) => tracing::debug!("membership change failed: {error}"),
    }
}

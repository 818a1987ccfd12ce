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
use synod::quorum::ProcessSet;
use synod::runtime::Handle;
use synod::runtime::host::next_configuration;
use synod::service::key_value::keyspace::{Action, Reply};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};

/// The least time between two rounds, and before a refused request is repeated.
const PAUSE: Duration = Duration::from_millis(50);

/// The longest wait for a new state of the node. Gossip and connections change without one.
const IDLE: Duration = Duration::from_millis(200);

/// The reconciler of one node.
pub struct Reconciler {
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

/// A leader's work on one version of the desired membership.
struct Goal {
    version: u64,
    /// The commit index when the work began. A follower that reaches it has been running since.
    commit: u64,
    /// The last request for a configuration.
    request: Option<(Configuration, JoinHandle<()>)>,
}

impl Reconciler {
    /// Runs until the node stops.
    pub async fn work(mut self) {
        let (own, mut goal, mut is_removed) = (usize::from(self.reach.own()), None, false);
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
            match changes.filter(|_| replicated.leads) {
                Some(changes) => self.lead(&mut goal, &changes, replicated, standing.commit.unwrap_or(0)),
                None => goal = None,
            }
            // Many batches may pass meanwhile.
            sleep(PAUSE).await;
        }
    }

    /// Requests the next configuration on the way to the desired membership, if a step is possible.
    fn lead(&self, goal: &mut Option<Goal>, changes: &Changes, replicated: &Replicated, commit: u64) {
        goal.take_if(|goal| goal.version != changes.version());
        let goal = goal.get_or_insert(Goal { version: changes.version(), commit, request: None });
        let current = replicated.configuration;
        if !replicated.is_committed || current.is_joint() {
            return;
        }
        let caught_up = replicated.matched.iter().filter(|(_, matched)| *matched >= goal.commit).map(|(id, _)| *id);
        let ready = caught_up.chain([self.reach.own()]).collect::<ProcessSet>().intersection(self.reach.all());
        let wanted = wanted(&self.members.addresses_with(changes));
        let Some(next) = next_configuration(current, wanted, wanted, ready) else { return };
        if !goal.request.as_ref().is_some_and(|(requested, task)| *requested == next && !task.is_finished()) {
            goal.request = Some((next, tokio::spawn(reconfigure(self.node.clone(), self.requests.clone(), next))));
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

//! Reconciles the cluster's membership with the desired membership.
//!
//! The desired membership is replicated data, which any node can change. Each node updates its transport and its
//! membership file to match. The leader also changes the log's configuration until it lists the same nodes, so a new
//! leader resumes a change that is in progress.

use super::{Replicated, Standing};
use crate::members::{Changes, Members, Refused, changes_in};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use synod::consensus::raft::{Configuration, Indication, Request};
use synod::quorum::ProcessSet;
use synod::runtime::Handle;
use synod::service::key_value::keyspace::{Action, Reply};
use synod::stateright::actor::Id;
use tokio::sync::watch;
use tokio::time::sleep;

/// How long to wait before something is looked at, or tried, again.
const PAUSE: Duration = Duration::from_millis(50);

/// What the reconciler of a node works with.
pub struct Reconciler {
    /// The node.
    pub node: Handle<Request<Action>, Indication<Reply>>,
    /// What it is at the moment.
    pub standing: watch::Receiver<Standing>,
    /// What it knows of the members.
    pub members: Arc<Members>,
    /// How many requests were made of it.
    pub requests: Arc<AtomicU64>,
}

/// Whether just those nodes decide that are reached at these addresses.
pub fn is_settled(replicated: &Replicated, addresses: &[String]) -> bool {
    replicated.is_committed && wanted(addresses) == Some(replicated.configuration)
}

/// The configuration in which all of these nodes vote.
fn wanted(addresses: &[String]) -> Option<Configuration> {
    let there = (0..addresses.len()).filter(|id| !addresses[*id].is_empty());
    Configuration::new(there.map(Id::from).collect::<ProcessSet>()).ok()
}

impl Reconciler {
    /// Works until the node stops.
    pub async fn work(mut self) {
        let mut asked: Option<(Configuration, tokio::task::JoinHandle<()>)> = None;
        while self.standing.changed().await.is_ok() {
            let standing = self.standing.borrow_and_update().clone();
            let Some(replicated) = standing.replicated else { continue };
            let configuration = replicated.configuration;
            if let Some(changes) = changes_in(replicated.machine.map()) {
                self.follow(changes, &replicated);
            }
            let next = wanted(&self.members.addresses());
            // A change that waits for a newcomer makes room for another.
            let is_asked = asked.as_ref().is_some_and(|(before, task)| Some(*before) == next && !task.is_finished());
            if let Some(next) = next.filter(|next| replicated.leads && configuration != *next && !is_asked) {
                asked = Some((next, tokio::spawn(reconfigure(self.node.clone(), self.requests.clone(), next))));
            }
            // Many batches may pass meanwhile.
            sleep(PAUSE).await;
        }
    }

    /// Lets the node talk to those who are there now.
    fn follow(&self, changes: Changes, replicated: &Replicated) {
        if let Err(Refused(why)) = self.members.learn(changes) {
            tracing::error!("cannot save the membership: {why}");
            return;
        }
        let peers = self.node.peers();
        let known = peers.addresses();
        // Who is to go is needed until the others have agreed on it.
        let is_needed = |id| !replicated.is_committed || replicated.configuration.members().contains(id);
        for (id, address) in self.members.addresses().iter().enumerate() {
            let followed = match known.get(&Id::from(id)) {
                Some(before) if before == address => continue,
                Some(_) if id == self.node.status().id => continue,
                Some(_) if address.is_empty() && is_needed(Id::from(id)) => continue,
                Some(_) if address.is_empty() => peers.remove(id),
                Some(_) => peers.change(id, address.clone()),
                None if id < peers.processes() => continue,
                // One that has come and gone has an id all the same.
                None if address.is_empty() => {
                    peers.skip();
                    continue;
                }
                None => peers.add(id, address.clone()),
            };
            if let Err(error) = followed {
                tracing::error!("cannot set the address of node {id} to {address}: {error}");
            }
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

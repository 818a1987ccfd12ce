//! The member's side of a join.

use super::{Description, Membership, Request};
use crate::quorum::ProcessSet;
use crate::runtime::env::{BoxFuture, Milestone, Tunable};
use crate::runtime::node::hosting::blocking;
use crate::runtime::replica::calls::handle::{Inputs, Replica};
use crate::runtime::replica::error::Error;
use crate::runtime::replica::log::command::Command;
use crate::runtime::replica::members::healing::Healing;
use crate::runtime::replica::members::reuse::Reuse;
use crate::runtime::replica::members::roster::{Join, Role};
use crate::runtime::replica::shared::Shared;
use crate::runtime::replica::shared::call::Action;
use crate::runtime::transport::counters::Refusal;
use crate::runtime::transport::tcp::{JoinHandler, PeerRegistry};
use std::fmt;
use std::sync::Weak;
use std::time::Duration;
use tokio::time::timeout;

/// The time after which the caller learns why there is no progress. It is below the default timeout of a handshake.
const TIMEOUT: Tunable<Duration> =
    Tunable::new("join timeout", Duration::from_secs(3), Duration::from_millis(750)..=Duration::from_secs(3));

/// The number of IDs that a cluster uses before it prefers those of removed replicas.
const UNUSED_FIRST: Tunable<usize> = Tunable::new("IDs before reuse", ProcessSet::LIMIT, 1..=6);

/// A handle that does not keep the replica running.
pub(crate) struct Server(pub Weak<Inputs>, pub Weak<Shared>);

impl JoinHandler for Server {
    fn respond(&self, request: Vec<u8>) -> BoxFuture<Vec<u8>> {
        let parts = self.0.upgrade().zip(self.1.upgrade());
        let response = async move {
            let (inputs, shared) = parts.ok_or("the replica is stopping")?;
            let request = serde_json::from_slice(&request).map_err(|error| format!("invalid request: {error}"))?;
            let replica = Replica::new(inputs, shared);
            let response = timeout(TIMEOUT.get(), serve(&replica, request)).await;
            response.unwrap_or_else(|_| Err(replica.shared.unavailable())).map_err(|error| error.to_string())
        };
        Box::pin(async { serde_json::to_vec(&response.await).expect("it is plain data") })
    }
}

async fn serve(replica: &Replica<(), ()>, request: Request) -> Result<Membership, Error> {
    let shared = &replica.shared;
    if !shared.members.is_admitted() {
        return Err(shared.unavailable());
    }
    replica.barrier().await?;
    let mut description = None;
    match request {
        Request::Read => {}
        // The join would evict a member for a replica that no peer accepts.
        Request::Join { reuses_ids: false, .. } => return Err(Error::Invalid(Refusal::OLD_RELEASE.into())),
        Request::Join { join, .. } => {
            objection(replica, &join).map(Error::Invalid).map_or(Ok(()), Err)?;
            if let Err(error) = replica.permit(&join.address).await {
                return Ok(Membership { refusal: Some(error.to_string()), ..membership(shared) });
            }
            match command_for(shared, join) {
                Ok(command) => {
                    Milestone::JoinRequested.reach();
                    replica.call(Action::Change(command)).await?;
                    Milestone::JoinCommitted.reach();
                }
                Err(Error::Invalid(reason)) => {
                    return Ok(Membership { refusal: Some(reason), ..membership(shared) });
                }
                Err(error) => return Err(error),
            }
        }
        Request::Describe { .. } => {
            let shared = shared.clone();
            description = blocking(move || Description::of(&shared)).await?;
        }
    }
    Ok(Membership { description, ..membership(shared) })
}

/// Chooses the ID. The error is [`Error::Invalid`] if there is none until the operator acts.
fn command_for(shared: &Shared, join: Join) -> Result<Command, Error> {
    let view = shared.log.view.borrow().clone();
    // The ID must be free in the version that the join names, even if the command then has no effect.
    if join.version != view.roster.version {
        return Err(Error::Unavailable("the members have changed meanwhile".into()));
    }
    let next = view.roster.next_id();
    let free = view.roster.free_ids(view.configuration).first().copied();
    let limit = ProcessSet::LIMIT;
    let reused = free.filter(|_| next >= UNUSED_FIRST.get() && !view.is_changing);
    if reused.is_none() && next >= limit {
        return Err(match view.roster.members().len() == limit {
            true => Error::Invalid(format!(
                "it has {limit} members, which is the limit, and even a replacement needs a free ID; remove a member \
                 first"
            )),
            false => Error::Unavailable("no ID is free until a change of the members is complete".into()),
        });
    }
    let learner = join.replaces.filter(|id| !view.roster.voters().contains((*id).into()));
    match (learner, reused) {
        (Some(_), _) if shared.members.has_healing() => {
            Ok(Command::Healing(Box::new(Healing::JoinAsLearner { reused, join })))
        }
        (Some(id), _) => Err(Error::Invalid(format!(
            "replica {id} is a learner, which a member with an earlier release of Synod would replace by a voter; \
             upgrade all members, or remove replica {id} first"
        ))),
        (None, Some(id)) => Ok(Command::Reuse(Box::new(Reuse::Join { id, join }))),
        (None, None) => Ok(Command::Join(Box::new(join))),
    }
}

fn objection(replica: &Replica<(), ()>, join: &Join) -> Option<String> {
    let shared = &replica.shared;
    let reachable = shared.reachable();
    if join.replaces != membership(shared).id_at(&join.address) {
        Some("the members have changed meanwhile".into())
    } else if let Some(id) = join.replaces.filter(|id| reachable.contains((*id).into())) {
        Some(format!("replica {id} is running at {}", join.address))
    } else {
        replica.objection(join.replaces.unwrap_or(usize::MAX), &Role::Voter(join.address.clone()))
    }
}

fn membership(shared: &Shared) -> Membership {
    let view = shared.log.view.borrow().clone();
    let founders = shared.members.founders();
    let mut addresses = view.roster.addresses().applied_to(&shared.members.list().1);
    addresses.truncate(view.roster.next_id());
    let has_started = |&id: &usize| {
        let generation = view.generations.of(id);
        // The driver may not have told the host yet, which would report the storage of the former holder.
        shared.members.learn_generation(id, generation);
        let is_recorded = shared.members.store_of(id.into()).is_some();
        id < founders && generation == 0
            || id == shared.id
            || is_recorded
            || view.configuration.voters().contains(id.into())
    };
    let started = (0..addresses.len()).filter(has_started).collect();
    Membership {
        founders,
        version: view.roster.version,
        addresses,
        started,
        generations: (*view.generations).clone(),
        free: view.roster.free_ids(view.configuration),
        cluster: shared.members.cluster(),
        refusal: None,
        description: None,
    }
}

impl fmt::Debug for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Server")
    }
}

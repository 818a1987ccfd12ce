//! `/members`: lists and changes the cluster's membership.

use super::failure::refused;
use super::{Context, Refused, query, refuse};
use crate::backend::{Backend, Changed, is_gone};
use crate::client::{Membership, Pending, PendingChange, Place};
use crate::members::Change;
use axum::Json;
use axum::body::Bytes;
use axum::extract::{Path, State};
use axum::http::{StatusCode, Uri};
use serde::Deserialize;
use std::time::Duration;
use synod::quorum::ProcessSet;
use synod::runtime::Config;
use synod::runtime::node::config::no_address;
use synod::runtime::transport::tcp::{StoreNumber, Tcp};
use synod::stateright::actor::Id;

/// A request body with a peer address.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Reached {
    address: String,
}

/// Lists the members.
pub async fn list<K: Backend>(State(Context { backend, .. }): State<Context<K>>) -> Json<Membership> {
    let (founders, (version, addresses, leaving)) = (backend.members().founders(), backend.members().list());
    let replicated = backend.standing().replicated;
    let votes = |id: usize| match &replicated {
        Some(replicated) => replicated.configuration.voters().contains(Id::from(id)),
        None => id < founders,
    };
    let there = addresses.iter().cloned().enumerate().filter(|(_, address)| !address.is_empty());
    let members: Vec<Place> = there.map(|(node, address)| Place { node, address, votes: votes(node) }).collect();
    let joining = members.iter().filter(|place| !place.votes);
    let joining = joining.map(|place| (place.node, place.address.clone(), PendingChange::Add));
    let leaving = leaving.into_iter().filter(|(node, _)| replicated.as_ref().is_some_and(|now| !is_gone(now, *node)));
    let leaving = leaving.map(|(node, address)| (node, address, PendingChange::Remove));
    let pending = joining.chain(leaving).map(|(node, address, change)| Pending { node, address, change }).collect();
    let cluster = backend.node().status().cluster;
    Json(Membership { cluster, founders, next: addresses.len(), members, version, pending })
}

/// Adds a node.
pub async fn add<K: Backend>(context: State<Context<K>>, body: Bytes) -> Result<String, Refused> {
    let address = address(&context.config, &body).await?;
    let Changed { node, .. } = change(context, Change::Add(address.clone())).await?;
    Ok(format!("node {node} added at {address}; it votes once it is running and has caught up\n"))
}

/// Changes a node's peer address.
pub async fn relocate<K: Backend>(
    context: State<Context<K>>,
    Path(id): Path<usize>,
    uri: Uri,
    body: Bytes,
) -> Result<String, Refused> {
    let address = address(&context.config, &body).await?;
    let force = force(&uri)? || answers_at(&context.config, id, &address).await;
    change(context, Change::Move { node: id, address: address.clone(), force }).await?;
    Ok(format!("node {id} now has the address {address}\n"))
}

/// Removes a node.
pub async fn remove<K: Backend>(
    context: State<Context<K>>,
    Path(node): Path<usize>,
    uri: Uri,
) -> Result<String, Refused> {
    Ok(match change(context, Change::Remove { node, force: force(&uri)? }).await? {
        Changed { done: true, .. } => format!("node {node} is removed\n"),
        Changed { done: false, .. } => format!(
            "node {node} will be removed as soon as a majority of the old and of the new members agrees; keep it \
             running while the other nodes list it as pending\n"
        ),
    })
}

/// Returns `true` if that peer already answers at this address, so that moving it there cannot cost the majority.
async fn answers_at(config: &Config, peer: usize, address: &str) -> bool {
    let (own, timeout) = ((config.cluster.as_str(), Id::from(config.id)), Duration::from_secs(1));
    // A peer that has met this node knows it by a storage ID other than the reserved one.
    peer < ProcessSet::LIMIT
        && matches!(
            Tcp::knows_another(&config.transport, own, StoreNumber::MIN, (Id::from(peer), address), timeout).await,
            Ok(true)
        )
}

fn force(uri: &Uri) -> Result<bool, Refused> {
    let [Some(text)] = query::said(uri, ["force"])? else { return Ok(false) };
    text.parse().map_err(|_| refuse(StatusCode::BAD_REQUEST, &format!("force must be true or false, not {text:?}")))
}

async fn change<K: Backend>(State(context): State<Context<K>>, change: Change) -> Result<Changed, Refused> {
    context.backend.change_members(change).await.map_err(refused)
}

/// Parses the address in a request body. It refuses one with which this node could not start again.
async fn address(config: &Config, body: &[u8]) -> Result<String, Refused> {
    let wrong = |why: &str| refuse(StatusCode::BAD_REQUEST, why);
    let Reached { address } = serde_json::from_slice(body)
        .map_err(|_| wrong("the body must give the node's peer address: {\"address\": \"HOST:PORT\"}"))?;
    no_address(&address).map_or(Ok(()), |why| Err(wrong(&why)))?;
    crate::exposure::check(config, std::slice::from_ref(&address)).await.map_err(|why| wrong(&why))?;
    Ok(address)
}

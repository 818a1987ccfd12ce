//! `/members`: lists and changes the cluster's membership.

use super::failure::refused;
use super::{Context, Refused, refuse};
use crate::ask::{Membership, Place};
use crate::backend::{Backend, Changed};
use crate::members::Change;
use axum::Json;
use axum::body::Bytes;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use serde::Deserialize;
use synod::runtime::node::config::no_address;
use synod::stateright::actor::Id;

/// Where a node is reached.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Reached {
    address: String,
}

/// Who is there.
pub async fn list<K: Backend>(State(Context { backend, .. }): State<Context<K>>) -> Json<Membership> {
    let (addresses, members) = (backend.members().addresses(), backend.members());
    let voters = backend.standing().replicated.map(|replicated| replicated.configuration.voters());
    let votes = |id: usize| match voters {
        Some(voters) => voters.contains(Id::from(id)),
        None => id < members.founders(),
    };
    let there = addresses.iter().enumerate().filter(|(_, address)| !address.is_empty());
    Json(Membership {
        cluster: backend.node().status().cluster,
        founders: members.founders(),
        next: addresses.len(),
        members: there.map(|(node, address)| Place { node, address: address.clone(), votes: votes(node) }).collect(),
    })
}

/// Lets a new node in.
pub async fn add<K: Backend>(context: State<Context<K>>, body: Bytes) -> Result<String, Refused> {
    let address = address(&body)?;
    let Changed { node, .. } = change(context, Change::Add(address.clone())).await?;
    Ok(format!("node {node} added at {address}; it votes once it is running and has caught up\n"))
}

/// Tells everybody where a node is reached now.
pub async fn relocate<K: Backend>(
    context: State<Context<K>>,
    Path(id): Path<usize>,
    body: Bytes,
) -> Result<String, Refused> {
    let address = address(&body)?;
    change(context, Change::Move(id, address.clone())).await?;
    Ok(format!("node {id} now has the address {address}\n"))
}

/// Removes a node.
pub async fn remove<K: Backend>(context: State<Context<K>>, Path(id): Path<usize>) -> Result<String, Refused> {
    Ok(match change(context, Change::Remove(id)).await? {
        Changed { done: true, .. } => format!("node {id} is removed\n"),
        Changed { done: false, .. } => {
            format!("node {id} will be removed as soon as a majority of the old and of the new members agrees\n")
        }
    })
}

async fn change<K: Backend>(State(context): State<Context<K>>, change: Change) -> Result<Changed, Refused> {
    context.backend.change_members(change).await.map_err(refused)
}

/// The address in a body.
fn address(body: &[u8]) -> Result<String, Refused> {
    let wrong = |why: &str| refuse(StatusCode::BAD_REQUEST, why);
    let Reached { address } = serde_json::from_slice(body)
        .map_err(|_| wrong("the body must give the node's peer address: {\"address\": \"HOST:PORT\"}"))?;
    no_address(&address).map_or(Ok(address), |why| Err(wrong(&why)))
}

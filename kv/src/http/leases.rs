//! `/leases`: leases, whose attached keys are deleted unless the client keeps renewing them.

use super::encoder::Encoder;
use super::identity::Named;
use super::transaction::declined;
use super::{Context, Refused, failure, refuse};
use crate::backend::Backend;
use axum::Json;
use axum::extract::{Path, Request, State};
use axum::http::StatusCode;
use axum::response::Response;
use serde::Deserialize;
use serde_json::{Value, json};
use synod::service::key_value::keyspace::{Action, Reply};

/// The valid range of a lease's TTL, in seconds.
const SECONDS: std::ops::RangeInclusive<f64> = 1.0..=86_400.0;

/// The request body.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Asked {
    seconds: f64,
}

/// Grants a lease.
pub async fn grant<K: Backend>(State(context): State<Context<K>>, request: Request) -> Result<Json<Value>, Refused> {
    let named = Named::by(request.headers())?;
    let body = context.bodies.json(request).await?;
    let asked = serde_json::from_slice(&body).ok().filter(|Asked { seconds }| SECONDS.contains(seconds));
    let Some(Asked { seconds }) = asked else {
        let why = "the body must give the lease's TTL, from 1 to 86400 seconds: {\"seconds\": 10}";
        return Err(refuse(StatusCode::BAD_REQUEST, why));
    };
    let ttl = (seconds * 1000.0).round() as u64;
    let identity = named.map(|named| named.of(&ttl));
    act(&context, context.retention.add_to(Action::Grant { identity, ttl }, context.backend.members())).await
}

/// Renews a lease, which restarts its TTL.
pub async fn renew<K: Backend>(
    State(context): State<Context<K>>,
    Path(lease): Path<u64>,
) -> Result<Json<Value>, Refused> {
    act(&context, Action::Renew { lease }).await
}

/// Revokes a lease, and deletes its keys.
pub async fn end<K: Backend>(
    State(context): State<Context<K>>,
    Path(lease): Path<u64>,
) -> Result<Json<Value>, Refused> {
    act(&context, Action::End { lease, renewals: None }).await
}

/// Returns the TTL of a lease, and its attached keys.
pub async fn look<K: Backend>(State(context): State<Context<K>>, Path(lease): Path<u64>) -> Result<Response, Refused> {
    let store = context.backend.view().await.map_err(failure::refused)?;
    let found = store.lease(lease).ok_or_else(|| gone(lease))?;
    let after = format!(r#","lease":"{lease}","seconds":{}}}"#, json!(seconds(found.ttl)));
    Ok(context.responses().json(Encoder::keys(r#"{"keys":"#.into(), found.keys.iter().cloned(), after)))
}

async fn act<K: Backend>(context: &Context<K>, action: Action) -> Result<Json<Value>, Refused> {
    match context.backend.act(action).await.map_err(failure::refused)? {
        Reply::Leased { lease, ttl } => Ok(Json(json!({ "lease": lease.to_string(), "seconds": seconds(ttl) }))),
        Reply::Done { version } => Ok(Json(json!({ "version": version.to_string() }))),
        Reply::NoLease { lease } => Err(gone(lease)),
        other => Err(declined(other)),
    }
}

fn gone(lease: u64) -> Refused {
    refuse(StatusCode::NOT_FOUND, &format!("lease {lease} does not exist or has expired"))
}

fn seconds(milliseconds: u64) -> f64 {
    milliseconds as f64 / 1000.0
}

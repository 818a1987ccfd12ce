//! Status, metrics and health endpoints, for operators, Prometheus and load balancers.

use super::{Context, OUTVOTED};
use crate::backend::Backend;
use crate::digest::Integrity;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse, Response};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::time::Duration;

/// Returns the node's status. A leaderless engine has no term and no log.
pub async fn status<K: Backend>(
    State(Context { backend, integrity, retention, .. }): State<Context<K>>,
) -> Json<Value> {
    let status = backend.node().status();
    let standing = backend.standing();
    let peers: BTreeMap<usize, Value> = status
        .addresses
        .iter()
        .filter(|(id, _)| **id != status.id)
        .map(|(id, address)| (*id, json!({ "address": address, "traffic": status.traffic.peers.get(&(*id as u64)) })))
        .collect();
    Json(json!({
        "node": status.id,
        "cluster": status.cluster,
        "incarnation": status.incarnation,
        "engine": K::ENGINE,
        "role": standing.role,
        "term": standing.term,
        "leader": standing.leader,
        "commit": standing.commit,
        "applied": standing.applied,
        "compacted": standing.compacted,
        "idempotency": retention.status(),
        "origin": integrity.origin,
        "other_origin": foreign(&integrity),
        "comparison": *integrity.comparison(),
        "synod_versions": backend.members().synod_versions(),
        "peers": peers,
        "queue": { "clients": backend.pending(), "node": status.waiting },
        "done": status.done,
        "refused": status.traffic.refused,
        "stalled": status.stalled,
        "suspended": status.suspended,
        "stopped": status.stopped,
    }))
}

/// Returns the Prometheus metrics of all nodes in the process.
pub async fn metrics<K: Backend>(State(Context { metrics, .. }): State<Context<K>>) -> Response {
    crate::log::count_dropped();
    ([(CONTENT_TYPE, "text/plain; version=0.0.4")], metrics.render()).into_response()
}

/// 200 when requests can be answered, 503 when they cannot.
pub async fn healthz<K: Backend>(State(Context { backend, integrity, .. }): State<Context<K>>) -> (StatusCode, String) {
    health(&*backend, &integrity)
}

/// Exports the result of [`healthz`] as the gauge `synod_healthy`. Never returns.
pub async fn export_health<K: Backend>(backend: &K, integrity: &Integrity) {
    let status = backend.node().status();
    let healthy = metrics::gauge!("synod_healthy", "cluster" => status.cluster, "node" => status.id.to_string());
    loop {
        healthy.set(f64::from(health(backend, integrity).0 == StatusCode::OK));
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
}

fn health<K: Backend>(backend: &K, integrity: &Integrity) -> (StatusCode, String) {
    let status = backend.node().status();
    let unhealthy = |why: String| (StatusCode::SERVICE_UNAVAILABLE, format!("{why}\n"));
    let foreign = foreign(integrity);
    if let Some(file) = backend.members().deleted() {
        let advice = "take a backup before this node stops, and then replace it";
        return unhealthy(format!("{} was deleted while in use: {advice}", file.display()));
    }
    match (status.stopped, status.suspended, backend.hindrance()) {
        (Some(why), ..) => unhealthy(format!("the node has stopped: {why}")),
        (None, Some(suspension), _) => unhealthy(format!("the node cannot write to disk: {}", suspension.why)),
        (None, None, _) if integrity.is_outvoted() => unhealthy(OUTVOTED.to_string()),
        (None, None, Some(hindrance)) if foreign.is_empty() => unhealthy(hindrance.to_string()),
        (None, None, Some(hindrance)) => unhealthy(format!(
            "{hindrance}; this node and nodes {foreign:?} did not start from the same backup: restore the same file on \
             every node"
        )),
        (None, None, None) => (StatusCode::OK, "a majority of the nodes is reachable\n".to_string()),
    }
}

/// Returns the peers that were rejected because they have another origin.
fn foreign(integrity: &Integrity) -> Vec<usize> {
    integrity.fingerprints.foreign().into_iter().map(usize::from).collect()
}

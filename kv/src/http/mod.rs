//! The HTTP API of a node.

mod acceptor;
mod access;
mod api;
mod body;
mod condition;
mod connections;
mod failure;
mod identity;
mod json;
mod leases;
mod list;
mod members;
mod places;
mod query;
mod quota;
mod status;
mod store;
mod stream;
mod transaction;
mod turn;
mod watch;
mod watchers;

pub use api::Api;

use super::backend::Backend;
use super::backup_file;
use super::digest::Integrity;
use super::events::Answers;
use axum::Router;
use axum::body::Body;
use axum::extract::State;
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::middleware::map_request_with_state;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post, put};
use metrics_exporter_prometheus::PrometheusHandle;
use quota::Quota;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::watch::Receiver;
use watchers::Watchers;

/// The interval of the metrics recorder's upkeep, without which samples pile up between scrapes.
const UPKEEP: Duration = Duration::from_secs(5);

/// The `Cache-Control` value of every response.
const NOT_KEPT: &str = "no-store";

/// The state that handlers share.
struct Context<K> {
    backend: Arc<K>,
    integrity: Arc<Integrity>,
    metrics: PrometheusHandle,
    /// How long a client may take to send a body.
    client_timeout: Duration,
    quota: Arc<Quota>,
    watchers: Arc<Watchers>,
}

impl<K> Clone for Context<K> {
    fn clone(&self) -> Self {
        Context {
            backend: self.backend.clone(),
            integrity: self.integrity.clone(),
            metrics: self.metrics.clone(),
            client_timeout: self.client_timeout,
            quota: self.quota.clone(),
            watchers: self.watchers.clone(),
        }
    }
}

/// Serves until shutdown. Requests in flight still get a response.
pub async fn serve<K: Backend>(
    web: TcpListener,
    Api { limits, access, tls, quota, watchers }: Api,
    (backend, integrity): (Arc<K>, Arc<Integrity>),
    metrics: PrometheusHandle,
    mut ending: Receiver<bool>,
) {
    let upkeep = tokio::spawn(keep_up(metrics.clone()));
    let end = async move { _ = ending.wait_for(|end| *end).await };
    let status = backend.node().status();
    let answers = Answers::new(&status.cluster, status.id, limits.timeout);
    let context = Context { backend, integrity, metrics, client_timeout: limits.client_timeout, quota, watchers };
    let server = connections::Server { router: router(context.clone()), access, tls, answers, limits };
    tokio::select! {
        () = connections::serve(web, server, end) => {}
        () = watch::end_during_outages(&*context.backend, &context.watchers) => {}
    }
    upkeep.abort();
}

fn router<K: Backend>(context: Context<K>) -> Router {
    let buffered = map_request_with_state(context.client_timeout, body::buffered);
    Router::new()
        .route("/kv/{*key}", get(store::get::<K>).put(store::put::<K>).delete(store::delete::<K>))
        .route("/kv", get(list::list::<K>))
        .route("/txn", post(transaction::transact::<K>))
        .route("/watch", get(watch::watch::<K>))
        .route("/leases", post(leases::grant::<K>))
        .route("/leases/{lease}", get(leases::look::<K>).post(leases::renew::<K>).delete(leases::end::<K>))
        .route("/members", get(members::list::<K>).post(members::add::<K>).route_layer(buffered.clone()))
        .route("/members/{node}", put(members::relocate::<K>).delete(members::remove::<K>).route_layer(buffered))
        .route("/backup", get(copy::<K>))
        .route("/status", get(status::status::<K>))
        .route("/metrics", get(status::metrics::<K>))
        .route("/healthz", get(status::healthz::<K>))
        .fallback(|| async {
            let routes = "/kv/KEY, /kv, /txn, /watch, /leases, /members, /backup, /status, /metrics and /healthz";
            refuse(StatusCode::NOT_FOUND, &format!("no such route; the routes are {routes}"))
        })
        .method_not_allowed_fallback(|| async {
            (StatusCode::METHOD_NOT_ALLOWED, "method not allowed; see the Allow header\n")
        })
        .with_state(context)
}

/// An error response: a status and a one-line message.
type Refused = (StatusCode, String);

/// Builds an error response.
fn refuse(status: StatusCode, why: &str) -> Refused {
    (status, format!("{why}\n"))
}

/// Streams a snapshot of the store, in the file format that `synod restore` reads.
async fn copy<K: Backend>(State(Context { backend, .. }): State<Context<K>>) -> Result<Response, Refused> {
    // Leases are valid only in this cluster, so their keys are omitted.
    let store = backend.view().await.map_err(failure::refused)?.lasting();
    let sections = backup_file::sections(&backend.node().status().cluster, &store);
    let body = Body::from_stream(futures_util::stream::iter(sections.map(Ok::<_, Infallible>)));
    Ok(([(CONTENT_TYPE, "application/octet-stream")], body).into_response())
}

async fn keep_up(metrics: PrometheusHandle) {
    let mut interval = tokio::time::interval(UPKEEP);
    loop {
        interval.tick().await;
        metrics.run_upkeep();
    }
}

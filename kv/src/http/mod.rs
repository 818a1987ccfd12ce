//! The HTTP API of a node.

mod acceptor;
mod access;
mod api;
mod body;
mod buffers;
mod condition;
mod connections;
mod encoder;
mod failure;
mod identity;
mod json;
mod leases;
mod list;
mod members;
mod outgoing;
mod places;
mod query;
mod quota;
mod retention;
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
use axum::extract::{Request, State};
use axum::http::StatusCode;
use axum::http::header::CONTENT_TYPE;
use axum::middleware::map_request_with_state;
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post, put};
use body::Bodies;
use buffers::Buffers;
use metrics_exporter_prometheus::PrometheusHandle;
use quota::Quota;
use retention::KeyRetention;
use std::sync::Arc;
use std::time::Duration;
use synod::runtime::Config;
use tokio::net::TcpListener;
use tokio::sync::watch::Receiver;
use tokio::time::timeout;
use watchers::Watchers;

/// The interval of the metrics recorder's upkeep, without which samples pile up between scrapes.
const UPKEEP: Duration = Duration::from_secs(5);

/// The `Cache-Control` value of every response.
const NOT_KEPT: &str = "no-store";

/// The reason for which an outvoted node refuses requests.
const OUTVOTED: &str = "this node's data differs from that of a majority: use another node, and replace this one";

/// The state that handlers share.
struct Context<K> {
    backend: Arc<K>,
    config: Arc<Config>,
    integrity: Arc<Integrity>,
    metrics: PrometheusHandle,
    bodies: Bodies,
    quota: Arc<Quota>,
    retention: Arc<KeyRetention>,
    watchers: Arc<Watchers>,
}

impl<K> Context<K> {
    fn responses(&self) -> &outgoing::Responses {
        &self.bodies.buffers.responses
    }
}

impl<K> Clone for Context<K> {
    fn clone(&self) -> Self {
        Context {
            backend: self.backend.clone(),
            config: self.config.clone(),
            integrity: self.integrity.clone(),
            metrics: self.metrics.clone(),
            bodies: self.bodies.clone(),
            quota: self.quota.clone(),
            retention: self.retention.clone(),
            watchers: self.watchers.clone(),
        }
    }
}

/// Serves until shutdown. Requests in flight still get a response.
pub async fn serve<K: Backend>(
    web: TcpListener,
    Api { config, limits, access, tls, quota, retention, watchers }: Api,
    (backend, integrity): (Arc<K>, Arc<Integrity>),
    metrics: PrometheusHandle,
    mut ending: Receiver<bool>,
) {
    let upkeep = tokio::spawn(keep_up(metrics.clone()));
    let end = async move { _ = ending.wait_for(|end| *end).await };
    let status = backend.node().status();
    let answers = Answers::new(&status.cluster, status.id, limits.timeout);
    let buffers = Arc::new(Buffers::new(limits.buffer_bytes));
    let bodies = Bodies { buffers: buffers.clone(), client_timeout: limits.client_timeout };
    let context = Context { backend, config, integrity, metrics, bodies, quota, retention, watchers };
    let server = connections::Server { router: router(context.clone()), access, tls, answers, limits, buffers };
    tokio::select! {
        () = connections::serve(web, server, end) => {}
        () = watch::end_during_outages(&*context.backend, &context.integrity, &context.watchers) => {}
        () = context.responses().limit_stale_data() => {}
        () = status::export_health(&*context.backend, &context.integrity) => {}
    }
    upkeep.abort();
}

fn router<K: Backend>(context: Context<K>) -> Router {
    let buffered = map_request_with_state(context.bodies.clone(), body::buffered);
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
        // This covers the routes above, which answer from the data.
        .route_layer(map_request_with_state(context.integrity.clone(), refuse_if_outvoted))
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

async fn refuse_if_outvoted(State(integrity): State<Arc<Integrity>>, request: Request) -> Result<Request, Refused> {
    if integrity.is_outvoted() { Err(refuse(StatusCode::SERVICE_UNAVAILABLE, OUTVOTED)) } else { Ok(request) }
}

/// An error response: a status and a one-line message.
type Refused = (StatusCode, String);

/// Builds an error response.
fn refuse(status: StatusCode, why: &str) -> Refused {
    (status, format!("{why}\n"))
}

/// Streams a snapshot of the store, in the file format that `synod restore` reads.
async fn copy<K: Backend>(State(Context { backend, bodies, .. }): State<Context<K>>) -> Result<Response, Refused> {
    let busy = |_| refuse(StatusCode::SERVICE_UNAVAILABLE, "other backups are in progress; try again later");
    let permit = timeout(bodies.client_timeout, bodies.buffers.backup()).await.map_err(busy)?;
    let store = backend.view().await.map_err(failure::refused)?;
    let sections = backup_file::sections(&backend.node().status().cluster, &store);
    let body = outgoing::throttled(futures_util::stream::iter(sections.map(move |section| {
        let _held_until_the_end = &permit;
        Ok(section)
    })));
    Ok(([(CONTENT_TYPE, "application/octet-stream")], body).into_response())
}

async fn keep_up(metrics: PrometheusHandle) {
    let mut interval = tokio::time::interval(UPKEEP);
    loop {
        interval.tick().await;
        metrics.run_upkeep();
    }
}

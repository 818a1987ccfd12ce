//! The HTTP API. Every process serves all of it.

use crate::queue::{Command, Queue, Ticket};
use crate::release::Job;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode};
use axum::routing::{get, post};
use axum::{Json, Router};
use serde::Deserialize;
use synod::runtime::replica::{Error, Replicated};

type Response<T> = Result<T, (StatusCode, String)>;

pub(crate) fn router(queue: Replicated<Queue>) -> Router {
    Router::new()
        .route("/jobs", post(submit).get(pending))
        .route("/ready", get(ready))
        .route("/versions/{version}", post(confirm))
        .with_state(queue)
}

#[derive(Deserialize)]
struct Submission {
    job: Job,
    #[serde(default)]
    delay_ms: u32,
}

/// After status 503 or a broken connection, a client sends the same request again, to any process.
async fn submit(
    State(queue): State<Replicated<Queue>>,
    headers: HeaderMap,
    Json(Submission { job, delay_ms }): Json<Submission>,
) -> Response<Json<Option<Ticket>>> {
    let Some(key) = headers.get("Idempotency-Key") else {
        return Err((StatusCode::BAD_REQUEST, "the header Idempotency-Key is missing".into()));
    };
    queue.propose_with_key(key, Command::Submit { job, delay_ms }).await.map(Json).map_err(failure)
}

async fn pending(State(queue): State<Replicated<Queue>>) -> Response<Json<Vec<(Ticket, Job)>>> {
    queue.read(()).await.map(Json).map_err(failure)
}

/// The readiness probe.
async fn ready(State(queue): State<Replicated<Queue>>) -> Response<()> {
    queue.ready().await.map_err(failure)
}

/// Ends the time in which a release can be rolled back.
async fn confirm(State(queue): State<Replicated<Queue>>, Path(version): Path<u32>) -> Response<()> {
    queue.confirm_version(version).await.map_err(failure)
}

fn failure(error: Error) -> (StatusCode, String) {
    let status = match error {
        Error::Invalid(_) => StatusCode::BAD_REQUEST,
        Error::TooLarge { .. } => StatusCode::PAYLOAD_TOO_LARGE,
        _ => StatusCode::SERVICE_UNAVAILABLE,
    };
    (status, error.to_string())
}

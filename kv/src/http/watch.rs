//! `GET /watch`: streams the changes to keys with a prefix, without gaps, as server-sent events for `EventSource`.
//!
//! The server buffers nothing per client except the version that it has reached. A client that reads too slowly or
//! reconnects too late finds that the changes have been discarded, and gets an error that says how to resume.
//!
//! Every event with an `id` has `data`, because some parsers ignore it otherwise. `EventSource` reconnects after a
//! stream ends, and never after another status than 200; the responses are chosen accordingly.

use super::connections::Leave;
use super::encoder::Encoder;
use super::outgoing::throttled;
use super::query::{number, said};
use super::watchers::Watchers;
use super::{Context, Refused, failure, refuse};
use crate::backend::Backend;
use crate::digest::Integrity;
use axum::Extension;
use axum::body::to_bytes;
use axum::extract::State;
use axum::http::header::{ACCEPT, CONTENT_TYPE, HeaderName};
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use futures_util::StreamExt;
use serde_json::json;
use std::sync::Arc;
use std::time::Duration;
use synod::service::key_value::keyspace::Gone;
use tokio::task::yield_now;
use tokio::time::sleep;

const EVENT_STREAM: &str = "text/event-stream";

/// By default, nginx holds back a response until its buffer is full.
const UNBUFFERED: (HeaderName, &str) = (HeaderName::from_static("x-accel-buffering"), "no");

/// The time that a client waits before it reconnects, in milliseconds.
const RETRY: u32 = 500;

/// The ID of the event `gone`, by which the reconnect that follows it is recognized.
const GONE: &str = "gone";

/// Streams end when the node has been unable to serve for this many seconds, which outlasts an election.
const OUTAGE_SECONDS: u32 = 3;

struct Watcher {
    watchers: Arc<Watchers>,
    integrity: Arc<Integrity>,
    leave: Leave,
    prefix: String,
    /// The client has been sent all matching changes up to this version.
    version: u64,
    has_begun: bool,
    is_over: bool,
}

/// Begins after the version that the client names, or now.
pub async fn watch<K: Backend>(
    State(Context { backend, integrity, watchers, bodies, .. }): State<Context<K>>,
    Extension(leave): Extension<Leave>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, Refused> {
    let [prefix, after] = said(&uri, ["prefix", "after"])?;
    let last = headers.get("Last-Event-ID").map(|id| String::from_utf8_lossy(id.as_bytes()).into_owned());
    if last.as_deref() == Some(GONE) {
        return Ok(StatusCode::NO_CONTENT.into_response());
    }
    let after = last.filter(|id| !id.is_empty()).or(after).map(|after| number("after", &after)).transpose()?;
    let now = backend.view().await.map_err(failure::refused)?.map().version();
    if let Some(after) = after.filter(|after| *after > now) {
        return Err(refuse(StatusCode::BAD_REQUEST, &format!("version {after} does not exist yet")));
    }
    leave.yields();
    let (prefix, version) = (prefix.unwrap_or_default(), after.unwrap_or(now));
    let watcher = Watcher { watchers, integrity, leave, prefix, version, has_begun: false, is_over: false };
    let events = futures_util::stream::unfold(watcher, |mut watcher| async {
        let event = watcher.next().await?;
        Some((event, watcher))
    });
    let body = throttled(events.flat_map(move |event| bodies.buffers.responses.chunks(event)));
    Ok(([(CONTENT_TYPE, EVENT_STREAM), UNBUFFERED], body).into_response())
}

/// Returns `true` if the client asks for an event stream, as `EventSource` does.
pub fn accepts_events(headers: &HeaderMap) -> bool {
    headers.get_all(ACCEPT).iter().any(|types| types.to_str().is_ok_and(|types| types.contains(EVENT_STREAM)))
}

/// Replaces a transient error by a stream that ends at once, with the reason as a comment, so that the client retries.
pub async fn retry_if_transient(response: Response) -> Response {
    if !matches!(response.status(), StatusCode::SERVICE_UNAVAILABLE | StatusCode::GATEWAY_TIMEOUT) {
        return response;
    }
    let why = to_bytes(response.into_body(), usize::MAX).await.unwrap_or_default();
    let why = String::from_utf8_lossy(&why).replace('\n', " ");
    ([(CONTENT_TYPE, EVENT_STREAM)], format!("retry: {RETRY}\n: {}\n\n", why.trim_end())).into_response()
}

/// Ends the streams while the node cannot serve, since another node may know of newer changes. Never returns.
pub async fn end_during_outages<K: Backend>(backend: &K, integrity: &Integrity, watchers: &Watchers) {
    let mut seconds = 0;
    loop {
        sleep(Duration::from_secs(1)).await;
        seconds = if backend.hindrance().is_some() { seconds + 1 } else { 0 };
        if seconds >= OUTAGE_SECONDS || integrity.is_outvoted() {
            watchers.disconnect();
        }
    }
}

impl Watcher {
    /// Waits for the next event; returns `None` to end the stream.
    async fn next(&mut self) -> Option<Encoder> {
        if !self.has_begun {
            self.has_begun = true;
            return Some(Encoder::literal(format!("retry: {RETRY}\n{}", progress(self.version))));
        }
        while !self.is_over && !self.integrity.is_outvoted() {
            if let Some(event) = self.next_retained() {
                return Some(event);
            }
            let Some(mut idle) = self.watchers.idle(&self.prefix, self.version) else {
                yield_now().await;
                continue;
            };
            let interval = idle.progress_interval;
            tokio::select! {
                biased;
                () = self.leave.told() => return None,
                unchanged_until = idle.woken() => self.version = self.version.max(unchanged_until?),
                () = sleep(interval) => {
                    self.version = self.version.max(idle.progress()?);
                    return Some(Encoder::literal(progress(self.version)));
                }
            }
        }
        None
    }

    /// Returns the next event from the history, if any. The store is not held on to while a slow client reads.
    fn next_retained(&mut self) -> Option<Encoder> {
        let store = self.watchers.store();
        match store.next_changes(&self.prefix, self.version) {
            Ok(Some((version, changes))) => {
                self.version = version;
                let changes = changes.iter().map(|change| (change.key.clone(), change.after.clone()));
                let before = format!("id: {version}\ndata: {{\"changes\":");
                Some(Encoder::entries(before, changes, format!(",\"version\":\"{version}\"}}\n\n")))
            }
            Ok(None) => {
                self.version = self.version.max(store.map().version());
                None
            }
            Err(Gone(gone)) => {
                self.is_over = true;
                let why = format!(
                    "changes up to version {gone} are no longer retained: list the keys, then watch after the \
                     listing's version"
                );
                let data = json!({ "version": gone.to_string(), "why": why });
                Some(Encoder::literal(format!("event: gone\nid: {GONE}\ndata: {data}\n\n")))
            }
        }
    }
}

/// The event has the form of a change, so that clients that ignore event types can handle it.
fn progress(version: u64) -> String {
    format!("event: progress\nid: {version}\ndata: {{\"changes\":[],\"version\":\"{version}\"}}\n\n")
}

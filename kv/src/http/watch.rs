//! `GET /watch`: streams the changes to keys with a prefix, without gaps, as server-sent events for `EventSource`.
//!
//! The server buffers nothing per client except the version that it has reached. A client that reads too slowly or
//! reconnects too late finds that the changes have been compacted, and gets an error that says how to resume.

use super::connections::Leave;
use super::json::entry;
use super::query::{number, said};
use super::{Context, Refused, failure, refuse};
use crate::backend::{Backend, Standing};
use axum::Extension;
use axum::body::Body;
use axum::extract::State;
use axum::http::header::CONTENT_TYPE;
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{IntoResponse, Response};
use serde_json::{Value, json};
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use synod::service::key_value::keyspace::{Changed, Gone};
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};

/// How often a client is told that all is well, and how far it is, where there is nothing else to say.
const SIGN: Duration = Duration::from_secs(5);

/// How long a client that reads events waits before it comes back, in milliseconds.
const RETRY: u32 = 500;

/// Someone who watches.
struct Watcher<K> {
    backend: Arc<K>,
    standing: watch::Receiver<Standing>,
    leave: Leave,
    prefix: String,
    /// Up to here all changes are told.
    version: u64,
    has_begun: bool,
    is_over: bool,
    /// When there is something to say, if only that all is well.
    sign: Instant,
}

/// Begins after the version that the client names, or now.
pub async fn watch<K: Backend>(
    State(Context { backend, .. }): State<Context<K>>,
    Extension(leave): Extension<Leave>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, Refused> {
    let [prefix, after] = said(&uri, ["prefix", "after"])?;
    // A client that comes back says by itself how far it was.
    let last = headers.get("Last-Event-ID").map(|id| String::from_utf8_lossy(id.as_bytes()).into_owned());
    let after = last.filter(|id| !id.is_empty()).or(after).map(|after| number("after", &after)).transpose()?;
    let now = backend.view().await.map_err(failure::refused)?.map().version();
    if let Some(after) = after.filter(|after| *after > now) {
        return Err(refuse(StatusCode::BAD_REQUEST, &format!("version {after} does not exist yet")));
    }
    leave.yields();
    let (standing, version) = (backend.standings(), after.unwrap_or(now));
    let prefix = prefix.unwrap_or_default();
    let (has_begun, is_over, sign) = (false, false, Instant::now());
    let watcher = Watcher { backend, standing, leave, prefix, version, has_begun, is_over, sign };
    let events = futures_util::stream::unfold(watcher, Watcher::next);
    Ok(([(CONTENT_TYPE, "text/event-stream")], Body::from_stream(events)).into_response())
}

impl<K: Backend> Watcher<K> {
    /// Waits for the next thing to say; nothing if the client is to come back.
    async fn next(mut self) -> Option<(Result<String, Infallible>, Self)> {
        if self.is_over {
            return None;
        }
        self.sign = Instant::now() + SIGN;
        if !self.has_begun {
            self.has_begun = true;
            return Some((Ok(format!("retry: {RETRY}\nid: {}\n\n", self.version)), self));
        }
        loop {
            if let Some(event) = self.look() {
                return Some((Ok(event), self));
            }
            tokio::select! {
                biased;
                () = self.leave.told() => return None,
                changed = self.standing.changed() => if changed.is_err() { return None },
                () = sleep_until(self.sign) => {
                    // Another node may know more.
                    if self.backend.hindrance().is_some() {
                        return None;
                    }
                    return Some((Ok(format!("id: {}\n\n", self.version)), self));
                }
            }
        }
    }

    /// The next event, if there is one. What is looked at is not held on to: while a client is slow, the store goes on.
    fn look(&mut self) -> Option<String> {
        let store = self.standing.borrow_and_update().replicated.as_ref()?.machine.clone();
        let since = match store.changes_since(self.version) {
            Ok(since) => since,
            Err(Gone(gone)) => {
                self.is_over = true;
                let why = format!(
                    "changes up to version {gone} are no longer retained: list the keys, then watch after the \
                     listing's version"
                );
                return Some(format!("event: gone\ndata: {}\n\n", json!({ "version": gone.to_string(), "why": why })));
            }
        };
        for (version, changes) in since {
            self.version = version;
            let concerned = changes.iter().filter(|change| change.key.starts_with(&self.prefix));
            let concerned: Vec<Value> =
                concerned.map(|Changed { key, after, .. }| entry(key, after.as_ref())).collect();
            if !concerned.is_empty() {
                let data = json!({ "version": version.to_string(), "changes": concerned });
                return Some(format!("id: {version}\ndata: {data}\n\n"));
            }
        }
        self.version = self.version.max(store.map().version());
        None
    }
}

//! The HTTP client with which commands query a running cluster, through any of its nodes.

use super::endpoint::Endpoint;
use super::members::Changes;
use super::refusal;
use crate::exit::Refusal;
use axum::body::Body;
use axum::http::{Method, Request, StatusCode};
use http_body_util::BodyExt;
use hyper::client::conn::http1;
use hyper_util::rt::TokioIo;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// The timeout for a response, and for each further part of a long one.
const TIMEOUT: Duration = Duration::from_secs(30);

/// The delay before a retry.
const PAUSE: Duration = Duration::from_millis(200);

/// The membership of a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Membership {
    /// Its name.
    pub cluster: String,
    /// The number of initial members.
    pub founders: usize,
    /// The ID of the next node to be added.
    pub next: usize,
    /// Its nodes, by their ids.
    pub members: Vec<Place>,
    /// The version of the last membership change; 0 if there was none, or from an older build.
    #[serde(default)]
    pub version: u64,
    /// The changes that are recorded but not complete.
    #[serde(default)]
    pub pending: Vec<Pending>,
}

/// A membership change that is not complete.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pending {
    /// The node's ID.
    pub node: usize,
    /// Its peer address.
    pub address: String,
    /// What is to happen to it.
    pub change: PendingChange,
}

/// The kind of a pending change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum PendingChange {
    /// The node is a member, but does not vote yet.
    Add,
    /// The node is no member, but may still vote.
    Remove,
}

/// A member of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    /// Its id.
    pub node: usize,
    /// Its peer address.
    pub address: String,
    /// Whether it votes. A new node does not until it has caught up.
    pub votes: bool,
}

impl Membership {
    /// Returns the peer address of a member.
    pub fn address(&self, id: usize) -> Option<&String> {
        self.members.iter().find(|place| place.node == id).map(|place| &place.address)
    }

    /// Returns the membership changes that a joining node needs.
    pub fn changes(&self) -> Changes {
        (0..self.next).map(|id| (id, self.address(id).cloned())).collect::<Changes>().at(self.version)
    }
}

/// Fetches the membership from the node at the HTTP address `place`.
pub async fn roll(place: &str) -> Result<Membership, Refusal> {
    let answer = ask(place, Method::GET, "/members", None).await?;
    serde_json::from_slice(&answer)
        .map_err(|error| Refusal(format!("{place} is not a key-value store node: unexpected response: {error}")))
}

/// Adds a node, and returns the response text.
pub async fn add(place: &str, address: &str) -> Result<String, Refusal> {
    tell(place, Method::POST, "/members", Some(address)).await
}

/// Removes a node, and returns the response text.
pub async fn remove(place: &str, id: usize, force: bool) -> Result<String, Refusal> {
    let query = if force { "?force=true" } else { "" };
    tell(place, Method::DELETE, &format!("/members/{id}{query}"), None).await
}

/// Changes a node's peer address, and returns the response text.
pub async fn relocate(place: &str, id: usize, address: &str, force: bool) -> Result<String, Refusal> {
    let query = if force { "?force=true" } else { "" };
    tell(place, Method::PUT, &format!("/members/{id}{query}"), Some(address)).await
}

/// The `/status` of the node that serves at `place`.
pub async fn status(place: &str) -> Result<Vec<u8>, Refusal> {
    ask(place, Method::GET, "/status", None).await
}

/// A copy of the store, as [`backup`](super::backup) writes it.
pub async fn backup(place: &str) -> Result<Vec<u8>, Refusal> {
    ask(place, Method::GET, "/backup", None).await
}

async fn tell(place: &str, method: Method, path: &str, address: Option<&str>) -> Result<String, Refusal> {
    let said = ask(place, method, path, address).await?;
    Ok(String::from_utf8_lossy(&said).trim_end().to_string())
}

/// Sends a request, and retries until the timeout while the status is 503, as during an election.
async fn ask(place: &str, method: Method, path: &str, address: Option<&str>) -> Result<Vec<u8>, Refusal> {
    let since = Instant::now();
    loop {
        match ask_once(place, method.clone(), path, address).await? {
            (StatusCode::OK, content) => return Ok(content),
            (StatusCode::SERVICE_UNAVAILABLE, _) if since.elapsed() < TIMEOUT => sleep(PAUSE).await,
            (status, content) => {
                let said = String::from_utf8_lossy(&content);
                return Err(Refusal(format!(
                    "request to {place} failed: {}",
                    said.lines().next().unwrap_or(status.as_str())
                )));
            }
        }
    }
}

async fn ask_once(
    place: &str,
    method: Method,
    path: &str,
    address: Option<&str>,
) -> Result<(StatusCode, Vec<u8>), Refusal> {
    let endpoint = Endpoint::new(place)?;
    let named = endpoint.address;
    let failed = |error: &dyn std::fmt::Display| Refusal(format!("cannot reach {named}: {error}"));
    let late = |_| Refusal(format!("{named} did not respond within {} s", TIMEOUT.as_secs()));
    let body = address.map_or(Vec::new(), |address| json!({ "address": address }).to_string().into_bytes());
    let request =
        Request::builder().method(method).uri(path).header("host", named).header("content-length", body.len());
    let request = endpoint.authorize(request).body(Body::from(body)).map_err(refusal)?;
    let answering = async {
        let stream = endpoint.connect().await.map_err(|error| failed(&error))?;
        let (mut sender, connection) = http1::handshake(TokioIo::new(stream)).await.map_err(|error| failed(&error))?;
        tokio::spawn(connection);
        sender.send_request(request).await.map_err(|error| failed(&error))
    };
    let mut answer = timeout(TIMEOUT, answering).await.map_err(late)??;
    let mut content = Vec::new();
    while let Some(frame) = timeout(TIMEOUT, answer.frame()).await.map_err(late)? {
        if let Ok(data) = frame.map_err(|error| failed(&error))?.into_data() {
            content.extend_from_slice(&data);
        }
    }
    Ok((answer.status(), content))
}

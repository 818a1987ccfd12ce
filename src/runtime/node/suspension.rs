//! Suspension of a node whose storage is temporarily unable to save.

use super::error::Cause;
use super::meters::Meters;
use crate::runtime::env;
use serde::{Deserialize, Serialize};
use std::fmt::{self, Display, Formatter};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::watch;

/// The details of a suspension: the node is paused because a transient failure prevents its storage from saving, or
/// because a save is [overdue](super::Builder::save_timeout).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Suspension {
    /// The start of the suspension, in milliseconds since the Unix epoch.
    pub since: u64,
    /// The number of failed attempts since then.
    pub attempts: u64,
    /// The error of the last attempt.
    pub why: String,
}

/// A report of the store's thread about the present save: `Some` if it has failed and is going to be tried again.
pub(super) type Trouble = Option<Failing>;

/// A save that has not succeeded yet.
#[derive(Clone, Debug)]
pub(super) struct Failing {
    since: Duration,
    attempts: u64,
    /// The error of the last attempt.
    pub cause: Cause,
}

impl Failing {
    /// Counts one more failed attempt.
    pub fn again(before: Trouble, cause: Cause) -> Self {
        let (since, attempts) = before.map_or((env::unix_time(), 0), |before| (before.since, before.attempts));
        Failing { since, attempts: attempts + 1, cause }
    }

    /// A save that has been running for this long, without failing.
    pub fn overdue(limit: Duration) -> Self {
        Failing { since: env::unix_time(), attempts: 0, cause: Arc::new(Unresponsive(limit)) }
    }

    pub fn told(&self) -> Suspension {
        let since = u64::try_from(self.since.as_millis()).unwrap_or(u64::MAX);
        Suspension { since, attempts: self.attempts, why: self.cause.to_string() }
    }
}

/// The error of a store that has not responded within this time.
#[derive(Debug)]
pub(super) struct Unresponsive(pub Duration);

impl Display for Unresponsive {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "the disk is unresponsive: a write has not completed within {:?}", self.0)
    }
}

impl std::error::Error for Unresponsive {}

/// Waits until a save is overdue, or has failed and is going to be tried again.
pub(super) async fn failing(trouble: &mut watch::Receiver<Trouble>) -> Cause {
    let known = match trouble.wait_for(Option::is_some).await {
        Ok(failing) => failing.as_ref().map(|failing| failing.cause.clone()),
        Err(_) => None,
    };
    match known {
        Some(cause) => cause,
        // The caller that waits for the save learns that the thread has exited.
        None => std::future::pending().await,
    }
}

/// A guard that reports the node as suspended until it is dropped.
pub(super) struct Suspended<'a>(&'a Meters);

impl<'a> Suspended<'a> {
    pub fn new(meters: &'a Meters, cause: &Cause) -> Self {
        tracing::error!("node suspended until it can save again: {cause}");
        meters.suspended.set(1.0);
        Suspended(meters)
    }
}

impl Drop for Suspended<'_> {
    fn drop(&mut self) {
        tracing::warn!("node no longer suspended");
        self.0.suspended.set(0.0);
    }
}

//! The state that the handles, the driver and the backend share.

use super::applied::Subscribers;
use super::call::Call;
use super::directory::{Directory, lock};
use super::engine::View;
use super::options::Limits;
use super::progress::Progress;
use super::{Engine, Error};
use crate::quorum::ProcessSet;
use crate::runtime::node;
use crate::runtime::transport::Counters;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::{Semaphore, watch};
use tokio::time::Instant;

pub(super) struct Shared {
    pub id: usize,
    pub engine: Engine,
    pub timeout: Duration,
    pub limits: Limits,
    pub directory: Arc<Directory>,
    pub counters: Arc<Counters>,
    pub subscribers: Subscribers,
    /// A permit for each byte that may be in flight.
    pub room: Arc<Semaphore>,
    pub view: watch::Receiver<View>,
    /// The reason why the replica has stopped, once it has.
    pub end: watch::Receiver<Option<Error>>,
    pub progress: Progress,
    /// The last noted obstacle, with the time of the note.
    pub obstacle: Mutex<Option<(Instant, String)>>,
}

impl Shared {
    /// Notes an obstacle, which explains the timeouts of the calls that it holds up.
    pub fn note(&self, obstacle: String) {
        let mut noted = lock(&self.obstacle);
        if noted.as_ref().is_none_or(|(_, before)| *before != obstacle) {
            tracing::warn!(replica = self.id, "{obstacle}");
        }
        *noted = Some((Instant::now(), obstacle));
    }

    /// Returns this replica, and those that it is connected to.
    pub fn reachable(&self) -> ProcessSet {
        let peers = self.counters.reachable().into_iter().filter(|id| usize::from(*id) < ProcessSet::LIMIT);
        peers.chain([self.id.into()]).collect()
    }

    /// Returns the error of a call that has timed out.
    pub fn unavailable(&self) -> Error {
        let (awaited, view) = (self.directory.awaited(), self.view.borrow().clone());
        let obstacle = lock(&self.obstacle).clone().filter(|(noted, _)| noted.elapsed() < self.timeout);
        Error::Unavailable(if self.directory.roster().is_removed(self.id) {
            Error::Removed.to_string()
        } else if !awaited.is_empty() {
            format!("this replica is new and waits for its first contact with the replicas {awaited:?}; start them")
        } else if let Some((_, obstacle)) = obstacle {
            obstacle
        } else if let Some(leader) = view.leader {
            format!("no answer from replica {}, the leader; check that a majority is reachable", usize::from(leader))
        } else {
            "no leader is known; check that a majority of the replicas is running and reachable".to_string()
        })
    }

    /// Answers a call with the machine's result, which counts as progress for the other calls of its kind.
    pub fn answer<O>(&self, call: Call<O>, result: Result<O, Error>) {
        self.progress.note(call.is_read);
        call.answer(result.map(Some));
    }

    pub async fn stopped(&self) -> Error {
        let mut end = self.end.clone();
        let reason = end.wait_for(Option::is_some).await.ok().and_then(|reason| reason.clone());
        reason.unwrap_or(Error::Node(node::Error::RuntimeEnded))
    }
}

//! The application of a client: runs operations through the actor, and moves their data.

use super::flow::{Call, Peers, Shadowed};
use super::progress::Progress;
use super::{Cluster, Error, File, NodeHandle, RecordId, micros, request};
use crate::replication::gfs::client::{Indication, Operation, Request};
use crate::replication::gfs::{self, Access, Answer, Attempt, LIST_MAX, Location, Metadata, Query, Settings};
use crate::runtime::transport::tcp::Protection;
use crate::stack::Either;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use tokio::sync::{Semaphore, mpsc};
use tokio::task::JoinSet;

/// The number of operations that run at once. Others wait, so that none times out in a queue.
const OPERATIONS_MAX: usize = 64;

/// A client of a cluster. Clones share its node, which stops when the last clone and the last [`File`] are dropped.
///
/// Every method retries until [`Settings::deadline`]. If its future is dropped, the operation may still take effect.
#[derive(Clone)]
pub struct Client(Arc<Shared>);

struct Shared {
    node: NodeHandle,
    identity: (u32, u64),
    user: u32,
    settings: Settings,
    servers: Peers,
    shadows: Peers,
    numbers: AtomicU64,
    turns: Semaphore,
    open: Arc<Open>,
    _dispatcher: JoinSet<()>,
}

/// Where the indications of each open operation go.
#[derive(Default)]
struct Open(Mutex<BTreeMap<u64, mpsc::UnboundedSender<Indication>>>);

impl Open {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<u64, mpsc::UnboundedSender<Indication>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Removes an operation from [`Open`] when it ends or is dropped.
struct Registration<'a>(&'a Open, u64);

impl Drop for Registration<'_> {
    fn drop(&mut self) {
        self.0.lock().remove(&self.1);
    }
}

/// The data of an operation.
pub(super) enum Payload<'a> {
    None,
    Push(&'a [u8]),
    /// A range of the chunk, which is appended to the buffer, and the replica's length.
    Fetch((u32, u32), &'a mut Vec<u8>, &'a mut u32),
}

async fn dispatch(node: NodeHandle, open: Arc<Open>) {
    let (mut indications, mut cancellations) = (node.indications(), JoinSet::new());
    while let Some(indication) = indications.next().await {
        let Some(Either::Second(Either::Second(indication))) = indication.into_inner() else { continue };
        let (number, ticket) = match &indication {
            Indication::Transfer(number, attempt, _) => (*number, Some(attempt.ticket)),
            Indication::Unanswered(number, ticket, _) => (*number, Some(*ticket)),
            Indication::Ended(number, _) => (*number, None),
        };
        let is_wanted = open.lock().get(&number).is_some_and(|operation| operation.send(indication).is_ok());
        while cancellations.try_join_next().is_some() {}
        if let Some(ticket) = ticket.filter(|_| !is_wanted) {
            let node = node.clone();
            cancellations
                .spawn(async move { request(&node, Either::Second(Either::Second(Request::Cancel(ticket)))).await });
        }
    }
}

impl Client {
    // `inline` leaves the code of the tasks to the programs that use GFS.
    #[inline]
    pub(super) fn new(cluster: &Cluster, node: NodeHandle, user: u32, protection: Arc<Protection>) -> Self {
        let (open, mut dispatcher, status) = (Arc::<Open>::default(), JoinSet::new(), node.status());
        dispatcher.spawn(dispatch(node.clone(), open.clone()));
        Client(Arc::new(Shared {
            node,
            identity: (status.id as u32, micros()),
            user,
            settings: cluster.settings,
            servers: cluster.peers(protection.clone()),
            shadows: cluster.shadow_peers(protection),
            numbers: AtomicU64::new(0),
            turns: Semaphore::new(OPERATIONS_MAX),
            open,
            _dispatcher: dispatcher,
        }))
    }

    /// Creates an empty file that all users may write.
    ///
    /// # Errors
    ///
    /// Fails if the path is invalid or exists.
    pub async fn create(&self, path: &str) -> Result<File, Error> {
        self.create_with(path, Access::Write).await
    }

    /// Creates an empty file, with these rights for other users.
    ///
    /// # Errors
    ///
    /// Fails if the path is invalid or exists.
    pub async fn create_with(&self, path: &str, others: Access) -> Result<File, Error> {
        Ok(File::new(self.clone(), path, self.query(path, Query::Create(path.parse()?, others)).await?))
    }

    /// Opens a file, and clears the cached locations of its chunks.
    ///
    /// # Errors
    ///
    /// Fails if the path is invalid or does not exist.
    pub async fn open(&self, path: &str) -> Result<File, Error> {
        Ok(File::new(self.clone(), path, self.query(path, Query::Open(path.parse()?)).await?))
    }

    /// Deletes a file. Chunk servers free its space after their next heartbeats.
    ///
    /// # Errors
    ///
    /// Fails if the path is invalid or does not exist, or if the user may not write the file.
    pub async fn delete(&self, path: &str) -> Result<(), Error> {
        self.query(path, Query::Delete(path.parse()?)).await.map(drop)
    }

    /// Renames a file atomically.
    ///
    /// # Errors
    ///
    /// Fails if a path is invalid, if `from` does not exist or `to` does, or if the user may not write the file.
    pub async fn rename(&self, from: &str, to: &str) -> Result<(), Error> {
        match self.query(from, Query::Rename(from.parse()?, to.parse()?)).await {
            Err(Error::File(_, gfs::Error::Exists)) => Err(Error::File(to.into(), gfs::Error::Exists)),
            result => result.map(drop),
        }
    }

    /// Returns the paths of all files below a directory, at any depth and in order. The root is `/`.
    ///
    /// # Errors
    ///
    /// Fails if the path is invalid.
    pub async fn list(&self, path: &str) -> Result<Vec<String>, Error> {
        let (directory, mut paths) = ((path != "/").then(|| path.parse()).transpose()?, Vec::<gfs::Path>::new());
        loop {
            let query = Query::List { directory: directory.clone(), after: paths.last().cloned() };
            let Answer::Paths(page) = self.run(path, Operation::Query(query), Payload::None).await? else {
                unreachable!("the master answers a listing with paths")
            };
            paths.extend_from_slice(&page);
            if page.len() < LIST_MAX {
                return Ok(paths.iter().map(ToString::to_string).collect());
            }
        }
    }

    /// Stops the client's node, and waits until its storage is closed. Open operations fail.
    ///
    /// # Errors
    ///
    /// Returns the reason if the node had already stopped.
    pub async fn shutdown(&self) -> Result<(), Error> {
        Ok(self.0.node.shutdown().await?)
    }

    pub(super) fn settings(&self) -> &Settings {
        &self.0.settings
    }

    pub(super) fn new_record_id(&self) -> RecordId {
        let (client, incarnation) = self.0.identity;
        RecordId { client, incarnation, number: self.0.numbers.fetch_add(1, Relaxed) }
    }

    pub(super) async fn query(&self, path: &str, query: Query) -> Result<Metadata, Error> {
        match self.run(path, Operation::Query(query), Payload::None).await? {
            Answer::File(metadata) => Ok(metadata),
            _ => unreachable!("the master answers this query with a file"),
        }
    }

    async fn request(&self, request: Request) -> Result<(), Error> {
        Ok(self.0.node.request(Either::Second(Either::Second(request))).await?)
    }

    pub(super) async fn run(
        &self,
        path: &str,
        operation: Operation,
        mut payload: Payload<'_>,
    ) -> Result<Answer, Error> {
        let _turn = self.0.turns.acquire().await;
        let (number, (sender, mut indications)) = (self.0.numbers.fetch_add(1, Relaxed), mpsc::unbounded_channel());
        self.0.open.lock().insert(number, sender);
        let _registration = Registration(&self.0.open, number);
        let filled = if let Payload::Fetch(_, buffer, _) = &payload { buffer.len() } else { 0 };
        self.request(Request::Start(number, operation)).await?;
        loop {
            let indication = tokio::select! {
                Some(indication) = indications.recv() => indication,
                error = self.0.node.stopped() => return Err(error.into()),
            };
            match indication {
                Indication::Ended(_, result) => {
                    if let (Payload::Fetch(_, buffer, _), Ok(Answer::Hole) | Err(_)) = (&mut payload, &result) {
                        buffer.truncate(filled);
                    }
                    return result.map_err(|error| Error::File(path.into(), error));
                }
                // The actor has already moved on.
                _ if !indications.is_empty() => {}
                Indication::Transfer(_, attempt, location) => {
                    let progress = Progress::default();
                    let succeeded = tokio::select! {
                        succeeded = self.transfer(attempt, location, (&mut payload, filled), &progress) => succeeded,
                        error = self.report(attempt, &progress) => return Err(error),
                    };
                    self.request(Request::Transferred(attempt, succeeded)).await?;
                }
                Indication::Unanswered(_, ticket, query) => {
                    if let Some(answer) = self.ask_shadows(query).await {
                        self.request(Request::Shadowed(ticket, answer)).await?;
                    }
                }
            }
        }
    }

    /// Keeps the actor from giving up a transfer that advances, until the node stops.
    async fn report(&self, attempt: Attempt, progress: &Progress) -> Error {
        loop {
            progress.next(self.0.settings.timeout).await;
            if let Err(error) = self.request(Request::Progress(attempt)).await {
                return error;
            }
        }
    }

    async fn transfer(
        &self,
        attempt: Attempt,
        location: Location,
        (payload, filled): (&mut Payload<'_>, usize),
        progress: &Progress,
    ) -> bool {
        let Location { handle, version, mut replicas, .. } = location;
        match payload {
            Payload::Push(bytes) => {
                // With one order for all chains, servers that wait for each other's memory cannot form a cycle.
                replicas.sort();
                self.0.servers.push(attempt, &replicas, bytes, progress).await.unwrap_or(false)
            }
            Payload::Fetch(range, buffer, length) => {
                let first = (handle as usize + usize::from(attempt.client) + attempt.number as usize) % replicas.len();
                replicas.rotate_left(first);
                for server in replicas {
                    buffer.truncate(filled);
                    if let Ok(bytes) = self.0.servers.read(server, (handle, version), *range, buffer, progress).await {
                        **length = bytes;
                        return true;
                    }
                }
                false
            }
            Payload::None => false,
        }
    }

    async fn ask_shadows(&self, query: Query) -> Option<Shadowed> {
        let (call, shadows) = (Call::Shadow { user: self.0.user, query }, &self.0.shadows);
        for shadow in shadows.ids() {
            if let Ok(stream) = shadows.call(shadow, &call).await
                && let Ok(answer) = shadows.response::<Shadowed>(shadow, stream).await
                && answer != Err(gfs::Error::Unavailable)
            {
                return Some(answer);
            }
        }
        None
    }
}

//! Runs a workload on node handles.

use super::{Clients, Status, Workload};
use std::fmt;
use std::time::{Duration, Instant};
use synod::event::Data;
use synod::runtime::replay::Observed;
use synod::runtime::{Handle, node, tokio};
use synod_testkit::replay::Entry;
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::task::JoinHandle;

const TICK: Duration = Duration::from_millis(10);

/// The reason why a run on nodes failed.
#[derive(Debug)]
#[non_exhaustive]
pub enum Error {
    /// A node failed to start, rejected a request or stopped by itself.
    Node {
        /// The node's ID.
        node: usize,
        /// The node's error.
        error: node::Error,
    },
    /// No operation completed within the timeout. The text describes what is pending.
    Stalled(String),
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Error::Node { node, error } => write!(f, "node {node} failed: {error}"),
            Error::Stalled(pending) => f.write_str(pending),
        }
    }
}

impl std::error::Error for Error {}

/// A node's ID, its incarnation, and an indication or the reason why it has stopped.
type Report<I> = (usize, u64, Result<I, node::Error>);

/// Runs a [`Workload`] on nodes, and keeps the history of their requests and indications.
///
/// The driver reads all indications of the nodes. It must be used in a tokio runtime that has timers enabled.
pub struct Driver<R, I> {
    /// The handle of each running node, and the task that forwards its indications.
    nodes: Vec<Option<(Handle<R, I>, JoinHandle<()>)>>,
    incarnations: Vec<u64>,
    sender: UnboundedSender<Report<I>>,
    reports: UnboundedReceiver<Report<I>>,
    workload: Box<dyn Workload<R, I> + Send>,
    clients: Clients,
    history: Vec<Entry<R, I>>,
    in_flight: usize,
    timeout: Duration,
    turn: usize,
}

impl<R: Data, I: Data> Driver<R, I> {
    /// Creates a driver for the nodes with these `handles`, in ID order.
    pub fn new(handles: Vec<Handle<R, I>>, workload: impl Workload<R, I> + Send + 'static) -> Self {
        let (sender, reports) = unbounded_channel();
        let mut driver = Driver {
            nodes: handles.iter().map(|_| None).collect(),
            incarnations: vec![0; handles.len()],
            sender,
            reports,
            workload: Box::new(workload),
            clients: Clients::new(handles.len()),
            history: Vec::new(),
            in_flight: handles.len(),
            timeout: Duration::from_secs(60),
            turn: 0,
        };
        handles.into_iter().enumerate().for_each(|(node, handle)| driver.attach(node, handle));
        driver
    }

    /// Sets the maximum number of pending operations, which is at least 1. The default is the number of nodes.
    pub fn in_flight(mut self, operations: usize) -> Self {
        self.in_flight = operations.max(1);
        self
    }

    /// Sets the size of values whose type has a variable size. The default is 16 bytes.
    pub fn value_size(mut self, bytes: usize) -> Self {
        self.clients.bytes = bytes;
        self
    }

    /// Sets how long a run may go without completing an operation. The default is 60 s.
    pub fn timeout(mut self, timeout: Duration) -> Self {
        self.timeout = timeout;
        self
    }

    /// Completes `operations` more operations, and waits until all running nodes have caught up. Returns the number
    /// completed, which is smaller if the workload runs out: a node decides a consensus only once.
    ///
    /// # Errors
    ///
    /// Fails if a node fails, or if no operation completes within the [timeout](Self::timeout).
    pub async fn run(&mut self, operations: usize) -> Result<usize, Error> {
        let before = self.clients.completed;
        let (mut completed, mut progressed, mut ticked) = (0, Instant::now(), Instant::now());
        loop {
            let is_paused = (0..self.nodes.len()).any(|node| self.clients.is_paused(node));
            while self.clients.open.len() < self.in_flight.min(operations.saturating_sub(completed))
                && let Some((node, request)) = self.offer()
            {
                self.request(node, request).await?;
            }
            let is_idle = self.clients.open.is_empty() && (completed >= operations || !is_paused);
            if is_idle && self.workload.lag(&self.clients).is_none() {
                return Ok(completed);
            }
            if progressed.elapsed() > self.timeout {
                return Err(self.stalled());
            }
            self.receive().await?;
            if self.clients.completed - before > completed {
                (completed, progressed) = (self.clients.completed - before, Instant::now());
            }
            if ticked.elapsed() >= TICK {
                ticked = Instant::now();
                if let Some((node, request)) = self.workload.on_tick(&mut self.clients) {
                    self.request(node, request).await?;
                }
            }
        }
    }

    /// Shuts `node` down, unless it has stopped already. Later operations do not involve it until it is restarted.
    ///
    /// # Errors
    ///
    /// Fails if the node had failed.
    ///
    /// # Panics
    ///
    /// Panics if there is no such node.
    pub async fn stop(&mut self, node: usize) -> Result<(), Error> {
        let Some((handle, _)) = self.nodes[node].take() else { return Ok(()) };
        self.clients.stop(node, Status::Gone);
        self.workload.on_stop(node);
        self.note(node, Observed::Stop);
        handle.shutdown().await.map_err(|error| Error::Node { node, error })
    }

    /// Resumes the workload at a [stopped](Self::stop) node, given the `handle` of its next incarnation.
    ///
    /// # Panics
    ///
    /// Panics if the driver has not stopped the node.
    pub fn restart(&mut self, node: usize, handle: Handle<R, I>) {
        assert!(self.nodes[node].is_none(), "node {node} is still running: stop it before it restarts");
        self.attach(node, handle);
        self.clients.status[node] = Status::Up;
        self.workload.on_restart(node);
        self.note(node, Observed::Restart);
    }

    /// Shuts all nodes down, which completes their recordings.
    ///
    /// # Errors
    ///
    /// Returns the first failure of a node. The other nodes are still shut down.
    pub async fn shutdown(&mut self) -> Result<(), Error> {
        let mut result = Ok(());
        for node in 0..self.nodes.len() {
            result = result.and(self.stop(node).await);
        }
        result
    }

    /// Returns the history so far, for an oracle. A request is added before it is made and an indication after it has
    /// arrived, so the order respects real time.
    pub fn history(&self) -> &[Entry<R, I>] {
        &self.history
    }

    fn attach(&mut self, node: usize, handle: Handle<R, I>) {
        self.incarnations[node] += 1;
        let (incarnation, sender, own) = (self.incarnations[node], self.sender.clone(), handle.clone());
        let task = tokio::spawn(async move {
            let mut indications = own.indications();
            while let Some(indication) = indications.next().await {
                let _ = sender.send((node, incarnation, Ok(indication)));
            }
            let _ = sender.send((node, incarnation, Err(own.stopped().await)));
        });
        self.nodes[node] = Some((handle, task));
    }

    /// Begins an operation at the next node that has one.
    fn offer(&mut self) -> Option<(usize, R)> {
        (0..self.nodes.len()).find_map(|_| {
            let node = self.turn;
            self.turn = (node + 1) % self.nodes.len();
            let is_ready = self.nodes[node].is_some() && !self.clients.is_paused(node);
            Some((node, is_ready.then(|| self.workload.offer(&mut self.clients, node))??))
        })
    }

    async fn request(&mut self, node: usize, request: R) -> Result<(), Error> {
        let Some((handle, _)) = &self.nodes[node] else { return Ok(()) };
        let handle = handle.clone();
        self.note(node, Observed::Request(request.clone()));
        match tokio::time::timeout(self.timeout, handle.request(request)).await {
            Ok(result) => result.map_err(|error| Error::Node { node, error }),
            Err(_) => Err(Error::Stalled(format!("node {node} has not handled a request within {:?}", self.timeout))),
        }
    }

    /// Handles the next indication, if one arrives within a tick. Those of a stopped node are lost with it.
    async fn receive(&mut self) -> Result<(), Error> {
        let Ok(Some((node, incarnation, report))) = tokio::time::timeout(TICK, self.reports.recv()).await else {
            return Ok(());
        };
        if self.nodes[node].is_none() || incarnation != self.incarnations[node] {
            return Ok(());
        }
        let indication = report.map_err(|error| Error::Node { node, error })?;
        let response = self.workload.on_indication(&mut self.clients, node, &indication);
        self.note(node, Observed::Indication(indication));
        match response {
            Some(request) => self.request(node, request).await,
            None => Ok(()),
        }
    }

    fn note(&mut self, node: usize, event: Observed<R, I>) {
        self.history.push(Entry { at: self.history.len(), node, event });
    }

    fn stalled(&self) -> Error {
        let Clients { open, completed, .. } = &self.clients;
        let oldest = open.first_key_value().map(|(number, operation)| format!("{number}: {operation:?}"));
        let pending = oldest.map(|oldest| format!("{} are pending, the oldest is {oldest}", open.len()));
        let cause = pending.or_else(|| self.workload.lag(&self.clients));
        let cause = cause.unwrap_or_else(|| "the nodes reject all operations".to_string());
        Error::Stalled(format!("no progress for {:?} after {completed} operations: {cause}", self.timeout))
    }
}

/// The tasks hold handles, which would keep the nodes running.
impl<R, I> Drop for Driver<R, I> {
    fn drop(&mut self) {
        self.nodes.iter().flatten().for_each(|(_, task)| task.abort());
    }
}

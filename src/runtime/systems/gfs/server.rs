//! A running master, shadow or chunk server.

use super::chunk_server::ChunkServer;
use super::clock::Clocks;
use super::flow::{self, Call, Connection, Listener, Shadowed};
use super::{Cluster, Error, NodeHandle, NodeState, Process, request};
use crate::replication::gfs::{self, master};
use crate::replication::group::Storage;
use crate::runtime::clock::ClockSource;
use crate::runtime::node;
use crate::runtime::node::hosting::Exporter;
use crate::runtime::store::disk::Changes;
use crate::stack::Either;
use stateright::actor::Actor;
use std::io;
use std::ops::Range;
use std::path::PathBuf;
use std::time::Duration;
use tokio::sync::watch;
use tokio::task::JoinSet;

/// What a replica of the master knows.
#[derive(Default)]
pub(super) struct View {
    is_leader: bool,
    master: Option<master::State>,
}

/// A running master, shadow or chunk server. It stops when it is dropped.
pub struct Server {
    node: NodeHandle,
    view: Option<watch::Receiver<View>>,
    /// The IDs of the masters and shadows.
    group: Range<usize>,
    exporter: Exporter,
    task: JoinSet<io::Result<()>>,
}

impl Server {
    pub(super) fn view(exporter: Exporter) -> (watch::Receiver<View>, impl FnMut(&NodeState) + Send + 'static) {
        let (sender, receiver) = watch::channel(View::default());
        let observer = move |state: &NodeState| {
            exporter.observe::<Changes, _, _, _, _, _>(state.log(), |log| -> <Process as Actor>::Storage {
                Storage::Log(log)
            });
            if let Either::First(master) = state.actor() {
                let master = (state.steps() > 0).then(|| master.clone());
                sender.send_replace(View { is_leader: state.is_leader(), master });
            }
        };
        (receiver, observer)
    }

    // `inline` leaves the code of the tasks to the programs that use GFS.
    #[inline]
    pub(super) fn master(
        cluster: &Cluster,
        node: NodeHandle,
        listener: Listener,
        clock: Clocks,
        view: watch::Receiver<View>,
        exporter: Exporter,
    ) -> Self {
        let (mut task, handle, seen, period) = (JoinSet::new(), node.clone(), view.clone(), cluster.settings.heartbeat);
        task.spawn(async move {
            let mut indications = handle.indications();
            let shown = seen.clone();
            let own = clock.own.clone();
            let serve = move |stream| answer(stream, shown, own);
            tokio::select! {
                () = async { while indications.next().await.is_some() {} } => Ok(()),
                never = supply_time(&handle, &clock, &seen, period) => match never {},
                never = flow::listen(listener, serve) => match never {},
            }
        });
        Server { node, view: Some(view), group: 0..cluster.group(), exporter, task }
    }

    pub(super) async fn chunk_server(
        cluster: &Cluster,
        node: NodeHandle,
        listener: Listener,
        clock: Clocks,
        directory: PathBuf,
    ) -> Result<Self, Error> {
        let peers = cluster.peers(listener.protection.clone());
        let server = ChunkServer::open(cluster, node.clone(), clock, peers, directory).await?;
        let mut task = JoinSet::new();
        task.spawn(server.run(listener));
        Ok(Server { node, view: None, group: 0..cluster.group(), exporter: Exporter::default(), task })
    }

    /// Returns `true` if this is the replica of the master that regards itself as the leader.
    pub fn is_leader(&self) -> bool {
        self.view.as_ref().is_some_and(|view| view.borrow().is_leader)
    }

    /// Writes a replacement for the master or shadow `lost`, which has lost its disk, to an empty `directory`. Move
    /// that directory to the node's machine, and start the node on it under the same ID. Its former directory is
    /// refused from then on.
    ///
    /// # Errors
    ///
    /// Fails unless this server leads a majority of the masters, and `lost` is stopped.
    pub async fn export_replica(&self, lost: usize, directory: impl Into<PathBuf>) -> Result<(), Error> {
        Ok(self.exporter.export(&self.node, self.group.clone(), lost, directory.into().join("node")).await?)
    }

    /// Waits until the server has stopped, and returns the reason. A chunk server stops if its disk fails in another
    /// way than by damage or lack of space.
    ///
    /// # Cancel safety
    ///
    /// This method is cancel safe.
    pub async fn stopped(&mut self) -> Error {
        match self.task.join_next().await {
            Some(Ok(Err(error))) => error.into(),
            Some(Err(panic)) => node::Error::Panicked(panic.to_string()).into(),
            _ => self.node.stopped().await.into(),
        }
    }

    /// Stops the server, and waits until its storage is closed and its ports are released.
    ///
    /// # Errors
    ///
    /// Returns the reason if the server had already stopped.
    pub async fn shutdown(mut self) -> Result<(), Error> {
        let result = self.node.shutdown().await;
        match self.stopped().await {
            Error::Node(_) => Ok(result?),
            error => Err(error),
        }
    }
}

/// Only the leader supplies readings, because each one is an entry of the log.
async fn supply_time(
    node: &NodeHandle,
    clock: &Clocks,
    view: &watch::Receiver<View>,
    period: Duration,
) -> std::convert::Infallible {
    loop {
        let is_leader = view.borrow().is_leader;
        if is_leader {
            match clock.now(period / 4).await {
                Some(now) => request(node, Either::First(now)).await,
                None => tracing::warn!("no master has a usable clock, so leases cannot be renewed"),
            }
        }
        tokio::time::sleep(period / 2).await;
    }
}

/// Answers read-only queries from this replica's copy of the master's state, and queries for its time.
async fn answer(mut stream: Connection, view: watch::Receiver<View>, clock: ClockSource) -> io::Result<()> {
    loop {
        match flow::receive(&mut stream).await? {
            Call::Shadow { user, query } => {
                let read = |master: &master::State| master.read(user, &query);
                let answer: Shadowed = view.borrow().master.as_ref().map_or(Err(gfs::Error::Unavailable), read);
                flow::send(&mut stream, &answer).await?;
            }
            Call::Time => flow::send(&mut stream, &clock.now().ok()).await?,
            Call::Push { .. } | Call::Read { .. } => return Ok(()),
        }
    }
}

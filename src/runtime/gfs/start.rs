//! Formats and starts the nodes of a cluster.

use super::{Address, Client, Cluster, Error, NodeHandle, NodeState, Process, Server, micros};
use crate::replication::gfs;
use crate::replication::group::{Group, Layout, Storage};
use crate::runtime::Node;
use crate::runtime::clock::ClockSource;
use crate::runtime::store::{Disk, Store as _, disk::Changes};
use crate::runtime::transport::tcp::Tcp;
use crate::stack::{Either, Role};
use stateright::actor::Actor;
use std::io;
use std::path::Path;
use tokio::net::TcpListener;

type Store = Disk<<Process as Actor>::Storage, Changes>;

/// The bound ports of a node.
pub struct Endpoint {
    control: Tcp,
    data: TcpListener,
    address: Address,
}

impl Endpoint {
    /// Binds both ports. Port 0 selects a free one.
    ///
    /// # Errors
    ///
    /// Fails if a port cannot be bound.
    pub async fn bind(address: &Address) -> Result<Self, Error> {
        let named = |error: io::Error| io::Error::new(error.kind(), format!("cannot bind {}: {error}", address.data()));
        let (control, data) =
            (Tcp::bind(address.control()).await?, TcpListener::bind(address.data()).await.map_err(named)?);
        let address = Address::new(control.address().to_string(), data.local_addr()?.to_string());
        Ok(Endpoint { control, data, address })
    }

    /// Returns the addresses that are bound.
    pub fn address(&self) -> &Address {
        &self.address
    }
}

impl Cluster {
    /// Creates the storage of a node in `directory`, before its first start. A chunk server or a client that has lost
    /// its directory may be formatted again. A master must not, because it would forget its votes.
    ///
    /// # Errors
    ///
    /// Fails if the cluster or its settings are invalid, or if the directory already has a node's storage.
    pub fn format(&self, node: usize, directory: impl AsRef<Path>) -> Result<(), Error> {
        let mut store = Store::create(directory.as_ref().join("node"), &self.owner(node)?)?;
        if node >= self.group() {
            // A node that replaces another must have higher epochs or incarnations than that one had.
            let first = if self.is_chunk_server(node) { Either::First(micros()) } else { Either::Second(micros()) };
            store.start()?;
            store.save(&Storage::Actor(Either::Second(first)))?;
        }
        Ok(())
    }

    /// Starts a master, a shadow or a chunk server. The clock bounds the leases.
    ///
    /// # Errors
    ///
    /// Fails if the node is a client, or if `directory` was not formatted for it.
    pub async fn serve(
        &self,
        node: usize,
        endpoint: Endpoint,
        directory: impl AsRef<Path>,
        clock: ClockSource,
    ) -> Result<Server, Error> {
        let (directory, Endpoint { control, data, .. }) = (directory.as_ref(), endpoint);
        if node < self.group() {
            let (view, observer) = Server::view();
            let handle = self.start(node, Role::First(gfs::Master::new(self.settings)?), control, directory, observer);
            return Ok(Server::master(self, handle.await?, data, clock, view));
        }
        if !self.is_chunk_server(node) {
            self.owner(node)?;
            return Err(Error::Layout(format!("node {node} is a client: start it with Cluster::connect")));
        }
        let role = Role::Second(Role::First(gfs::ChunkServer::new(0.into(), self.settings)?));
        let handle = self.start(node, role, control, directory, |_| {}).await?;
        Server::chunk_server(self, handle, data, clock, directory.join("chunks")).await
    }

    /// Starts a client that acts for `user`. Users are not authenticated.
    ///
    /// # Errors
    ///
    /// Fails if the node is no client, or if `directory` was not formatted for it.
    pub async fn connect(
        &self,
        node: usize,
        endpoint: Endpoint,
        directory: impl AsRef<Path>,
        user: u32,
    ) -> Result<Client, Error> {
        if node < self.group() + self.chunk_servers.len() {
            return Err(Error::Layout(format!("node {node} is no client: start it with Cluster::serve")));
        }
        let role = Role::Second(Role::Second(gfs::Client::new(0.into(), user, self.settings)?));
        let handle = self.start(node, role, endpoint.control, directory.as_ref(), |_| {}).await?;
        Ok(Client::new(self, handle, user))
    }

    async fn start(
        &self,
        node: usize,
        role: Role<gfs::Master, Role<gfs::ChunkServer, gfs::Client>>,
        control: Tcp,
        directory: &Path,
        observer: impl FnMut(&NodeState) + Send + 'static,
    ) -> Result<NodeHandle, Error> {
        let store = Store::open(directory.join("node"), &self.owner(node)?)?;
        let others = self.chunk_servers.len() + self.clients.len();
        let layout = Layout::new().group_with_learners(self.masters.len(), self.shadows.len()).singles(others);
        let builder = Node::builder(Group::raft(role, &layout, node.into())).id(node).observe_state(observer);
        let builder = builder.addresses(self.addresses().map(Address::control));
        Ok(builder.transport(control).store(store).start().await?)
    }
}

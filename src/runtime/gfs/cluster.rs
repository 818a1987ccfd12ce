//! The description of a cluster, from which its nodes start.

use super::flow::Peers;
use super::{Client, Error, NodeHandle, Process, Server, micros};
use crate::replication::gfs::{self, Settings};
use crate::replication::group::{Group, Layout, StateOf, Storage};
use crate::runtime::Node;
use crate::runtime::clock::ClockSource;
use crate::runtime::store::{Disk, Owner, Store as _, disk::Changes};
use crate::runtime::transport::tcp::Tcp;
use crate::stack::{Either, Role};
use stateright::actor::{Actor, Id};
use std::path::Path;
use std::{io, iter};
use tokio::net::TcpListener;

/// The largest number of masters and shadows together.
const GROUP_MAX: usize = 64;

type Store = Disk<<Process as Actor>::Storage, Changes>;
pub(super) type NodeState = StateOf<Role<gfs::Master, Role<gfs::ChunkServer, gfs::Client>>>;

/// The addresses of a node, each as `HOST:PORT`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    control: String,
    data: String,
}

impl Address {
    /// Creates the address of a node from those of its two ports.
    pub fn new(control: impl Into<String>, data: impl Into<String>) -> Self {
        Address { control: control.into(), data: data.into() }
    }

    /// Returns the address for control messages.
    pub fn control(&self) -> &str {
        &self.control
    }

    /// Returns the address for file data.
    pub fn data(&self) -> &str {
        &self.data
    }
}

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
        let named = |error: io::Error| io::Error::new(error.kind(), format!("cannot bind {}: {error}", address.data));
        let (control, data) =
            (Tcp::bind(&address.control).await?, TcpListener::bind(&address.data).await.map_err(named)?);
        let address = Address::new(control.address().to_string(), data.local_addr()?.to_string());
        Ok(Endpoint { control, data, address })
    }

    /// Returns the addresses that are bound.
    pub fn address(&self) -> &Address {
        &self.address
    }
}

/// The nodes of a cluster and its settings, which must be the same everywhere.
///
/// Nodes are numbered from 0: first the masters, then the shadows, the chunk servers and the clients.
#[derive(Clone, Debug)]
pub struct Cluster {
    name: String,
    pub(super) settings: Settings,
    masters: Vec<Address>,
    shadows: Vec<Address>,
    chunk_servers: Vec<Address>,
    clients: Vec<Address>,
    pub(super) capacity: u64,
    pub(super) scrub_rate: u64,
}

impl Cluster {
    /// Describes a cluster that has no nodes yet. Nodes with another name or chunk size are rejected.
    pub fn new(name: impl Into<String>, settings: Settings) -> Self {
        let (masters, shadows, chunk_servers, clients) = Default::default();
        let (name, capacity, scrub_rate) = (name.into(), u64::MAX, 4 << 20);
        Cluster { name, settings, masters, shadows, chunk_servers, clients, capacity, scrub_rate }
    }

    /// Sets the replicas of the master. It works while a majority of them is up.
    pub fn masters(self, addresses: impl IntoIterator<Item = Address>) -> Self {
        Cluster { masters: addresses.into_iter().collect(), ..self }
    }

    /// Sets the shadow masters. While the master does not respond, clients open, list and read files through them, and
    /// may then miss recent changes.
    pub fn shadows(self, addresses: impl IntoIterator<Item = Address>) -> Self {
        Cluster { shadows: addresses.into_iter().collect(), ..self }
    }

    /// Sets the chunk servers.
    pub fn chunk_servers(self, addresses: impl IntoIterator<Item = Address>) -> Self {
        Cluster { chunk_servers: addresses.into_iter().collect(), ..self }
    }

    /// Sets the clients. One [`Client`] can serve any number of tasks in its process.
    pub fn clients(self, addresses: impl IntoIterator<Item = Address>) -> Self {
        Cluster { clients: addresses.into_iter().collect(), ..self }
    }

    /// Limits the file data of a chunk server that starts from this description. By default it may fill its disk.
    pub fn capacity(self, bytes: u64) -> Self {
        Cluster { capacity: bytes, ..self }
    }

    /// Sets how many bytes per second such a chunk server verifies in the background. The default is 4 MiB. With 0, it
    /// finds damage only when a replica is read.
    pub fn scrub_rate(self, bytes_per_second: u64) -> Self {
        Cluster { scrub_rate: bytes_per_second, ..self }
    }

    fn addresses(&self) -> impl Iterator<Item = &Address> {
        self.masters.iter().chain(&self.shadows).chain(&self.chunk_servers).chain(&self.clients)
    }

    fn group(&self) -> usize {
        self.masters.len() + self.shadows.len()
    }

    fn owner(&self, node: usize) -> Result<Owner, Error> {
        self.settings.validate()?;
        let (masters, servers, needed) = (self.masters.len(), self.chunk_servers.len(), self.settings.min_replicas);
        let rule = if masters == 0 || self.group() > GROUP_MAX {
            format!("a cluster must have a master, and at most {GROUP_MAX} masters and shadows")
        } else if servers < needed {
            format!("the number of chunk servers ({servers}) must be at least min_replicas ({needed})")
        } else if node >= self.addresses().count() {
            format!("there is no node {node}: the cluster has {} nodes", self.addresses().count())
        } else {
            let cluster = format!("{}, chunks of {} bytes", self.name, self.settings.chunk_bytes);
            return Ok(Owner { cluster, node: node.into(), algorithm: "gfs".into() });
        };
        Err(Error::Layout(rule))
    }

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

    /// Returns the shadows, numbered from 0.
    pub(super) fn shadow_peers(&self) -> Peers {
        let addresses = self.shadows.iter().map(|address| address.data.clone());
        Peers::new(iter::zip((0..).map(Id::from), addresses).collect(), self.settings.timeout / 3)
    }

    fn is_chunk_server(&self, node: usize) -> bool {
        (self.group()..self.group() + self.chunk_servers.len()).contains(&node)
    }

    /// Returns the chunk servers, under the IDs that the actors use. The whole master is process 0.
    pub(super) fn peers(&self) -> Peers {
        let addresses = self.chunk_servers.iter().map(|address| address.data.clone());
        Peers::new(iter::zip((1..).map(Id::from), addresses).collect(), self.settings.timeout)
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

//! Creates and starts the nodes of a cluster.

use super::clock::Clocks;
use super::error::at;
use super::flow::Listener;
use super::{Address, Client, Cluster, Error, NodeHandle, NodeState, Process, Server, micros};
use crate::replication::gfs;
use crate::replication::group::{Group, Layout, Storage};
use crate::runtime::clock::ClockSource;
use crate::runtime::env::net::TcpListener;
use crate::runtime::env::private;
use crate::runtime::host::{PERMIT, Remedy};
use crate::runtime::node::hosting::{Exporter, Site};
use crate::runtime::node::{Config, Node};
use crate::runtime::store::disk::{Changes, sync_parent};
use crate::runtime::store::{Disk, Store as _};
use crate::runtime::transport::tcp::Tcp;
use crate::stack::{Either, Role};
use stateright::actor::Actor;
use std::path::Path;
use std::{fs, io};

/// The name of the node's own directory within that of a server or a client.
pub(in crate::runtime) const NODE: &str = "node";

/// For a master or a shadow.
const REMEDY: Remedy = Remedy("start it on a replacement that the leading master writes with export_replica");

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
    /// Starts a master, a shadow or a chunk server with its data in `directory`, which is created at the first start.
    /// Without an `endpoint`, it binds the node's addresses. The clock bounds the leases.
    ///
    /// A new cluster serves requests once all of its masters have connected to one another. Unless all addresses are
    /// loopback, it also needs [`init`](crate::runtime::init) on the directory of one master. A chunk server that has
    /// lost its directory starts empty, and gets new replicas.
    ///
    /// # Errors
    ///
    /// Fails if the cluster is invalid or lacks a [secret](Self::secret_file) that it needs, the node is a client, or
    /// the directory belongs to another node. A master or shadow that has lost its directory is refused, now or once a
    /// peer is up; [`Server::export_replica`] replaces it.
    pub async fn open_server(
        &self,
        node: usize,
        endpoint: impl Into<Option<Endpoint>>,
        directory: impl AsRef<Path>,
        clock: ClockSource,
    ) -> Result<Server, Error> {
        let endpoint = self.prepare(node, endpoint.into(), directory.as_ref()).await?;
        self.start_server(node, endpoint, directory.as_ref(), clock, node < self.group()).await
    }

    /// Starts a client that acts for `user`, as [`open_server`](Self::open_server) starts a server. Users are not
    /// authenticated. A client may lose its directory.
    ///
    /// # Errors
    ///
    /// Fails if the cluster is invalid, the node is no client, or the directory belongs to another node.
    pub async fn open_client(
        &self,
        node: usize,
        endpoint: impl Into<Option<Endpoint>>,
        directory: impl AsRef<Path>,
        user: u32,
    ) -> Result<Client, Error> {
        self.connect(node, self.prepare(node, endpoint.into(), directory.as_ref()).await?, directory, user).await
    }

    /// Binds the node's ports, and creates its storage unless the host does that.
    async fn prepare(&self, node: usize, endpoint: Option<Endpoint>, directory: &Path) -> Result<Endpoint, Error> {
        self.owner(node)?;
        let endpoint = match endpoint {
            Some(endpoint) => endpoint,
            None => Endpoint::bind(self.addresses().nth(node).expect("the node has an owner")).await?,
        };
        self.permit(node, &endpoint).await?;
        private::create_directory(directory).map_err(at(directory))?;
        let (storage, draft) = (directory.join(NODE), directory.join("node.new"));
        if node >= self.group() && !storage.exists() {
            _ = fs::remove_dir_all(&draft);
            self.create_storage(node, &draft)?;
            fs::rename(&draft, &storage).and_then(|()| sync_parent(&storage)).map_err(at(&storage))?;
        }
        Ok(endpoint)
    }

    /// Fails unless the node may listen on both of its ports, and dial those of the others.
    async fn permit(&self, node: usize, endpoint: &Endpoint) -> Result<(), Error> {
        let mut addresses = vec![endpoint.address.data().to_string()];
        for (peer, address) in self.addresses().enumerate().filter(|(peer, _)| *peer != node) {
            addresses.push(address.control().into());
            // Nothing connects to the data port of a client.
            addresses.extend((peer < self.group() + self.chunk_servers.len()).then(|| address.data().into()));
        }
        Ok(endpoint.control.permit(&self.transport, addresses).await?)
    }

    /// Creates the storage of a node in `directory`, for [`serve`](Self::serve) or [`connect`](Self::connect). A chunk
    /// server or a client that has lost its directory may be formatted again. Peers refuse a master that is.
    ///
    /// # Errors
    ///
    /// Fails if the cluster or its settings are invalid, or if the directory already has a node's storage.
    pub fn format(&self, node: usize, directory: impl AsRef<Path>) -> Result<(), Error> {
        let directory = directory.as_ref();
        self.owner(node)?;
        private::create_directory(directory).map_err(at(directory))?;
        self.create_storage(node, &directory.join(NODE))
    }

    #[inline]
    fn create_storage(&self, node: usize, directory: &Path) -> Result<(), Error> {
        let mut store = Store::create(directory, &self.owner(node)?)?;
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
        self.permit(node, &endpoint).await?;
        self.start_server(node, endpoint, directory.as_ref(), clock, false).await
    }

    async fn start_server(
        &self,
        node: usize,
        Endpoint { control, data, .. }: Endpoint,
        directory: &Path,
        clock: ClockSource,
        may_create: bool,
    ) -> Result<Server, Error> {
        let protection = self.protection(node)?;
        let clock = Clocks { own: clock, masters: self.master_peers(node, protection.clone()).into() };
        let data = Listener { socket: data, protection, timeout: self.transport.handshake_timeout };
        if node < self.group() {
            let (role, exporter) = (Role::First(gfs::Master::new(self.settings)?), Exporter::default());
            let (view, observer) = Server::view(exporter.clone());
            let handle = self.start(node, role, control, (directory, may_create), observer).await?;
            return Ok(Server::master(self, handle, data, clock, view, exporter));
        }
        if !self.is_chunk_server(node) {
            self.owner(node)?;
            return Err(Error::Layout(format!("node {node} is a client: start it with Cluster::connect")));
        }
        let role = Role::Second(Role::First(gfs::ChunkServer::new(0.into(), self.settings)?));
        let handle = self.start(node, role, control, (directory, false), |_| {}).await?;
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
        self.permit(node, &endpoint).await?;
        let protection = self.protection(node)?;
        let role = Role::Second(Role::Second(gfs::Client::new(0.into(), user, self.settings)?));
        let handle = self.start(node, role, endpoint.control, (directory.as_ref(), false), |_| {}).await?;
        Ok(Client::new(self, handle, user, protection))
    }

    async fn start(
        &self,
        node: usize,
        role: Role<gfs::Master, Role<gfs::ChunkServer, gfs::Client>>,
        control: Tcp,
        (directory, may_create): (&Path, bool),
        observer: impl FnMut(&NodeState) + Send + 'static,
    ) -> Result<NodeHandle, Error> {
        let owner = self.owner(node)?;
        let permit = std::path::absolute(directory.join(PERMIT)).map_err(at(directory))?;
        let directory = directory.join(NODE);
        let others = self.chunk_servers.len() + self.clients.len();
        let layout = Layout::new().group_with_learners(self.masters.len(), self.shadows.len()).singles(others);
        // The handshake of Synod 0.1.1 has the default cluster name, so the hosts compare the real one.
        let config = Config::new(node, self.addresses().map(Address::control));
        let config = Config { transport: self.transport.clone(), ..config };
        let builder = Node::builder(Group::raft(role, &layout, node.into())).config(config).observe_state(observer);
        let builder = builder.cluster_label(owner.cluster.clone()).remedy(REMEDY);
        if may_create {
            let found = |site: &mut Site| {
                site.founders = self.masters.len();
                site.owner.cluster = owner.cluster;
                site.permit = permit;
            };
            return Ok(builder.open_with::<Changes>(directory, owner.algorithm, Some(control), found).await?);
        }
        let store = Store::open(Site::existing_storage_in(&directory), &owner)?;
        let builder = if node < self.group() { builder } else { builder.replaceable() };
        Ok(builder.transport(control).store(store).start().await?)
    }
}

//! The description of a cluster, from which its nodes start.

use super::Error;
use super::flow::Peers;
use crate::replication::gfs::Settings;
use crate::runtime::store::Owner;
use crate::runtime::transport::Identity;
use crate::runtime::transport::tcp::{self, Protection};
use stateright::actor::Id;
use std::iter;
use std::path::PathBuf;
use std::sync::Arc;

/// The largest number of masters and shadows together.
const GROUP_MAX: usize = 64;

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

/// The nodes of a cluster and its settings, which must be the same everywhere.
///
/// Nodes are numbered from 0: first the masters, then the shadows, the chunk servers and the clients.
#[derive(Clone, Debug)]
pub struct Cluster {
    name: String,
    pub(super) settings: Settings,
    pub(super) masters: Vec<Address>,
    pub(super) shadows: Vec<Address>,
    pub(super) chunk_servers: Vec<Address>,
    pub(super) clients: Vec<Address>,
    pub(super) capacity: u64,
    pub(super) scrub_rate: u64,
    pub(super) transport: tcp::Settings,
}

impl Cluster {
    /// Describes a cluster that has no nodes yet. Nodes with another name or chunk size are rejected.
    pub fn new(name: impl Into<String>, settings: Settings) -> Self {
        let (masters, shadows, chunk_servers, clients) = Default::default();
        let (name, capacity, scrub_rate) = (name.into(), u64::MAX, 4 << 20);
        let transport = tcp::Settings::default();
        Cluster { name, settings, masters, shadows, chunk_servers, clients, capacity, scrub_rate, transport }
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

    /// Sets the clients. One [`Client`](super::Client) can serve any number of tasks in its process.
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

    /// Sets the file with the [secret](tcp::Settings::secret_file) that all nodes share, for mutual TLS on both ports.
    /// A cluster needs it unless all its addresses are loopback.
    pub fn secret_file(mut self, file: impl Into<PathBuf>) -> Self {
        self.transport.secret_file = Some(file.into());
        self
    }

    /// Allows [unauthenticated](tcp::Settings::insecure) nodes on other machines.
    pub fn insecure(mut self) -> Self {
        self.transport.insecure = true;
        self
    }

    /// Returns the protection of a node's data connections.
    pub(super) fn protection(&self, node: usize) -> Result<Arc<Protection>, Error> {
        let identity = Identity { cluster: self.name.clone(), node: node.into(), incarnation: 0 };
        Ok(Arc::new(Protection::new(&self.transport, &identity)?))
    }

    pub(super) fn addresses(&self) -> impl Iterator<Item = &Address> {
        self.masters.iter().chain(&self.shadows).chain(&self.chunk_servers).chain(&self.clients)
    }

    pub(super) fn group(&self) -> usize {
        self.masters.len() + self.shadows.len()
    }

    pub(super) fn owner(&self, node: usize) -> Result<Owner, Error> {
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

    /// Returns the shadows, numbered from 0.
    #[inline]
    pub(super) fn shadow_peers(&self, protection: Arc<Protection>) -> Peers {
        let addresses = self.shadows.iter().map(|address| address.data.clone());
        Peers::new(iter::zip((0..).map(Id::from), addresses).collect(), self.settings.timeout / 3, protection)
    }

    /// Returns the masters other than `node`.
    #[inline]
    pub(super) fn master_peers(&self, node: usize, protection: Arc<Protection>) -> Peers {
        let addresses = iter::zip((0..).map(Id::from), self.masters.iter().map(|address| address.data.clone()));
        Peers::new(addresses.filter(|(id, _)| *id != node.into()).collect(), self.settings.timeout, protection)
    }

    pub(super) fn is_chunk_server(&self, node: usize) -> bool {
        (self.group()..self.group() + self.chunk_servers.len()).contains(&node)
    }

    /// Returns the chunk servers, under the IDs that the actors use. The whole master is process 0.
    #[inline]
    pub(super) fn peers(&self, protection: Arc<Protection>) -> Peers {
        let addresses = self.chunk_servers.iter().map(|address| address.data.clone());
        Peers::new(iter::zip((1..).map(Id::from), addresses).collect(), self.settings.timeout, protection)
    }
}

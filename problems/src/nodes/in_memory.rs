//! Nodes in one process, for tests.

use super::Error;
use std::path::PathBuf;
use synod::runtime::store::Memory;
use synod::runtime::transport::memory::Hub;
use synod::runtime::{Handle, Node, Runnable};

/// Starts nodes with perfect links and storage in memory, which record their steps to a directory.
pub struct InMemory<A: Runnable> {
    name: String,
    make: Box<dyn Fn(usize) -> A + Send + Sync>,
    stores: Vec<Memory<A::Storage>>,
    hub: Hub<A::Wire>,
    directory: PathBuf,
}

impl<A: Runnable> InMemory<A> {
    /// Creates a cluster of `nodes` nodes. `make` creates the actor for a given number of processes. The recordings
    /// carry `name` as their algorithm.
    pub fn new(
        name: impl Into<String>,
        nodes: usize,
        make: impl Fn(usize) -> A + Send + Sync + 'static,
        directory: impl Into<PathBuf>,
    ) -> Self {
        let stores = (0..nodes).map(|_| Memory::new()).collect();
        InMemory { name: name.into(), make: Box::new(make), stores, hub: Hub::new(), directory: directory.into() }
    }

    /// Starts `node`, or restarts it with what it has saved.
    ///
    /// # Errors
    ///
    /// Fails if the node cannot start, for example because it is still running.
    ///
    /// # Panics
    ///
    /// Panics if there is no such node.
    pub async fn start(&self, node: usize) -> Result<Handle<A::Request, A::Indication>, Error> {
        let nodes = self.stores.len();
        let builder = Node::builder((self.make)(nodes)).id(node).processes(nodes);
        let builder = builder.transport(self.hub.transport()).store(self.stores[node].clone());
        let started = builder.recorded_as(&self.name).record_in(&self.directory).start().await;
        started.map_err(|error| Error::Node { node, error })
    }

    /// Starts all nodes, and returns their handles in ID order.
    ///
    /// # Errors
    ///
    /// Fails if a node cannot start.
    pub async fn start_all(&self) -> Result<Vec<Handle<A::Request, A::Indication>>, Error> {
        let mut handles = Vec::new();
        for node in 0..self.stores.len() {
            handles.push(self.start(node).await?);
        }
        Ok(handles)
    }
}

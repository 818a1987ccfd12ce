//! Nodes in one process, for tests.

use super::Error;
use std::path::PathBuf;
use synod::runtime::store::Memory;
use synod::runtime::transport::memory::Hub;
use synod::runtime::{Handle, Node, Runnable};

/// Starts nodes with an in-memory transport and in-memory storage, which record their steps to a directory.
pub struct InMemory<A: Runnable> {
    name: String,
    actors: Vec<A>,
    stores: Vec<Memory<A::Storage>>,
    hub: Hub<A::Wire>,
    directory: PathBuf,
}

impl<A: Runnable> InMemory<A> {
    /// Creates a cluster with one node for each of `actors`. The recordings carry `name` as their algorithm.
    pub fn new(name: impl Into<String>, actors: Vec<A>, directory: impl Into<PathBuf>) -> Self {
        let stores = actors.iter().map(|_| Memory::new()).collect();
        InMemory { name: name.into(), actors, stores, hub: Hub::new(), directory: directory.into() }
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
        let builder = Node::builder(self.actors[node].clone()).id(node).processes(self.actors.len());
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
        for node in 0..self.actors.len() {
            handles.push(self.start(node).await?);
        }
        Ok(handles)
    }
}

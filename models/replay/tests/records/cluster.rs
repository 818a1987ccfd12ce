//! Nodes that record what they do.

use std::future::Future;
use std::path::Path;
use std::time::Duration;
use synod::runtime::store::Memory;
use synod::runtime::transport::memory::Hub;
use synod::runtime::{Handle, Node, Runnable};
use tokio::runtime::{Builder, Runtime};

/// Runs the nodes of a cluster, each in a tokio runtime of its own, so that it can be killed.
pub struct Cluster<'f, A: Runnable> {
    algorithm: &'static str,
    make: fn(usize) -> A,
    directory: &'f Path,
    hub: Hub<A::Wire>,
    stores: Vec<Memory<A::Storage>>,
    nodes: Vec<Option<(Runtime, Handle<A::Request, A::Indication>)>>,
}

async fn soon<T>(what: impl Future<Output = T>) -> T {
    tokio::time::timeout(Duration::from_secs(30), what).await.expect("what must happen has happened within 30 s")
}

impl<'f, A: Runnable> Cluster<'f, A> {
    /// Starts three nodes.
    pub fn start(algorithm: &'static str, make: fn(usize) -> A, directory: &'f Path) -> Self {
        let stores = (0..3).map(|_| Memory::new()).collect();
        let mut cluster = Cluster { algorithm, make, directory, hub: Hub::new(), stores, nodes: Vec::new() };
        cluster.nodes = (0..3).map(|id| Some(cluster.node(id))).collect();
        cluster
    }

    fn node(&self, id: usize) -> (Runtime, Handle<A::Request, A::Indication>) {
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_time().build().unwrap();
        let node = Node::builder((self.make)(3)).id(id).processes(3).transport(self.hub.transport());
        let node = node.store(self.stores[id].clone()).recorded_as(self.algorithm).record_in(self.directory);
        // Earlier releases restarted crash-stop algorithms, so records of that exist.
        let node = node.allow_restart();
        let handle = runtime.block_on(node.start()).unwrap();
        (runtime, handle)
    }

    fn running(&self, id: usize) -> &(Runtime, Handle<A::Request, A::Indication>) {
        self.nodes[id].as_ref().expect("it runs")
    }

    pub fn request(&self, id: usize, request: A::Request) {
        let (runtime, handle) = self.running(id);
        runtime.block_on(soon(handle.request(request))).unwrap();
    }

    /// Returns the node's next indication.
    pub fn told(&self, id: usize) -> A::Indication {
        let (runtime, handle) = self.running(id);
        runtime.block_on(soon(handle.indications().next())).expect("it goes on")
    }

    /// Returns the node's next indication, if it arrives in time.
    pub fn told_within(&self, id: usize, time: Duration) -> Option<A::Indication> {
        let (runtime, handle) = self.running(id);
        runtime.block_on(async { tokio::time::timeout(time, handle.indications().next()).await }).ok().flatten()
    }

    /// Kills the node without a graceful shutdown.
    pub fn kill(&mut self, id: usize) {
        let (runtime, _) = self.nodes[id].take().expect("it runs");
        runtime.shutdown_timeout(Duration::from_secs(30));
    }

    /// Restarts a killed node.
    pub fn restart(&mut self, id: usize) {
        self.nodes[id] = Some(self.node(id));
    }

    pub fn shut_down(self) {
        for (runtime, handle) in self.nodes.iter().flatten() {
            runtime.block_on(soon(handle.shutdown())).unwrap();
        }
    }
}

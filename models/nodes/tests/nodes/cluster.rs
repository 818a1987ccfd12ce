//! Nodes on TCP and disks. Each has a thread and a runtime of its own, so that it can be killed.

use crate::network::{Network, Switch};
use std::error::Error;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use std::sync::{Arc, mpsc};
use std::thread::JoinHandle;
use synod::event::Module;
use synod::link::perfect::PerfectLinks;
use synod::patch::Patch;
use synod::runtime::record::Saving;
use synod::runtime::store::disk::{self, Changes, Disk, Owner};
use synod::runtime::transport::tcp::Tcp;
use synod::runtime::{Handle, Node, Runnable, Store};
use synod::stack::linked;
use synod_nodes::problem::Problem;
use synod_nodes::value::{Indication, Request, Types};
use synod_nodes::{Deployment, Links};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::sync::{Semaphore, oneshot};

pub const NODES: usize = 5;

/// What a node reports: its id, its incarnation, and an indication or the reason why it has failed.
pub type Report = (usize, u64, Result<Indication, String>);

enum Order {
    Request(Request),
    ShutDown,
}

struct Running {
    orders: UnboundedSender<Order>,
    /// The node is killed when this is dropped.
    alive: oneshot::Sender<()>,
    thread: JoinHandle<()>,
}

pub struct Cluster {
    setup: Setup,
    pub network: Network,
    nodes: Vec<Option<Running>>,
    pub incarnations: Vec<u64>,
    pub reports: mpsc::Receiver<Report>,
}

#[derive(Clone)]
struct Setup {
    row: Deployment,
    directory: PathBuf,
    time_scale: Arc<AtomicU32>,
    recorded: bool,
    reports: mpsc::Sender<Report>,
}

impl Cluster {
    /// Starts all nodes, with their stores and records in `directory`.
    pub fn start(row: Deployment, directory: &Path, time_scale: u32, recorded: bool) -> Self {
        let (sender, reports) = mpsc::channel();
        let time_scale = Arc::new(AtomicU32::new(time_scale));
        let setup = Setup { row, directory: directory.into(), time_scale, recorded, reports: sender };
        let network = Network::start(NODES).expect("there are free ports");
        let nodes = (0..NODES).map(|_| None).collect();
        let mut cluster = Cluster { setup, network, nodes, incarnations: vec![0; NODES], reports };
        cluster.launch(&(0..NODES).collect::<Vec<_>>());
        cluster
    }

    /// Starts nodes at the same moment, once all of them have opened their stores and ports.
    pub fn launch(&mut self, nodes: &[usize]) {
        let ((ready, all_ready), (running, all_running)) = (mpsc::channel(), mpsc::channel());
        let mut starts = Vec::new();
        for &id in nodes {
            self.incarnations[id] += 1;
            let ((orders, ordered), (alive, killed)) = (unbounded_channel(), oneshot::channel());
            let (start, started) = oneshot::channel::<()>();
            let member = Member {
                setup: self.setup.clone(),
                id,
                incarnation: self.incarnations[id],
                addresses: self.network.addresses[id].clone(),
                switch: self.network.switch.clone(),
            };
            let gate = Gate { ready: ready.clone(), started, _running: running.clone() };
            let thread = std::thread::spawn(move || member.live(gate, ordered, killed));
            self.nodes[id] = Some(Running { orders, alive, thread });
            starts.push(start);
        }
        drop((ready, running));
        let _ = all_ready.recv();
        drop(starts);
        let _ = all_running.recv();
    }

    /// Returns the factor by which timers last longer than their actors say.
    pub fn time_scale(&self) -> u32 {
        self.setup.time_scale.load(Relaxed)
    }

    pub fn double_timeouts(&self) {
        self.setup.time_scale.store(2 * self.time_scale(), Relaxed);
    }

    pub fn request(&self, node: usize, request: Request) {
        // A node that has failed reports that by itself.
        let _ = self.nodes[node].as_ref().expect("the node is up").orders.send(Order::Request(request));
    }

    /// Stops a node wherever it is, and waits until its store is closed.
    pub fn kill(&mut self, node: usize) {
        self.network.switch.route(node, None);
        if let Some(Running { alive, thread, .. }) = self.nodes[node].take() {
            drop(alive);
            let _ = thread.join();
        }
    }

    /// Shuts all nodes down in good order. Returns the first failure of a node that is not reported yet.
    pub fn shut_down(mut self) -> Result<(), String> {
        (0..NODES).for_each(|node| self.network.switch.route(node, None));
        self.nodes.iter().flatten().for_each(|node| _ = node.orders.send(Order::ShutDown));
        for Running { thread, alive: _alive, .. } in self.nodes.iter_mut().filter_map(Option::take) {
            let _ = thread.join();
        }
        self.reports.try_iter().try_for_each(|(_, _, report)| report.map(drop))
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        (0..NODES).for_each(|node| self.kill(node));
    }
}

/// Its signals are given by dropping the sender.
struct Gate {
    ready: mpsc::Sender<()>,
    started: oneshot::Receiver<()>,
    _running: mpsc::Sender<()>,
}

struct Member {
    setup: Setup,
    id: usize,
    incarnation: u64,
    addresses: Vec<String>,
    switch: Switch,
}

type Failure = Box<dyn Error>;

impl Member {
    fn live(self, gate: Gate, orders: UnboundedReceiver<Order>, killed: oneshot::Receiver<()>) {
        self.setup.row.types.select();
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
        let (open, closed) = mpsc::channel();
        let outcome = runtime.block_on(async {
            tokio::select! {
                biased;
                _ = killed => Ok(()),
                outcome = self.serve(gate, open, orders) => outcome,
            }
        });
        if let Err(error) = outcome {
            self.report(Err(format!("node {} has failed: {error}", self.id)));
        }
        drop(runtime);
        let _ = closed.recv();
    }

    fn report(&self, report: Result<Indication, String>) {
        let _ = self.setup.reports.send((self.id, self.incarnation, report));
    }

    async fn serve(
        &self,
        gate: Gate,
        open: mpsc::Sender<()>,
        mut orders: UnboundedReceiver<Order>,
    ) -> Result<(), Failure> {
        let actor = (self.setup.row.actor)(NODES, self.id);
        let node = match self.setup.row.links {
            Links::Transport => self.start(actor, gate, open).await?,
            Links::Perfect => self.start(linked(actor, PerfectLinks::new()), gate, open).await?,
            Links::Ordered => self.start(linked(actor, PerfectLinks::new().in_order()), gate, open).await?,
        };
        // Fewer than the node's queue holds: then no request waits for room, and they keep their order.
        let room = Arc::new(Semaphore::new(512));
        let (refusal, mut refusals) = unbounded_channel();
        let mut indications = node.indications();
        let requests = async {
            while let Some(Order::Request(request)) = orders.recv().await {
                let (node, refusal, permit) = (node.clone(), refusal.clone(), room.clone().acquire_owned().await?);
                tokio::spawn(async move {
                    let _permit = permit;
                    node.request(request).await.map_err(|error| refusal.send(error))
                });
            }
            Ok::<_, Failure>(())
        };
        let reports = async {
            while let Some(indication) = indications.next().await {
                self.report(Ok(indication));
            }
            node.stopped().await
        };
        tokio::select! {
            ended = requests => ended?,
            error = reports => return Err(error.into()),
            Some(error) = refusals.recv() => return Err(error.into()),
        }
        Ok(node.shutdown().await?)
    }

    async fn start<A>(
        &self,
        actor: A,
        gate: Gate,
        open: mpsc::Sender<()>,
    ) -> Result<Handle<Request, Indication>, Failure>
    where
        A: Runnable<Storage: Patch> + Module<Request = Request, Indication = Indication>,
    {
        let Setup { row, directory, time_scale, recorded, .. } = &self.setup;
        let owner = Owner { cluster: "synod".into(), node: self.id.into(), algorithm: row.algorithm.into() };
        let store = directory.join(format!("node-{}", self.id));
        let disk = if self.incarnation == 1 { Disk::create(store, &owner)? } else { Disk::open(store, &owner)? };
        let tcp = Tcp::bind("127.0.0.1:0").await?;
        self.switch.route(self.id, Some(tcp.address()));
        drop(gate.ready);
        let _ = gate.started.await;
        let time_scale = time_scale.clone();
        let node = Node::builder(actor).id(self.id).addresses(&self.addresses).durations(move |_, nominal| {
            let scale = time_scale.load(Relaxed);
            nominal.start * scale..nominal.end * scale
        });
        let node = node.recorded_with(row.algorithm, if saves_much(row) { Saving::changes() } else { Saving::whole() });
        let node = if *recorded { node.record_in(directory.join("records")) } else { node };
        Ok(node.transport(tcp).store(Typed { disk, types: row.types, _open: open }).start().await?)
    }
}

/// Returns whether the record of an algorithm should have only the changes of its storage.
fn saves_much(row: &Deployment) -> bool {
    matches!(row.problem, Problem::Crdt(_) | Problem::Transaction { .. })
        || matches!(row.algorithm, "durable_causal" | "multi_paxos" | "paxos_commit" | "spanner")
}

/// A disk that selects the actor's types on the thread that uses it.
struct Typed<S> {
    disk: Disk<S, Changes>,
    types: Types,
    /// Dropped after the disk is closed.
    _open: mpsc::Sender<()>,
}

impl<S> Store<S> for Typed<S>
where
    Disk<S, Changes>: Store<S, Error = disk::Error>,
{
    type Error = disk::Error;

    fn start(&mut self) -> Result<(u64, Option<S>), disk::Error> {
        self.types.select();
        self.disk.start()
    }

    fn save(&mut self, value: &S) -> Result<(), disk::Error> {
        self.disk.save(value)
    }

    fn catch_up(&mut self) -> Result<bool, disk::Error> {
        self.disk.catch_up()
    }

    fn owner(&self) -> Option<&Owner> {
        self.disk.owner()
    }
}

//! A cluster in memory, for the tests of applications.

use super::actor::{Indication, Request, Wire, Wrapper};
use super::application::Application;
use super::call::Input;
use super::engine::Consensus;
use super::program::{ORIGIN, PROGRAM, Program};
use super::stand_in::StandIn;
use super::state_file::Medium;
use super::{Error, Options, Replica, directory};
use crate::consensus::multi_paxos::MultiPaxos;
use crate::consensus::raft::Raft;
use crate::quorum::{Majority, ProcessSet};
use crate::runtime::host::{Members, Site, lock};
use crate::runtime::node::{self, Builder};
use crate::runtime::transport::memory::{Hub, Memory, Taken};
use crate::runtime::transport::{Addresses, Counters, Identity, Inbound, Outbox, Transport};
use crate::runtime::{Handle, store};
use stateright::actor::Id;
use std::any::Any;
use std::collections::BTreeMap;
use std::fmt;
use std::panic::AssertUnwindSafe;
use std::pin::Pin;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};
use tokio::sync::{mpsc, watch};

type Starting = Pin<Box<dyn Future<Output = Result<Handle<Request, Indication>, node::Error>> + Send>>;

/// Starts the node of a replica with engine `E`.
type Starter<E> = Box<dyn Fn(Builder<Wrapper<E>>, Slot) -> Starting + Send + Sync>;

/// A network and disks in memory, for testing an application under partitions and crashes.
///
/// Replicas that are opened with its [options](Self::options) use no socket and no file, and run under tokio's paused
/// clock, so an election takes no real time. A replica that is opened again recovers what it had saved. Machines still
/// run on threads, so a run is not deterministic. The clock stands still while a machine works.
///
/// ```
/// # use synod::runtime::replica::{MemoryStateMachine, Replicated, Sandbox};
/// # #[derive(serde::Serialize, serde::Deserialize)]
/// # struct Counter(u64);
/// # impl MemoryStateMachine for Counter {
/// #     type Command = u64;
/// #     type Output = ();
/// #     type Query = ();
/// #     type Answer = u64;
/// #     fn apply(&mut self, _: u64, by: u64) { self.0 += by }
/// #     fn query(&self, (): ()) -> u64 { self.0 }
/// # }
/// # #[tokio::main(flavor = "current_thread", start_paused = true)]
/// # async fn main() -> Result<(), Box<dyn std::error::Error>> {
/// let sandbox = Sandbox::new(3);
/// let open = |id| Replicated::open(Counter(0), sandbox.options(id));
/// let (first, second, third) = tokio::try_join!(open(0), open(1), open(2))?;
/// sandbox.partition([0]);
/// assert!(first.propose(1).await.is_err());
/// second.propose(5).await?;
/// sandbox.heal();
/// sandbox.crash(&third).await;
/// assert_eq!(open(2).await?.read(()).await?, 5);
/// # Ok(())
/// # }
/// ```
#[derive(Clone, Debug)]
pub struct Sandbox(Arc<AssertUnwindSafe<World>>);

struct World {
    replicas: usize,
    /// A [`Starter`] for each engine.
    starters: [Box<dyn Any + Send + Sync>; 2],
    network: Mutex<Network>,
    disks: Mutex<BTreeMap<usize, Files>>,
}

#[derive(Default)]
struct Network {
    running: ProcessSet,
    /// The replicas on one side of the partition.
    side: ProcessSet,
}

#[derive(Clone)]
struct Files {
    machine: [Medium; 2],
    program: Option<Program>,
}

/// A replica's place in a sandbox.
#[derive(Clone, Debug)]
pub(super) struct Slot {
    sandbox: Sandbox,
    id: usize,
}

impl Sandbox {
    /// Creates the surroundings of a cluster with this number of replicas.
    // `inline` leaves the code of the nodes to the programs that use a sandbox.
    #[inline]
    pub fn new(replicas: usize) -> Self {
        let starters = [starter::<Raft<StandIn>>(), starter::<MultiPaxos<StandIn, Majority>>()];
        let world = World { replicas, starters, network: Mutex::default(), disks: Mutex::default() };
        Sandbox(Arc::new(AssertUnwindSafe(world)))
    }

    /// Returns the options of replica `id`, which can be adjusted as usual.
    pub fn options(&self, id: usize) -> Options {
        let addresses = (0..self.0.replicas).map(|id| format!("replica-{id}:1"));
        Options { sandbox: Some(Slot { sandbox: self.clone(), id }), ..Options::new("", id, addresses) }
    }

    /// Cuts these replicas off from the others, in both directions. It replaces the previous partition.
    pub fn partition(&self, side: impl IntoIterator<Item = usize>) {
        lock(&self.0.network).side = side.into_iter().filter(|id| *id < ProcessSet::LIMIT).map(Id::from).collect();
    }

    /// Ends the partition.
    pub fn heal(&self) {
        self.partition([]);
    }

    /// Stops a replica as a crash would: it does not transfer leadership, and its machine is not flushed.
    pub async fn crash<C, O>(&self, replica: &Replica<C, O>) {
        replica.shared.has_crashed.store(true, Relaxed);
        let _ = replica.inputs.0.send(Input::Stop(node::Error::ShutDown.into()));
        replica.stopped().await;
    }
}

impl fmt::Debug for World {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("World").field("replicas", &self.replicas).finish_non_exhaustive()
    }
}

fn starter<E: Consensus>() -> Box<dyn Any + Send + Sync> {
    let hub = Hub::<Wire<E::Wire>>::new();
    let stores = Mutex::new(BTreeMap::<usize, store::Memory<E::Storage>>::new());
    let starter: Starter<E> = Box::new(move |builder, slot| {
        let store = lock(&stores).entry(slot.id).or_default().clone();
        Box::pin(builder.transport(Partitioned(hub.transport(), slot)).store(store).start())
    });
    Box::new(starter)
}

impl Slot {
    /// Loads the machine from what an earlier replica in this slot has saved.
    pub fn open(&self, machine: &mut impl Application, options: &Options, site: &Site) -> Result<Members, Error> {
        if lock(&self.sandbox.0.network).running.contains(self.id.into()) {
            return Err(Error::Invalid(format!("replica {} is already running", self.id)));
        }
        let new = || Files { machine: [(); 2].map(|()| Medium::Memory(Arc::default())), program: None };
        let Files { machine: files, program: recorded } =
            lock(&self.sandbox.0.disks).entry(self.id).or_insert_with(new).clone();
        let mut program = directory::describe(machine, options, site, options.founders)?;
        directory::load(machine, &mut program, recorded, files.clone(), options)?;
        machine.flush().map_err(Error::machine)?;
        let members = Members::in_memory(site.owner.clone(), options.founders, &options.config.addresses);
        // An upgrade may change the checksum of the initial state, so a sandbox does not compare it between replicas.
        members.set(ORIGIN, 0);
        members.set(PROGRAM, &program);
        lock(&self.sandbox.0.disks).insert(self.id, Files { machine: files, program: Some(program) });
        Ok(members)
    }

    pub fn start<E: Consensus>(&self, builder: Builder<Wrapper<E>>) -> Starting {
        let starter = self.sandbox.0.starters.iter().find_map(|starter| starter.downcast_ref::<Starter<E>>());
        starter.expect("each engine has one")(builder, self.clone())
    }

    /// Returns the running replicas on this one's side of the partition.
    pub fn reachable(&self) -> ProcessSet {
        let Network { running, side } = *lock(&self.sandbox.0.network);
        if side.contains(self.id.into()) { running.intersection(side) } else { running.difference(side) }
    }

    /// Returns the program with which each replica was last opened.
    pub fn programs(&self) -> BTreeMap<usize, Program> {
        lock(&self.sandbox.0.disks).iter().filter_map(|(id, files)| Some((*id, files.program.clone()?))).collect()
    }
}

/// A transport whose outbox drops messages across the partition.
struct Partitioned<T>(T, Slot);

impl<W: Send + 'static> Transport<W> for Partitioned<Memory<W>> {
    type Error = Taken;

    async fn start(
        self,
        identity: Identity,
        addresses: watch::Receiver<Addresses>,
        inbox: mpsc::Sender<Inbound<W>>,
    ) -> Result<impl Outbox<W>, Taken> {
        let outbox = self.0.start(identity, addresses, inbox).await?;
        lock(&self.1.sandbox.0.network).running.insert(self.1.id.into());
        Ok(Running(outbox, self.1))
    }

    fn counters(&self) -> Arc<Counters> {
        self.0.counters()
    }
}

struct Running<T>(T, Slot);

impl<W, T: Outbox<W>> Outbox<W> for Running<T> {
    fn send(&mut self, to: Id, number: u64, message: W) {
        if self.1.reachable().contains(to) {
            self.0.send(to, number, message);
        }
    }

    fn flush(&mut self) {}
}

impl<T> Drop for Running<T> {
    fn drop(&mut self) {
        lock(&self.1.sandbox.0.network).running.remove(self.1.id.into());
    }
}

//! Opens a replica: its directory, its port, its node, and the tasks around it.

use super::applied::Subscribers;
use super::call::Input;
use super::directory::{self, Content, Directory};
use super::disk::{DiskStateMachine, OnDisk, StandIn};
use super::driver::{Backend, Driver, InMemory};
use super::engine::{Consensus, View};
use super::handle::Inputs;
use super::host::{Body, Host, Indication, Readiness, Request, State, Wire};
use super::machine::{Application, Machine};
use super::progress::Progress;
use super::shared::Shared;
use super::{Engine, Error, MachineError, Options, Replica, encoding};
use crate::consensus::multi_paxos::MultiPaxos;
use crate::consensus::raft::{Raft, StateMachine};
use crate::patch::Patch;
use crate::quorum::Majority;
use crate::runtime::store::disk::{Changes, Fault};
use crate::runtime::store::{Disk, Owner};
use crate::runtime::transport::Transport;
use crate::runtime::transport::tcp::{StoreNumber, Tcp};
use crate::runtime::{Config, Handle, Node, node};
use serde::{Serialize, de::DeserializeOwned};
use std::marker::PhantomData;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::{Semaphore, mpsc, watch};
use tokio::task::{JoinSet, spawn_blocking};

/// The name of the log's directory within the replica's.
const LOG: &str = "log";

/// The timeout for a peer to report whether it knows this replica.
const INQUIRY: Duration = Duration::from_secs(2);

/// The bytes of commands that may wait in a stream of applied commands.
const STREAM_BYTES: u32 = 16 << 20;

impl<C: Serialize + DeserializeOwned, O: Send + 'static> Replica<C, O> {
    /// Starts a replica of a state machine in memory, on the caller's tokio runtime.
    ///
    /// `machine` is the initial state, which must be the same on all replicas and at every start. The replica opens or
    /// creates its directory, listens at its address, and recovers the state from its snapshot and log. The call does
    /// not wait for a leader. The machine's `weight` is ignored, and its `size`, if it has one, counts as bytes.
    ///
    /// A new cluster starts once *all* of its replicas were opened; from then on a majority is enough. See
    /// [lost disks](super#lost-disks).
    ///
    /// # Errors
    ///
    /// - [`Error::Invalid`] if the options are invalid.
    /// - [`Error::LostState`] if the directory is incomplete, or is empty although a peer knows this replica.
    /// - [`Error::Node`] if the address is in use, or the directory is in use, damaged, or another replica's.
    pub async fn open<M>(machine: M, options: Options) -> Result<Self, Error>
    where
        M: StateMachine<Command = C, Output = O, Part: Serialize + DeserializeOwned>,
        O: Serialize + DeserializeOwned,
    {
        let started = start(machine, None, options).await?;
        let backend = InMemory(started.shared.clone());
        Ok(started.drive(backend, mpsc::unbounded_channel()))
    }

    /// Starts a replica of a state machine that keeps its state on disk. Otherwise it behaves like
    /// [`open`](Self::open).
    ///
    /// The machine's files may be in the replica's directory. They must stay consistent with the log: keep or discard
    /// both together. If the machine is ahead of the cluster, the replica stops with [`Error::LostState`].
    ///
    /// # Errors
    ///
    /// Returns the errors of [`open`](Self::open), and [`Error::Machine`] if the machine fails.
    pub async fn open_on_disk<M>(mut machine: M, options: Options) -> Result<Self, Error>
    where
        M: DiskStateMachine<Command = C, Output = O>,
    {
        in_runtime()?;
        // After a crash of the process, what the machine reports may be in the page cache alone.
        let flushed = blocking(move || Ok::<_, MachineError>((machine.flush().and(machine.applied())?, machine)));
        let (applied, machine) = flushed.await?.map_err(|error| Error::Machine(error.into()))?;
        let path = options.directory.clone();
        let started = start(StandIn, Some(applied), options).await?;
        let (sender, inputs) = mpsc::unbounded_channel();
        let backend = OnDisk::start(machine, applied, path, started.shared.clone(), sender.clone());
        Ok(started.drive(backend, (sender, inputs)))
    }
}

/// A running node, whose machine has outputs `R`.
struct Started<R> {
    node: Handle<Request, Indication<R>>,
    shared: Arc<Shared>,
    readiness: Readiness,
    end: watch::Sender<Option<Error>>,
}

impl<R: Send + 'static> Started<R> {
    fn drive<C, O: Send + 'static>(
        self,
        backend: impl Backend<R, O>,
        (sender, inputs): (mpsc::UnboundedSender<Input<O>>, mpsc::UnboundedReceiver<Input<O>>),
    ) -> Replica<C, O> {
        tokio::spawn(Driver::new(self.node, self.shared.clone(), backend, self.readiness).run(inputs, self.end));
        Replica { inputs: Arc::new(Inputs(sender)), shared: self.shared, command: PhantomData }
    }
}

/// Starts the node. `stored` is the index that the machine on disk has reached, if there is such a machine.
async fn start<M: Application>(machine: M, stored: Option<u64>, options: Options) -> Result<Started<M::Output>, Error> {
    in_runtime()?;
    options.check()?;
    match options.engine {
        Engine::Raft => Box::pin(start_on::<Raft<Machine<M>>, M>(machine, stored, options)).await,
        Engine::MultiPaxos => Box::pin(start_on::<MultiPaxos<Machine<M>, Majority>, M>(machine, stored, options)).await,
    }
}

async fn start_on<E: Consensus<M>, M: Application>(
    machine: M,
    stored: Option<u64>,
    options: Options,
) -> Result<Started<M::Output>, Error> {
    let Options { config, engine, timeout, limits, .. } = options.clone();
    let algorithm = format!("{} replica {}", E::NAME, if stored.is_some() { "on disk" } else { "in memory" });
    let origin = origin(&algorithm, options.founders, &machine)?;
    let owner = Owner { cluster: config.cluster.clone(), node: config.id.into(), algorithm };
    let tcp = Tcp::bind(config.listen.as_ref().unwrap_or(&config.addresses[config.id])).await;
    let tcp = tcp.map_err(|error| node::Error::Transport(Arc::new(error)))?;
    if !options.directory.join(directory::FILE).exists() {
        check_first_start(&options, stored).await?;
    }
    let (store, directory) = blocking(move || open_directory(&options, &owner, origin, E::may_join)).await??;
    let Content { store: number, founders, origin, is_admitted, addresses, .. } = directory.content().clone();
    let directory = Arc::new(directory);
    let tcp = tcp.with_settings(config.transport.clone()).with_store(number, store.history(), directory.clone());
    let counters = Transport::<Wire<E::Wire>>::counters(&tcp);
    let readiness = Readiness { is_admitted, stored: stored.unwrap_or(u64::MAX), is_hung: false };
    let host = Host {
        engine: E::create(Machine::new(machine, stored.is_some(), founders), founders, limits),
        origin,
        initial: readiness,
        backlog_limit: limits.in_flight(),
        application: PhantomData,
    };
    let ((views, view), (end, ended)) = (watch::channel(View::new(founders)), watch::channel(None));
    let id = config.id;
    let node = Node::builder(host)
        .config(config)
        .addresses(addresses)
        .reserve_ids(crate::quorum::ProcessSet::LIMIT)
        .transport(tcp)
        .store(store)
        .sending_early(|durable, message: &Wire<E::Wire>| match &message.body {
            Body::Engine(message) => E::may_precede_save(durable, message),
            Body::Note(_) => false,
        })
        .observe_state(move |state: &State<E::State>| {
            let Some(now) = state.engine.as_ref().map(E::view) else { return };
            views.send_if_modified(|view| std::mem::replace(view, now) != *view);
        });
    let shared = Shared {
        id,
        engine,
        timeout,
        limits,
        directory,
        counters,
        subscribers: Subscribers::new(STREAM_BYTES),
        room: Arc::new(Semaphore::new(limits.in_flight() as usize)),
        view,
        end: ended,
        progress: Progress::new(),
        obstacle: Mutex::new(None),
    };
    Ok(Started { node: node.start().await?, shared: Arc::new(shared), readiness, end })
}

fn origin<M: Application>(algorithm: &str, founders: usize, machine: &M) -> Result<u32, Error> {
    let mut checksum = crc32fast::Hasher::new();
    checksum.update(format!("{algorithm} {founders}").as_bytes());
    for chunk in encoding::chunks(machine.parts().map(Ok), 1 << 16) {
        let chunk = chunk.map_err(|error| Error::Invalid(format!("cannot encode the initial state: {error}")))?;
        checksum.update(chunk.bytes());
    }
    Ok(checksum.finalize())
}

/// Refuses to create a directory if there is evidence that the replica had one. Changes nothing.
async fn check_first_start(options: &Options, stored: Option<u64>) -> Result<(), Error> {
    let (Config { cluster, id, addresses, transport, .. }, path) = (&options.config, options.directory.display());
    if options.directory.join("synod.store").exists() {
        return Err(Error::Invalid(format!(
            "{path} holds the storage of a plain node; give the replica a new directory"
        )));
    }
    if let Some(applied @ 1..) = stored {
        let file = directory::FILE;
        return Err(Error::LostState(format!("its machine has applied {applied} commands, but {path} has no {file}")));
    }
    let mut inquiries = JoinSet::new();
    for (peer, address) in addresses.iter().cloned().enumerate().filter(|(peer, it)| peer != id && !it.is_empty()) {
        let (transport, cluster, id) = (transport.clone(), cluster.clone(), *id);
        inquiries.spawn(async move {
            let (own, other) = ((cluster.as_str(), id.into()), (peer.into(), address.as_str()));
            Tcp::knows_another(&transport, own, StoreNumber::MIN, other, INQUIRY).await.map(|knows| (peer, knows))
        });
    }
    for answer in inquiries.join_all().await {
        if let (peer, true) = answer.map_err(|error| node::Error::Transport(Arc::new(error)))? {
            return Err(Error::LostState(format!("replica {peer} has seen it with storage, but {path} has none")));
        }
    }
    match addresses[..options.founders].iter().position(String::is_empty).filter(|_| *id < options.founders) {
        Some(peer) => {
            Err(Error::Invalid(format!("founder {peer} has no address; to join a cluster, use Options::join")))
        }
        None => Ok(()),
    }
}

/// Opens or creates the log, and then the file beside it.
fn open_directory<S: Patch + Serialize + DeserializeOwned>(
    options: &Options,
    owner: &Owner,
    origin: u32,
    may_join: fn(&S) -> bool,
) -> Result<(Disk<S, Changes>, Directory), Error> {
    let (log, path) = (options.directory.join(LOG), options.directory.display());
    let store = match Disk::open(&log, owner) {
        Err(error) if matches!(error.fault, Fault::Vanished) => match Content::read(&options.directory)? {
            Some(_) => return Err(Error::LostState(format!("the log in {path} is missing"))),
            None => Disk::create(&log, owner),
        },
        opened => opened,
    };
    let store = store.map_err(Error::store)?;
    let content = match Content::read(&options.directory)? {
        Some(content) if store.found().is_none_or(may_join) => content.correct(options, origin),
        Some(content) => content,
        None if store.incarnation() == 0 => Content::new(options, origin),
        None => return Err(Error::LostState(format!("{} in {path} is missing", directory::FILE))),
    };
    Ok((store, Directory::open(options, content)?))
}

fn in_runtime() -> Result<(), Error> {
    tokio::runtime::Handle::try_current().map(drop).map_err(|_| node::Error::NoRuntime.into())
}

async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, Error> {
    spawn_blocking(work).await.map_err(|error| node::Error::Panicked(error.to_string()).into())
}

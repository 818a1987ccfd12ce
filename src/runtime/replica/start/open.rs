//! Opens a replica: its directory, its port, its node, and the tasks around it.

use super::options::Options;
use super::{directory, join};
use crate::consensus::multi_paxos::MultiPaxos;
use crate::consensus::raft::{Raft, StateMachine};
use crate::quorum::{Majority, ProcessSet};
use crate::runtime::codec::Encoding;
use crate::runtime::env::BoxFuture;
use crate::runtime::env::thread::{spawn_blocking, spawn_blocking_deep};
use crate::runtime::host::lock;
use crate::runtime::node::hosting::{Policy, Site};
use crate::runtime::node::{Builder, Handle, Node};
use crate::runtime::replica::applier::Applier;
use crate::runtime::replica::calls::handle::{Inputs, Replica};
use crate::runtime::replica::calls::replicated::Replicated;
use crate::runtime::replica::driver::Driver;
use crate::runtime::replica::error::{Error, catch_panic};
use crate::runtime::replica::locks::monitor;
use crate::runtime::replica::log::actor::{Indication, Readiness, Request, State, Wire, Wrapper};
use crate::runtime::replica::log::engine::{Consensus, Engine, View};
use crate::runtime::replica::log::figures::Role;
use crate::runtime::replica::log::promises;
use crate::runtime::replica::log::stand_in::StandIn;
use crate::runtime::replica::machine::application::Application;
use crate::runtime::replica::machine::disk::{DiskStateMachine, OnDisk};
use crate::runtime::replica::machine::journaled::Journaled;
use crate::runtime::replica::machine::memory::{Checkable, MemoryStateMachine, Ordinary};
use crate::runtime::replica::packs::timeouts;
use crate::runtime::replica::shared::call::Input;
use crate::runtime::replica::shared::{Senders, Shared};
use crate::runtime::replica::storage::RECORD;
use crate::runtime::replica::values::tag::Tag;
use crate::runtime::replica::values::value_type::ValueType;
use crate::runtime::replica::versions::program::{Exchanges, ORIGIN, Program};
use crate::runtime::transport::Transport;
use crate::runtime::transport::tcp::Tcp;
use crate::runtime::{env, node};
use serde::{Serialize, de::DeserializeOwned};
use std::sync::{Arc, Mutex, PoisonError};
use tokio::sync::{mpsc, watch};

impl<C: Serialize + DeserializeOwned, O: Send + 'static> Replica<C, O> {
    /// Starts a replica of a state machine in memory that can also be model-checked.
    /// [`Replicated::open`](super::Replicated::open) takes an ordinary value instead.
    ///
    /// `machine` is the initial state, which must be the same on all replicas and at every start. The replica opens or
    /// creates its directory, listens at its address, and recovers the state from its snapshot and log. The call does
    /// not wait for a leader. The machine runs on a dedicated thread. Its `weight` and `size` are ignored.
    ///
    /// Peers compare digests of their initial states, in which the order of sequences counts. If decoded copies of the
    /// state have another order, as those of a hash set that is saved as a list do, no order counts. The first start
    /// decodes up to 32 copies for that, and fewer above 2 MiB.
    ///
    /// A new cluster starts once *all* of its replicas were opened; from then on a majority is enough. Unless all
    /// addresses are loopback, it also needs [`init`](crate::runtime::init) on the directory of one of them.
    ///
    /// # Errors
    ///
    /// - [`Error::Invalid`] if the options are invalid, or the initial state or the [encoding](super::Upgrade) differs
    ///   from that of the directory, or a [changed `apply`](super::Upgrade#a-changed-apply) gives stored commands
    ///   another effect.
    /// - [`Error::Unavailable`] if the replica must [join](super::Options::join_through), and no member has admitted it
    ///   in time.
    /// - [`Error::LostState`] if the directory is incomplete, or is empty although a peer knows this replica.
    /// - [`Error::Machine`] if the machine fails, or its file is damaged.
    /// - [`Error::Node`] if the address is in use, or the directory is in use, damaged, or another replica's.
    pub async fn open<M>(machine: M, options: Options) -> Result<Self, Error>
    where
        M: StateMachine<Command = C, Output = O, Part: Serialize + DeserializeOwned>,
        O: Serialize + DeserializeOwned,
    {
        start(Journaled::new(Checkable::new(machine)), options).await
    }

    /// Starts a replica of a state machine that keeps its state on disk. Otherwise it behaves like
    /// [`open`](Self::open).
    ///
    /// The machine's files may be in the replica's directory. They must stay consistent with the log: keep or discard
    /// both together. If the machine is ahead of the cluster, the replica stops with [`Error::LostState`].
    ///
    /// # Errors
    ///
    /// See [`open`](Self::open).
    pub async fn open_on_disk<M>(machine: M, options: Options) -> Result<Self, Error>
    where
        M: DiskStateMachine<Command = C, Output = O>,
    {
        start(OnDisk::new(machine), options).await
    }
}

impl<M: MemoryStateMachine> Replicated<M> {
    /// Starts a replica, like [`Replica::open`]. `machine` is the initial state.
    ///
    /// # Errors
    ///
    /// See [`Replica::open`].
    pub async fn open(machine: M, options: Options) -> Result<Self, Error> {
        start(Journaled::new(Ordinary(machine)).with_event_bytes(options.event_bytes), options).await.map(Replicated)
    }
}

pub(crate) async fn start<C: Serialize + DeserializeOwned, A: Application>(
    machine: A,
    mut options: Options,
) -> Result<Replica<C, A::Output>, Error> {
    tokio::runtime::Handle::try_current().map_err(|_| node::Error::NoRuntime)?;
    options.check()?;
    if options.config.encoding == Some(Encoding::Postcard) {
        A::check_postcard().map_err(Error::Invalid)?;
    }
    options.upgrades.command_type.get_or_insert(ValueType::of::<C>());
    let (sandbox, id) = (options.sandbox.clone(), options.config.id);
    let start = Box::pin(start_tasks(machine, options));
    let (inputs, shared) = match sandbox {
        Some(sandbox) => sandbox.start(id, start).await?,
        None => start.await?,
    };
    Ok(Replica::new(inputs, shared))
}

async fn start_tasks<A: Application>(machine: A, given: Options) -> Result<(Arc<Inputs>, Arc<Shared>), Error> {
    let mut tcp = Site::bind(&given.config).await?;
    let dialed = given.contacts().cloned().collect();
    tcp.permit(&given.config.transport, dialed).await.map_err(|error| node::Error::Transport(Arc::new(error)))?;
    let (machine, options) = if given.may_be_assigned() {
        Box::pin(resolve(machine, &given, &mut tcp)).await?
    } else {
        (machine, given.clone())
    };
    options.check()?;
    let Started { machine, node, shared, readiness, senders, program } = match options.engine {
        Engine::Raft => Box::pin(start_on::<Raft<StandIn>, A>(machine, options, tcp)).await?,
        Engine::MultiPaxos => Box::pin(start_on::<MultiPaxos<StandIn, Majority>, A>(machine, options, tcp)).await?,
    };
    let (sender, inputs) = mpsc::unbounded_channel();
    let applier = Applier::start(machine, shared.clone(), sender.clone());
    node.spawn(Driver::new(node.clone(), shared.clone(), applier, readiness, senders, program).run(inputs));
    env::spawn(shared.intake.clone().relay());
    env::spawn(timeouts::run(shared.clone()));
    if !A::IS_ON_DISK {
        env::spawn(monitor::run(shared.clone()));
    }
    let (inputs, watched) = (Arc::new(Inputs(sender.clone())), shared.clone());
    shared.members.set_join_handler(Arc::new(join::Server(Arc::downgrade(&inputs), Arc::downgrade(&shared))));
    if given.may_be_assigned() {
        env::spawn(async move {
            tokio::select! {
                biased;
                _ = watched.stopped() => {}
                () = join::correct_addresses(&given, &watched.members) => {}
                Some(error) = join::watch(&given, &watched) => drop(sender.send(Input::Stop(error))),
            }
        });
    }
    Ok((inputs, shared))
}

/// Finds the replica's ID, and checks its program if it joins.
async fn resolve<A: Application>(machine: A, given: &Options, tcp: &mut Tcp) -> Result<(A, Options), Error> {
    let machine = Arc::new(Mutex::new(machine));
    let check = |description: join::Description| -> BoxFuture<Result<(), Error>> {
        let machine = machine.clone();
        let options = given.clone();
        Box::pin(blocking::<A, _>(move || description.check(&*lock(&machine), &options)))
    };
    let options = join::resolve(given, tcp, &check).await?;
    let machine = Arc::into_inner(machine).expect("each check has ended");
    Ok((machine.into_inner().unwrap_or_else(PoisonError::into_inner), options))
}

struct Started<A> {
    machine: A,
    node: Handle<Request, Indication>,
    shared: Arc<Shared>,
    readiness: Readiness,
    senders: Senders,
    program: Program,
}

async fn start_on<E: Consensus, A: Application>(
    machine: A,
    options: Options,
    mut tcp: Tcp,
) -> Result<Started<A>, Error> {
    let algorithm = options.algorithm::<A>();
    let mut site = Site::new(options.directory.clone(), RECORD, options.config.clone(), algorithm);
    site.founders = options.founders;
    site.is_admitted = options.sandbox.is_some();
    site.discards_unused = options.discards_unused;
    site.restarts_founding = options.replaces_lost;
    site.succession = options.succession;
    site.extension = Some(&Exchanges);
    site.locate(&tcp).await;
    let place = Arc::new((options, site));
    let (options, site) = &*place;
    let (machine, ()) =
        off_thread(machine, &place, |it, options, site| directory::check_first_start(it, options, site)).await?;
    site.check_first_start(&mut tcp).await?;
    let (machine, (store, members, program)) = off_thread(machine, &place, directory::open::<E, A>).await?;
    let (machine, stored) = off_thread(machine, &place, |it, _, _| it.applied().map_err(Error::machine)).await?;
    let Some(origin) = members.get(ORIGIN) else {
        return Err(Error::store(format!("{RECORD} in {} is not a replica's", options.directory.display())));
    };
    join::announce_address(options, &members);
    let counters = Transport::<Wire<E::Wire>>::counters(&tcp);
    let mut settings = options.settings(machine.declared(), &members, &program);
    // During a trial, the old program may still write postcard: a command that is too large with its names.
    if let Some(written) = &program.format_in_effect {
        let tag = Tag::new(program.common_version, Encoding::Cbor);
        settings.upgrades = program.reader(tag, written, &options.upgrades).map_err(Error::Invalid)?;
    }
    let (shared, senders, views) = Shared::new(settings, Arc::new(members), &program, counters, stored);
    let readiness = Readiness { origin, stored, deferred: 0, is_hung: false };
    let builder = builder::<E>(options, &shared, A::IS_ON_DISK, readiness, views);
    let fingerprints = shared.machine.fingerprints.clone();
    let with_digests = |tcp: Tcp| tcp.with_fingerprints(fingerprints);
    let node = builder.hosted(shared.members.clone(), store, tcp, Policy::REPLICA, with_digests).start().await?;
    Ok(Started { machine, node, shared, readiness, senders, program })
}

fn builder<E: Consensus>(
    Options { config, limits, .. }: &Options,
    shared: &Arc<Shared>,
    is_on_disk: bool,
    initial: Readiness,
    views: watch::Sender<View>,
) -> Builder<Wrapper<E>> {
    let founders = shared.members.founders();
    let figures = shared.log.figures.clone();
    let feed = shared.machine.feed.clone();
    Node::builder(Wrapper::new(founders, is_on_disk, *limits, shared.members.generation(), initial))
        .config(config.clone())
        .reserve_ids(ProcessSet::LIMIT)
        .sending_early(|durable, message: &Wire<E::Wire>| {
            message.body.engine().is_some_and(|message| E::may_precede_save(durable, message))
        })
        .in_rounds(Wrapper::round_rules())
        .checking_promises(promises::check::<E>)
        .observe_state(move |state: &State<E::State, E::Wire>| {
            let (Some(engine), mut figures) = (&state.engine, lock(&figures)) else { return };
            figures.matched.clear();
            let former_end = figures.last_log_index;
            E::measure(engine, &mut figures);
            let has_new_entries = figures.last_log_index > former_end.max(figures.committed_log_index);
            if has_new_entries && figures.role != Role::Leader && feed.has_watchers() {
                feed.uncommitted.notify_one();
            }
            drop(figures);
            let now = E::view(engine);
            views.send_if_modified(|view| std::mem::replace(view, now) != *view);
        })
}

/// Runs code that calls the machine or reads files on a blocking thread.
async fn off_thread<A: Application, T: Send + 'static>(
    mut machine: A,
    place: &Arc<(Options, Site)>,
    work: fn(&mut A, &Options, &Site) -> Result<T, Error>,
) -> Result<(A, T), Error> {
    let place = place.clone();
    blocking::<A, _>(move || work(&mut machine, &place.0, &place.1).map(|result| (machine, result))).await
}

async fn blocking<A: Application, T: Send + 'static>(
    work: impl FnOnce() -> Result<T, Error> + Send + 'static,
) -> Result<T, Error> {
    let run = move || catch_panic(work);
    let result = if A::has_deep_stack() { spawn_blocking_deep(run).await } else { spawn_blocking(run).await };
    result.map_err(node::Error::Panicked)?.unwrap_or_else(|text| Err(Error::machine(format!("it panicked: {text}"))))
}

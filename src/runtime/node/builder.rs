//! The builder that configures and starts a node.

mod hosted;

use super::Node;
use super::assumptions::Assumptions;
use super::calls::Calls;
use super::committer::Committer;
use super::config::{Config, ConfigError};
use super::error::Error;
use super::handle::{Handle, Outcome, Shared};
use super::inbox::Inbox;
use super::indications::Queue;
use super::ledger::{Ledger, PromiseCheck, Reporting};
use super::meters::{Meters, TrafficMeters};
use super::peers::Peers;
use super::process::{Early, Process, Watcher};
use super::rounds::{RoundRules, Rounds};
use super::run::{Progress, Run};
use super::sole_run::SoleRun;
use super::status::Told;
use super::throttle::Throttle;
use super::timers::{Durations, Override};
use super::transport_source::{Named, OverTcp, TransportSource};
use super::volatile::Volatile;
use crate::event::Module;
use crate::link_model::Links;
use crate::random::Random;
use crate::runtime::env::{self, Tunable, invariant};
use crate::runtime::host::{Members, Remedy};
use crate::runtime::node::hosting::{Policy, Site, Supervisor, blocking};
use crate::runtime::record::{Saving, Scribe, Tape};
use crate::runtime::store::{Owner, Store};
use crate::runtime::transport::{Identity, Transport};
use crate::step::MayPrecedeSave;
use stateright::actor::Id;
use std::io;
use std::num::NonZeroUsize;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use synod_core::runtime::{Core, Runnable};
use tokio::sync::{mpsc, oneshot, watch};
use tracing::Instrument;

/// The time between two reports of the transport's counters to the `metrics` facade.
const ROUND: Tunable<Duration> =
    Tunable::new("node metrics interval", Duration::from_secs(1), Duration::from_millis(250)..=Duration::from_secs(2));

/// The default maximum request size: 64 MiB. [`Builder::request_limit`] changes it.
pub const REQUEST_LIMIT: u64 = 64 << 20;

/// A builder for a node, created by [`Node::builder`](super::Node::builder).
///
/// A node needs an ID and the addresses of all processes. If its actor saves anything, it also needs
/// storage: [`open`](Builder::open) starts it on a directory, and [`store`](Builder::store) takes any other. All other
/// settings have the defaults of [`Config`]. Unless you set another transport, the node listens on its own address and
/// uses unencrypted TCP.
#[must_use = "a node does nothing until it is started"]
pub struct Builder<A: Module, T = OverTcp, S = Volatile> {
    parts: Parts<A>,
    transport: T,
    store: S,
}

/// The settings of a [`Builder`] whose types do not change.
struct Parts<A: Module> {
    actor: A,
    config: Config,
    durations: Option<Override<A::Timer>>,
    scribe: Option<Scribe<A>>,
    watcher: Option<Watcher<A>>,
    early: Option<Arc<MayPrecedeSave<A>>>,
    rounds: Option<RoundRules<A>>,
    check_promise: Option<PromiseCheck<A>>,
    expected: usize,
    allows_restart: bool,
    is_replaceable: bool,
    throttles_peers: bool,
    request_limit: u64,
    save_timeout: Option<Duration>,
    host: Option<(Arc<Members>, Policy)>,
    cluster_label: Option<String>,
    initiator: Option<usize>,
    remedy: Remedy,
}

impl Node {
    /// Returns a builder for a node that runs `actor`.
    pub fn builder<A: Module>(actor: A) -> Builder<A> {
        Builder::new(actor)
    }
}

impl<A: Module> Builder<A> {
    fn new(actor: A) -> Self {
        let config = Config::new(0, [] as [String; 0]);
        let parts = Parts {
            actor,
            config,
            durations: None,
            scribe: None,
            watcher: None,
            early: None,
            rounds: None,
            check_promise: None,
            expected: 0,
            allows_restart: false,
            is_replaceable: false,
            throttles_peers: false,
            request_limit: REQUEST_LIMIT,
            save_timeout: None,
            host: None,
            cluster_label: None,
            initiator: None,
            remedy: Remedy::NONE,
        };
        Builder { parts, transport: OverTcp, store: Volatile }
    }
}

impl<A: Module, T, S> Builder<A, T, S> {
    /// Takes the settings from `config`, replacing any earlier ones that a [`Config`] covers. The actor, transport and
    /// storage are kept.
    pub fn config(mut self, config: Config) -> Self {
        self.parts.config = config;
        self
    }

    /// Sets the cluster name. Nodes of different clusters refuse each other's connections.
    pub fn cluster(mut self, name: impl Into<String>) -> Self {
        self.parts.config.cluster = name.into();
        self
    }

    /// Sets the node's ID, which is its index in the list of addresses.
    pub fn id(mut self, id: usize) -> Self {
        self.parts.config.id = id;
        self
    }

    /// Sets the address (`host:port`) of every process, including this one, in ID order. Use an empty string for a
    /// removed process.
    pub fn addresses(mut self, addresses: impl IntoIterator<Item = impl Into<String>>) -> Self {
        self.parts.config.addresses = addresses.into_iter().map(Into::into).collect();
        self
    }

    /// Sets the number of processes, with placeholder addresses. Use this with transports that need no addresses.
    pub fn processes(self, n: usize) -> Self {
        self.addresses((0..n).map(|id| format!("process-{id}")))
    }

    /// Replaces the default TCP transport, for example by a port that is bound already. [`start`](Builder::start) then
    /// ignores the configuration's TCP limits and timeouts, and [`open`](Builder::open) applies them.
    pub fn transport<U: Transport<A::Wire>>(self, transport: U) -> Builder<A, Named<U>, S> {
        Builder { parts: self.parts, transport: Named(transport), store: self.store }
    }

    /// Sets the node storage, which holds everything that must survive a crash. It runs on the node's thread.
    ///
    /// If the storage has an [owner](Store::owner), the owner's node ID must match. Its cluster name must match too,
    /// unless the configuration has the default name, `synod`. A [`Disk`](crate::runtime::store::Disk) on TCP gets a
    /// [host](crate::runtime::host), so peers that have met the node refuse it if it returns with another disk.
    pub fn store<U: Store<A::Storage>>(self, store: U) -> Builder<A, T, U> {
        Builder { parts: self.parts, transport: self.transport, store }
    }

    /// Sets how many process IDs the actor may use from the start.
    ///
    /// An actor that changes its own membership may learn of a process before the node does. Messages to a process are
    /// dropped until it is added with [`Peers::add`](super::Peers::add).
    pub fn reserve_ids(mut self, processes: usize) -> Self {
        self.parts.expected = processes;
        self
    }

    /// Allows the node to restart even if its actor contains a [crash-stop](crate::crash_stop) algorithm.
    ///
    /// This is safe only if all nodes restart together, or if you have model-checked the composition with
    /// crash-recovery faults (`System::crash_recovery`). Without a directory, call it from the node's first start.
    pub fn allow_restart(mut self) -> Self {
        self.parts.allows_restart = true;
        self
    }

    /// Declares that the algorithm stays correct if this node forgets all that it has saved. Its peers then accept it
    /// with a new, empty directory, which they otherwise [refuse](crate::runtime::host). It takes effect when the node
    /// first starts on a directory.
    pub fn replaceable(mut self) -> Self {
        self.parts.is_replaceable = true;
        self.parts.remedy = Remedy::EMPTY_DIRECTORY;
        self
    }

    /// Limits the time that a Byzantine peer can waste. [`pbft::open`](crate::runtime::pbft::open) enables this.
    ///
    /// A step is productive if it saves or indicates something. The other steps that one peer causes may take a
    /// sixteenth of the elapsed time, plus half as long as all productive steps. Beyond that, its messages wait, and
    /// those of other peers overtake them. The transport must bound the unhandled messages, as TCP does.
    pub fn throttle_peers(mut self) -> Self {
        self.parts.throttles_peers = true;
        self
    }

    /// Sets the maximum request size, in bytes as estimated by [`size::of`](crate::size::of). The default is
    /// [`REQUEST_LIMIT`]. A larger request fails with [`Error::TooLarge`] and has no effect.
    ///
    /// The limit must stay well below the transport's maximum message size, which for TCP is [1 GiB by
    /// default](crate::runtime::transport::tcp::Settings::message_limit). A message delays those behind it, including
    /// heartbeats, so timeouts must exceed the transfer time of the largest request on the slowest link.
    pub fn request_limit(mut self, bytes: u64) -> Self {
        self.parts.request_limit = bytes;
        self
    }

    /// Treats the disk as hung once a save has taken longer than `timeout`. The node is then
    /// [suspended](Handle::suspended) until the save completes. A [shutdown](Handle::shutdown) waits at most this long
    /// for the save, and as long again for the storage to close; after that it fails, and the storage stays open.
    ///
    /// By default there is no timeout, and a node waits for its disk without reporting anything.
    pub fn save_timeout(mut self, timeout: Duration) -> Self {
        self.parts.save_timeout = Some(timeout);
        self
    }

    /// Sets the factor by which the durations of the actor's timers are multiplied.
    pub fn time_scale(mut self, scale: f64) -> Self {
        self.parts.config.timers.scale = scale;
        self
    }

    /// Overrides the durations of individual timers. `of` receives a timer and its range of durations, already scaled,
    /// and returns the range from which the duration is drawn.
    pub fn durations(mut self, of: impl Fn(&A::Timer, Range<Duration>) -> Range<Duration> + Send + 'static) -> Self {
        self.parts.durations = Some(Box::new(of));
        self
    }

    /// Sets the seed for random choices and timer durations. The same seed and the same sequence of events give the
    /// same values. The node's ID is mixed in, so nodes that share a seed make different choices.
    pub fn seed(mut self, seed: u64) -> Self {
        self.parts.config.seed = Some(seed);
        self
    }

    /// Sets the maximum number of steps that are made durable together.
    pub fn batch(mut self, steps: NonZeroUsize) -> Self {
        self.parts.config.batch = steps;
        self
    }

    /// Sets the capacities of the message, request and indication queues; see [`Bounds`](super::Bounds).
    pub fn queues(mut self, messages: NonZeroUsize, requests: NonZeroUsize, indications: NonZeroUsize) -> Self {
        let queues = &mut self.parts.config.queues;
        (queues.messages, queues.requests, queues.indications) = (messages, requests, indications);
        self
    }

    /// Calls `watcher` with the state of the process after each batch of steps is durable.
    ///
    /// The node waits for `watcher`, so it should return quickly. If it panics, the node stops.
    pub fn observe_state(mut self, watcher: impl FnMut(&A::State) + Send + 'static) -> Self {
        self.parts.watcher = Some(Box::new(watcher));
        self
    }

    /// Sends messages while their step is still being written to disk, where the algorithm declares that they [may
    /// precede the save](MayPrecedeSave). A follower can then write in parallel with its leader. By default, all
    /// messages wait for the write.
    ///
    /// Model-check the actor with the same declaration (`System::sending_early`). A [recording](Builder::record_in)
    /// node never sends early.
    pub fn sending_early(
        mut self,
        may_precede_save: impl Fn(Option<&A::Storage>, &A::Wire) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.parts.early = Some(Arc::new(may_precede_save));
        self
    }

    /// Replicates a log in rounds. A recording node does not, since it never sends early.
    #[doc(hidden)]
    pub fn in_rounds(mut self, rules: RoundRules<A>) -> Self {
        self.parts.rounds = Some(rules);
        self
    }

    /// Makes a simulation check each message, as it leaves, against the last value whose save has completed.
    pub(in crate::runtime) fn checking_promises(mut self, check: PromiseCheck<A>) -> Self {
        self.parts.check_promise = Some(check);
        self
    }

    /// Enables [recording](crate::runtime::record) under the name `algorithm`, such as `"paxos"`. Events and effects
    /// are recorded only if a directory is configured too.
    pub fn recorded_as(self, algorithm: impl Into<String>) -> Self
    where
        A: Runnable,
    {
        self.recorded_with(algorithm, Saving::whole())
    }

    /// Enables recording like [`recorded_as`](Builder::recorded_as), and sets how saved values are recorded.
    pub fn recorded_with(mut self, algorithm: impl Into<String>, saving: Saving<A::Storage>) -> Self
    where
        A: Runnable,
    {
        self.parts.scribe = Some(Scribe::new(algorithm.into(), saving));
        self
    }

    /// Sets the directory for the recording. [`Builder::recorded_as`] must be called too.
    pub fn record_in(mut self, directory: impl Into<PathBuf>) -> Self {
        self.parts.config.record.directory = Some(directory.into());
        self
    }
}

impl<A: Module, T: TransportSource<A::Wire>, S: Store<A::Storage>> Builder<A, T, S> {
    /// Starts the node on a thread of its own: binds its port, reads its storage, and starts the process from its saved
    /// value.
    ///
    /// The current tokio runtime must have its time driver enabled, and its I/O driver for TCP. When that runtime shuts
    /// down, the node stops as in a crash.
    ///
    /// # Errors
    ///
    /// Returns an [`Error`] if the configuration is invalid, the storage belongs to another node, the storage or the
    /// transport fails to start, the actor fails on startup, lacks the [links](crate::link_model) that it needs, or is
    /// a [crash-stop](crate::crash_stop) algorithm that has run before. If only its peers know that, the node starts,
    /// and then stops with that error.
    pub async fn start(self) -> Result<Handle<A::Request, A::Indication>, Error> {
        // An unoptimized caller has several copies of a future on its stack, and this one is large.
        Box::pin(self.start_unboxed()).await
    }

    async fn start_unboxed(self) -> Result<Handle<A::Request, A::Indication>, Error> {
        in_runtime()?;
        let Builder { parts, transport, store } = self;
        let Parts { actor, config, expected, .. } = parts;
        config.consistent()?;
        can_record(&config, parts.scribe.is_some())?;
        is_own(&config, store.owner())?;
        let assumptions = Assumptions::of(&actor, config.id)?;
        let mut transport = transport.open(&config).await?;
        let message_limit = transport.as_tcp().map(|tcp| tcp.settings().message_limit());
        let links = if assumptions.needs_reliable_links() { transport.strengthen_links() } else { Links::FAIR_LOSS };
        assumptions.check_transport(links, message_limit)?;
        let host = match (parts.host, store.owner().cloned().zip(store.on_disk()), transport.as_tcp()) {
            (None, Some((owner, (directory, history))), Some(tcp)) if !tcp.has_store() => {
                let (directory, config) = (directory.to_path_buf(), config.clone());
                let settings = assumptions.settings();
                let members = blocking(move || Site::adopt(&directory, owner, config, parts.is_replaceable, settings));
                let members = Arc::new(members.await??);
                tcp.set_host(members.store(), history, members.clone());
                Some((members, Policy::node(parts.remedy)))
            }
            (host, ..) => host,
        };
        if let (Some((members, _)), Some(label)) = (&host, parts.cluster_label) {
            members.set_cluster_label(label);
        }
        let id = Id::from(config.id);
        let may_have_run = host.as_ref().is_none_or(|(members, _)| members.is_admitted());
        let crash_stop = assumptions.crash_stop().filter(|_| !parts.allows_restart && may_have_run);
        let counts_starts = store.counts_starts();
        let sole_run = match (crash_stop, transport.as_tcp()) {
            (Some(algorithm), Some(tcp)) if host.is_none() && !tcp.has_store() => {
                Some(SoleRun::announce(algorithm, &config, tcp))
            }
            _ => None,
        };
        let thread = format!("synod-node-{}", config.id);
        let ledger = invariant::is_checked().then(|| Ledger::new(id, parts.early.clone(), parts.check_promise));
        let store = Reporting::new(store, ledger.as_ref());
        let (committer, tasks, (incarnation, durable)) = Committer::start(thread, store, parts.save_timeout).await?;
        let mut identity = Identity { cluster: config.cluster.clone(), node: id, incarnation };
        let early = parts.early.map(|may_precede_save| Early { may_precede_save, durable: durable.clone() });
        let has_run = (counts_starts && incarnation > 1) || transport.knows_earlier_run(&config.cluster, id);
        let started = crash_stop
            .filter(|_| has_run)
            .map_or(Ok(()), |algorithm| Err(Error::CrashStop(algorithm.into())))
            .and_then(|()| begin_record(&config, parts.scribe, &identity))
            .and_then(|tape| first_step(actor, &config, (tape, early), ledger, parts.durations, durable));
        let mut process = match started {
            Ok(process) => process.observe_state(parts.watcher),
            Err(error) => return committer.close().await.and(Err(error)),
        };
        let peers = Peers::new(id, &config.addresses, expected);
        let mut members = peers.members();
        if expected > config.addresses.len() {
            // The process learns of the extra IDs before its next step.
            members.mark_changed();
        }
        let present = members.borrow().clone();
        let (letters, inbox) = mpsc::channel(bound(config.queues.messages));
        let waiting = letters.downgrade();
        let counters = transport.counters();
        if sole_run.is_some() {
            identity.incarnation = SoleRun::shortened(incarnation);
        }
        let addresses = peers.watched();
        let outbox = match tasks.run(async { transport.start(identity, addresses, letters).await }).await {
            Some(Ok(outbox)) => outbox,
            Some(Err(error)) => return committer.close().await.and(Err(Error::Transport(Arc::new(error)))),
            None => return Err(Error::RuntimeEnded),
        };
        let (requests, asked) = mpsc::channel(bound(config.queues.requests));
        let indications = Arc::new(Queue::new(config.queues.indications.get()));
        let (stop, stopping) = watch::channel(false);
        let told = Arc::new(Told::default());
        let trouble = committer.trouble();
        let supervise = |(members, policy)| Supervisor::start(members, policy, &config, incarnation, &peers, &counters);
        let supervisor = host.clone().map(supervise);
        let recovery = process.recovery.clone();
        process.throttle = parts.throttles_peers.then(Throttle::new);
        let core = &process.core;
        // The models allow a timeout at any time.
        if let Some(election) = parts.rounds.as_ref().and_then(|rules| (rules.sole_election)(core.state(), core.id())) {
            process.expire(election);
        }
        let rounds = Rounds::new(parts.rounds.filter(|_| process.tape.is_none()));
        let gate = rounds.gate().clone();
        let run = Run {
            process,
            rounds,
            limit: config.batch.get(),
            inbox: Inbox::new(inbox),
            requests: asked,
            present,
            members,
            stop: stopping,
            trouble: committer.trouble(),
            committer,
            outbox,
            counters: counters.clone(),
            indications: indications.clone(),
            calls: Calls::new(),
            requested: 0,
            acknowledgements: Vec::new(),
            progress: Progress::default(),
            told: told.clone(),
            meters: Meters::new(&config.cluster, config.id),
        };
        let span = tracing::info_span!("node", cluster = %config.cluster, id = config.id, incarnation);
        let (result, running) = oneshot::channel();
        let run = Box::pin(run.run(supervisor, sole_run).instrument(span.clone()));
        tasks.spawn(async move { result.send(env::catching(run).await) });
        let (ended, outcome) = watch::channel(None);
        let traffic = TrafficMeters::new(&config.cluster, config.id, counters.clone());
        env::spawn(watch_over(running, indications.clone(), traffic, ended).instrument(span));
        let shared = Shared {
            cluster: config.cluster,
            id: config.id,
            incarnation,
            requests,
            request_limit: parts.request_limit,
            size_of: crate::size::of,
            indications,
            gate,
            peers,
            stop,
            outcome,
            told,
            trouble,
            recovery,
            counters,
            tasks: tasks.downgrade(),
            host: host.map(|(members, _)| members),
            messages: Box::new(move || waiting.upgrade().map_or(0, |inbox| inbox.max_capacity() - inbox.capacity())),
        };
        Ok(Handle { shared: Arc::new(shared) })
    }
}

fn in_runtime() -> Result<(), Error> {
    tokio::runtime::Handle::try_current().map(drop).map_err(|_| Error::NoRuntime)
}

/// Rejects a configuration that enables recording if the program does not support it.
fn can_record(config: &Config, can: bool) -> Result<(), ConfigError> {
    if can || config.record.directory.is_none() {
        return Ok(());
    }
    let reason = "this program does not support recording; remove the key, or call Builder::recorded_as".to_string();
    Err(ConfigError::Invalid { file: None, line: None, key: Some("record.directory".to_string()), reason })
}

/// Refuses a store of another owner.
fn is_own(config: &Config, owner: Option<&Owner>) -> Result<(), Error> {
    let Some(owner) = owner else { return Ok(()) };
    // For compatibility, accept a program that names the cluster only when it creates the storage.
    let is_unnamed = config.cluster == Config::new(0, [""]).cluster;
    if usize::from(owner.node) == config.id && (is_unnamed || owner.cluster == config.cluster) {
        return Ok(());
    }
    Err(Error::Foreign { owner: owner.clone().into(), cluster: config.cluster.clone(), id: config.id })
}

/// Starts the recording of this incarnation, if recording is enabled.
fn begin_record<A: Module>(
    config: &Config,
    scribe: Option<Scribe<A>>,
    identity: &Identity,
) -> Result<Option<Tape<A>>, Error> {
    let (Some(directory), Some(scribe)) = (&config.record.directory, scribe) else { return Ok(None) };
    let begun = Tape::begin(scribe, directory, &config.record, identity);
    let named = |error: io::Error| io::Error::new(error.kind(), format!("{}: {error}", directory.display()));
    begun.map(Some).map_err(|error| Error::Record(Arc::new(named(error))))
}

/// Starts the process with what it had made durable.
fn first_step<A: Module>(
    actor: A,
    config: &Config,
    (mut tape, early): (Option<Tape<A>>, Option<Early<A>>),
    ledger: Option<Ledger<A>>,
    special: Option<Override<A::Timer>>,
    durable: Option<A::Storage>,
) -> Result<Process<A>, Error> {
    let processes = config.addresses.len();
    if let Some(tape) = &mut tape {
        tape.start(processes, durable.as_ref());
    }
    // The node has its own guard, which also sees the restart of a process that has saved nothing.
    let start = || Core::allowing_restart(Arc::new(actor), Id::from(config.id), processes, durable);
    let started =
        catch_unwind(AssertUnwindSafe(start)).map_err(|panic| Error::Panicked(env::panic_message(&*panic)))??;
    let durations = Durations { scale: config.timers.scale, special };
    let seed = config.seed.unwrap_or_else(env::random);
    let own = seed ^ Random::new(config.id as u64).next_number();
    Ok(Process::new(started, tape, early, ledger, durations, Random::new(own)))
}

/// Waits for the node's task to end, for any reason, and notifies all waiters.
async fn watch_over<I>(
    mut running: oneshot::Receiver<std::thread::Result<Result<(), Error>>>,
    indications: Arc<Queue<I>>,
    traffic: TrafficMeters,
    ended: watch::Sender<Outcome>,
) {
    tracing::info!("started");
    let closing = Closing(indications);
    let mut rounds = tokio::time::interval(ROUND.get());
    let ended_how = loop {
        tokio::select! {
            biased;
            how = &mut running => break how,
            _ = rounds.tick() => traffic.tell(),
        }
    };
    traffic.tell();
    let outcome = match ended_how {
        Ok(outcome) => outcome.unwrap_or_else(|panic| Err(Error::Panicked(env::panic_message(&*panic)))),
        // Tasks are cancelled only when their runtime shuts down.
        Err(_) => Err(Error::RuntimeEnded),
    };
    match &outcome {
        Ok(()) => tracing::info!("shut down"),
        Err(error) => tracing::error!("stopped: {error}"),
    }
    drop(closing);
    ended.send_replace(Some(outcome));
}

/// Closes the queue on drop, so that it is closed even if the runtime shuts down.
struct Closing<I>(Arc<Queue<I>>);

impl<I> Drop for Closing<I> {
    fn drop(&mut self) {
        self.0.close();
    }
}

/// Returns the bound of a queue, or the largest that a channel can have.
fn bound(bound: NonZeroUsize) -> usize {
    bound.get().min(tokio::sync::Semaphore::MAX_PERMITS)
}

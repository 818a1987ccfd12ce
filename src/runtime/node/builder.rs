//! Puts a node together and starts it.

use super::calls::Calls;
use super::committer::Committer;
use super::config::{Config, ConfigError};
use super::error::{Error, said};
use super::handle::{Handle, Outcome, Shared};
use super::inbox::Inbox;
use super::indications::Queue;
use super::meters::{Meters, TrafficMeters};
use super::peers::Peers;
use super::process::{Early, Process, Watcher};
use super::run::{Progress, Run};
use super::status::Told;
use super::timers::{Durations, Override};
use super::transport_source::{Named, OverTcp, TransportSource};
use super::volatile::Volatile;
use crate::crash_stop;
use crate::event::Module;
use crate::random::Random;
use crate::runtime::record::{Saving, Scribe, Tape};
use crate::runtime::store::Owner;
use crate::runtime::transport::Identity;
use crate::runtime::{Core, Runnable, Store, Transport};
use crate::step::MayPrecedeSave;
use stateright::actor::Id;
use std::hash::{BuildHasher, RandomState};
use std::io;
use std::num::NonZeroUsize;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;
use tracing::Instrument;

/// The time between two reports of the transport's counters to the `metrics` facade.
const ROUND: Duration = Duration::from_secs(1);

/// The size of the largest request that a node accepts, unless [`Builder::request_limit`] sets another: 64 MiB.
pub const REQUEST_LIMIT: u64 = 64 << 20;

/// A node that is being put together; [`Node::builder`](super::Node::builder) creates one.
///
/// It needs an id and the addresses of all processes; and, if its actor saves anything, a store. All else has the
/// default of a [`Config`] that does not mention it. Unless another transport is set, the node listens at its own
/// address and talks over TCP, in the clear.
#[must_use = "a node does nothing until it is started"]
pub struct Builder<A: Module, T = OverTcp, S = Volatile> {
    actor: A,
    config: Config,
    transport: T,
    store: S,
    durations: Option<Override<A::Timer>>,
    scribe: Option<Scribe<A>>,
    watcher: Option<Watcher<A>>,
    early: Option<Arc<MayPrecedeSave<A>>>,
    expected: usize,
    allows_restart: bool,
    request_limit: u64,
}

impl<A: Module> Builder<A> {
    pub(super) fn new(actor: A) -> Self {
        let config = Config::new(0, [] as [String; 0]);
        Builder {
            actor,
            config,
            transport: OverTcp,
            store: Volatile,
            durations: None,
            scribe: None,
            watcher: None,
            early: None,
            expected: 0,
            allows_restart: false,
            request_limit: REQUEST_LIMIT,
        }
    }
}

impl<A: Module, T, S> Builder<A, T, S> {
    /// Takes all settings from a configuration. Earlier settings are forgotten, except for actor, transport and store.
    pub fn config(mut self, config: Config) -> Self {
        self.config = config;
        self
    }

    /// Sets the name of the cluster. Nodes of different clusters never talk.
    pub fn cluster(mut self, name: impl Into<String>) -> Self {
        self.config.cluster = name.into();
        self
    }

    /// Sets the node's own id, its place among the addresses.
    pub fn id(mut self, id: usize) -> Self {
        self.config.id = id;
        self
    }

    /// Sets the address of each process, `host:port`, in the order of their ids, this one included. A process that was
    /// removed has an empty string.
    pub fn addresses(mut self, addresses: impl IntoIterator<Item = impl Into<String>>) -> Self {
        self.config.addresses = addresses.into_iter().map(Into::into).collect();
        self
    }

    /// Sets the number of processes, for transports that do not need their addresses: these are only names then.
    pub fn processes(self, n: usize) -> Self {
        self.addresses((0..n).map(|id| format!("process-{id}")))
    }

    /// Sets the transport, in place of TCP in the clear at the node's own address. The configuration's settings for TCP
    /// are then ignored.
    pub fn transport<U: Transport<A::Wire>>(self, transport: U) -> Builder<A, Named<U>, S> {
        let Builder {
            actor,
            config,
            store,
            durations,
            scribe,
            watcher,
            early,
            expected,
            allows_restart,
            request_limit,
            ..
        } = self;
        Builder {
            actor,
            config,
            transport: Named(transport),
            store,
            durations,
            scribe,
            watcher,
            early,
            expected,
            allows_restart,
            request_limit,
        }
    }

    /// Sets the store for all that must survive a crash. It is used on a thread of its own. A store that names its
    /// owner has to be this node's; and of this cluster, unless the configuration leaves the cluster at its default
    /// name, "synod".
    pub fn store<U: Store<A::Storage>>(self, store: U) -> Builder<A, T, U> {
        let Builder {
            actor,
            config,
            transport,
            durations,
            scribe,
            watcher,
            early,
            expected,
            allows_restart,
            request_limit,
            ..
        } = self;
        Builder {
            actor,
            config,
            transport,
            store,
            durations,
            scribe,
            watcher,
            early,
            expected,
            allows_restart,
            request_limit,
        }
    }

    /// Sets the number of ids that the actor may name from the beginning. An actor that changes its members itself may
    /// learn of processes before the node does. A message to a process that the node has not been told of
    /// ([`Peers::add`](super::Peers::add)) is lost.
    pub fn expecting(mut self, processes: usize) -> Self {
        self.expected = processes;
        self
    }

    /// Lets the node restart even if its actor contains a [crash-stop](crate::crash_stop) algorithm. That is correct
    /// only for a composition that you have checked with [recoveries](crate::system::System::crash_recovery), or if all
    /// nodes restart together.
    pub fn allow_restart(mut self) -> Self {
        self.allows_restart = true;
        self
    }

    /// Sets the size of the largest request, in bytes as [`size::of`](crate::size::of) estimates them, in place of
    /// [`REQUEST_LIMIT`]. A larger request is refused with [`Error::TooLarge`] and has no effect.
    ///
    /// The limit must stay well below the largest message of the transport, which for TCP is
    /// [1 GiB by default](crate::runtime::transport::tcp::Settings::message_limit). A message delays those behind it,
    /// heartbeats included, so timeouts must be longer than the largest request takes on the slowest link.
    pub fn request_limit(mut self, bytes: u64) -> Self {
        self.request_limit = bytes;
        self
    }

    /// Sets the number of real seconds in a second of the actor's timers.
    pub fn time_scale(mut self, scale: f64) -> Self {
        self.config.timers.scale = scale;
        self
    }

    /// Sets the durations of single timers. The function is given a timer and the range of durations that it would
    /// have, scaled already, and returns the range from which one is drawn.
    pub fn durations(mut self, of: impl Fn(&A::Timer, Range<Duration>) -> Range<Duration> + Send + 'static) -> Self {
        self.durations = Some(Box::new(of));
        self
    }

    /// Sets the seed of random choices and of the durations of timers: with the same seed they are the same, for the
    /// same events in the same order. The id of the node is mixed in, so that nodes with the same seed do not choose
    /// alike.
    pub fn seed(mut self, seed: u64) -> Self {
        self.config.seed = Some(seed);
        self
    }

    /// Sets the largest number of steps that are made durable at once.
    pub fn batch(mut self, steps: NonZeroUsize) -> Self {
        self.config.batch = steps;
        self
    }

    /// Sets the numbers of messages, requests and indications that may wait; see [`Bounds`](super::Bounds).
    pub fn queues(mut self, messages: NonZeroUsize, requests: NonZeroUsize, indications: NonZeroUsize) -> Self {
        let queues = &mut self.config.queues;
        (queues.messages, queues.requests, queues.indications) = (messages, requests, indications);
        self
    }

    /// Shows the application the state of the process: `watcher` is called with it after each batch of steps, once that
    /// is durable. The node waits for it, so it should be quick; if it panics, the node stops.
    pub fn watched_by(mut self, watcher: impl FnMut(&A::State) + Send + 'static) -> Self {
        self.watcher = Some(Box::new(watcher));
        self
    }

    /// Lets messages leave while the disk writes what their step saves, where the algorithm declares that they
    /// [may](MayPrecedeSave): a follower's disk then works at the same time as the leader's. By default, all messages wait.
    ///
    /// Check the actor in a [`System` with the same declaration](crate::system::System::sending_early). A node that is
    /// [recorded](Builder::record_in) sends nothing early.
    pub fn sending_early(
        mut self,
        may_precede_save: impl Fn(Option<&A::Storage>, &A::Wire) -> bool + Send + Sync + 'static,
    ) -> Self {
        self.early = Some(Arc::new(may_precede_save));
        self
    }

    /// Records all events and effects, as a [record](crate::runtime::record) of this algorithm ("paxos"), if the
    /// configuration names a folder for it.
    pub fn recorded_as(self, algorithm: impl Into<String>) -> Self
    where
        A: Runnable,
    {
        self.recorded_with(algorithm, Saving::whole())
    }

    /// Does the same as [`recorded_as`](Builder::recorded_as), and sets how saved values are recorded.
    pub fn recorded_with(mut self, algorithm: impl Into<String>, saving: Saving<A::Storage>) -> Self
    where
        A: Runnable,
    {
        self.scribe = Some(Scribe::new(algorithm.into(), saving));
        self
    }

    /// Sets the folder of the record, if there is to be one; see [`Builder::recorded_as`].
    pub fn record_in(mut self, folder: impl Into<PathBuf>) -> Self {
        self.config.record.folder = Some(folder.into());
        self
    }
}

impl<A: Module, T: TransportSource<A::Wire>, S: Store<A::Storage>> Builder<A, T, S> {
    /// Starts the node, on the tokio runtime of the caller, whose clock and, for TCP, sockets must be enabled: opens
    /// its port, reads its store, and starts the process with what it had saved.
    ///
    /// # Errors
    ///
    /// [`Error`] when the configuration is invalid, the store is another node's, the store or the transport cannot
    /// start, the actor fails at once, or it is a [crash-stop](crate::crash_stop) algorithm that has run before.
    pub async fn start(self) -> Result<Handle<A::Request, A::Indication>, Error> {
        in_runtime()?;
        let Builder {
            actor,
            config,
            transport,
            store,
            durations,
            scribe,
            watcher,
            early,
            expected,
            allows_restart,
            request_limit,
        } = self;
        config.consistent()?;
        can_record(&config, scribe.is_some())?;
        is_own(&config, store.owner())?;
        let transport = transport.open(&config).await?;
        let id = Id::from(config.id);
        let guards_restart = store.counts_starts() && !allows_restart;
        let (committer, (incarnation, durable)) = Committer::start(format!("synod-store-{}", config.id), store).await?;
        let identity = Identity { cluster: config.cluster.clone(), node: id, incarnation };
        let early = early.map(|may_precede_save| Early { may_precede_save, durable: durable.clone() });
        let started = if guards_restart && incarnation > 1 { can_restart(&actor, id) } else { Ok(()) }
            .and_then(|()| begin_record(&config, scribe, &identity))
            .and_then(|tape| first_step(actor, &config, (tape, early), durations, durable));
        let process = match started {
            Ok(process) => process.watched_by(watcher),
            Err(error) => return committer.close().await.and(Err(error)),
        };
        let peers = Peers::new(id, &config.addresses, expected);
        let mut members = peers.members();
        if expected > config.addresses.len() {
            // The process is told before its next step.
            members.mark_changed();
        }
        let present = members.borrow().clone();
        let (letters, inbox) = mpsc::channel(bound(config.queues.messages));
        let waiting = letters.downgrade();
        let counters = transport.counters();
        let outbox = match transport.start(identity, peers.watched(), letters).await {
            Ok(outbox) => outbox,
            Err(error) => return committer.close().await.and(Err(Error::Transport(Arc::new(error)))),
        };
        let (requests, asked) = mpsc::channel(bound(config.queues.requests));
        let indications = Arc::new(Queue::new(config.queues.indications.get()));
        let (stop, stopping) = watch::channel(false);
        let told = Arc::new(Told::default());
        let trouble = committer.trouble();
        let run = Run {
            process,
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
        let running = tokio::spawn(run.run().instrument(span.clone()));
        let (ended, outcome) = watch::channel(None);
        let traffic = TrafficMeters::new(&config.cluster, config.id, counters.clone());
        tokio::spawn(watch_over(running, indications.clone(), traffic, ended).instrument(span));
        let shared = Shared {
            cluster: config.cluster,
            id: config.id,
            incarnation,
            requests,
            request_limit,
            size_of: crate::size::of,
            indications,
            peers,
            stop,
            outcome,
            told,
            trouble,
            counters,
            messages: Box::new(move || waiting.upgrade().map_or(0, |inbox| inbox.max_capacity() - inbox.capacity())),
        };
        Ok(Handle { shared: Arc::new(shared) })
    }
}

fn in_runtime() -> Result<(), Error> {
    tokio::runtime::Handle::try_current().map(drop).map_err(|_| Error::NoRuntime)
}

/// Refuses a configuration that asks for a record if the program cannot make one.
fn can_record(config: &Config, can: bool) -> Result<(), ConfigError> {
    if can || config.record.folder.is_none() {
        return Ok(());
    }
    let reason = "this program does not say what its records are to be called (`recorded_as`)".to_string();
    Err(ConfigError::Invalid { file: None, line: None, key: Some("record.folder".to_string()), reason })
}

/// Refuses a store of another owner.
fn is_own(config: &Config, owner: Option<&Owner>) -> Result<(), Error> {
    let Some(owner) = owner else { return Ok(()) };
    // A program that names the cluster only where it makes the store has always been accepted.
    let is_unnamed = config.cluster == Config::new(0, [""]).cluster;
    if usize::from(owner.node) == config.id && (is_unnamed || owner.cluster == config.cluster) {
        return Ok(());
    }
    Err(Error::Foreign { owner: owner.clone().into(), cluster: config.cluster.clone(), id: config.id })
}

/// Refuses the restart of a crash-stop algorithm.
fn can_restart<A: Module>(actor: &A, id: Id) -> Result<(), Error> {
    let assumed = catch_unwind(AssertUnwindSafe(|| crash_stop::assumed_by(actor, id)));
    assumed.map_err(|panic| Error::Panicked(said(&*panic)))?.map(Error::CrashStop).map_or(Ok(()), Err)
}

/// Begins the record of this incarnation, if there is to be one.
fn begin_record<A: Module>(
    config: &Config,
    scribe: Option<Scribe<A>>,
    identity: &Identity,
) -> Result<Option<Tape<A>>, Error> {
    let (Some(folder), Some(scribe)) = (&config.record.folder, scribe) else { return Ok(None) };
    let begun = Tape::begin(scribe, folder, &config.record, identity);
    let named = |error: io::Error| io::Error::new(error.kind(), format!("{}: {error}", folder.display()));
    begun.map(Some).map_err(|error| Error::Record(Arc::new(named(error))))
}

/// Starts the process with what it had made durable.
fn first_step<A: Module>(
    actor: A,
    config: &Config,
    (mut tape, early): (Option<Tape<A>>, Option<Early<A>>),
    special: Option<Override<A::Timer>>,
    durable: Option<A::Storage>,
) -> Result<Process<A>, Error> {
    let processes = config.addresses.len();
    if let Some(tape) = &mut tape {
        tape.start(processes, durable.as_ref());
    }
    let start = || Core::start(actor, Id::from(config.id), processes, durable);
    let started = catch_unwind(AssertUnwindSafe(start)).map_err(|panic| Error::Panicked(said(&*panic)))??;
    let durations = Durations { scale: config.timers.scale, special };
    let seed = config.seed.unwrap_or_else(|| RandomState::new().hash_one(config.id));
    let own = seed ^ Random::new(config.id as u64).next_number();
    Ok(Process::new(started, tape, early, durations, Random::new(own)))
}

/// Waits for the node's task to end, for whatever reason, and tells all that wait for it.
async fn watch_over<I>(
    mut running: JoinHandle<Result<(), Error>>,
    indications: Arc<Queue<I>>,
    traffic: TrafficMeters,
    ended: watch::Sender<Outcome>,
) {
    tracing::info!("started");
    let closing = Closing(indications);
    let mut rounds = tokio::time::interval(ROUND);
    let ended_how = loop {
        tokio::select! {
            biased;
            how = &mut running => break how,
            _ = rounds.tick() => traffic.tell(),
        }
    };
    traffic.tell();
    let outcome = match ended_how {
        Ok(outcome) => outcome,
        Err(error) => match error.try_into_panic() {
            Ok(panic) => Err(Error::Panicked(said(&*panic))),
            // Tasks are cancelled only by the end of their runtime.
            Err(_) => Err(Error::RuntimeEnded),
        },
    };
    match &outcome {
        Ok(()) => tracing::info!("shut down"),
        Err(error) => tracing::error!("stopped: {error}"),
    }
    drop(closing);
    ended.send_replace(Some(outcome));
}

/// Closes the queue when the node has ended, also when that is because the runtime has.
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

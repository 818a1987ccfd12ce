//! The async client.

use super::server::Log;
use super::{Error, Options, Storable, Task, Transaction};
use crate::event::Module;
use crate::runtime::clock::ClockSource;
use crate::runtime::codec::Encoding;
use crate::runtime::node::{Handle, Peers};
use crate::runtime::transport::tcp::CborTcp;
use crate::time::clock::Reading;
use crate::transaction::Values;
use crate::transaction::spanner::{self, Config, ConfigError, Indication, Request};
use std::collections::BTreeSet;
use std::fmt;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use tokio::sync::{Semaphore, mpsc, watch};

/// The bytes of large commits that a client has in flight. More would overflow the transport's queues, and their
/// retransmissions would keep these full.
const COMMIT_WINDOW: usize = 2 << 20;
/// The size up to which a commit does not count toward that window.
const SMALL_COMMIT: u64 = 16 << 10;
/// The time for which a commit counts toward the window. It may be waiting for a lock of a commit that is queued.
const WINDOW_TIMEOUT: Duration = Duration::from_secs(1);

type Node<K, V> = Handle<Request<K, V>, Indication<K, V>>;

/// A client of a database with keys `K` and values `V`. Its clones share one node, which runs any number of
/// transactions at once and stops when the last clone is dropped.
///
/// Every operation retransmits until it gets a response or [times out](Config::timeouts).
#[derive(Clone)]
pub struct Client<K: Ord, V> {
    shared: Arc<Shared<K, V>>,
    replica: Option<usize>,
}

struct Shared<K: Ord, V> {
    node: Node<K, V>,
    clock: ClockSource,
    numbers: AtomicU64,
    window: Semaphore,
    aborts: mpsc::UnboundedSender<u64>,
    _task: Task,
}

/// The result of a read-only transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Snapshot<K, V> {
    /// The timestamp. Pass it to [`Client::read_at`] to read more keys from the same snapshot.
    pub timestamp: Duration,
    /// The value of each key, or `None` if it is absent.
    pub values: Values<K, V>,
}

impl<K: Storable, V: Storable> Client<K, V> {
    /// Starts a client. It needs no storage, and does not wait for the servers.
    ///
    /// # Errors
    ///
    /// Returns an error if the ID is that of a server, the options are invalid, or the port cannot be bound.
    pub async fn start(config: Config<K>, options: Options) -> Result<Self, Error> {
        let (id, servers, clock) = (options.node.id, config.servers(), options.clock.clone());
        if id < servers {
            return Err(Error::Config(ConfigError::Role { id, servers }));
        }
        let actor = spanner::Client::<K, V, <Log<K, V> as Module>::Wire>::new(config);
        let (builder, tcp) = options.builder(actor, servers).await?;
        let node = builder.transport(CborTcp(tcp)).start().await?;
        let (aborts, aborted) = mpsc::unbounded_channel();
        let task = Task(tokio::spawn(attend(node.clone(), clock.clone(), aborted)));
        // Numbers must not repeat after a restart, and no client begins a transaction every nanosecond.
        let first = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_nanos() as u64;
        let shared = Shared {
            node,
            clock,
            numbers: AtomicU64::new(first),
            window: Semaphore::new(COMMIT_WINDOW),
            aborts,
            _task: task,
        };
        Ok(Client { shared: Arc::new(shared), replica: None })
    }

    /// Returns a clone that sends its snapshot reads to this replica of each shard, and to the others only if that one
    /// is slow. A follower's safe time lags by about a tenth of a lease, so it delays reads that are more recent.
    pub fn reading_from(&self, replica: usize) -> Self {
        Client { shared: self.shared.clone(), replica: Some(replica) }
    }

    /// Returns the list of processes, to change the address of a server.
    pub fn peers(&self) -> Peers {
        self.shared.node.peers()
    }

    /// Begins a read-write transaction. [`Client::run`] also retries it.
    ///
    /// # Errors
    ///
    /// Returns an error if the clock's error is unknown or exceeds its [limit](Config::clocks).
    pub async fn begin(&self) -> Result<Transaction<K, V>, Error> {
        Transaction::begin(self.clone(), None).await
    }

    /// Runs a read-only transaction, which sees every transaction that completed before the call. It takes no locks.
    ///
    /// # Errors
    ///
    /// Returns an error if a shard is unavailable, a size limit is exceeded, or the clock has no acceptable bound.
    pub async fn read_only(&self, keys: impl IntoIterator<Item = K>) -> Result<Snapshot<K, V>, Error> {
        self.snapshot(keys.into_iter().collect(), None).await
    }

    /// Reads the values that the keys had at `timestamp`, a time since the epoch of the clock.
    ///
    /// # Errors
    ///
    /// Returns [`TooOld`](spanner::Error::TooOld) if the versions are no longer [retained](Config::expiry),
    /// [`Future`](spanner::Error::Future) if that time is certainly yet to come, or an error of [`Client::read_only`].
    pub async fn read_at(
        &self,
        timestamp: Duration,
        keys: impl IntoIterator<Item = K>,
    ) -> Result<Snapshot<K, V>, Error> {
        self.snapshot(keys.into_iter().collect(), Some(timestamp)).await
    }

    /// The result has the caller's keys, although the servers know them as they are decoded.
    async fn snapshot(&self, keys: BTreeSet<K>, at: Option<Duration>) -> Result<Snapshot<K, V>, Error> {
        let stored_keys = Vec::from_iter(keys.iter().map(|key| self.stored_key(key)));
        let mut snapshot = self.read_stored(stored_keys.iter().cloned().collect(), at).await?;
        if !keys.iter().eq(&stored_keys) {
            let values = stored_keys.iter().map(|key| snapshot.values.get(key).cloned().flatten());
            snapshot.values = keys.into_iter().zip(values).collect();
        }
        Ok(snapshot)
    }

    async fn read_stored(&self, keys: BTreeSet<K>, at: Option<Duration>) -> Result<Snapshot<K, V>, Error> {
        let (number, now) = self.number_and_time()?;
        match self.call(number, Request::ReadOnly { number, now, keys, at, replica: self.replica }).await? {
            Indication::Snapshot(_, timestamp, values) => Ok(Snapshot { timestamp, values }),
            _ => unreachable!("a read-only transaction returns a snapshot"),
        }
    }

    /// Returns a key as the servers will decode it. The transport reports one that it cannot send.
    fn stored_key(&self, key: &K) -> K {
        Encoding::Cbor.decoded(key).unwrap_or_else(|_| key.clone())
    }

    /// Runs a commit that writes this many bytes, once the window has room.
    pub(super) async fn in_window<T>(&self, bytes: u64, commit: impl Future<Output = T>) -> T {
        if bytes <= SMALL_COMMIT {
            return commit.await;
        }
        let (room, mut commit) =
            (self.shared.window.acquire_many(bytes.min(spanner::WRITE_LIMIT) as u32).await, pin!(commit));
        let outcome = tokio::time::timeout(WINDOW_TIMEOUT, &mut commit).await;
        drop(room);
        match outcome {
            Ok(outcome) => outcome,
            Err(_) => commit.await,
        }
    }

    pub(super) fn number_and_time(&self) -> Result<(u64, Reading), Error> {
        Ok((self.shared.numbers.fetch_add(1, Ordering::Relaxed), self.shared.clock.now().map_err(Error::Clock)?))
    }

    pub(super) async fn call(&self, number: u64, request: Request<K, V>) -> Result<Indication<K, V>, Error> {
        match self.shared.node.call_numbered(request, number, Indication::number).await? {
            Indication::Failed(_, error) => Err(error.into()),
            response => Ok(response),
        }
    }
}

impl<K: Ord, V> Client<K, V> {
    pub(super) fn abort(&self, number: u64) {
        // If the task has ended, so has the node, and the locks expire.
        _ = self.shared.aborts.send(number);
    }
}

impl<K: Ord, V> fmt::Debug for Client<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Client").field("replica", &self.replica).finish_non_exhaustive()
    }
}

/// Ends commit waits, aborts dropped transactions, and discards the responses to cancelled calls.
async fn attend<K: Storable, V: Storable>(
    node: Node<K, V>,
    clock: ClockSource,
    mut aborted: mpsc::UnboundedReceiver<u64>,
) {
    let (demand, mut demanded) = watch::channel(Duration::ZERO);
    let mut indications = node.indications();
    let listen = async {
        while let Some(indication) = indications.next().await {
            if let Indication::WakeAfter(timestamp) = indication {
                demand.send_replace(timestamp);
            }
        }
    };
    let wake = async {
        while demanded.changed().await.is_ok() {
            let timestamp = *demanded.borrow_and_update();
            tokio::select! {
                biased;
                now = clock.wait_until_past(timestamp) => drop(node.request(Request::Time(now)).await),
                _ = demanded.changed() => demanded.mark_changed(),
            }
        }
    };
    let abort = async {
        while let Some(number) = aborted.recv().await {
            _ = node.request(Request::Abort(number)).await;
        }
    };
    tokio::select! {
        () = listen => {}
        () = wake => {}
        () = abort => {}
    }
}

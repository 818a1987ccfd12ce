//! A durable replica of a [CRDT](crate::crdt) on a node. It accepts edits while its peers are unreachable.
//!
//! ```no_run
//! use synod::runtime::{Config, crdt::Map};
//!
//! # async fn example(id: usize) -> Result<(), Box<dyn std::error::Error>> {
//! let config = Config::new(id, ["10.0.0.1:7400", "10.0.0.2:7400"]);
//! let settings = Map::<String, u32>::open(Default::default(), config, "settings").await?;
//! settings.insert("volume".into(), 7).await?;
//! assert_eq!(settings.get(&"volume".into()).await?, Some(7));
//! # Ok(())
//! # }
//! ```

mod as_decoded;

use super::env::{Tunable, invariant};
use super::host::{Remedy, Setting};
use super::node::{self, CallError};
use super::store::disk;
use super::{Config, Handle, Node, env, host};
use crate::broadcast::durable_causal::{self, DurableCausal};
use crate::crdt::last_writer::{LastWriter, Write};
use crate::crdt::{self, Crdt, Indication, Mergeable, Put, Refusal, Request};
use crate::event::Data;
use crate::stack::{Either, Stack};
use crate::time::lamport::Timestamp;
use crate::time::vector::VectorClock;
use as_decoded::{AsDecoded, Host};
use serde::{Serialize, de::DeserializeOwned};
use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;
use tokio::sync::watch;

/// The algorithm of a directory whose initial value was renumbered. The logs of others refer to the original IDs.
const RENUMBERED: &str = "crdt with initial content";

const REMEDY: Remedy = Remedy("start a replica on an empty directory, under a spare ID that was never used");

// The settings of the log, which production leaves at their defaults.
const PERIOD: Tunable<u64> = Tunable::new("CRDT snapshot period", durable_causal::PERIOD, 1..=128);
const INTERVAL: Tunable<Duration> = Tunable::new(
    "anti-entropy interval",
    durable_causal::INTERVAL,
    Duration::from_millis(50)..=Duration::from_millis(400),
);

/// The reason why an edit or a read has failed.
pub type Error = CallError<Refusal>;

/// A durable map in which the last writer of a key wins.
pub type Map<K, V> = Replica<LastWriter<K, V>>;

type Response<T> = Indication<AsDecoded<T>, <T as Crdt>::Change>;

/// A replica of the CRDT `T`. Clones share its node, which stops when the last one is dropped.
///
/// An edit takes effect as peers will decode it: if a type stores a time in milliseconds, its author reads the rounded
/// time too. [`ByEncoding`](super::ByEncoding) wraps types without `Ord` or `Hash`, such as `serde_json::Value`.
///
/// If the future of an edit is dropped, the edit may still take effect.
#[derive(Clone)]
pub struct Replica<T: Mergeable> {
    node: Handle<Request<T::Edit>, Response<T>>,
    /// Returns an update as peers will decode it. Unlike `open`, other methods cannot require serde's traits.
    decoded: fn(&Host, &T::Update) -> Option<T::Update>,
    host: Host,
    numbers: Arc<AtomicU64>,
    version: watch::Receiver<VectorClock>,
}

impl<T: Mergeable<Update: Serialize + DeserializeOwned, Part: Serialize + DeserializeOwned>> Replica<T> {
    /// Starts a replica on TCP with its data in `directory`, which is created at the first start. All replicas must
    /// have the same `initial` value and the same number of addresses, at every start.
    ///
    /// # Errors
    ///
    /// Returns [`node::Error::Config`] if the directory was started with another `initial` value. A new replica with
    /// another one starts, and its peers reject it.
    ///
    /// See also [`Builder::open`](node::Builder::open). Peers refuse a replica that has lost its directory, because it
    /// would give new edits the numbers of old ones. To replace it, start a replica under an ID that was never used.
    /// List spare addresses for that from the first start. Until it reaches a peer, such a replica accepts edits that
    /// are then lost, unless [`Config::found`] is `false`.
    pub async fn open(initial: T, config: Config, directory: impl Into<PathBuf>) -> Result<Self, node::Error> {
        let directory: PathBuf = directory.into();
        let path = directory.clone();
        let stored = host::blocking(move || disk::owner_of(host::Site::storage_in(&path))).await?;
        let has_edit_ids = initial.clone().into_initial() != initial;
        let is_renumbered = stored.map_or(has_edit_ids, |owner| owner.algorithm == RENUMBERED);
        let keeps_edit_ids = has_edit_ids && !is_renumbered;
        if keeps_edit_ids {
            tracing::warn!("{directory:?} began with a value built by edits, and can diverge; move to a new cluster");
        }
        let (renumbered, description) = as_decoded::initial(initial.clone().into_initial())?;
        let value = if keeps_edit_ids { initial } else { renumbered };
        let host = Host::default();
        let layer = crdt::Replica::on_log(AsDecoded { value, host: host.clone() });
        let algorithm = if is_renumbered { RENUMBERED } else { "crdt" };
        let log = DurableCausal::new(config.addresses.len()).period(PERIOD.get()).interval(INTERVAL.get());
        let builder = Node::builder(Stack::new(layer, log)).config(config).remedy(REMEDY);
        let builder = if has_edit_ids { builder.cluster_label(algorithm.into()) } else { builder };
        let settings = vec![Setting::initial_value(description)];
        let storage =
            builder
                .open_storage::<(), Either<T::Update, T::Part>>(directory, algorithm, 0, settings, None, |_| Ok(false));
        let (store, members, tcp) = storage.await?;
        host.0.get_or_init(|| members.clone());
        let node = builder.start_encoded(members, store, tcp).await?;
        let (sender, version) = watch::channel(VectorClock::default());
        let mut indications = node.indications();
        env::spawn(async move {
            while let Some(indication) = indications.next().await {
                match indication {
                    Indication::Changed { version, .. } => {
                        invariant!(sender.borrow().at_most(&version), "a replica must not go back to {version:?}");
                        sender.send_replace(version);
                    }
                    Indication::Error(error) => tracing::error!("{error}"),
                    _ => {}
                }
            }
        });
        Ok(Replica { node, decoded: Host::decoded, host, numbers: Arc::default(), version })
    }
}

impl<T: Mergeable> Replica<T> {
    /// Applies an edit to this replica, and waits until it is durable here. Peers get it in the background.
    ///
    /// # Errors
    ///
    /// Fails if the type refuses the edit, or the node has stopped. A value that could not be read back stops the
    /// node before it is stored or sent.
    pub async fn edit(&self, edit: T::Edit) -> Result<(), Error> {
        self.call(|number| Request::Edit { number, edit }).await.map(drop)
    }

    /// Returns the value of this replica, which may lack edits of its peers.
    ///
    /// # Errors
    ///
    /// Fails if the node has stopped.
    pub async fn read(&self) -> Result<T, Error> {
        match self.call(|number| Request::Read { number }).await? {
            Indication::Value(_, read) => Ok(read.value),
            _ => unreachable!("a read returns the value"),
        }
    }

    /// Returns a channel with the replica's version: the number of edits that it has from each process.
    pub fn subscribe(&self) -> watch::Receiver<VectorClock> {
        self.version.clone()
    }

    /// Stops the node, and waits until its storage is closed.
    ///
    /// # Errors
    ///
    /// Returns the reason if the node had already stopped.
    pub async fn shutdown(&self) -> Result<(), node::Error> {
        self.node.shutdown().await
    }

    /// Waits until the node stops, and returns the reason.
    pub async fn stopped(&self) -> node::Error {
        self.node.stopped().await
    }

    async fn call(&self, request: impl FnOnce(u64) -> Request<T::Edit>) -> Result<Response<T>, Error> {
        let number_of = |indication: &Response<T>| match indication {
            Indication::Edited(number) | Indication::Value(number, _) | Indication::Refused(number, _) => Some(*number),
            _ => None,
        };
        let number = self.numbers.fetch_add(1, Relaxed);
        match self.node.call_numbered(request(number), number, number_of).await? {
            Indication::Refused(_, refusal) => Err(Error::Failed(refusal)),
            response => Ok(response),
        }
    }
}

impl<K: Data, V: Data> Map<K, V> {
    /// Returns the value of a key at this replica.
    ///
    /// # Errors
    ///
    /// See [`read`](Self::read).
    pub async fn get(&self, key: &K) -> Result<Option<V>, Error> {
        let map = self.read().await?;
        if let Some(value) = map.get(key) {
            return Ok(Some(value.clone()));
        }
        // An insertion has stored the key as it is decoded.
        let removal = Write { timestamp: Timestamp { time: 0, process: 0.into() }, value: None };
        let decoded = (self.decoded)(&self.host, &(key.clone(), removal));
        Ok(decoded.and_then(|(key, _)| map.get(&key).cloned()))
    }

    /// Sets the value of a key.
    ///
    /// # Errors
    ///
    /// See [`edit`](Self::edit).
    pub async fn insert(&self, key: K, value: V) -> Result<(), Error> {
        self.edit(Put { key, value: Some(value) }).await
    }

    /// Removes a key.
    ///
    /// # Errors
    ///
    /// See [`edit`](Self::edit).
    pub async fn remove(&self, key: K) -> Result<(), Error> {
        self.edit(Put { key, value: None }).await
    }
}

impl<T: Mergeable> fmt::Debug for Replica<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Replica").field("version", &*self.version.borrow()).finish_non_exhaustive()
    }
}

//! A durable replica of a [CRDT](crate::crdt) on a node. It accepts edits while its peers are unreachable.
//!
//! ```no_run
//! use synod::runtime::{Config, crdt::Map};
//!
//! # async fn example(id: usize) -> Result<(), Box<dyn std::error::Error>> {
//! let config = Config::new(id, ["10.0.0.1:7400", "10.0.0.2:7400"]).secret_file("secret");
//! let settings = Map::<String, u32>::open(Default::default(), config, "settings").await?;
//! settings.insert("volume".into(), 7).await?;
//! assert_eq!(settings.get(&"volume".into()).await?, Some(7));
//! # Ok(())
//! # }
//! ```
//!
//! Across machines, an operator founds the cluster with [`init`](super::init) on the directory of one replica.

mod actor;
mod backup;
mod basis;
mod monitor;
mod origin;
mod readable;
mod spacing;
mod status;
mod text;

pub use status::{PeerStatus, Status};

use super::env;
use super::env::{Tunable, invariant};
use super::host::{Members, Remedy, Setting};
use super::node::{self, CallError};
use super::transport::tcp::{CborTcp, Fingerprints, Tcp};
use crate::broadcast::durable_causal::{self, DurableCausal};
use crate::crdt::last_writer::{LastWriter, Write};
use crate::crdt::or_set::{self, OrSet};
use crate::crdt::{BlindEdits, Mergeable, Put, Rebase, Refusal, Versioned};
use crate::event::Data;
use crate::runtime::node::{Config, Handle, Node, hosting};
use crate::stack::Either;
use crate::time::lamport::Timestamp;
use crate::time::vector::VectorClock;
use actor::{Process, Request, Response};
use backup::Backup;
use basis::Basis;
use monitor::Monitor;
use origin::{Given, Origin};
use readable::Rejection;
use serde::{Serialize, de::DeserializeOwned};
use status::Contacts;
use std::fmt;
use std::path::PathBuf;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::sync::watch;

const REMEDY: Remedy = Remedy("start a replica on an empty directory, under a spare ID that was never used");

const RESTORED_REMEDY: Remedy = Remedy(
    "restore the backup that this cluster began with into an empty directory, under a spare ID that was never used",
);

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

/// A replica of the CRDT `T`. Clones share its node, which stops when the last one is dropped.
///
/// An edit takes effect as peers will decode it: if a type stores a time in milliseconds, its author reads the rounded
/// time too. [`ByEncoding`](super::ByEncoding) wraps types without `Ord` or `Hash`, such as `serde_json::Value`.
///
/// If the future of an edit is dropped, the edit may still take effect.
#[derive(Clone)]
pub struct Replica<T: Mergeable> {
    node: Handle<Request<T>, Response<T>>,
    /// Returns an update as peers will decode it. Unlike `open`, other methods cannot require serde's traits.
    decoded: fn(&Members, &T::Update) -> Option<T::Update>,
    host: Arc<Members>,
    contacts: Contacts,
    numbers: Arc<AtomicU64>,
    version: watch::Receiver<VectorClock>,
    /// The monitor has a handle of the node too, and ends when the last of these is dropped.
    _clones: watch::Receiver<()>,
}

impl<T: Mergeable<Update: Serialize + DeserializeOwned, Part: Serialize + DeserializeOwned>> Replica<T> {
    /// Starts a replica on TCP with its data in `directory`, which is created at the first start. All replicas must
    /// have the same `initial` value and the same number of addresses, at every start.
    ///
    /// One replica founds the cluster: the one on whose directory [`init`](super::init) was called, or replica 0 if all
    /// addresses are loopback. Any other new replica serves once a member has admitted it. Until then its calls wait,
    /// and fail with [`node::Error::NotAdmitted`] after 10 s.
    ///
    /// Initial values are compared as the program decodes them. So the order of a hash map does not count, and neither
    /// does a field that a release adds with a default. Peers compare a value above 128 KiB by a digest, which ignores
    /// all order.
    ///
    /// # Errors
    ///
    /// Returns [`node::Error::Config`] if the directory was started with another `initial` value. A new replica with
    /// another one starts, and its peers reject it. A [restored](Self::restore) directory ignores `initial`.
    ///
    /// See also [`Builder::open`](node::Builder::open). Peers refuse a replica that has lost its directory, because it
    /// would give new edits the numbers of old ones. To replace it, start a replica under an ID that was never used.
    /// List spare addresses for that from the first start.
    pub async fn open(initial: T, config: Config, directory: impl Into<PathBuf>) -> Result<Self, node::Error> {
        Self::start(Given::Initial(initial), config, directory.into()).await
    }

    /// Starts a replica of a new cluster, whose initial value is that of a [backup](Self::backup). It is founded as
    /// with [`open`](Self::open).
    ///
    /// Every replica of that cluster must have its first start with the same backup, also one that is added later.
    /// Peers reject all others, such as the replicas of the former cluster. The directory keeps a copy of the backup as
    /// `synod.restored`, so later starts ignore `backup`, and may use [`open`](Self::open) instead.
    ///
    /// # Errors
    ///
    /// Returns [`node::Error::Backup`] if the backup is missing, damaged or of another type, or the directory has a
    /// replica that was not restored. See also [`open`](Self::open).
    pub async fn restore(
        backup: impl Into<PathBuf>,
        config: Config,
        directory: impl Into<PathBuf>,
    ) -> Result<Self, node::Error> {
        Self::start(Given::Backup(backup.into()), config, directory.into()).await
    }

    /// Writes this replica's value to a new file while it serves, and returns the version of that value. It may lack
    /// edits of peers. [`restore`](Self::restore) starts a new cluster from it.
    ///
    /// The file appears atomically and durably, has a checksum, and is readable only by its owner.
    ///
    /// # Errors
    ///
    /// Fails with [`node::Error::Backup`] if the file exists or cannot be written, and if the node has stopped.
    pub async fn backup(&self, file: impl Into<PathBuf>) -> Result<VectorClock, Error> {
        let file = file.into();
        let Versioned { version, value } = self.read_with_version().await?;
        hosting::blocking(move || Backup::of(&value)?.create(&file)).await??;
        Ok(version)
    }

    async fn start(given: Given<T>, config: Config, directory: PathBuf) -> Result<Self, node::Error> {
        let path = directory.clone();
        let origin = hosting::blocking(move || Origin::find(given, &path)).await??;
        let (mut value, description) =
            readable::initial(origin.value.clone().into_initial()).map_err(node::Error::Encoding)?;
        if origin.keeps_edit_ids() {
            tracing::warn!("{directory:?} began with a value built by edits, and can diverge; move to a new cluster");
            value = origin.value;
        }

        let log = DurableCausal::new(config.addresses.len()).period(PERIOD.get()).interval(INTERVAL.get());
        let host_of_actor = Arc::new(OnceLock::new());
        let contacts = Contacts::default();
        let process = Process::new(value, log, host_of_actor.clone(), contacts.clone());
        let remedy = if origin.identity.is_some() { RESTORED_REMEDY } else { REMEDY };
        let builder = Node::builder(process).config(config).without_founders(0).remedy(remedy);
        let builder = if origin.has_edit_ids { builder.cluster_label(origin.algorithm.into()) } else { builder };

        let copy = directory.join(origin::COPY);
        let settings = vec![Setting::initial_value(description)];
        let storage = builder.open_storage::<(), Either<T::Update, T::Part>>(
            directory,
            origin.algorithm,
            0,
            settings,
            None,
            |_| Ok(false),
        );
        let (store, host, tcp) = storage.await?;
        // This follows the check of the settings, so that a wrong backup replaces nothing, and precedes the first edit.
        if let Some(backup) = origin.uncopied {
            hosting::blocking(move || backup.write(&copy)).await??;
        }
        host_of_actor.get_or_init(|| host.clone());
        let fingerprints = Fingerprints::new(origin.identity);
        let with_digests = |tcp: Tcp| CborTcp(tcp.with_fingerprints(fingerprints.clone()));
        let node = builder.start_encoded_on(host.clone(), store, tcp, with_digests).await?;

        let version = follow_version(&node);
        let monitor = Monitor::<T> {
            node: node.clone(),
            host: host.clone(),
            version: version.clone(),
            contacts: contacts.clone(),
            fingerprints,
        };
        let (clones, _clones) = watch::channel(());
        env::spawn(async move {
            tokio::select! {
                biased;
                () = clones.closed() => {}
                _ = monitor.node.stopped() => {}
                () = monitor.run() => {}
            }
        });
        let decoded = |host: &Members, update: &T::Update| host.encoding().admit(update).ok();
        Ok(Replica { node, decoded, host, contacts, numbers: Arc::default(), version, _clones })
    }
}

/// Returns a channel with the node's version. It takes all indications that answer no call.
fn follow_version<R, T: Send + 'static>(node: &Handle<R, Response<T>>) -> watch::Receiver<VectorClock> {
    let (sender, receiver) = watch::channel(VectorClock::default());
    let mut indications = node.indications();
    env::spawn(async move {
        while let Some(indication) = indications.next().await {
            if let Response::Changed(version) = indication {
                invariant!(sender.borrow().at_most(&version), "a replica must not go back to {version:?}");
                sender.send_replace(version);
            }
        }
    });
    receiver
}

impl<T: Mergeable> Replica<T> {
    /// Applies an edit to this replica, and waits until it is durable here. Peers get it in the background.
    ///
    /// This is for counters and last-writer-wins maps. The other types need [`edit_from`](Self::edit_from).
    ///
    /// # Errors
    ///
    /// Fails if the type refuses the edit, or the node has stopped. [`node::Error::Encoding`] refuses an edit that
    /// could not be read back, or that uses an enum variant or a field that a known peer's release lacks. It has then
    /// had no effect.
    pub async fn edit(&self, edit: T::Edit) -> Result<(), Error>
    where
        T: BlindEdits,
    {
        self.call(|number| Request::Edit(number, edit, None)).await.map(drop)
    }

    /// Applies an edit that was computed from `read`, a value that [`read`](Self::read) has returned, and waits until
    /// it is durable here. Peers get it in the background.
    ///
    /// The edit replaces or deletes only what `read` has. Whatever has reached the replica since then stays.
    ///
    /// ```no_run
    /// use synod::crdt::{Put, multi_value::MultiValue};
    /// use synod::runtime::crdt::{Error, Replica};
    ///
    /// async fn add_cake(carts: &Replica<MultiValue<u32, Vec<String>>>, user: u32) -> Result<(), Error> {
    ///     let read = carts.read().await?;
    ///     let mut cart = read.get(&user).concat();
    ///     cart.push("cake".into());
    ///     carts.edit_from(&read, Put { key: user, value: Some(cart) }).await
    /// }
    /// ```
    ///
    /// # Errors
    ///
    /// See [`edit`](Self::edit).
    pub async fn edit_from(&self, read: &T, edit: T::Edit) -> Result<(), Error>
    where
        T: Rebase,
    {
        let basis = Basis::new(read.clone());
        self.call(|number| Request::Edit(number, edit, Some(basis))).await.map(drop)
    }

    /// Returns the value of this replica, which may lack edits of its peers.
    ///
    /// # Errors
    ///
    /// Fails if the node has stopped.
    pub async fn read(&self) -> Result<T, Error> {
        Ok(self.read_with_version().await?.value)
    }

    /// Waits until this replica belongs to a cluster. From then on it serves without its peers, also after a restart.
    ///
    /// # Errors
    ///
    /// See [`Handle::ready`].
    pub async fn ready(&self) -> Result<(), node::Error> {
        self.node.ready().await
    }

    /// Returns what this replica knows about itself and its peers. It never waits.
    ///
    /// Replicas compare a digest of their values whenever edits pause for a second or two. The digest ignores all
    /// order, and replicas with different types do not compare.
    pub fn status(&self) -> Status {
        let version = self.version.borrow().clone();
        self.contacts.status(version, &self.host)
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

    async fn read_with_version(&self) -> Result<Versioned<T>, Error> {
        match self.call(Request::Read).await? {
            Response::Value(_, copy) => Ok(copy),
            _ => unreachable!("a read returns the value"),
        }
    }

    async fn call(&self, request: impl FnOnce(u64) -> Request<T>) -> Result<Response<T>, Error> {
        self.node.admitted().await?;
        let number = self.numbers.fetch_add(1, Relaxed);
        match self.node.call_numbered(request(number), number, Response::number).await? {
            Response::Rejected(_, Rejection::OfType(refusal)) => Err(Error::Failed(refusal)),
            Response::Rejected(_, Rejection::Unreadable(reason)) => Err(node::Error::Encoding(reason).into()),
            response => Ok(response),
        }
    }
}

impl<T: Data> Replica<OrSet<T>> {
    /// Adds an element. Unlike a [removal](Self::edit_from), that depends on no read.
    ///
    /// # Errors
    ///
    /// See [`edit`](Self::edit).
    pub async fn add(&self, element: T) -> Result<(), Error> {
        self.edit_from(&OrSet::default(), or_set::Edit::Add(element)).await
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

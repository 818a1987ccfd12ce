//! A replica of one shard, on TCP and a disk.

use super::{Error, Options, Storable, Task};
use crate::consensus::replicated_log::Piece;
use crate::replication::group::{self, Codec, CodecOf, Group};
use crate::runtime::codec;
use crate::runtime::codec::{Encoder, Encoding};
use crate::runtime::host::{Members, Remedy, Setting, micros};
use crate::runtime::node::hosting::{Exporter, Site, blocking};
use crate::runtime::node::{self, Config as NodeConfig, Handle, Peers};
use crate::runtime::store::{Disk, Owner, disk::CborChanges};
use crate::stack::Either;
use crate::time::clock::Reading;
use crate::transaction::spanner::server::{Leading, Storage};
use crate::transaction::spanner::shard::Shard;
use crate::transaction::spanner::{self, Config};
use serde::{Serialize, de::DeserializeOwned};
use std::fmt;
use std::ops::Range;
use std::panic::AssertUnwindSafe;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

pub(super) type Log<K, V> = Group<Shard<K, V>>;
type Actor<K, V> = spanner::Server<K, V, Log<K, V>>;
type Saved<K, V> = <Actor<K, V> as stateright::actor::Actor>::Storage;
type Store<K, V> = Disk<Saved<K, V>, CborChanges>;

const READINGS_PER_LEASE: u32 = 10;

const REMEDY: Remedy = Remedy("start it on a replacement that the leader of its shard writes with export_replica");

/// A running server. It stops when it is dropped.
pub struct Server {
    node: Handle<Reading, Leading>,
    is_leader: Arc<AtomicBool>,
    /// The IDs of the replicas of its shard.
    group: Range<usize>,
    exporter: Exporter,
    _task: Task,
}

impl Server {
    /// Starts a server with its data in `directory`, which is created at the first start. A new database serves
    /// requests once all of its servers have connected to one another.
    ///
    /// # Errors
    ///
    /// Returns an error if the options are invalid, if the directory is damaged or belongs to another server or layout,
    /// if it was started with another lease, lifetime, retention or batch size, or if the port cannot be bound.
    ///
    /// A server that has lost its directory fails with [`node::Error::LostState`], now or once a peer is up;
    /// [`export_replica`](Self::export_replica) replaces it.
    pub async fn open<K: Storable, V: Storable>(
        config: Config<K>,
        options: Options,
        directory: impl AsRef<Path>,
    ) -> Result<Self, Error> {
        Self::launch::<K, V>(config, options, directory.as_ref(), None).await
    }

    /// Creates the directory of a server of a new database, for [`Server::start`]. Peers refuse a server that has run
    /// before, because it would have forgotten its votes. The database uses postcard until
    /// [`Server::open`] converts it.
    ///
    /// # Errors
    ///
    /// Returns an error if the ID is that of a client, or if the directory already has storage or cannot be written.
    pub fn create<K: Storable, V: Storable>(
        config: &Config<K>,
        node: &NodeConfig,
        directory: impl AsRef<Path>,
    ) -> Result<(), Error> {
        Actor::<K, V>::new(config.clone(), node.id).map_err(Error::Config)?;
        Store::<K, V>::create(directory, &owner(config, node)).map(drop).map_err(Error::Storage)
    }

    /// Starts a server from the directory that [`Server::create`] has made.
    ///
    /// # Errors
    ///
    /// Returns an error if the options are invalid, if the directory is missing, damaged, or belongs to another server
    /// or layout, or if the port cannot be bound.
    pub async fn start<K: Storable, V: Storable>(
        config: Config<K>,
        options: Options,
        directory: impl AsRef<Path>,
    ) -> Result<Self, Error> {
        Actor::<K, V>::new(config.clone(), options.node.id).map_err(Error::Config)?;
        let storage = Site::existing_storage_in(directory.as_ref());
        let store = Store::<K, V>::open(storage, &owner(&config, &options.node)).map_err(Error::Storage)?;
        Self::launch(config, options, directory.as_ref(), Some(store)).await
    }

    async fn launch<K: Storable, V: Storable>(
        config: Config<K>,
        options: Options,
        directory: &Path,
        store: Option<Store<K, V>>,
    ) -> Result<Self, Error> {
        let snapshots = Arc::new(Snapshots::default());
        let actor = Actor::<K, V>::with_codec(config.clone(), options.node.id, Some(snapshots.clone()))
            .map_err(Error::Config)?;
        let (first, algorithm) =
            (options.node.id / config.replicas() * config.replicas(), owner(&config, &options.node).algorithm);
        let (clock, exporter) = (options.clock.clone().max_error(config.max_clock_error()), Exporter::default());
        let (settings, observer) = (options.node.clone(), exporter.clone());
        let (builder, tcp) = options.builder(actor, config.servers()).await?;
        let shared = Vec::from(config.shared_settings().map(|(name, value)| Setting::fixed(name, value)));
        let builder = builder.remedy(REMEDY).sending_early(|durable, message| {
            let Either::Second(message) = message else { return false };
            Log::<K, V>::may_precede_save(durable.and_then(|storage| storage.log()), message)
        });
        let builder = builder.observe_state(move |state| {
            observer.observe::<CborChanges, _, _, _, _, _>(state.log().log(), |log| {
                Storage::replacement(micros(), group::Storage::<(), _>::Log(log))
            });
        });
        let (store, members, tcp) = match store {
            Some(mut store) => {
                let (directory, owner) = (Site::existing_storage_in(directory), owner(&config, &settings));
                let has_data = store.found.is_some();
                let members = blocking(move || adopt(&directory, owner, settings, shared, has_data)).await??;
                store.converts = members.wants_cbor();
                (store, Arc::new(members), tcp)
            }
            None => {
                builder
                    .open_storage::<K, V>(
                        directory.into(),
                        &algorithm,
                        config.servers(),
                        shared,
                        Some(tcp),
                        check_snapshot::<K, V>,
                    )
                    .await?
            }
        };
        snapshots.0.get_or_init(|| members.clone());
        members.set_first_client(config.servers());
        let node = builder.start_encoded(members, store, tcp).await?;
        let is_leader = Arc::new(AtomicBool::new(false));
        let (handle, flag, period) = (node.clone(), is_leader.clone(), config.lease() / READINGS_PER_LEASE);
        let task = tokio::spawn(async move {
            let mut indications = handle.indications();
            let watch = async {
                while let Some(Leading { is_leader, .. }) = indications.next().await {
                    flag.store(is_leader, Ordering::Relaxed);
                }
                flag.store(false, Ordering::Relaxed);
            };
            tokio::join!(clock.supply(&handle, period), watch);
        });
        Ok(Server { node, is_leader, group: first..first + config.replicas(), exporter, _task: Task(task) })
    }

    /// Writes a replacement for the server `lost`, which has lost its disk, to an empty `directory`. Move that
    /// directory to the server's machine, and start the server on it under the same ID. Its former directory is refused
    /// from then on.
    ///
    /// # Errors
    ///
    /// Returns an error unless this server leads a majority of the same shard, and `lost` is stopped.
    pub async fn export_replica(&self, lost: usize, directory: impl Into<PathBuf>) -> Result<(), Error> {
        Ok(self.exporter.export(&self.node, self.group.clone(), lost, directory.into()).await?)
    }

    /// Returns `true` if this server leads its shard, as far as it knows.
    pub fn is_leader(&self) -> bool {
        self.is_leader.load(Ordering::Relaxed)
    }

    /// Returns the list of processes, to add a client or change an address.
    pub fn peers(&self) -> Peers {
        self.node.peers()
    }

    /// Stops the server, and waits until its storage is closed.
    ///
    /// # Errors
    ///
    /// Returns the failure that had stopped the server before, if any.
    pub async fn shutdown(&self) -> Result<(), node::Error> {
        self.node.shutdown().await
    }

    /// Waits until the server stops, and returns the reason.
    pub async fn stopped(&self) -> node::Error {
        self.node.stopped().await
    }
}

impl fmt::Debug for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Server").field("is_leader", &self.is_leader()).finish_non_exhaustive()
    }
}

/// Gives the snapshots of a shard the encoding of the server's directory.
#[derive(Default)]
struct Snapshots(AssertUnwindSafe<OnceLock<Arc<Members>>>);

impl<T: Serialize + DeserializeOwned> Codec<T> for Snapshots {
    fn encode(&self, value: &T) -> Result<Vec<u8>, String> {
        let encoding = self.0.get().map_or(Encoding::Cbor, |members| members.encoding());
        Encoder::new(encoding).embedded(value).map(Vec::from).map_err(|error| error.to_string())
    }

    fn decode(&self, bytes: &[u8]) -> Result<T, String> {
        codec::decode(bytes).map_err(|error| error.to_string())
    }
}

/// Opens or creates the member record for a directory that [`Server::create`] has made.
fn adopt(
    directory: &Path,
    owner: Owner,
    config: NodeConfig,
    settings: Vec<Setting>,
    has_data: bool,
) -> Result<Members, node::Error> {
    let members = Site::adopt(directory, owner, config, false, Vec::new())?;
    members.adopt_settings(settings, has_data)?;
    members.save().map_err(|error| node::Error::Store(Arc::new(error)))?;
    Ok(members)
}

/// Fails if the shard could not restore its snapshot in CBOR. Returns whether the snapshot is in postcard instead.
fn check_snapshot<K: Storable, V: Storable>(storage: &Saved<K, V>) -> Result<bool, String> {
    let Some(group::Storage::Log(durable)) = storage.log() else { return Ok(false) };
    let pieces = durable.snapshot.iter().flat_map(|snapshot| snapshot.parts());
    let mut parts = pieces.filter_map(|piece| if let Piece::Machine(bytes) = piece { Some(&**bytes) } else { None });
    let Some(format) = parts.next() else { return Ok(false) };
    if format == group::POSTCARD_FORMAT {
        return Ok(true);
    }
    let codec: CodecOf<Shard<K, V>> = Arc::new(Snapshots::default());
    let bytes = Vec::from_iter(parts).concat();
    if Encoding::of(&bytes) == Encoding::Postcard {
        return Ok(true);
    }
    match codec.decode(&bytes) {
        Ok(_) => Ok(false),
        Err(error) => Err(format!("the shard's snapshot has another type ({error}); run the program that wrote it")),
    }
}

/// The layout is part of the owner, because another layout would give the directory to another shard.
fn owner<K>(config: &Config<K>, node: &NodeConfig) -> Owner {
    let algorithm = format!("spanner with {} shards of {} replicas", config.shards(), config.replicas());
    Owner { cluster: node.cluster.clone(), node: node.id.into(), algorithm }
}

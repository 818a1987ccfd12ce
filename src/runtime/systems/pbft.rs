//! Durable nodes of [PBFT](crate::consensus::pbft): replicas and their clients.
//!
//! ```no_run
//! use synod::consensus::{pbft::{Keys, Pbft}, replicated_log::Request};
//! use synod::service::key_value::{Command, KeyValue};
//! use synod::{quorum::Byzantine, runtime::{Config, pbft}};
//!
//! # type Fallible = Result<(), Box<dyn std::error::Error>>;
//! # async fn example(config: Config, keys: impl Keys<Signature = Vec<u8>>, command: Command) -> Fallible {
//! let process = Pbft::new(Byzantine::new(4, 1)?, KeyValue::default(), keys);
//! let node = pbft::open(process, config, "data").await?;
//! let response = node.call(Request::Propose { number: 1, command }, Request::is_answered_by).await?;
//! # Ok(())
//! # }
//! ```

mod settings;
mod values;

use crate::consensus::pbft::{Keys, Machine, Pbft};
use crate::consensus::replicated_log::{Indication, Request};
use crate::quorum::Quorums;
use crate::runtime::codec::Encoding;
use crate::runtime::host::{Byzantine, Remedy};
use crate::runtime::node::{Config, ConfigError, Error, Handle, Node, hosting};
use serde::de::DeserializeOwned;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use values::{NamedDigests, Start, Validated};

const ALGORITHM: &str = "pbft with named digests";

const REMEDY: Remedy = Remedy("start it on an empty directory with pbft::open_replacement, one replica at a time");

/// Starts a process on TCP, with its data in `directory`, which is created at the first start. `config` lists the
/// addresses of the replicas, followed by those of the other clients.
///
/// A new cluster starts once all replicas have connected. A process that is only a client may lose its directory.
///
/// A command is applied as it is decoded. One that cannot be read back, or is nested too deeply, is refused as
/// [`Unsupported`](crate::consensus::replicated_log::Refusal::Unsupported), and ignored if a peer sends it. One above
/// 32 MiB for each whole second of the view timeout is refused as
/// [`TooLarge`](crate::consensus::replicated_log::Refusal::TooLarge). A reply ends once its outputs have 1 MiB, and the
/// client then requests the rest.
///
/// A single output is never split or refused, so keep it below the limit of a command. A request has at most 64 MiB in
/// all.
///
/// Every 128 batches, each replica copies and hashes its whole state in one step. For a large state, raise
/// `checkpoint_interval`, and set `view_timeout` above the duration of that step. A replica keeps up to three
/// checkpoints, which share their equal parts, and two intervals of batches.
///
/// A replica that was away fetches the parts of the state that differ, with up to 512 parts or 8 MiB in flight. Under
/// load it catches up only if it fetches the parts that change between two checkpoints within that time.
///
/// A client that restarts first reserves new timestamps with an empty request. Without its directory, it asks a quorum
/// for its last timestamp. That is safe unless the network replays their earlier responses, which TLS prevents.
///
/// # Errors
///
/// Returns [`Error::Config`] if the directory was started with other quorums, another initial state, another key of a
/// replica or a longer checkpoint interval. A new process with other settings starts, and its peers reject it.
/// It also returns that error if the state machine gives other results for the saved batches than it gave before; see
/// [`open_with_other_results`].
///
/// See also [`Builder::open`](crate::runtime::node::Builder::open). A running replica stops with [`Error::LostState`]
/// only once more than f replicas report the loss. After that error, use [`open_replacement`].
pub async fn open<M, K>(
    process: Pbft<M, K>,
    config: Config,
    directory: impl Into<PathBuf>,
) -> Result<Handle<Request<M::Command>, Indication<M::Output>>, Error>
where
    M: Machine<Command: DeserializeOwned, Output: DeserializeOwned, Part: DeserializeOwned>,
    K: Keys<Signature: DeserializeOwned>,
{
    let is_client = config.id >= process.quorums().processes();
    start(process, config, directory.into(), is_client, None).await
}

/// Starts a replica that has lost its data on an empty directory. It fetches the state once it has connected to all
/// other replicas. Later starts use [`open`].
///
/// The replica has forgotten its votes, so it counts as one of the f faulty replicas until the others have executed
/// two checkpoint intervals, in a view that it had not left.
///
/// # Errors
///
/// See [`open`].
pub async fn open_replacement<M, K>(
    process: Pbft<M, K>,
    config: Config,
    directory: impl Into<PathBuf>,
) -> Result<Handle<Request<M::Command>, Indication<M::Output>>, Error>
where
    M: Machine<Command: DeserializeOwned, Output: DeserializeOwned, Part: DeserializeOwned>,
    K: Keys<Signature: DeserializeOwned>,
{
    start(process, config, directory.into(), true, None).await
}

/// Like [`open`], for a replica that has executed batches with another program than the other replicas, and must now
/// run theirs. `sequence` is the number in the error of `open`.
///
/// The replica keeps its votes on the order of the commands, and executes those since its stable checkpoint again.
/// Clients may have received results of the former program, which the state then contradicts. The permission covers
/// only the difference that the error has reported, so it is harmless at later starts.
///
/// # Errors
///
/// See [`open`].
pub async fn open_with_other_results<M, K>(
    process: Pbft<M, K>,
    config: Config,
    directory: impl Into<PathBuf>,
    sequence: u64,
) -> Result<Handle<Request<M::Command>, Indication<M::Output>>, Error>
where
    M: Machine<Command: DeserializeOwned, Output: DeserializeOwned, Part: DeserializeOwned>,
    K: Keys<Signature: DeserializeOwned>,
{
    let is_client = config.id >= process.quorums().processes();
    start(process, config, directory.into(), is_client, Some(sequence)).await
}

async fn start<M, K>(
    process: Pbft<M, K>,
    config: Config,
    directory: PathBuf,
    may_be_empty: bool,
    accepted_change: Option<u64>,
) -> Result<Handle<Request<M::Command>, Indication<M::Output>>, Error>
where
    M: Machine<Command: DeserializeOwned, Output: DeserializeOwned, Part: DeserializeOwned>,
    K: Keys<Signature: DeserializeOwned>,
{
    let (replicas, faulty) = (process.quorums().processes(), process.quorums().faulty());
    let invalid = |key: &str, reason| ConfigError::Invalid { file: None, line: None, key: Some(key.into()), reason };
    if config.addresses.len() < replicas {
        let reason = format!("there are {replicas} replicas, but only {} addresses", config.addresses.len());
        return Err(invalid("addresses", reason).into());
    }
    if config.encoding == Some(Encoding::Postcard) {
        return Err(invalid("encoding", "PBFT supports only CBOR; remove the key".into()).into());
    }
    let label = process.shared_settings();
    let is_replica = config.id < replicas;
    let mut settings = settings::of_process(&process, is_replica)?;
    let sorts_maps = Arc::new(AtomicBool::new(true));
    let process = process.map_keys(|keys| {
        let keys = NamedDigests { keys: Arc::new(keys), sorts_maps: sorts_maps.clone() };
        settings.extend(settings::of_keys(keys.clone(), config.id, replicas));
        keys
    });
    let id = config.id;
    let actor = Validated::new(process);
    let replayer = actor.process.clone();
    let host_of_actor = actor.host.clone();
    let builder = Node::builder(actor).config(config).cluster_label(label).throttle_peers();
    let builder = if may_be_empty { builder.replaceable() } else { builder };
    let builder = if is_replica { builder.remedy(REMEDY) } else { builder };
    // Digests and signatures cover the encoding of these types, so like keys they must never change.
    let storage = builder.open_storage::<(M::Command, M::Output, M::Part), ()>(
        directory.clone(),
        ALGORITHM,
        replicas,
        settings,
        None,
        |_| Ok(false),
    );
    let (store, members, tcp) = storage.await?;
    // The replay below computes digests, so it must follow this.
    members.tolerate_byzantine(Byzantine { faulty, sorts_maps }, store.found().is_some());
    let saved = store.found().cloned().filter(|_| is_replica);
    let changed = hosting::blocking(move || replayer.last_changed_result(id.into(), &saved?)).await?;
    if let Some(sequence) = changed.filter(|_| changed != accepted_change) {
        let reason = format!(
            "this program gives other results than those saved in {}, last at sequence number {sequence}; start the \
             former program, or, if the other replicas have the results of this one, pass that number to \
             pbft::open_with_other_results",
            directory.display()
        );
        return Err(ConfigError::Invalid { file: None, line: None, key: None, reason }.into());
    }
    host_of_actor.get_or_init(|| Start { discards_results: changed.is_some() });
    // No peer may make this process write postcard, in which some commands cannot be sent.
    members.set_first_client(0);
    builder.start_encoded(members, store, tcp).await
}

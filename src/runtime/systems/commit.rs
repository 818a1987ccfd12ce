//! Durable nodes for atomic commit and sharded transactions, whose saves write only what a step has changed.
//!
//! ```no_run
//! use synod::commit::Request;
//! use synod::quorum::ProcessSet;
//! use synod::runtime::{Config, commit};
//!
//! # async fn example(config: Config) -> Result<(), Box<dyn std::error::Error>> {
//! let node = commit::open_paxos_commit(config, "commit").await?;
//! node.request(Request::Commit { number: 1, participants: ProcessSet::all(3) }).await?;
//! # Ok(())
//! # }
//! ```
//!
//! A node remembers the numbers of its transactions across restarts. It answers a request that uses one again with
//! [`Indication::Refused`], which names the last number.
//!
//! Each function creates its directory at the first start, and fails like
//! [`open`](crate::runtime::node::Builder::open). For other settings, call
//! `Node::builder(process).config(config).open_as::<Changes>(directory, name)`.
//!
//! Each algorithm's `process` function returns that actor, as `examples/bank.rs` shows. `TwoPhase`, `PaxosCommit` and
//! `Sharded` are reference versions, whose steps take time linear in the open transactions. To upgrade a node that runs
//! one, call `.scalable()`. The messages are the same and existing storage opens, but the plain `TwoPhase` cannot read
//! the changes that its scalable form saves. `Sharded::with_status` also lets a client ask whether a transaction has
//! committed, even after its coordinator has restarted.

use crate::commit::{Indication, Request, paxos_commit, two_phase};
use crate::event::Data;
use crate::runtime::codec::Format;
use crate::runtime::host::Setting;
use crate::runtime::node::hosting::Site;
use crate::runtime::node::{Config, Error, Handle, Node};
use crate::runtime::store::disk::Changes;
use crate::transaction::two_phase_locking::{self, Control};
use crate::transaction::{Ended, Placement, Submit};
use serde::{Serialize, de::DeserializeOwned};
use std::path::PathBuf;

/// Starts a node of [two-phase commit](two_phase::process), under the name `two_phase`.
pub async fn open_two_phase(
    config: Config,
    directory: impl Into<PathBuf>,
) -> Result<Handle<Request, Indication>, Error> {
    Node::builder(two_phase::process()).config(config).open_as::<Changes>(directory, "two_phase").await
}

/// Starts a node of [Paxos Commit](paxos_commit::process), under the name `paxos_commit`. The number of addresses
/// cannot change.
pub async fn open_paxos_commit(
    config: Config,
    directory: impl Into<PathBuf>,
) -> Result<Handle<Request, Indication>, Error> {
    // The builder refuses a configuration without addresses.
    let process = paxos_commit::process(config.addresses.len().max(1));
    let adapt = |site: &mut Site| {
        site.founders = site.config.addresses.len();
        // It determines the majority.
        site.settings = vec![Setting::fixed("number of addresses", site.founders)];
    };
    Node::builder(process)
        .config(config)
        .open_with::<Changes>(directory.into(), "paxos_commit".into(), None, adapt)
        .await
}

/// Starts a [shard and coordinator](two_phase_locking::process) of transactions, under the name `sharded`.
pub async fn open_shard<K, V>(
    config: Config,
    directory: impl Into<PathBuf>,
    placement: Placement<K>,
    control: impl Control,
) -> Result<Handle<Submit<K, V>, Ended<K, V>>, Error>
where
    K: Data + Serialize + DeserializeOwned,
    V: Data + Serialize + DeserializeOwned,
{
    let process = two_phase_locking::process(placement, control);
    let adapt =
        |site: &mut Site| (site.founders, site.types) = (site.config.addresses.len(), Some(Format::of::<K, V>()));
    Node::builder(process).config(config).open_with::<Changes>(directory.into(), "sharded".into(), None, adapt).await
}

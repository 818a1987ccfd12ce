//! State machine replication: one handle for [Raft](crate::consensus::raft) or
//! [Multi-Paxos](crate::consensus::multi_paxos), with TCP and on-disk storage.
//!
//! Any replica accepts [proposals](Replica::propose) and linearizable [reads](Replica::read). There is nothing to poll
//! or drain. The state machine runs on a dedicated thread, and is one of these:
//!
//! | the machine | implements | starts with |
//! | --- | --- | --- |
//! | is an ordinary value that serde can serialize | [`MemoryStateMachine`] | [`Replicated::open`] |
//! | keeps its state on disk | [`DiskStateMachine`] | [`Replica::open_on_disk`] |
//!
//! [`Replica::open`] runs a [`StateMachine`](crate::consensus::replicated_log::StateMachine) of the model checker,
//! which `synod::testing::check_machine` tests. `docs/use/replica.md` is the guide. A `MemoryStateMachine` also has
//! [watches](Replicated::watch) and [timers](Context::schedule).
//!
//! ```
//! use std::collections::HashMap;
//! use synod::runtime::replica::{MemoryStateMachine, Options, Replicated};
//!
//! #[derive(Default, serde::Serialize, serde::Deserialize)]
//! struct Prices(HashMap<String, f64>);
//!
//! impl MemoryStateMachine for Prices {
//!     type Command = (String, f64);
//!     type Output = Option<f64>;
//!     type Query = String;
//!     type Answer = Option<f64>;
//!
//!     fn apply(&mut self, _index: u64, (item, price): (String, f64)) -> Option<f64> {
//!         self.0.insert(item, price)
//!     }
//!
//!     fn query(&self, item: String) -> Option<f64> {
//!         self.0.get(&item).copied()
//!     }
//! }
//!
//! # #[tokio::main(flavor = "current_thread")]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # let (temporary, id, addresses) = (tempfile::tempdir()?, 0, ["127.0.0.1:0"]);
//! # let directory = temporary.path();
//! let prices = Replicated::open(Prices::default(), Options::new(directory, id, addresses)).await?;
//! assert_eq!(prices.propose(("tea".into(), 2.5)).await?, None);
//! assert_eq!(prices.read("tea".into()).await?, Some(2.5));
//! prices.shutdown().await?;
//! # Ok(())
//! # }
//! ```
//!
//! # Guarantees
//!
//! A successful proposal is applied exactly once, in the same order on all replicas. A failed one reports [whether it
//! was applied](Error::outcome). The outcome is unknown only if the replica that accepted the proposal stops, or loses
//! contact with the majority for longer than the timeout. To retry such a command safely, propose it with a
//! [key](Replica::propose_with_key), or for a machine on disk in a [session](Replica::propose_once).
//!
//! A state machine must be deterministic, and must not panic on any command: every replica would stop at that command,
//! at every start. A panic in a query fails only that call. A replica whose state [differs](Options::compare_states)
//! from the others' stops.
//!
//! Commands and snapshots use the cluster's [`Encoding`](super::Encoding). A command that cannot be decoded again is
//! refused, and such a snapshot fails. Members that run another build decode each command before it enters the log. A
//! replica that was down meanwhile stops rather than ignore a field; its log is intact, so an upgraded program can take
//! over. A replica refuses to open if its types would lose stored data, or the initial state has changed; see
//! [`Upgrade`].
//!
//! # The journal
//!
//! A machine in memory has a journal, `replica.state`: a snapshot and the commands since. The replica flushes it after
//! an idle second, and at the latest after 2 MiB of commands, or an eighth of [`Options::log_bytes`] if that is less.
//! Until then, the log keeps those commands.
//!
//! A flush appends the commands, unless it writes a new snapshot. It does that in these cases:
//!
//! - The journal has doubled, and has grown by four times `log_bytes`.
//! - The replica shuts down.
//! - The snapshot is cheap, and no retry needs the commands. It is cheap if the last one had less than a quarter of the
//!   length of the new commands, or, after an idle second, less than 64 KiB.
//!
//! Calls wait while the state is copied, but a large snapshot is then written between commands. A
//! [`MemoryStateMachine`] is decoded again to verify it. That needs memory for a second copy or for the encoded state,
//! whichever is larger; with postcard, for the copy and two encodings.
//!
//! # Slow replicas
//!
//! A compaction of the log copies no state, because the machine is its own snapshot. A follower that is behind the
//! compacted log streams the state from the leader, followed by the commands applied meanwhile, which the leader keeps
//! in temporary files. The transfer restarts if the waiting commands exceed the size of the snapshot so far, four times
//! `log_bytes` and 8 MiB. It has no time limit while the sender is connected and no other replica offers its state.
//!
//! A leader whose machine has applied nothing for 3 s, or has no room on the disk, falls silent once its backlog is
//! full (half of `log_bytes`, at most 8 MiB). The others then elect a new one. It does not stand for election until its
//! machine recovers. A machine in memory has 60 s for a snapshot, and calls do not time out meanwhile.
//!
//! # Lost disks
//!
//! A replica that has lost its directory, or runs on an old copy, has forgotten its votes and must not participate
//! again. Its [host](super::host) detects that, and it fails with [`Error::LostState`]. So does a replica whose
//! machine is ahead of the log, or behind what it has flushed.
//!
//! | what is lost | remedy |
//! | --- | --- |
//! | a minority | let the cluster [replace](Options::replace_if_wiped) each lost replica |
//! | the majority | [recover](Options::recover_with_data_loss) from a survivor |
//! | all replicas | [restore](Options::restore) a [backup](Replica::backup) |
//!
//! To replace a replica by hand, [remove](Replica::remove) it, and [add](Replica::add_voter) one with a new ID.
//!
//! # What is checked
//!
//! The engines are the model-checked actors, unchanged. They provide ordering, deduplication of proposals, reads, log
//! compaction and joint consensus. The activation of a version and the removal of silent voters have their own models.
//! The rest of this module, including snapshot transfer, events and timers, is tested in simulations and on real
//! nodes, and is not model-checked.

// Each group depends only on `error`, `limits` and the groups before it in this order: values, storage, machine,
// members, versions, log, shared with packs, applier, driver, calls, locks, start, testing.
mod applier;
mod calls;
mod driver;
mod error;
mod limits;
pub(super) mod locks;
mod log;
mod machine;
mod members;
mod packs;
mod shared;
mod start;
mod storage;
#[cfg(feature = "simulation")]
mod testing;
mod values;
mod versions;

#[doc(hidden)]
pub use super::host::next_configuration;
pub use calls::handle::Replica;
pub use calls::replicated::Replicated;
pub use calls::session::Session;
pub use calls::watch::Watch;
pub use error::{Error, MachineError, Outcome};
pub use log::engine::Engine;
pub use log::figures::Role;
pub use machine::context::Context;
pub use machine::disk::DiskStateMachine;
pub use machine::memory::MemoryStateMachine;
pub use machine::output_codec::OutputCodec;
pub use members::roster::Member;
#[doc(hidden)]
pub use packs::proposer;
pub use shared::applied::{Applied, Entry, Lagged};
pub use shared::status::Status;
pub use start::options::Options;
pub use start::sandbox::Sandbox;
pub use start::seed::Recovery;
pub(super) use storage::RECORD;
#[cfg(feature = "simulation")]
pub use testing::check_machine::check_machine;
#[cfg(feature = "simulation")]
pub(super) use testing::observed;
pub use values::upgrade::Upgrade;

/// The maximum size of an encoded command or query, in bytes: 1 MiB.
pub const COMMAND_LIMIT: usize = 1 << 20;

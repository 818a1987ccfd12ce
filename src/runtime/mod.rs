//! The runtime: runs a model-checked actor, unchanged, as a node with TCP and durable storage.
//!
//! Start with [`Replica`] to replicate a state machine, or with [`Node`] to run any other algorithm.
//!
//! Synod's algorithms run on these nodes, not under stateright's `spawn`. That function treats each actor ID as a
//! socket address, whereas the algorithms number their processes from 0.
//!
//! | module | contents |
//! | --- | --- |
//! | [`node`] | one process as a tokio task, with its configuration and handle |
//! | [`replica`] | state machine replication behind one handle |
//! | [`map_reduce`] | MapReduce jobs on files |
//! | [`spanner`] | the servers and the async client of Spanner |
//! | [`clock`] | a node's clock with an error bound, from NTP servers or the system clock |
//! | [`gfs`] | a distributed file system |
//! | [`store`] | node storage: the state of one process that survives a crash (not the key-value store) |
//! | [`transport`] | message transport between nodes, over TCP or in memory |
//! | [`core`] | the sans-I/O core of a process, for your own event loop |
//! | [`batch`] | group commit: several steps made durable with one write |
//! | [`round_trip`] | a check that a value survives serialization |
//! | [`record`] | recording of a node's inputs and outputs |
//! | `replay` | replay of recordings through the same actor, and merging them into one run |
//! | `simulation` | deterministic simulation of a whole system in virtual time |

pub mod batch;
pub mod clock;
pub mod core;
pub mod gfs;
pub mod map_reduce;
pub mod node;
mod one_line;
pub mod record;
#[cfg(checkers)]
pub mod replay;
pub mod replica;
pub mod round_trip;
#[cfg(checkers)]
pub mod simulation;
pub mod spanner;
pub mod store;
pub mod transport;

pub use batch::{Batch, Departure, DepartureOf};
pub use core::Core;
pub use node::{Config, Handle, Node};
pub use replica::Replica;
pub use store::Store;
pub use transport::Transport;

use crate::event::Module;
use serde::{Serialize, de::DeserializeOwned};

/// An actor whose runs can be recorded: its requests, indications, messages and storage are serializable.
///
/// Every [`Module`] with such types implements this trait automatically.
///
/// Saved and sent values must deserialize to what was serialized. Their types must not use the serde attributes `skip`
/// (on a variant), `skip_serializing_if`, `tag`, `untagged` or `flatten`. [`round_trip`] explains why, and has a
/// function for tests.
pub trait Runnable:
    Module<
        Request: Serialize + DeserializeOwned,
        Indication: Serialize + DeserializeOwned,
        Wire: Serialize + DeserializeOwned,
        Storage: Serialize + DeserializeOwned,
    >
{
}

impl<A> Runnable for A where
    A: Module<
            Request: Serialize + DeserializeOwned,
            Indication: Serialize + DeserializeOwned,
            Wire: Serialize + DeserializeOwned,
            Storage: Serialize + DeserializeOwned,
        >
{
}

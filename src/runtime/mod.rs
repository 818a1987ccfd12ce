//! Runs an actor that was checked, unchanged, as a node: over TCP, with a durable store.
//!
//! | module | contents |
//! | --- | --- |
//! | [`core`] | a process without its surroundings: an event in, the effects out |
//! | [`batch`] | several steps, made durable at once |
//! | [`node`] | a process as a task of an application: its loop, its configuration, its handle |
//! | [`record`] | the record of a node's inputs and outputs |
//! | [`replay`] | a record through the same actor, and the records of all nodes as one run |
//! | [`replica`] | a replicated state machine behind one handle |
//! | [`round_trip`] | a check that a value survives being written and read |
//! | [`simulation`] | whole systems in virtual time, everything from a seed |
//! | [`store`] | the storage that survives a crash |
//! | [`transport`] | the transport of messages to the peers |
//!
//! All other modules drive [`Core`]; an event loop of your own can do so too.

pub mod batch;
pub mod core;
pub mod node;
mod one_line;
pub mod record;
#[cfg(checkers)]
pub mod replay;
pub mod replica;
pub mod round_trip;
#[cfg(checkers)]
pub mod simulation;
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

/// An actor whose runs can be recorded: its requests, indications, messages and storage serialise.
///
/// The trait need not be implemented by hand: every [`Module`] with such types is one.
///
/// Saved and sent values must be read back as they were. So their types must not have serde's attributes `skip` on a
/// variant, `skip_serializing_if`, `tag`, `untagged` or `flatten`: see [`round_trip`], which gives the reasons and has
/// a function for tests.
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

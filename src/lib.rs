//! Distributed algorithms, each written once: the same actor is checked exhaustively, explored by hand, held against a
//! TLA+ specification transition by transition, and imported into applications.
//!
//! # The algorithms
//!
//! | family | what its algorithms do |
//! | --- | --- |
//! | [`link`] | carry a message from one process to another |
//! | [`broadcast`] | carry a message to everyone, in this order or that |
//! | [`consensus`] | make all decide the same value, or the same sequence of commands |
//! | [`generals`] | make all obey the same order, though some lie |
//! | [`register`] | keep one value on several processes |
//! | [`shared_memory`] | let all use one object, or scan the values of all at one moment |
//! | [`commit`] | commit the parts of a transaction everywhere, or nowhere |
//! | [`transaction`] | read and write keys on several processes as if nobody else did |
//! | [`detector`] | tell each process which others have stopped |
//! | [`election`] | make all name the same process, which is up |
//! | [`mutex`] | let one process at a time do what only one may do |
//! | [`replication`] | keep copies of one machine equal |
//! | [`crdt`] | let each edit its copy of a map or a text without waiting, and merge the copies |
//! | [`snapshot`] | record the state of all processes while they go on |
//!
//! Some subjects of the field stand inside [`register::abd`] and [`consensus::paxos`]:
//!
//! | in the textbooks | here |
//! | --- | --- |
//! | the regular register by majority voting | `Abd::regular`; with read repair, `Abd::repairing` |
//! | the (N,N) atomic register | `Abd::many_writers` |
//! | quorum configurations | `Abd`, `Paxos` or `MultiPaxos` on any `Quorums` |
//! | no register survives the crash of half of its processes | smaller quorums lose atomicity, and majorities wait |
//! | no deterministic consensus always terminates (Fischer, Lynch, Paterson) | two proposers of Paxos overtake one another for ever |
//!
//! The page of a family compares the promises of its algorithms; that of an algorithm says what it guarantees, under
//! which model, at what cost, where it comes from, and what checks it. An algorithm has one name in all places. For
//! `broadcast::causal`:
//!
//! | place | contents |
//! | --- | --- |
//! | `src/broadcast/causal.rs` | the handlers |
//! | `models/broadcast/causal` | the systems that are checked |
//! | `models/mutants/causal` | its known-wrong variants |
//! | `tla/broadcast/Causal.tla` | its specification; without one of its own, that of its family: `Delivery.tla` |
//! | `proofs/broadcast/causal.rs` | harnesses, where there is a core worth proving |
//!
//! # The ground they stand on
//!
//! | module | contents |
//! | --- | --- |
//! | [`event`] | requests, indications and wire messages: what an actor exchanges with the world |
//! | [`step`] | one step of one process: the only place that calls handlers |
//! | [`crash_stop`] | the declaration that an algorithm must not be restarted |
//! | [`stack`] | algorithms on one another: a layer on a module, an actor over lossy links, an actor for each key |
//! | [`quorum`] | quorum systems: the sets of processes whose answers are enough |
//! | [`time`] | the order of events: logical and hybrid clocks, what happened before what, and how far a clock is off |
//! | [`sharding`] | consistent hashing: the servers of a key |
//! | [`signature`] | digital signatures: ideal ones for models, Ed25519 for nodes |
//! | [`received`] | the received messages of a sender, in bounded memory |
//! | [`in_order`] | numbered values in order, which keep those that come early |
//! | [`bytes`], [`shared_map`] | values and maps whose clones cost nothing |
//! | [`size`] | an estimate of the bytes in a value, to bound messages |
//! | [`patch`] | the change from one value to the next, to be saved instead of the whole |
//! | [`random`] | pseudo-random numbers that are the same for the same seed |
//! | [`rename`](mod@rename) | exchanging the names of processes in data |
//! | [`service`] | the state machines of services: a key-value store |
//! | [`system`] | a closed system: actors, network, faults, time, applications, properties |
//! | [`by_hand`] | processes that a test drives step by step |
//! | [`check`] | the engine that explores a system |
//! | [`consistency`] | checkers of histories: whether the answers that applications got are consistent |
//! | `runtime` | the same actors as nodes, in production and in simulation (feature `runtime`) |
//!
//! An algorithm uses the modules down to `patch`, and no clock, random generator, file or socket; `system`, `check`,
//! `consistency` and `runtime` know actors and events, and no algorithm.

#![warn(missing_docs)]

// Derived code names the library as its users do.
extern crate self as synod;

pub use stateright;

pub mod broadcast;
pub mod commit;
pub mod consensus;
pub mod crdt;
pub mod detector;
pub mod election;
pub mod generals;
pub mod link;
pub mod mutex;
pub mod register;
pub mod replication;
#[cfg(feature = "nodes")]
pub mod runtime;
pub mod service;
pub mod shared_memory;
pub mod snapshot;
pub mod time;
pub mod transaction;

// These directories only group the source. Each of their modules has one public path, at the root.
mod actor;
mod util;
#[cfg(checkers)]
mod verify;

pub use actor::{by_hand, crash_stop, event, stack, step};
pub use util::{
    bytes, copies, in_order, patch, quorum, random, received, rename, sharding, shared_map, signature, size,
};
#[cfg(checkers)]
pub use verify::{check, consistency, system};

//! Broadcast: a process sends a message to all processes, including itself.
//!
//! Choose the weakest order that the application needs. Start with [`eager`] for none, [`durable_causal`] for causal
//! order, and [`raft_broadcast`] for total order.
//!
//! | property | meaning |
//! | --- | --- |
//! | validity | if a correct process broadcasts a message, every correct process delivers it |
//! | no duplication | a message is delivered at most once |
//! | no creation | a message that is delivered with sender s was broadcast by s |
//! | agreement | if a correct process delivers a message, every correct process delivers it |
//! | uniform agreement | if any process delivers a message, every correct process delivers it |
//! | FIFO order | a message is delivered only after all earlier messages of its sender |
//! | causal order | a message is delivered only after all messages that happened before it |
//! | total order | of the sequences that any two processes deliver, one is a prefix of the other |
//!
//! Every algorithm guarantees no creation and no duplication; those that recover from crashes redeliver
//! messages after a restart. In the tables, B is the broadcast below a layer.
//!
//! | algorithm | validity | agreement | crashes tolerated |
//! | --- | --- | --- | --- |
//! | [`best_effort`] | yes | no | any number |
//! | [`eager`] | yes | yes, not uniform | any number |
//! | [`gossip`] | probabilistic | probabilistic, not uniform | any number |
//! | [`uniform`] | yes | uniform | a minority |
//! | [`bracha`] | yes | yes | fewer than a third, which may be Byzantine |
//! | [`fifo`] | yes | as B | as B |
//! | [`causal`] | on `eager` or `uniform` | as B | as B |
//! | [`full_history`] | yes | as B | as B |
//! | [`sequencer`] | if the sequencer is correct | uniform, if the sequencer is correct | all but the sequencer |
//! | [`lamport_broadcast`] | if all are up | uniform, if all are up | none |
//! | [`raft_broadcast`] | while a majority is up | uniform, while a majority is up | a minority, with recovery |
//! | [`zab`] | while a majority is up | uniform, while a majority is up | a minority, with recovery |
//! | [`viewstamped`] | while a majority is up | uniform, while a majority is up | a minority, even for restarts |
//! | [`consensus_broadcast`] | while consensus terminates | uniform, while consensus terminates | as the consensus |
//!
//! | algorithm | FIFO order | causal order | total order |
//! | --- | --- | --- | --- |
//! | [`best_effort`], [`eager`], [`uniform`] | on FIFO links | no | no |
//! | [`gossip`] | no | no | no |
//! | [`fifo`], [`bracha`] | yes | no | no |
//! | [`causal`], [`full_history`] | yes | yes | no |
//! | [`sequencer`] | on FIFO links | on FIFO links | yes |
//! | [`lamport_broadcast`] | on FIFO links | on FIFO links | on FIFO links |
//! | [`raft_broadcast`], [`zab`], [`viewstamped`] | yes | yes | yes |
//! | [`consensus_broadcast`] | as B | no | yes |
//!
//! [`durable_causal`] guarantees causal order and agreement on lossy links, while any number of processes crash and
//! recover.
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3; lecture notes after Cachin, Guerraoui and
//! Rodrigues (Bern 2020), §7.

#![doc(alias = "multicast")]

use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

pub mod best_effort;
pub mod bracha;
pub mod causal;
pub mod consensus_broadcast;
pub mod durable_causal;
pub mod eager;
pub mod fifo;
pub mod full_history;
pub mod gossip;
pub mod lamport_broadcast;
mod message;
#[doc(hidden)]
pub mod primary_log;
pub mod raft_broadcast;
pub mod sequencer;
pub mod uniform;
pub mod viewstamped;
pub mod zab;

pub use message::Message;

/// Request: broadcasts a payload.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Broadcast<P>(pub P);

/// Indication: delivers a payload.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Deliver<P> {
    /// The process that broadcast the payload.
    pub sender: Id,
    /// The payload.
    pub payload: P,
}

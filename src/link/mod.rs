//! Links: a message from one process to another.
//!
//! | link | reliable delivery | no duplication | no creation | order |
//! | --- | --- | --- | --- | --- |
//! | [`plain`]: the network as it is | if it loses nothing; on fair-loss links, of messages that are sent again and again | if it duplicates nothing | yes | if it keeps the order |
//! | [`stubborn`] | again and again, between correct processes | no | yes | no |
//! | [`once`], on stubborn links | yes, between correct processes | yes | yes | no |
//! | [`perfect`] | yes, between correct processes | yes | yes | no |
//! | [`ordered`] | yes, between correct processes | yes | yes | the order of sending |
//!
//! On links stand [calls](call): a process applies a command at another, and hears what came of it.
//! A [`handshake`] opens a connection, which late messages do not.
//! Where others write in the name of a process, links are [`sealed`].
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 2.3, slide 33; lecture notes after Cachin,
//! Guerraoui and Rodrigues (Bern 2020), §2.3.

use ordered::OrderedLinks;
use perfect::PerfectLinks;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

pub mod call;
pub mod handshake;
#[cfg(feature = "nodes-tls")]
pub mod hmac;
pub mod once;
pub mod ordered;
pub mod perfect;
pub mod plain;
pub mod sealed;
pub mod stubborn;

/// Request: sends a message to a process.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Send<M> {
    /// The receiver, which may be the sender itself.
    pub to: Id,
    /// The message.
    pub message: M,
}

/// Indication: a message has arrived.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Deliver<M> {
    /// The sender.
    pub from: Id,
    /// The message.
    pub message: M,
}

impl<M> PerfectLinks<M> {
    /// Makes links that deliver messages in the order in which they were sent: see [`ordered`].
    pub fn in_order(self) -> OrderedLinks<M> {
        OrderedLinks::new(self)
    }
}

//! Point-to-point links: send a message from one process to another.
//!
//! Start with [`perfect`] for reliable delivery, [`fifo_link`] if order matters, and [`rpc`] for requests with replies.
//!
//! | property | meaning |
//! | --- | --- |
//! | reliable delivery | a message from a correct process to a correct process is eventually delivered |
//! | no duplication | no message is delivered more than once |
//! | no creation | a message is delivered only if its sender sent it |
//! | FIFO order | the messages of one sender are delivered in the order in which they were sent |
//!
//! | link | reliable delivery | no duplication | no creation | FIFO order |
//! | --- | --- | --- | --- | --- |
//! | [`fair_loss`]: the bare network | as the network | as the network | yes | as the network |
//! | [`stubborn`] | yes, infinitely often | no | yes | no |
//! | [`deduplication`], on stubborn links | yes | yes | yes | no |
//! | [`perfect`] | yes | yes | yes | no |
//! | [`fifo_link`] | yes | yes | yes | yes |
//! | [`mailbox`], on shared memory | yes | yes | yes | yes |
//!
//! On a fair-loss network, plain links deliver a message reliably only if their user keeps retransmitting it.
//!
//! The family also has remote procedure calls ([`rpc`]), a three-way [`handshake`], connections with data and FIN
//! ([`tcp`]), and authenticated links ([`authenticated`]), which reject forged messages.
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 2.3, slide 33; lecture notes after Cachin,
//! Guerraoui and Rodrigues (Bern 2020), §2.3.

#![doc(alias("point-to-point links", "channels"))]

use fifo_link::FifoLinks;
use perfect::PerfectLinks;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

pub mod authenticated;
pub mod deduplication;
pub mod fair_loss;
pub mod fifo_link;
pub mod handshake;
#[cfg(feature = "hosting-tls")]
pub mod hmac;
pub mod mailbox;
pub mod perfect;
pub mod rpc;
pub mod stubborn;
pub mod tcp;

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
    /// Converts these links to FIFO links, which deliver messages in the order in which they were sent. See
    /// [`fifo_link`].
    #[doc(alias = "fifo")]
    pub fn in_order(self) -> FifoLinks<M> {
        FifoLinks::new(self)
    }
}

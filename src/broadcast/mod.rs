//! Broadcast: a process sends a message to all, itself included.
//!
//! | property | meaning | best effort | eager | gossip | uniform | FIFO, on B | causal, on B | sequencer | stamped | agreed | rounds, on B |
//! | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |
//! | validity | what a correct process broadcasts, every correct process delivers | yes | yes | with a probability | yes | yes | on eager, uniform | if the sequencer is correct | if all are up | while a majority is up | while consensus ends |
//! | no duplication | a message is delivered at most once | yes | yes | yes | yes | yes | yes | yes | yes | until a restart | yes |
//! | no creation | what is delivered with sender s was broadcast by s | yes | yes | yes | yes | yes | yes | yes | yes | yes | yes |
//! | agreement | what one correct process delivers, every correct process delivers | no | yes | with a probability | yes | as B | as B | if the sequencer is correct | if all are up | while a majority is up | while consensus ends |
//! | uniform agreement | what any process delivers, every correct process delivers | no | no | no | yes | as B | as B | if the sequencer is correct | if all are up | while a majority is up | while consensus ends |
//! | FIFO order | a process that delivers a message has delivered all earlier ones of its sender | on FIFO links | on FIFO links | no | on FIFO links | yes | yes | on FIFO links | on FIFO links | yes | as B |
//! | causal order | a process that delivers a message has delivered all that happened before it | no | no | no | no | no | yes | on FIFO links | on FIFO links | yes | no |
//! | total order | of what two processes have delivered, one sequence begins with the other | no | no | no | no | no | no | yes | on FIFO links | yes | yes |
//! | crashes tolerated | | any number | any number | any number | a minority | as B | as B | all but the sequencer | none | a minority, and recoveries | as the consensus |
//!
//! [`logged`] has causal order and agreement where any number of processes crash and recover, on links that lose.
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 4.3; lecture notes after Cachin, Guerraoui and
//! Rodrigues (Bern 2020), §7.

use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

pub mod agreed;
pub mod best_effort;
pub mod causal;
pub mod eager;
pub mod fifo;
pub mod gossip;
pub mod logged;
mod message;
pub mod rounds;
pub mod sequencer;
pub mod stamped;
pub mod uniform;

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

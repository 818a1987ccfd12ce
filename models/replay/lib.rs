//! Checks records of nodes: each against its actor, and all together against a TLA+ specification.
//!
//! [`judges`] has an entry for every algorithm in [`synod_nodes::deployments`], and is what `synod replay` reads. A
//! record is replayed with the actor of that table, with or without perfect links below it. Its requests and
//! indications are then checked against the specification of the algorithm's [problem].
//!
//! The table fixes what a record does not contain: quorum systems, keys, the placement of shards, and state machines.
//! Records of an actor with other settings differ from the replay; [`Actor`] checks those in a program of your own.
//!
//! For the following algorithms, messages are checked too, against the specification of the protocol. A record with
//! something that this specification does not know is checked against that of the problem instead.
//!
//! | name | the actor that is run again | what its spec does not know |
//! | --- | --- | --- |
//! | `perfect` | `PerfectLinks::new()` | what a process sends to itself |
//! | the broadcasts | alone, or [`linked`](synod::stack::linked); layers over `eager` | a node that is started again |
//! | `paxos` | over majorities | |
//! | `raft` | `Raft::new` with all processes as voters, for any state machine | all requests but for single commands and other voters; `check_quorum` |
//! | `abd` | `many_writers` over majorities, `Stubborn` or not | a request before the answer to the last |
//! | `two_phase` | | a coordinator with a vote; second votes; votes on what nobody commits |
//! | `raft_key_value`, `paxos_key_value`, `key_value` | as `synod serve` runs them | they are judged by the actor alone |
//!
//! Timers may last as long as they like. A record with what a spec does not know is not judged by it, and [`Verdict`] says why.
//!
//! This is a package of its own because it has types of its own: what applications say is [`Json`] here. Who only checks systems
//! need not compile it.

pub mod abd;
mod actor;
pub mod broadcast;
mod deployed;
mod either;
mod json;
mod judgement;
mod lossy;
pub mod paxos;
pub mod perfect;
pub mod problem;
pub mod raft;
mod retold;
mod specification;
pub mod two_phase;

pub use actor::Actor;
pub use either::Either;
pub use json::Json;
pub use judgement::{Judge, Judgement, Verdict};
pub use retold::Ordinal;
pub use specification::{Held, Unheld};

use synod::quorum::Majority;
use synod::service::key_value::{keyspace_server, paxos_server, replica};

/// Every algorithm whose records can be judged, in the order of the library's own table; then the services.
pub fn judges() -> Vec<Box<dyn Judge>> {
    let mut protocols: Vec<Box<dyn Judge>> = vec![Box::new(perfect::judge())];
    protocols.extend(broadcast::judges());
    protocols.push(Box::new(paxos::judge()));
    protocols.push(Box::new(raft::judge()));
    protocols.push(Box::new(abd::judge()));
    protocols.push(Box::new(two_phase::judge()));
    let mut judges = deployed::judges(protocols);
    judges.push(Box::new(Actor::new("raft_key_value", keyspace_server).by_changes().with_newcomers()));
    judges.push(Box::new(Actor::new("paxos_key_value", paxos_server).by_changes()));
    judges.push(Box::new(Actor::new("key_value", |n| replica(Majority::new(n))).by_changes()));
    judges
}

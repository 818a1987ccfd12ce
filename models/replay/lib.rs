//! Record and replay: checks each node's recording against its actor, and the merged run against a TLA+ specification.
//!
//! [`judges`] returns a checker for every algorithm in [`synod_nodes::deployments`]; `synod replay` uses these. A
//! recording is replayed with the actor from that table, with or without perfect links below it. Its requests and
//! indications are then checked against the specification of the algorithm's [problem]. The specifications are compiled
//! into this package, so no source checkout is needed.
//!
//! The table supplies the settings that a recording lacks: quorum systems, keys, shard placement and state machines. A
//! recording made with other settings may differ from its replay; check it with [`synod_testkit::replay`].
//!
//! For the following algorithms, messages are also checked, against the specification of the protocol. If a recording
//! uses something that this specification does not model, it is checked against the problem's specification instead.
//!
//! - `perfect`, replayed with `PerfectLinks::new()`. Not modeled: messages from a process to itself.
//! - The broadcasts, alone or [`linked`](synod::stack::linked), with layers running over `eager`. Not modeled:
//!   restarts.
//! - `paxos`, with majority quorums.
//! - `raft`, replayed with `Raft::new`, all processes as voters, and any state machine. Not checked: `check_quorum`,
//!   and requests other than single commands and membership changes.
//! - `abd`, replayed with `many_writers` and majority quorums, with or without `Stubborn`. Not modeled: a request
//!   issued before the previous one is answered.
//! - `two_phase`. Not modeled: a coordinator that votes, repeated votes, and votes on a transaction that no commit
//!   request names the voter for.
//!
//! Except for ABD's, these specifications have a state that grows with every request. They check the first 255
//! requests; Raft's the first 100, and those of broadcasts the first 64. Raft's also ends when a timer has fired 255
//! times. A longer run is then also checked against the problem's specification, whose verdict is reported if it
//! rejects the run or covers all of it.
//!
//! `raft_key_value`, `paxos_key_value` and `key_value` are replayed as `synod serve` runs them, and are checked against
//! the actor only.
//!
//! Timer durations are ignored. If no specification models a recording, the [`Verdict`] gives the reason.
//!
//! This is a separate package because it instantiates the algorithms again, with [`Json`] as the type of application
//! values. Programs that only model-check systems need not compile it.

pub mod abd;
pub mod broadcast;
mod deployed;
mod json;
mod lossy;
pub mod paxos;
pub mod perfect;
pub mod problem;
pub mod raft;
mod specification;
pub mod two_phase;

pub use json::Json;
pub use specification::embed_specifications;
pub use synod_testkit::replay::{
    Checker as Judge, Either, Ordinal, Outcome as Judgement, Replayer as Actor, SpecError as Unheld,
    SpecResult as Held, Verdict,
};

use synod::quorum::Majority;
use synod::service::key_value::{keyspace_server, paxos_server, replica};

/// Returns a checker for every algorithm, in the order of the table of deployments, followed by those for the key-value
/// stores.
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

//! Leader election: every process learns which process is the leader.
//!
//! On a real network, start with [`monarch`] on an eventually perfect detector. The others need a known bound on
//! message delays.
//!
//! - *Eventual leadership*: eventually all live processes agree on the same live leader.
//! - *A leader is replaced only after it crashes*: no process abandons a live leader.
//! - *At most one leader at a time*: no two live processes consider themselves the leader.
//!
//! | algorithm | needs | eventual leadership | the other two properties |
//! | --- | --- | --- | --- |
//! | [`monarch`] | any failure detector | yes | on a perfect detector |
//! | [`ring`] | a perfect detector, and links | yes | yes |
//! | [`bully`] | a known bound on message delays | yes | yes |
//!
//! **If an algorithm's timing assumptions fail, there may temporarily be two leaders**, because a live leader can then
//! be suspected. `monarch` on an eventually perfect detector allows this too. Even with one leader at a time, processes
//! learn of a crash at different times, so some may still follow the crashed leader. Rely on a leader for performance,
//! for example as the only proposer in [Paxos](crate::consensus::paxos), but not for safety.
//! [Raft](crate::consensus::raft) has its own election, with at most one leader per term.
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 6.2; Cachin, Guerraoui, Rodrigues,
//! *Introduction to Reliable and Secure Distributed Programming*, section 2.6.

#![doc(alias("leader election"))]

use crate::rename::Rename;
use serde::{Deserialize, Serialize};
use stateright::actor::Id;

pub mod bully;
pub mod monarch;
pub mod ring;

/// Notifies the application that the given process is the new leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Leads(pub Id);

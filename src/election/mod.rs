//! Leader election: every process learns which process is the leader.
//!
//! - *Eventual leadership*: eventually all live processes agree on the same live leader.
//! - *Succession*: a process changes its leader only after the previous leader has crashed.
//! - *One leader at a time*: no two live processes consider themselves the leader.
//!
//! | algorithm | needs | eventual leadership | succession, one leader at a time |
//! | --- | --- | --- | --- |
//! | [`monarch`] | any failure detector | yes | on a perfect detector |
//! | [`ring`] | a perfect detector, and links | yes | yes |
//! | [`bully`] | a known bound on message delays | yes | yes |
//!
//! **Two may lead for a while**, since news of a stop reach one process sooner than another, and a suspicion may be
//! wrong. Use a leader to be fast, such as the one proposer of [Paxos](crate::consensus::paxos), and something else to
//! be safe. [Raft](crate::consensus::raft) elects leaders of its own, at most one in each term.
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

/// Tells the application above a process that this process leads from now on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Rename)]
pub struct Leads(pub Id);

//! Deterministic replay of node [recordings](super::record).
//!
//! | function | result |
//! | --- | --- |
//! | [`Records::open`] | the nodes, incarnations and parts that a set of files contains |
//! | [`replay`] | whether the actor reproduces one node's recording, and the first difference |
//! | [`history`] | the result of a replay, together with the node's steps |
//! | [`merge`] | the recordings of all nodes as one run of a [`System`](crate::system::System) |
//! | [`observe`] | the requests and indications of all nodes, in one order |
//!
//! An incarnation can be replayed only from its start. If its oldest files were deleted, it is skipped and counted in
//! [`Replayed`]. A last line that a crash truncated is ignored; any other invalid content is an error.
//!
//! The caller constructs the actors. Settings that are not recorded, such as the quorum system, must match those of the
//! recorded run.

mod comparison;
mod difference;
mod error;
mod files;
mod history;
mod incarnation;
mod merge;
mod observation;
mod player;

pub use comparison::Comparison;
pub use difference::Difference;
pub use error::{Error, Place};
pub use files::{Life, Record, Records};
pub use history::{Act, History, LastBatch, Past};
pub use merge::{Merged, Origin, Unmerged, merge};
pub use observation::{Observation, Observed, observe};
pub use player::{Replayed, history, history_with, replay, replay_with};

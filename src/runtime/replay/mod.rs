//! Replays the records of nodes.
//!
//! | function | result |
//! | --- | --- |
//! | [`Records::open`] | the nodes, incarnations and parts to which these files belong |
//! | [`replay`] | whether the actor behaves as one node's record says, and the first difference |
//! | [`history`] | the same, and the history of the node |
//! | [`merge`] | the records of all nodes as one run of a [`System`](crate::system::System) |
//! | [`observe`] | the requests and indications of all nodes, in one order |
//!
//! A record of a life can only be run from its start: of a life whose oldest parts are gone nothing is judged, and [`Replayed`]
//! says so. A last line that a crash has cut is passed over; anything else that cannot be understood is an error.
//!
//! The caller makes the actors. Settings that are not recorded, such as the quorum system, must be the same as for the
//! recorded run.

mod comparison;
mod difference;
mod error;
mod files;
mod history;
mod living;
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

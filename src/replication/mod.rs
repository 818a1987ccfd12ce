//! Replication: several processes each hold a replica of one state machine, and any one can continue after the others
//! crash.
//!
//! [`state_machine`] (state machine replication) delivers the commands to each replica by a broadcast. In
//! [`primary_backup`] and [`chain`], one member of a [`view`] orders them. [`dynamo`] orders nothing: it keeps
//! concurrent writes as siblings, and so stays available during partitions. [`gfs`] replicates the chunks of large
//! files, each under a primary with a lease.
//!
//! Replicas stay equal if they apply the same commands in the same order. A state machine that tolerates reordered or
//! missing commands needs less. The table shows whether the replicas converge over each kind of broadcast:
//!
//! | state machine | best effort | reliable | causal | total order |
//! | --- | --- | --- | --- | --- |
//! | appends to a list | no | no | no | yes |
//! | accepts replies, and drops those to unknown messages | no | no | yes | yes |
//! | counts | no | yes | yes | yes |
//! | merges whole states, and rebroadcasts its own after a change | yes | yes | yes | yes |
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 5.3, slides 102 to 104.

pub mod chain;
pub mod dynamo;
pub mod gfs;
pub mod group;
pub mod primary_backup;
pub mod raid;
pub mod state_machine;
pub mod view;

pub use crate::compat::replication::*;

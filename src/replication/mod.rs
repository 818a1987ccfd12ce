//! Replication: several processes each hold a replica of one state machine, and any one can continue after the others
//! crash.
//!
//! | algorithm | updates are ordered by | choose it for |
//! | --- | --- | --- |
//! | [`state_machine`] | a broadcast | a deterministic function on any broadcast |
//! | [`group`] | Raft or Multi-Paxos | making one process of another protocol fault-tolerant |
//! | [`primary_backup`] | the primary of a [`view`] | f crashes with f+1 replicas, given a membership service |
//! | [`chain`] | the head of a [`view`] | the tolerance of primary-backup, with the load spread over the members |
//! | [`dynamo`] | nothing: concurrent writes become siblings | writes during a partition |
//! | [`gfs`] | each chunk's primary, which has a lease | large files |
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

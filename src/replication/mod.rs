//! Replication: several processes have a copy of the same machine, and each goes on alone when the others have stopped.
//!
//! [`active`] gives each copy the commands by a broadcast. In [`primary_backup`] and [`chain`] one member of a [`view`] orders them.
//!
//! Copies of a machine stay equal if they apply the same commands in the same order. Where commands may change places, or be missing,
//! less than that is enough. What a machine needs, so that its copies are equal in the end:
//!
//! | the machine | best effort | reliable | causal | total order |
//! | --- | --- | --- | --- | --- |
//! | appends to a list | no | no | no | yes |
//! | takes replies, and drops those to what it does not know | no | no | yes | yes |
//! | counts | no | yes | yes | yes |
//! | merges whole states, and sends its own again when it has changed | yes | yes | yes | yes |
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 5.3, slides 102 to 104.

pub mod active;
pub mod chain;
pub mod primary_backup;
pub mod raid;
pub mod view;

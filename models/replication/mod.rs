//! Models of replication, whose replicas must eventually be equal.

pub mod active;
pub mod chain;
pub mod dynamo;
pub mod gfs;
pub mod group;
pub mod nondeterminism;
pub mod primary_backup;
pub mod restarts;
pub mod scenarios;
pub mod views;

/// Returns the algorithms of this family.
pub fn algorithms() -> Vec<crate::Algorithm> {
    vec![
        active::algorithm(),
        primary_backup::algorithm(),
        chain::algorithm(),
        dynamo::algorithm(),
        group::algorithm(),
        gfs::algorithm(),
    ]
}

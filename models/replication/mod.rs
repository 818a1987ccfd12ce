//! Models of replication, whose replicas must eventually be equal.

pub mod active;
pub mod chain;
pub mod primary_backup;
pub mod restarts;
pub mod views;

/// The algorithms of the family.
pub fn algorithms() -> Vec<crate::Algorithm> {
    vec![active::algorithm(), primary_backup::algorithm(), chain::algorithm()]
}

//! Rolling upgrades from a build of the last release, and back, on real processes and under load.
//!
//! Each node runs the example `rolling_node`. `SYNOD_OLD_NODE` is the path of its build against the last release.
//! `.ci/long storage` builds both, and runs these tests.

mod cluster;
mod load;
mod maps;
mod replicas;

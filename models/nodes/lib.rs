//! Every algorithm as an actor that runs on nodes, with the problem that it solves and the faults that it tolerates.
//!
//! [`deployments`] is the table. `synod replay` replays records with it, and the test `nodes` runs each row on TCP and
//! disks:
//!
//! ```sh
//! cargo test -p synod-nodes --test nodes                        # the short runs
//! cargo test -p synod-nodes --test nodes short::raft            # one of them
//! cargo test -p synod-nodes --test nodes soak::raft             # the same workload and oracle, simulated
//! cargo test -p synod-nodes --test nodes -- --ignored long::    # the long runs
//! ```
//!
//! The runtime is generic, so it is compiled again for each type of actor. To compile it only once for each kind of
//! [`Links`], all rows have the same type, [`Erased`].

pub mod application;
mod deployment;
mod erased;
mod group;
mod payload;
pub mod problem;
mod spanner;
mod table;
pub mod value;

pub use deployment::{Deployment, Faults, Links, Tolerance};
pub use erased::Erased;
pub use payload::Payload;
pub use table::{DELAY, deployments};

//! The [workloads](synod_problems::broadcast::workloads) of broadcast.

use super::{Broadcasting, Deliveries, broadcasting, everything_arrives_eventually, happens, system, validity};
use synod::system::System;

pub use synod_problems::broadcast::workloads::*;

/// Adds a workload with a liveness property: process 1 broadcasts three times and process 0 once, and every message is
/// eventually delivered. The third message shows a counter that stops at 1, or a gap that is filled only in part.
pub fn burst<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = broadcasting(broadcasting(system, 0, [4]), 1, [1, 2, 3]);
    everything_arrives_eventually(happens::everything_arrives(system, 4), [(0, 1), (1, 3)])
}

/// Builds a system in which process 1 broadcasts the same payload twice, and process 0 once more. All three messages
/// must be delivered.
pub fn repeated<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(broadcasting(validity(system(actors)), 0, [1]), 1, [1, 1]), 3)
}

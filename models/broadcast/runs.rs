//! The [workloads](synod_problems::broadcast::workloads) of broadcast.

use super::{Broadcasting, Deliveries, broadcasting, everything_arrives_eventually, happens, system, validity};
use synod::system::{Faults, Kind, System};

pub use synod_problems::broadcast::workloads::*;

/// Adds a workload with a liveness property: process 1 broadcasts three times and process 0 once, and every message is
/// eventually delivered. The third message shows a counter that stops at 1, or a gap that is filled only in part.
pub fn burst<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = broadcasting(broadcasting(system, 0, [4]), 1, [1, 2, 3]);
    live(happens::everything_arrives(system, 4), [(0, 1), (1, 3)])
}

/// Replaces the `finally` properties of a system without crashes with the liveness property that every process delivers
/// every message. `senders` pairs each process with its number of messages.
pub fn live<A: Broadcasting>(system: System<A, Deliveries>, senders: [(usize, u8); 2]) -> System<A, Deliveries> {
    let quiescent = system.properties().iter().filter(|property| property.kind == Kind::Finally);
    let names = Vec::from_iter(quiescent.map(|property| property.name));
    everything_arrives_eventually(names.into_iter().fold(system, System::without_property), senders)
}

/// Builds a system in which process 1 broadcasts the same payload twice, and process 0 once more. All three messages
/// must be delivered.
pub fn repeated<A: Broadcasting>(actors: Vec<A>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(broadcasting(validity(system(actors)), 0, [1]), 1, [1, 1]), 3)
}

/// Each process broadcasts six messages.
pub fn soak<A: Broadcasting>(system: System<A, Deliveries>, crashes: impl Into<Faults>) -> System<A, Deliveries> {
    let messages = 6 * system.process_count() as u8;
    happens::everything_arrives(long(system, 6).crash_stop(crashes), messages)
}

/// Like [`soak`], on a network that also duplicates messages.
pub fn soak_with_duplicates<A: Broadcasting>(system: System<A, Deliveries>, crashes: u8) -> System<A, Deliveries> {
    soak(system.network(synod_testkit::soak::duplicating()), crashes)
}

/// Processes 0 and 1 broadcast, and process 2 may crash. The correct processes eventually deliver every message.
pub fn crash_liveness<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    let system = broadcasting(broadcasting(system, 0, [1]), 1, [2, 3]).crash_stop(Faults::at_most(1).among([2]));
    live(happens::everything_arrives(system, 3), [(0, 1), (1, 2)])
}

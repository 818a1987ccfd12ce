//! Workloads for model checking and simulation.

use super::{Operations, RegisterActor, RegisterChecker, Value, pipelined, sequential, termination};
use synod::consistency::Operation::{self, Read, Write};
use synod::system::{Faults, Limit, Network, System};

/// The operations of each process, indexed by process ID.
pub type Scripts = &'static [&'static [Operation<Value>]];

/// One process writes, and another reads.
pub const PAIR: Scripts = &[&[Write(1)], &[Read]];
/// One process writes twice, and another reads twice.
pub const TWICE: Scripts = &[&[Write(1), Write(2)], &[Read, Read]];
/// One process writes, and two others read: enough to tell an atomic register from a regular one.
pub const TWO_READERS: Scripts = &[&[Write(1)], &[Read], &[Read]];
/// Two processes write, and then read.
pub const TWO_WRITERS: Scripts = &[&[Write(1), Read], &[Write(2), Read]];

/// Adds a workload in which each process runs its operations in sequence. All must complete, and none may be
/// rejected.
pub fn in_sequence<A: RegisterActor, J: RegisterChecker>(
    system: System<A, Operations<J>>,
    scripts: Scripts,
) -> System<A, Operations<J>> {
    let system = (0..).zip(scripts).fold(system, |system, (process, script)| sequential(system, process, script));
    let system = termination(system).always("no request is refused").history(|operations| !operations.refused);
    if scripts.iter().all(|script| script.is_empty()) {
        return system;
    }
    system.sometimes("all operations complete").everything(move |view| {
        // A crash also ends the wait for a response.
        let mut clients = view.processes.iter().zip(scripts).filter(|(_, script)| !script.is_empty());
        view.spent.crashes == 0
            && clients
                .all(|((_, it), script)| it.is_up() && usize::from(it.asked) == script.len() && it.waiting.is_none())
    })
}

/// Adds a workload in which process 0 requests a read, whether or not its write has completed. The register must
/// reject a request in some run.
pub fn overlapping<A: RegisterActor, J: RegisterChecker>(system: System<A, Operations<J>>) -> System<A, Operations<J>> {
    pipelined(termination(system), 0, &[Write(1), Read])
        .sometimes("a request is refused")
        .history(|operations| operations.refused)
}

/// Adds a workload in which the reader crashes, recovers and reads again, while messages are lost and duplicated. It
/// [keeps](System::with_defaults) the faults that the system already has.
pub fn restarted_reader<A: RegisterActor, J: RegisterChecker>(
    system: System<A, Operations<J>>,
) -> System<A, Operations<J>> {
    let network = Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited);
    in_sequence(system, &[&[Write(1)], &[Read, Read]])
        .without_property("termination")
        .with_defaults(|system| system.network(network).crash_recovery(Faults::at_most(1).among([1])))
}

/// Adds a workload for simulation, in which every process runs `operations` operations in sequence. The first `writers`
/// processes alternate between writes and reads, and the others read. The system keeps its network and faults.
///
/// # Panics
///
/// Panics if there are more than 255 writes, because each writes another [`Value`].
pub fn long<A: RegisterActor, J: RegisterChecker>(
    system: System<A, Operations<J>>,
    writers: usize,
    operations: u8,
) -> System<A, Operations<J>> {
    let mut values = 1..=Value::MAX;
    let mut write = || Write(values.next().expect("the workload has more than 255 writes: use fewer operations"));
    (0..system.process_count()).fold(system, |system, process| {
        let operation = |index| if process < writers && index % 2 == 0 { write() } else { Read };
        sequential(system, process, &Vec::from_iter((0..operations).map(operation)))
    })
}

//! The [workloads](synod_problems::register::workloads) of registers.

use super::{JudgeOfRegisters, Keeping, Operations, impatient, termination};
use synod::consistency::Operation::{Read, Write};
use synod::system::{Faults, System};
use synod_testkit::live::any_network;

pub use synod_problems::register::workloads::{in_sequence as doing, overlapping as hurried, *};

/// The writer reads its own writes, and another process reads. The later value is the smaller one, so that ordering
/// versions by value gives a wrong result.
pub const DESCENDING: Scripts = &[&[Write(2), Read, Write(1), Read], &[Read]];

/// Adds a workload in which `process`, which must not be a writer, requests a write and two reads without waiting for
/// responses. The register must reject the write.
pub fn read_only<A: Keeping, J: JudgeOfRegisters>(
    system: System<A, Operations<J>>,
    process: usize,
) -> System<A, Operations<J>> {
    impatient(termination(system), process, &[Write(1), Read, Read])
        .sometimes("a request is refused")
        .history(|operations| operations.refused)
        .always("only a writer may write")
        .history(|operations| operations.writes.is_empty() || operations.refused)
}

/// Adds a workload in which process 0 writes twice and then reads, and may restart twice, while messages are lost and
/// duplicated.
pub fn restarted_writer<A: Keeping, J: JudgeOfRegisters>(system: System<A, Operations<J>>) -> System<A, Operations<J>> {
    doing(system, &[&[Write(2), Write(1), Read]])
        .without_property("termination")
        .network(any_network())
        .crash_recovery(Faults::at_most(2).among([0]))
}

//! The [workloads](synod_problems::register::workloads) of registers.

use super::{JudgeOfRegisters, Keeping, Operations, Value, impatient, termination};
use synod::consistency::Operation::{Read, Write};
use synod::register::{Indication, Request};
use synod::system::{Faults, Script, System};
use synod_testkit::live::any_network;
use synod_testkit::soak;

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

/// The first three processes make ten operations each. The first `writers` of them read or write at random, and the
/// others read. More clients would multiply the orders that the consistency checker must keep.
pub fn soak<A: Keeping, J: JudgeOfRegisters>(
    system: System<A, Operations<J>>,
    writers: usize,
) -> System<A, Operations<J>> {
    soak::responsive(random_operations(system, writers))
}

/// Like [`soak()`] with three writers, for an algorithm that one permanent crash may block.
pub fn soak_blocking<A: Keeping, J: JudgeOfRegisters>(system: System<A, Operations<J>>) -> System<A, Operations<J>> {
    soak::responsive_without_crashes(random_operations(system, 3).crash_stop(1))
}

/// Like [`soak()`], with loss and five restarts, each of which may leave a write pending forever. It requires no
/// progress, which needs retransmission.
pub fn soak_restarts<A: Keeping, J: JudgeOfRegisters>(
    system: System<A, Operations<J>>,
    writers: usize,
) -> System<A, Operations<J>> {
    soak::restarting(random_operations(system, writers)).crash_recovery(5)
}

fn random_operations<A: Keeping, J: JudgeOfRegisters>(
    system: System<A, Operations<J>>,
    writers: usize,
) -> System<A, Operations<J>> {
    (0..3).fold(system, |system, id| system.script(id, random_script(id, id < writers)))
}

fn random_script(client: usize, may_write: bool) -> Script<Request<Value>, Indication<Value>> {
    let places = reads_or_writes(client).into_iter().map(|both| both.into_iter().take(1 + usize::from(may_write)));
    Script::choosing(places).waiting_for(Request::is_answered_by)
}

/// Returns the alternatives for the ten operations of a client. Its values neither rise nor fall.
pub fn reads_or_writes(client: usize) -> Vec<[Request<Value>; 2]> {
    let values = [1, 2, 9, 4, 8, 5, 7, 6, 11, 10].map(|value| value + 20 * client as Value);
    (1..).zip(values).map(|(number, value)| [Request::Read { number }, Request::Write { number, value }]).collect()
}

//! Workloads shared by the systems of registers.

use super::{JudgeOfRegisters, Keeping, Operations, Value, impatient, operating, termination};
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

/// Each process runs its operations in sequence. All must complete, and none may be rejected.
pub fn doing<A: Keeping, J: JudgeOfRegisters>(
    system: System<A, Operations<J>>,
    scripts: Scripts,
) -> System<A, Operations<J>> {
    let system = (0..).zip(scripts).fold(system, |system, (process, script)| operating(system, process, script));
    termination(system)
        .always("nothing is refused")
        .history(|operations| !operations.refused)
        .sometimes("every operation ends")
        .processes(move |processes| {
            let mut all = processes.iter().zip(scripts);
            all.all(|((_, process), script)| usize::from(process.asked) == script.len() && process.waiting.is_none())
        })
}

/// Process 0 requests a read, whether or not its write has completed.
pub fn hurried<A: Keeping, J: JudgeOfRegisters>(system: System<A, Operations<J>>) -> System<A, Operations<J>> {
    impatient(termination(system), 0, &[Write(1), Read])
        .sometimes("a request is refused")
        .history(|operations| operations.refused)
}

/// The reader crashes, recovers and reads again, while messages are lost and duplicated.
pub fn restarted_reader<A: Keeping, J: JudgeOfRegisters>(system: System<A, Operations<J>>) -> System<A, Operations<J>> {
    doing(system, &[&[Write(1)], &[Read, Read]])
        .without_property("operations end")
        .network(Network::unordered().loss(Limit::Unlimited).duplication(Limit::Unlimited))
        .crash_recovery(Faults::at_most(1).among([1]))
}

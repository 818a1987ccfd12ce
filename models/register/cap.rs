//! The CAP theorem: during a network partition, a register cannot be both consistent and available.
//!
//! A permanent partition separates process 2 from processes 0 and 1. Process 0 writes, and process 2 reads.
//!
//! Source: Kleppmann, *Distributed Systems* (Cambridge 2021/22), section 7.3, slide 139.

use super::runs::doing;
use super::{AtLeastRegular, JudgeOfRegisters, Keeping, Operations};
use synod::consistency::HistoryChecker;
use synod::consistency::Operation::{Read, Write};
use synod::system::{Network, System};

/// Adds the partition, which begins before the first request, and the two operations.
pub fn partitioned<A: Keeping, J: JudgeOfRegisters>(system: System<A, Operations<J>>) -> System<A, Operations<J>> {
    doing(system, &[&[Write(1)], &[], &[Read]])
        .network(Network::unordered().partition([0, 1], [2]).lasting())
        .explore_while("the partition begins before the first request")
        .everything(|view| view.spent.cut.is_some() || view.processes.iter().all(|(_, process)| process.asked == 0))
}

/// Like [`partitioned`], but only the majority's write must be able to complete.
pub fn majority_only<A: Keeping, J: JudgeOfRegisters>(system: System<A, Operations<J>>) -> System<A, Operations<J>> {
    partitioned(system)
        .without_property("termination")
        .without_property("all operations complete")
        .sometimes("the write completes")
        .history(|seen| !seen.writes.is_empty() && seen.judge.is_idle())
}

/// The name of the property that [`fresh`] adds.
pub const FRESH: &str = "no read is stale during the partition";

/// Like [`partitioned`], but requires regularity only during the partition.
pub fn fresh<A: Keeping>(system: System<A, AtLeastRegular>) -> System<A, AtLeastRegular> {
    partitioned(system)
        .without_property("regularity")
        .always(FRESH)
        .everything(|view| view.spent.cut.is_none() || view.history.judge.is_satisfied())
}

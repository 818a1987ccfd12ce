//! The systems of [`synod::register::locked`].

use super::runs::{PAIR, Scripts, TWO_READERS, TWO_WRITERS, doing, hurried};
use super::spec::{ATOMIC, held, recording};
use super::{Value, atomic};
use crate::Algorithm;
use crate::conformance::Suite;
use synod::consistency::Operation::{Read, Write};
use synod::quorum::ReadWrite;
use synod::register::locked::Locked;
use synod::system::Faults;

/// Returns the registry entry for the quorum register with locks.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "locked",
        family: "register",
        summary: "atomic register by two-phase locking of quorums; a crash can block it",
        spec: "Histories.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

const THREE: Scripts = &[&[Write(1), Read], &[Write(2)], &[Read, Read]];

systems! {
    /// majority quorums of three processes; two write and two read
    majorities: verified(2_329, doing(atomic(group(3, 2)), THREE));
    /// as `majorities`, but a read locks one replica and a write locks all
    write_all: verified(822, doing(atomic(group(3, 1)), THREE));
    /// two processes write and read, and any one may crash: completed operations are atomic
    stops: verified(1_050, doing(atomic(group(3, 2)), TWO_WRITERS).crash_stop(1).without_property("operations end"));
    /// a request arrives while another is pending
    hurried: verified(11, hurried(atomic(group(2, 1))));
    /// the writer crashes while holding a lock: expects that a read never completes, although its quorum is up
    holder_stops: violated(
        42, "operations end", 4, doing(atomic(group(3, 2)), PAIR).crash_stop(Faults::at_most(1).among([0])),
    );
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite::of(
        held(ATOMIC, recording(group(3, 1), TWO_READERS)).taking(113),
        held(ATOMIC, recording(group(5, 3), THREE)),
    )
}

/// So many processes, of which so many are a read quorum.
fn group(n: usize, read: usize) -> Vec<Locked<Value, ReadWrite>> {
    vec![Locked::new(ReadWrite::new(n, read, n + 1 - read).expect("the quorums meet")); n]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::register::cost::{Cost, Measure};
    use synod::by_hand::Cluster;
    use synod::quorum::ProcessSet;

    #[test]
    fn each_other_replica_costs_a_round_trip() {
        let locking = |others| Cost { messages: 3 * others, round_trips: others, saves: 0 };
        for read in 1..=3 {
            let mut group = Cluster::new(group(5, read));
            assert_eq!(group.write(0, 1, ProcessSet::all(5)), locking(5 - read));
            assert_eq!(group.read(4, 1, Some(1)), locking(read - 1));
        }
    }
}

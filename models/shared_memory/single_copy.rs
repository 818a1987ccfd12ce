//! The systems of [`synod::shared_memory::single_copy`].

use crate::Algorithm;
use crate::conformance::Suite;
use crate::register::runs::{PAIR, TWICE, TWO_WRITERS, doing};
use crate::register::spec::{ATOMIC, held, recording};
use crate::register::{Value, atomic};
use stateright::actor::Id;
use synod::shared_memory::single_copy::{Register, SingleCopy};
use synod::system::Faults;

/// Returns the registry entry for the single-copy object.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "single_copy",
        family: "shared_memory",
        summary: "single-copy object: one process hosts it and applies all requests",
        spec: "Histories.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

/// The states of `pair`. The write is not asked for, under way, applied, or answered. The read is not asked for: 4. It
/// is under way: 4, and 1 more, as it began before the write was answered or after. Its answer is under way with
/// nothing: 4, or with the value: 2 + 1. It has ended: 4, and 1 more where it has shown the value of the open write.
const PAIR_STATES: u64 = 4 + 5 + (4 + 3) + 5;

systems! {
    /// one process writes, another reads, and a third hosts the register; the state count is derived by hand
    pair: verified(PAIR_STATES, doing(atomic(group()), PAIR));
    /// two clients write and read, and both may crash
    two_writers: verified(424, doing(atomic(group()), TWO_WRITERS).crash_stop(Faults::at_most(2).among([0, 1])));
    /// the owner crashes: expects that an operation never completes
    owner_stops: violated(
        25, "operations end", 3, doing(atomic(group()), PAIR).crash_stop(Faults::at_most(1).among([2])),
    );
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite::of(
        held(ATOMIC, recording(group(), TWO_WRITERS)).taking(306),
        held(ATOMIC, recording(group(), TWICE).crash_stop(1)),
    )
}

fn group() -> Vec<Register<Value>> {
    vec![SingleCopy::register(Id::from(2)); 3]
}

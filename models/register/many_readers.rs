//! The systems of [`synod::register::many_readers`].

use super::runs::{PAIR, TWICE, TWO_READERS, doing, hurried};
use super::spec::{ATOMIC, held, recording};
use super::{Value, atomic};
use crate::Algorithm;
use crate::conformance::Suite;
use stateright::actor::Id;
use synod::register::abd::Version;
use synod::register::many_readers::ManyReaders;
use synod::shared_memory::single_copy::{Cells, SingleCopy};
use synod::stack::Stack;
use synod::system::Faults;

/// Returns the registry entry for the multi-reader register.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "many_readers",
        family: "register",
        summary: "multi-reader atomic register built from single-reader registers",
        spec: "Histories.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

systems! {
    /// one process writes, two read, and a fourth hosts the base registers; the writer may crash
    two_readers: verified(8_983, doing(atomic(group(3)), TWO_READERS).crash_stop(Faults::at_most(1).among([0])));
    /// one process writes twice, and another reads twice
    twice: verified(1_905, doing(atomic(group(3)), TWICE));
    /// a request arrives while another is pending
    hurried: verified(36, hurried(atomic(group(3))));
    /// the host of the base registers crashes: expects that an operation never completes
    memory_stops: violated(
        49, "operations end", 3, doing(atomic(group(3)), PAIR).crash_stop(Faults::at_most(1).among([3])),
    );
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite::of(held(ATOMIC, recording(group(2), TWO_READERS)).taking(150), held(ATOMIC, recording(group(3), TWICE)))
}

fn group(owner: usize) -> Vec<Stack<ManyReaders<Value>, Cells<(Id, Id), Version<Value>>>> {
    vec![Stack::new(ManyReaders::new(3, Id::from(0)), SingleCopy::cells(Id::from(owner))); 4]
}

//! The systems of [`synod::register::many_writers`].

use super::operating;
use super::runs::{PAIR, Scripts, TWO_WRITERS, doing, hurried};
use super::spec::{ATOMIC, held, recording};
use super::{Value, atomic};
use crate::Algorithm;
use crate::conformance::Suite;
use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::register::abd::Version;
use synod::register::many_writers::ManyWriters;
use synod::shared_memory::single_copy::{Cells, SingleCopy};
use synod::stack::Stack;
use synod::system::Faults;

/// Returns the registry entry for the multi-writer register.
pub fn algorithm() -> Algorithm {
    Algorithm {
        name: "many_writers",
        family: "register",
        summary: "multi-writer atomic register built from single-writer registers",
        spec: "Histories.tla",
        systems: Systems::all(),
        mutants: Vec::new(),
        conformance: suite,
    }
}

const THREE: Scripts = &[&[Write(1)], &[Write(2)], &[Read, Read]];

systems! {
    /// two processes write and read, and another hosts the base registers; a writer may crash
    two_writers: verified(2_939, doing(atomic(group(3)), TWO_WRITERS).crash_stop(Faults::at_most(1).among([0])));
    /// two processes write, and a third reads twice
    three: verified(7_082, doing(atomic(group(3)), THREE));
    /// the third process is asked to write, and refuses
    no_writer: verified(
        2, operating(atomic(group(3)), 2, &[Write(1)]).sometimes("a refusal").history(|seen| seen.refused),
    );
    /// a request arrives while another is pending
    hurried: verified(32, hurried(atomic(group(3))));
    /// the host of the base registers crashes: expects that an operation never completes
    memory_stops: violated(
        48, "operations end", 3, doing(atomic(group(3)), PAIR).crash_stop(Faults::at_most(1).among([3])),
    );
}

/// Returns the checks of conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite::of(held(ATOMIC, recording(group(3), TWO_WRITERS)).taking(306), held(ATOMIC, recording(group(3), THREE)))
}

fn group(owner: usize) -> Vec<Stack<ManyWriters<Value>, Cells<Id, Version<Value>>>> {
    vec![Stack::new(ManyWriters::new(2), SingleCopy::cells(Id::from(owner))); 4]
}

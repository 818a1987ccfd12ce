//! The systems of [`synod::register::bitwise`].

use super::mapping::{Accesses, each, script, with_history};
use super::properties::live;
use super::runs::{Scripts, doing, hurried};
use super::spec::{SAFE, held, recording};
use super::{Operations, Value, operating, safe};
use crate::runs;
use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::consistency::Safe;
use synod::event::processes;
use synod::register::bitwise::Bitwise;
use synod::shared_memory::single_copy::{Cells, SingleCopy};
use synod::stack::Stack;
use synod::system::{Faults, System};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::view::Picture;

/// Returns the registry entry for the bitwise register.
pub fn algorithm() -> Algorithm {
    Algorithm::new("bitwise")
        .family("register")
        .summary("a safe multi-valued register built from binary registers, one bit at a time")
        .cases(Systems::all())
        .conformance("Bitwise.tla", suite)
        .known_as("multi-valued register from binary registers", &["bitwise-register"])
        .view(|p| {
            Picture::new(if p.id() == 0 { "writer" } else { "reader" }).rows(p, &["pending", "bits", "stores=below"])
        })
}

/// The two values differ in their lowest two bits and in the highest one.
const OVERWRITTEN: Scripts = &[&[Write(0b1000_0001), Write(0b10)], &[Read, Read]];

/// Every bit is set and cleared, and 0 differs from no value.
const ALL_BITS: Scripts =
    &[&[Read, Write(0), Read, Write(u8::MAX), Read, Write(0b0100_1101), Read, Write(0b1011_0010), Read]];

systems! {
    /// one process writes twice, another reads twice, and a third hosts the cells; the writer may crash
    two_writes_two_reads: verified(15_766, doing(only_safe(2), OVERWRITTEN).crash_stop(Faults::at_most(1).among([0])));
    /// the writer sets and clears every bit, and reads after each write: all operations eventually complete
    every_bit_set_and_cleared: verified(154, live(doing(safe(group(2)), ALL_BITS)));
    /// a request arrives while another is pending
    overlapping_requests: verified(52, hurried(only_safe(2)));
    /// the reader is asked to write, and refuses
    write_by_reader: verified(
        2, operating(only_safe(2), 1, &[Write(1)]).sometimes("a request is refused").history(|seen| seen.refused),
    );
    /// a read overlaps the writes of 9 and 6: expects that it returns a value that was never written
    torn_read: violated(297, "no creation", 18, doing(safe(group(0)), &[&[Write(9), Write(6)], &[Read]]));
    /// a writer and two readers make random operations, and all but the host of the memory may crash
    soak: soak(runs::soak(only_safe(2), 1).crash_stop(Faults::at_most(2).among([0, 1])));
    /// the writer may crash: the operations of correct processes eventually complete
    crash_liveness: verified(
        1_832,
        live(doing(safe(group(2)), &[&[Write(1)], &[Read]]))
            .without_property("no creation")
            .crash_stop(Faults::at_most(1).among([0])),
    );
}

/// Returns the checks of conformance to the protocol, and of the indications to `Histories.tla`.
pub fn suite() -> Suite {
    let held = |scripts| held(SAFE, recording(group(2), scripts));
    let problem = Suite::of(
        held(&[&[Write(1), Write(2)], &[Read]]).taking(96),
        held(&[&[Write(1), Write(2)], &[Read, Read], &[Read]]),
    );
    let sampled = protocol(OVERWRITTEN).constant("Script", script(OVERWRITTEN));
    Suite::of(protocol(&[&[Write(3)], &[Read]]).taking(1_154), sampled).and(problem)
}

/// Maps two clients, whose cells are on a third process, to `tla/register/Bitwise.tla`.
fn protocol(scripts: Scripts) -> Conformance {
    Conformance::new("Bitwise", "MCBitwise", recording(group(2), scripts), |view| {
        let state = |id: Id| view.processes.get(id).state().expect("no process crashes");
        let accesses = Vec::from_iter(processes(2).map(|id| Accesses::of(id, view.messages.iter())));
        let position = |id: Id| {
            let Accesses { waiting, applied, .. } = &accesses[usize::from(id)];
            number(waiting.first().copied().or(applied.first().map(|(position, _)| position + 1)).unwrap_or(0))
        };
        let sum = |id: Id| {
            let found = accesses[usize::from(id)].applied.first();
            let bit = found.map_or(0, |(position, bit)| u8::from(*bit == Some(true)) << position);
            number(state(id).layer.bits.unwrap_or(0) | bit)
        };
        let cells = &state(Id::from(2)).below;
        let cell = by_process((0..u8::BITS).map(|position| number(u8::from(cells.get(&position) == Some(&true)))));
        with_history(
            variables([("cell", cell), ("position", each(2, &position)), ("sum", each(2, &sum))]),
            view.history,
        )
    })
}

type Process = Stack<Bitwise, Cells<u32, bool>>;

/// Returns three processes, of which process 0 is the writer.
fn group(host: usize) -> Vec<Process> {
    vec![Stack::new(Bitwise::new(Id::from(0)), SingleCopy::cells(Id::from(host))); 3]
}

fn only_safe(host: usize) -> System<Process, Operations<Safe<Value>>> {
    safe(group(host)).without_property("no creation")
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;
    use synod::check::{Verdict, check};
    use synod::register::Indication;
    use synod::system::{Observation, Script};

    /// Returns the values below 16 that a read can return while `written` replaces 9.
    fn readable(written: u8) -> BTreeSet<u8> {
        let (writes, read) = ([Write(9), Write(written)], [Read]);
        let system = System::new(group(2))
            .script(0, Script::in_turn(crate::numbered(&writes), |_, _| true))
            .script(1, Script::at_any_time(crate::numbered(&read)))
            .observing((false, None), |(is_nine, result), seen| match seen {
                Observation::Indication { indication: Indication::Written { .. }, .. } => *is_nine = true,
                Observation::Indication { indication: Indication::Value { value, .. }, .. } => *result = *value,
                _ => {}
            })
            .explore_while("the read begins after 9 is written")
            .everything(|view| view.history.0 || view.processes.get(Id::from(1)).asked == 0);
        let is_readable = |&value: &u8| {
            let system = system
                .clone()
                .sometimes("the written value is read")
                .history(move |(_, result)| *result == Some(value));
            check(&system).run().verdict == Verdict::Verified
        };
        (0..16).filter(is_readable).collect()
    }

    #[test]
    fn a_read_can_return_any_mix_of_old_and_new_bits() {
        assert_eq!(readable(6), BTreeSet::from_iter(0..16));
        assert_eq!(readable(8), BTreeSet::from([8, 9]));
    }
}

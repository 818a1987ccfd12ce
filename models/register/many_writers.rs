//! The systems of [`synod::register::many_writers`].

use super::mapping::{Accesses, each, script, version, with_history};
use super::operating;
use super::properties::{live, new_reads};
use super::runs::{PAIR, Scripts, TWO_WRITERS, doing, hurried};
use super::spec::{ATOMIC, held, recording};
use super::{Atomic, Value, atomic};
use crate::runs;
use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::event::processes;
use synod::register::abd::Version;
use synod::register::many_writers::ManyWriters;
use synod::shared_memory::single_copy::{Cells, SingleCopy};
use synod::stack::Stack;
use synod::system::{Faults, System};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::view::Picture;

/// Returns the registry entry for the multi-writer register.
pub fn algorithm() -> Algorithm {
    Algorithm::new("many_writers")
        .family("register")
        .summary("multi-writer atomic register built from single-writer registers")
        .cases(Systems::all())
        .conformance("ManyWriters.tla", suite)
        .known_as("multi-writer multi-reader (MWMR) register", &["mwmr"])
        .view(|p| Picture::new("client").rows(p, &["operation", "stores=below"]))
}

const THREE: Scripts = &[&[Write(1)], &[Write(2)], &[Read, Read]];

systems! {
    /// two processes write and read, and another hosts the base registers; a writer may crash
    two_writers: verified(2_939, doing(checked(2), TWO_WRITERS).crash_stop(Faults::at_most(1).among([0])));
    /// two processes write, and a third reads twice
    two_writers_one_reader: verified(7_082, doing(checked(2), THREE));
    /// the first and the last of three writers write, and one reads: all operations eventually complete
    decreasing_values: verified(6_846, live(doing(checked(3), &[&[Write(2)], &[], &[Write(3), Write(1), Read]])));
    /// the third process is asked to write, and refuses
    write_by_reader: verified(
        2, operating(checked(2), 2, &[Write(1)]).sometimes("a request is refused").history(|seen| seen.refused),
    );
    /// a request arrives while another is pending
    overlapping_requests: verified(32, hurried(checked(2)));
    /// the host of the base registers crashes: expects that an operation never completes
    memory_host_crashes: violated(
        48, "termination", 3, doing(checked(2), PAIR).crash_stop(Faults::at_most(1).among([3])),
    );
    /// three processes read and write at random, and two of them may crash
    soak: soak(runs::soak(checked(3), 3).crash_stop(Faults::at_most(2).among(0..3)));
    /// the writer may crash: the operations of correct processes eventually complete
    crash_liveness: verified(1_297, live(doing(checked(3), PAIR)).crash_stop(Faults::at_most(1).among([0])));
}

/// Returns the checks of conformance to the protocol, and of the indications to `Histories.tla`.
pub fn suite() -> Suite {
    let problem =
        Suite::of(held(ATOMIC, recording(group(2), TWO_WRITERS)).taking(306), held(ATOMIC, recording(group(2), THREE)));
    let sampled = protocol(THREE).constant("Script", script(THREE));
    Suite::of(protocol(&[&[Write(1), Read], &[Write(2)]]).taking(692), sampled).and(problem)
}

/// Maps the clients, of which two are writers, to `tla/register/ManyWriters.tla`.
fn protocol(scripts: Scripts) -> Conformance {
    let clients = scripts.len();
    Conformance::new("ManyWriters", "MCManyWriters", recording(group(2), scripts), move |view| {
        let state = |id: Id| view.processes.get(id).state().expect("no process crashes");
        let all = Vec::from_iter(processes(clients).map(|id| Accesses::of(id, view.messages.iter())));
        let accesses = |id: Id| &all[usize::from(id)];
        let unread = |id| set(accesses(id).waiting.iter().filter(|_| !accesses(id).are_writes).copied().map(process));
        let latest = |id| {
            let arrived = state(id).layer.operation.as_ref().and_then(|operation| operation.latest.as_ref());
            version(accesses(id).applied.iter().map(|(_, found)| found.as_ref()).fold(arrived, Ord::max))
        };
        let written = processes(clients).filter(|id| accesses(*id).are_writes && accesses(*id).waiting.is_empty());
        let cells = &state(Id::from(3)).below;
        let protocol = variables([
            ("cell", each(2, &|writer| version(cells.get(&writer)))),
            ("unread", each(clients, &unread)),
            ("latest", each(clients, &latest)),
            ("written", set(written.map(process))),
        ]);
        with_history(protocol, view.history)
    })
}

type Process = Stack<ManyWriters<Value>, Cells<Id, Version<Value>>>;

/// Returns four processes, of which the last hosts the base registers.
fn group(writers: usize) -> Vec<Process> {
    vec![Stack::new(ManyWriters::new(writers), SingleCopy::cells(Id::from(3))); 4]
}

/// Creates a system with all invariants.
fn checked(writers: usize) -> System<Process, Atomic> {
    new_reads(atomic(group(writers)), |p| {
        let latest = p.get(Id::from(3)).state().map(|host| host.below.values().max_by_key(|cell| cell.timestamp));
        Vec::from_iter(latest.map(|version| version.map(|version| version.value)))
    })
    .always("an operation takes at most writers + 1 accesses")
    .processes(move |p| {
        p.states().all(|(id, state)| state.layer.accesses <= (writers as u64 + 1) * u64::from(p.get(id).asked))
    })
    .always("a writer writes only its own base register")
    .processes(|p| p.states().flat_map(|(_, state)| &state.below).all(|(key, cell)| cell.timestamp.writer == *key))
}

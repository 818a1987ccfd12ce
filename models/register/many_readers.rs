//! The systems of [`synod::register::many_readers`].

use super::mapping::{Accesses, each, script, version, with_history};
use super::properties::{live, new_reads};
use super::runs::{DESCENDING, PAIR, Scripts, TWICE, TWO_READERS, doing, hurried, read_only};
use super::spec::{ATOMIC, held, recording};
use super::{Atomic, Value, atomic};
use crate::runs;
use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::event::processes;
use synod::register::abd::Version;
use synod::register::many_readers::ManyReaders;
use synod::shared_memory::single_copy::{Cells, SingleCopy};
use synod::stack::Stack;
use synod::system::{Faults, System};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::view::Picture;

/// Returns the registry entry for the multi-reader register.
pub fn algorithm() -> Algorithm {
    Algorithm::new("many_readers")
        .family("register")
        .summary("multi-reader atomic register built from single-reader registers")
        .cases(Systems::all())
        .conformance("ManyReaders.tla", suite)
        .known_as("single-writer multi-reader (SWMR) register", &["swmr"])
        .view(|p| {
            Picture::new(if p.id() == 0 { "writer" } else { "reader" }).rows(p, &["latest", "request", "stores=below"])
        })
}

systems! {
    /// one process writes, two read, and a fourth hosts the base registers; the writer may crash
    two_readers: verified(8_983, doing(checked(), TWO_READERS).crash_stop(Faults::at_most(1).among([0])));
    /// one process writes twice, and another reads twice
    two_writes_two_reads: verified(1_905, doing(checked(), TWICE));
    /// a request arrives while another is pending
    overlapping_requests: verified(36, hurried(checked()));
    /// the writer reads its own writes, whose values decrease, and another process reads: all eventually complete
    decreasing_values: verified(2_943, live(doing(checked(), DESCENDING)));
    /// a process that is not the writer rejects a write, and a read while it is busy
    write_by_reader: verified(29, read_only(checked(), 1));
    /// the host of the base registers crashes: expects that an operation never completes
    memory_host_crashes: violated(
        49, "termination", 3, doing(checked(), PAIR).crash_stop(Faults::at_most(1).among([3])),
    );
    /// three processes read and write at random, and two of them may crash
    soak: soak(runs::soak(checked(), 3).crash_stop(Faults::at_most(2).among(0..3)));
    /// the writer may crash: the operations of correct processes eventually complete
    crash_liveness: verified(317, live(doing(checked(), PAIR)).crash_stop(Faults::at_most(1).among([0])));
}

/// Returns the checks of conformance to the protocol, and of the indications to `Histories.tla`.
pub fn suite() -> Suite {
    let problem =
        Suite::of(held(ATOMIC, recording(group(2), TWO_READERS)).taking(150), held(ATOMIC, recording(group(3), TWICE)));
    let busy: Scripts = &[&[Write(2), Read, Write(1)], &[Read, Read], &[Read, Read]];
    Suite::of(protocol(PAIR).taking(207), protocol(busy).constant("Script", script(busy))).and(problem)
}

/// Maps three clients, whose cells are on a fourth process, to `tla/register/ManyReaders.tla`.
fn protocol(scripts: Scripts) -> Conformance {
    Conformance::new("ManyReaders", "MCManyReadersOneRead", recording(group(3), scripts), |view| {
        let state = |id: Id| view.processes.get(id).state().expect("no process crashes");
        let all = Vec::from_iter(processes(3).map(|id| Accesses::of(id, view.messages.iter())));
        let accesses = |id: Id| &all[usize::from(id)];
        let latest = |id| {
            let found = accesses(id).applied.iter().map(|(_, found)| found.as_ref());
            version(found.fold(state(id).layer.latest.as_ref(), Ord::max))
        };
        let phase = |id| match (&state(id).layer.request, accesses(id).are_writes) {
            (None, _) => string("idle"),
            (Some(_), false) => string("reading"),
            (Some(_), true) => string("writing"),
        };
        let todo = |id| {
            let Accesses { waiting, are_writes, .. } = accesses(id);
            set(waiting.iter().map(|&(writer, reader)| process(if *are_writes { reader } else { writer })))
        };
        let cells = &state(Id::from(3)).below;
        let protocol = variables([
            ("cell", each(3, &|writer| each(3, &|reader| version(cells.get(&(writer, reader)))))),
            ("latest", each(3, &latest)),
            ("phase", each(3, &phase)),
            ("todo", each(3, &todo)),
        ]);
        with_history(protocol, view.history)
    })
}

type Process = Stack<ManyReaders<Value>, Cells<(Id, Id), Version<Value>>>;

fn group(owner: usize) -> Vec<Process> {
    vec![Stack::new(ManyReaders::new(3, Id::from(0)), SingleCopy::cells(Id::from(owner))); 4]
}

/// Creates a system with all invariants, in which process 3 hosts the base registers.
fn checked() -> System<Process, Atomic> {
    new_reads(atomic(group(3)), |p| {
        let Some(host) = p.get(Id::from(3)).state() else { return Vec::new() };
        let idle = p.states().filter(|(id, state)| usize::from(*id) < 3 && state.layer.request.is_none());
        idle.map(|(id, state)| {
            let incoming = host.below.iter().filter(|((_, reader), _)| *reader == id).map(|(_, version)| version);
            incoming.chain(&state.layer.latest).max_by_key(|version| version.timestamp).map(|version| version.value)
        })
        .collect()
    })
    .always("an operation takes at most two accesses per peer")
    .processes(|p| p.states().all(|(id, state)| state.layer.accesses <= 2 * 2 * u64::from(p.get(id).asked)))
}

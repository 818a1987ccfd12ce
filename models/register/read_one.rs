//! The systems of [`synod::register::read_one`].

use super::mapping::{each, script, with_history};
use super::properties::{live, new_reads};
use super::runs::{DESCENDING, PAIR, Scripts, TWICE, TWO_READERS, doing, hurried, read_only};
use super::spec::{REGULAR, held, recording};
use super::{AtLeastRegular, Value, atomic, regular};
use crate::runs;
use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::detector::oracle::{CrashNotification, Oracle};
use synod::event::Data;
use synod::link::fair_loss::FairLossLinks;
use synod::register::read_one::{Message, ReadOne};
use synod::stack::{Both, Either, Stack};
use synod::system::{Faults, System};
use synod_models_common::pictures::processes;
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::{addressed, number, process as number_of, set, variables};
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::view::Picture;

/// Returns the registry entry for the read-one write-all register.
pub fn algorithm() -> Algorithm {
    Algorithm::new("read_one")
        .family("register")
        .summary("read-one write-all (ROWA): a regular register with local reads, given a perfect detector")
        .cases(Systems::all())
        .conformance("ReadOne.tla", suite)
        .known_as("read-one write-all (ROWA) register", &["rowa", "read-one-write-all"])
        .view(|p| {
            Picture::new(if p.id() == 0 { "writer" } else { "reader" })
                .rows(p, &["value", "writing"])
                .row("trusts", processes(p.get("correct")))
        })
}

/// The state count of `two_processes`. The write is not requested, in flight, stored or completed, and the read is made
/// or not. In one more state, the read has returned the value of the pending write.
const PAIR_STATES: u64 = 4 * 2 + 1;

systems! {
    /// one writer and one reader; the state count is derived by hand
    two_processes: verified(PAIR_STATES, doing(checked(2), PAIR));
    /// three processes: one writes twice, another reads twice, and any two may crash
    crash: verified(779, stopping(doing(checked(3), TWICE), 2));
    /// a request arrives while another is pending
    overlapping_requests: verified(8, hurried(checked(2)));
    /// the writer reads its own writes, and any two of three processes may crash: operations eventually complete
    decreasing_values: verified(648, live(stopping(doing(checked(3), DESCENDING), 2)));
    /// a process that is not the writer rejects a write
    write_by_reader: verified(4, read_only(checked(2), 1));
    /// the register is not atomic: expects that a read returns an older value than the previous read
    new_old_inversion: violated(55, "atomicity", 4, doing(atomic(group(3)), TWO_READERS));
    /// the writer falsely suspects the reader: expects that a read misses a completed write
    false_suspicion_stale_read: violated(
        23, "regularity", 3,
        doing(regular(vec![process(2, Oracle::erring([Id::from(1)])), process(2, Oracle::new())]), PAIR),
    );
    /// CAP: during a partition the writer gives up on the minority, which reads locally: expects a stale read
    cap_partition_stale_read: violated(32, super::cap::FRESH, 6, super::cap::fresh(regular(suspecting_the_minority())));
    /// a writer and two readers make random operations, and four of five processes may crash
    soak: soak(stopping(runs::soak(checked(5), 1), 4));
}

/// Returns the checks of conformance to the protocol, and of the indications to `Histories.tla`.
pub fn suite() -> Suite {
    let twice = |processes, stops| held(REGULAR, stopping(recording(group(processes), TWICE), stops));
    let problem = Suite::of(twice(3, 1).taking(154), twice(5, 3));
    let busy: Scripts = &[&[Write(2), Read, Write(1), Write(3)], &[Read, Read, Read], &[]];
    let explored = protocol(&[&[Write(1), Write(2)], &[Read]]).taking(568).besides("the reader's suspicions");
    Suite::in_full_view(explored, protocol(busy).constant("Script", script(busy))).and(problem)
}

/// Maps three processes to `tla/register/ReadOne.tla`. The last may crash, and must have no script.
fn protocol(scripts: Scripts) -> Conformance {
    let system = stopping(recording(group(3), scripts), 1).crash_stop(Faults::at_most(1).among([2]));
    Conformance::new("ReadOne", "MCReadOne", system, |view| {
        let state = |id: Id| view.processes.get(id).state().map(|state| &state.layer);
        let writer = state(Id::from(0)).expect("the writer does not crash");
        let messages = view.messages.iter().filter(|sent| state(sent.to).is_some());
        let messages = messages.filter_map(|sent| match sent.message {
            Either::First(_) => None,
            Either::Second(Message::Store(value)) => Some(addressed("store", sent, Some(("value", number(value))))),
            Either::Second(Message::Stored) => Some(addressed("stored", sent, None)),
        });
        let protocol = variables([
            ("value", each(3, &|id| number(state(id).and_then(|state| state.value).unwrap_or(0)))),
            ("correct", set(writer.correct.iter().map(number_of))),
            ("acked", set(writer.writing.map(|(_, holders)| holders).unwrap_or_default().iter().map(number_of))),
            ("crashed", set((0..3).map(Id::from).filter(|id| state(*id).is_none()).map(number_of))),
            ("msgs", set(messages)),
        ]);
        with_history(protocol, view.history)
    })
    .between(|step| Vec::from_iter(step.survived()))
}

type Process = Stack<ReadOne<Value>, Both<Oracle, FairLossLinks<Message<Value>>>>;

fn process(n: usize, detector: Oracle) -> Process {
    Stack::new(ReadOne::new(n, Id::from(0)), Both::new(detector, FairLossLinks::new()))
}

fn group(n: usize) -> Vec<Process> {
    vec![process(n, Oracle::new()); n]
}

fn suspecting_the_minority() -> Vec<Process> {
    [Oracle::erring([Id::from(2)]), Oracle::new(), Oracle::new()].map(|detector| process(3, detector)).into()
}

fn stopping<H: Data>(system: System<Process, H>, stops: u8) -> System<Process, H> {
    system.crash_stop(stops).crash_notifications(|stopped| Either::First(CrashNotification(stopped)))
}

/// Creates a system of `n` processes with all invariants. They require a perfect failure detector.
fn checked(n: usize) -> System<Process, AtLeastRegular> {
    new_reads(regular(group(n)), |p| p.states().map(|(_, state)| state.layer.value).collect())
        .always("a write waits for every live process")
        .processes(|p| p.states().all(|(_, state)| p.states().all(|(id, _)| state.layer.correct.contains(id))))
        .always("acknowledged replicas store the value")
        .processes(|p| {
            p.states().all(|(_, writer)| {
                let holders = writer.layer.writing.iter().flat_map(|(_, holders)| holders.iter());
                holders.filter_map(|id| p.get(id).state()).all(|holder| holder.layer.value == writer.layer.value)
            })
        })
}

//! The systems of [`synod::register::abd_fast_reads`].

use super::abd::invariants::{self, Replicated, holding};
use super::abd::properties::resumes;
use super::mapping::{each, script, with_history};
use super::properties::live;
use super::runs::{DESCENDING, PAIR, Scripts, TWICE, TWO_READERS, TWO_WRITERS, doing, hurried, read_only};
use super::runs::{restarted_reader, restarted_writer};
use super::spec::{ATOMIC, held, recording};
use super::{Atomic, Value, atomic};
use crate::runs;
use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::quorum::ProcessSet;
use synod::quorum::{Majority, Quorums};
use synod::register::abd;
use synod::register::abd_fast_reads::{AbdFastReads, Message};
use synod::system::System;
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::live::any_network;
use synod_testkit::soak;

/// Returns the registry entry for ABD with fast reads.
pub fn algorithm() -> Algorithm {
    Algorithm::new("abd_fast_reads")
        .family("register")
        .summary("ABD with fast reads: reading a version announced as complete takes one round trip")
        .cases(Systems::all())
        .conformance("AbdFastReads.tla", suite)
        .known_as("ABD register with fast reads", &["fast-reads", "announcing"])
}

// `two_writes_two_reads` omits the invariants. They read the messages in flight, so no dead one could be dropped.
systems! {
    /// three processes: one writes and the other two read
    two_readers: verified(473_875, checked(doing(atomic(group(3)), TWO_READERS)));
    /// one process writes twice, and another reads twice
    two_writes_two_reads: verified(61_532, doing(atomic(group(3)), TWICE));
    /// two processes both write and read
    two_writers: verified(1_207, checked(doing(atomic(shared(2)), TWO_WRITERS)));
    /// four processes, so that a write-back takes a round trip; one writes and one reads
    four_processes: verified(59_131, checked(doing(atomic(group(4)), PAIR)));
    /// the reader restarts and reads again, with loss and duplication
    restarted_reader: verified(138_894, checked(restarted_reader(atomic(group(3)))));
    /// the writer reads its own writes, whose values decrease, and another process reads: all eventually complete
    decreasing_values: verified(473, checked(live(doing(atomic(group(2)), DESCENDING))));
    /// two of three processes write, so that a write may find that a later one is already announced
    write_superseded: verified(177_036, checked(doing(atomic(shared(3)), &[&[Write(2)], &[Write(1)]])));
    /// the writer of two processes restarts twice, and writes and reads after each restart
    restarted_writer: verified(763, checked(resumes(restarted_writer(atomic(group(2))))));
    /// a request arrives while another is pending
    overlapping_requests: verified(277, checked(hurried(atomic(group(3)))));
    /// a process that is not the writer rejects a write, and a read while it is busy
    write_by_reader: verified(11, checked(read_only(atomic(group(2)), 1)));
    /// two of three processes crash: expects that an operation never completes
    majority_crashes: violated(139, "termination", 3, checked(doing(atomic(group(3)), PAIR).crash_stop(2)));
    /// three of five processes read and write at random, with duplication and two crashes
    soak: soak(checked(runs::soak(atomic(shared(5)), 3)).network(soak::duplicating()).crash_stop(2));
    /// three processes read and write at random, with restarts, loss and duplication; safety only
    soak_restarts: soak(checked(runs::soak_restarts(atomic(shared(3)), 3)));
    /// the writer may crash: the operations of correct processes eventually complete
    crash_liveness: verified(6_119, checked(live(doing(atomic(group(3)), PAIR))).crash_stop(1));
}

/// Returns the checks of conformance to the protocol, and of the indications to `Histories.tla`.
pub fn suite() -> Suite {
    let explored = recording(group(3), &[&[Write(1)], &[Read, Read]]);
    let problem = Suite::of(held(ATOMIC, explored).taking(82), held(ATOMIC, recording(group(5), TWICE).crash_stop(2)));
    let busy: Scripts = &[&[Write(1), Write(2)], &[Read, Read], &[Read], &[]];
    let explored = protocol(&[&[Write(1)], &[Read], &[]]).taking(7_065).besides("duplicates");
    Suite::in_full_view(explored, protocol(busy).constant("Script", script(busy))).and(problem)
}

/// Maps one process for each script to `tla/register/AbdFastReads.tla`, which knows a version by the number of its
/// timestamp.
fn protocol(scripts: Scripts) -> Conformance {
    let n = scripts.len();
    let system = recording(group(n), scripts).network(any_network());
    Conformance::new("AbdFastReads", "MCAbdFastReads", system, move |view| {
        let state = |id: Id| view.processes.get(id).state().expect("no process crashes");
        let version = |it: &Option<abd::Version<Value>>| it.as_ref().map_or(0, |it| it.timestamp.number);
        let operation = |id| {
            let nobody = ProcessSet::new();
            let (phase, version, holders, answered) = match state(id).register.operation.as_ref().map(|it| &it.phase) {
                Some(abd::Phase::Asking { answers }) => {
                    ("asking", version(&answers.latest), answers.holders, answers.from)
                }
                Some(abd::Phase::Storing { version, holders }) => {
                    ("storing", version.timestamp.number, *holders, nobody)
                }
                None => ("idle", 0, nobody, nobody),
            };
            let [holders, answered] = [holders, answered].map(|members| set(members.iter().map(process)));
            record([
                ("phase", string(phase)),
                ("version", number(version)),
                ("holders", holders),
                ("answered", answered),
            ])
        };
        let messages = view.messages.iter().map(|sent| {
            let (kind, query, version) = match &sent.message {
                Message::Register(abd::Message::Ask { query }) => ("ask", query.number, 0),
                Message::Register(abd::Message::Answer { query, version: it }) => ("answer", query.number, version(it)),
                Message::Register(abd::Message::Store { version }) => ("store", 0, version.timestamp.number),
                Message::Register(abd::Message::Stored { timestamp }) => ("stored", 0, timestamp.number),
                Message::Complete(timestamp) => ("complete", 0, timestamp.number),
            };
            addressed(kind, sent, [("query", number(query)), ("version", number(version))])
        });
        let protocol = variables([
            ("stored", each(n, &|id| number(version(&state(id).register.replica.version)))),
            ("announced", each(n, &|id| number(state(id).complete.map_or(0, |timestamp| timestamp.number)))),
            ("operation", each(n, &operation)),
            ("msgs", set(messages)),
        ]);
        with_history(protocol, view.history)
    })
}

type Process = AbdFastReads<Value, Majority>;

fn group(n: usize) -> Vec<Process> {
    vec![AbdFastReads::one_writer(Majority::new(n), Id::from(0)); n]
}

fn shared(n: usize) -> Vec<Process> {
    vec![AbdFastReads::many_writers(Majority::new(n)); n]
}

/// Adds all invariants: those of ABD, and that announcements are true.
fn checked(system: System<Process, Atomic>) -> System<Process, Atomic> {
    let quorums = Majority::new(system.process_count());
    invariants::checked(system).always("a write quorum stores every announced version").everything(move |view| {
        let sent = view.messages.iter().filter_map(|envelope| match envelope.message {
            Message::Complete(timestamp) => Some(timestamp),
            Message::Register(_) => None,
        });
        let latest = view.processes.states().filter_map(|(_, state)| state.complete).chain(sent).max();
        quorums.is_write_quorum(holding(view.processes, latest))
    })
}

impl Replicated for Process {
    type Payload = Value;

    fn register(state: &Self::State) -> Option<&abd::State<Self::Payload>> {
        Some(&state.register)
    }

    fn replica(storage: &Self::Storage) -> Option<&abd::Replica<Self::Payload>> {
        Some(storage)
    }

    fn message(wire: &Self::Wire) -> Option<&abd::Message<Self::Payload>> {
        if let Message::Register(message) = wire { Some(message) } else { None }
    }

    fn value(value: &Self::Payload) -> Value {
        *value
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Keeping, abd, cost::Measure};
    use synod::by_hand::Cluster;
    use synod::register::abd::Timestamp;

    /// A write has reached processes 0, 3 and 4. Process 1 reads, and gets its first answers from 0 and 2.
    fn round_trips<A: Keeping>(actors: Vec<A>, announcement: Option<A::Wire>) -> usize {
        let mut group = Cluster::new(actors);
        group.write(0, 1, ProcessSet::from_bits(0b11001));
        if let Some(message) = announcement {
            group.act(1, |process| process.receive(0, message));
        }
        group.read(1, 1, Some(1)).round_trips
    }

    #[test]
    fn an_announcement_saves_the_second_round_trip() {
        assert_eq!(round_trips(abd::owned(Majority::new(5)), None), 2);
        assert_eq!(round_trips(group(5), None), 2);
        assert_eq!(round_trips(group(5), Some(Message::Complete(Timestamp::after(None, Id::from(0))))), 1);
        assert_eq!(Cluster::new(group(5)).write(0, 1, ProcessSet::all(5)).messages, 3 * 4);
    }
}

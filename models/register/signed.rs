//! The systems of [`synod::register::signed`].

use super::abd::invariants::{Replicated, checked_with, versions};
use super::abd::properties::resumes;
use super::lies::{self, INVENTED};
use super::mapping::{each, script, with_history};
use super::properties::live;
use super::runs::{DESCENDING, PAIR, Scripts, TWICE, doing, hurried, read_only, restarted_reader, restarted_writer};
use super::spec::{History, REGULAR, held, recording};
use super::{AtLeastRegular, JudgeOfRegisters, Operations, Value, atomic, regular};
use crate::runs;
use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::event::{Data, processes};
use synod::quorum::Byzantine;
use synod::quorum::ProcessSet;
use synod::register::Request;
use synod::register::abd::{self, Message, Version};
use synod::register::signed::Signed;
use synod::signature::{Ideal, Signatures};
use synod::system::{Faults, Network, Script, System};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};
use synod_testkit::live::any_network;
use synod_testkit::soak;

/// Returns the registry entry for the signed register.
pub fn algorithm() -> Algorithm {
    Algorithm::new("signed")
        .family("register")
        .summary("regular register with signed versions, if fewer than a third of the replicas are Byzantine")
        .cases(Systems::all())
        .conformance("Signed.tla", suite)
        .known_as("Byzantine register with signatures", &["byzantine-register", "dissemination-quorums"])
}

systems! {
    /// four processes: one writes, one reads, and one is Byzantine
    one_byzantine_of_four: verified(14_100, checked(with_a_liar(regular(group(4)), PAIR)));
    /// two writes on FIFO links, so that the Byzantine process can replay an old version
    byzantine_replays_old_version: verified(
        90_207, checked(with_a_liar(regular(group(4)), &[&[Write(1), Write(2)], &[Read]]).network(Network::fifo())),
    );
    /// one process reads, and none writes
    read_before_first_write: verified(63, checked(with_a_liar(regular(group(4)), &[&[], &[Read]])));
    /// three processes, none Byzantine; the reader restarts, with loss and duplication
    restarted_reader: verified(13_738, checked(restarted_reader(regular(group(3)))));
    /// the writer writes and reads beside a Byzantine process: both operations eventually complete
    byzantine_write_then_read: verified(1_042, checked(live(with_a_liar(regular(group(4)), &[&[Write(1), Read]]))));
    /// the writer reads its own writes, whose values decrease, and another process reads
    decreasing_values: verified(146, checked(doing(regular(group(2)), DESCENDING)));
    /// the writer of two processes restarts twice, and writes and reads after each restart
    restarted_writer: verified(254, checked(resumes(restarted_writer(regular(group(2))))));
    /// a request arrives while another is pending
    overlapping_requests: verified(10, checked(hurried(regular(group(2)))));
    /// a process that is not the writer rejects a write, and a read while it is busy
    write_by_reader: verified(11, checked(read_only(regular(group(2)), 1)));
    /// the register is not atomic: expects that a read returns an older value than the previous read
    new_old_inversion: violated(13_670, "atomicity", 10, with_a_liar(atomic(group(4)), &[&[Write(1)], &[Read, Read]]));
    /// one of three processes is Byzantine: expects that it acknowledges a write and hides it from the reader
    one_byzantine_of_three_hides_write: violated(248, "regularity", 5, with_a_liar(regular(group(3)), PAIR));
    /// a writer and two readers make random operations, and a fourth process is Byzantine, with duplication
    soak: soak(soaked());
    /// a writer and two readers make random operations, with restarts, loss and duplication; safety only
    soak_restarts: soak(checked(runs::soak_restarts(regular(group(4)), 1)));
}

/// Returns the checks of conformance to the protocol, and of the indications to `Histories.tla`.
pub fn suite() -> Suite {
    let four = |scripts| held(REGULAR, lying(recording(group(4), scripts), History::has_write));
    let problem = Suite::of(four(PAIR).taking(24), four(TWICE));
    let busy: Scripts = &[&[Write(1), Write(2)], &[Read, Read], &[], &[]];
    let explored = protocol(&[&[Write(1), Read]]).taking(489).besides("the Byzantine process's own steps");
    Suite::in_full_view(explored, protocol(busy).constant("Script", script(busy))).and(problem)
}

/// Maps four processes to `tla/register/Signed.tla`, which knows a version by the number of its timestamp.
fn protocol(scripts: Scripts) -> Conformance {
    const BYZANTINE: usize = 3;

    let system = lying(recording(group(4), scripts), History::has_write).network(any_network());
    Conformance::new("Signed", "MCSigned", system, |view| {
        let state = |id: Id| view.processes.get(id).state().expect("no process crashes");
        let version = |it: &Option<Version<_>>| number(it.as_ref().map_or(0, |it| it.timestamp.number));
        let progress = |id| match state(id).operation.as_ref().map(|operation| &operation.phase) {
            Some(abd::Phase::Asking { answers }) => (answers.from, version(&answers.latest)),
            Some(abd::Phase::Storing { holders, .. }) => (*holders, number(0)),
            None => (ProcessSet::new(), number(0)),
        };
        let replies = view.messages.iter().filter(|sent| usize::from(sent.from.max(sent.to)) < BYZANTINE);
        let replies = replies.filter_map(|sent| match &sent.message {
            Message::Stored { timestamp } => Some(addressed("stored", sent, [("version", number(timestamp.number))])),
            Message::Answer { query, version: it } => {
                Some(addressed("answer", sent, [("query", number(query.number)), ("version", version(it))]))
            }
            Message::Ask { .. } | Message::Store { .. } => None,
        });
        let protocol = variables([
            ("stored", each(BYZANTINE, &|id| version(&state(id).replica.version))),
            ("replied", each(BYZANTINE, &|id| set(progress(id).0.iter().map(process)))),
            ("latest", each(BYZANTINE, &|id| progress(id).1)),
            ("replies", set(replies)),
        ]);
        with_history(protocol, view.history)
    })
}

type Process = Signed<Value, Ideal>;

/// Returns `n` processes configured for the most Byzantine processes that they can tolerate.
fn group(n: usize) -> Vec<Process> {
    processes(n).map(|id| Signed::new(n, (n - 1) / 3, Id::from(0), Ideal(id)).expect("less than a third")).collect()
}

fn with_a_liar<J: JudgeOfRegisters>(
    system: System<Process, Operations<J>>,
    scripts: Scripts,
) -> System<Process, Operations<J>> {
    lying(doing(system, scripts), |seen, value| seen.writes.contains(&value))
}

/// The last process is Byzantine. It has the writer's signature of each value that `is_written`, and forges in three
/// ways: it signs a version itself, gives an old value a later timestamp, and gives a timestamp another value.
fn lying<H: Data>(system: System<Process, H>, is_written: fn(&H, Value) -> bool) -> System<Process, H> {
    let (n, writer) = (system.process_count(), Id::from(0));
    let version = |time, value, signer, signed| Version {
        timestamp: lies::version(time).timestamp,
        value: (value, Ideal(signer).sign(&lies::version(signed))),
    };
    system
        .byzantine(Faults::at_most(1).among([n - 1]), move |liar| {
            let quoted = [version(1, 1, writer, 1), version(2, 2, writer, 2)];
            let forged = [
                version(INVENTED, INVENTED, liar, INVENTED),
                version(4, 1, writer, 1),
                version(1, INVENTED, writer, 1),
            ];
            lies::about(&[&quoted[..], &forged].concat(), n, liar)
        })
        .restrict_byzantine(move |history, lie| match &lie.message {
            Message::Store { version } | Message::Answer { version: Some(version), .. } => {
                let (_, (signer, signed)) = &version.value;
                *signer == lie.from || is_written(history, signed.value)
            }
            _ => true,
        })
}

/// Adds all invariants: those of ABD, and that a replica accepts every version that a correct process stores or sends.
fn checked(system: System<Process, AtLeastRegular>) -> System<Process, AtLeastRegular> {
    let n = system.process_count();
    let quorums = Byzantine::new(n, (n - 1) / 3).expect("less than a third");
    checked_with(quorums, system).always("the writer has signed every version").processes(|p| {
        let pending = p.states().filter_map(|(_, state)| match &state.operation.as_ref()?.phase {
            abd::Phase::Asking { answers } => answers.latest.as_ref(),
            abd::Phase::Storing { version, .. } => Some(version),
        });
        versions(p).chain(pending).all(|Version { timestamp, value: (value, signature) }| {
            *signature == Ideal(Id::from(0)).sign(&Version { timestamp: *timestamp, value: *value })
        })
    })
}

impl Replicated for Process {
    type Payload = (Value, <Ideal as Signatures<Version<Value>>>::Signature);

    fn register(state: &Self::State) -> Option<&abd::State<Self::Payload>> {
        Some(state)
    }

    fn replica(storage: &Self::Storage) -> Option<&abd::Replica<Self::Payload>> {
        Some(storage)
    }

    fn message(wire: &Self::Wire) -> Option<&abd::Message<Self::Payload>> {
        Some(wire)
    }

    fn value((value, _): &Self::Payload) -> Value {
        *value
    }
}

fn soaked() -> System<Process, AtLeastRegular> {
    // The liar quotes the value n with the timestamp n, so the writer must write these values first.
    let writes = [Write(1), Read, Write(2), Write(9), Read, Write(4), Write(8), Read, Write(5), Read];
    let writer = Script::in_turn(super::numbered(&writes), Request::is_answered_by);
    let system = runs::soak(regular(group(4)), 1).replace_script(0, writer).network(soak::duplicating());
    checked(lying(system, |seen, value| seen.writes.contains(&value)))
}

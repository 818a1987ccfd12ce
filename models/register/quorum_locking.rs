//! The systems of [`synod::register::quorum_locking`].

use super::mapping::{each, script, version, with_history};
use super::properties::{live, new_reads};
use super::runs::{PAIR, Scripts, TWO_READERS, TWO_WRITERS, doing, hurried};
use super::spec::{ATOMIC, held, recording};
use super::{Atomic, Value, atomic};
use crate::runs;
use stateright::actor::Id;
use synod::consistency::HistoryChecker;
use synod::consistency::Operation::{Read, Write};
use synod::quorum::{Quorums, ReadWrite};
use synod::register::abd::timestamp;
use synod::register::quorum_locking::{Message, QuorumLocking};
use synod::system::{Faults, System};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, Suite};

/// Returns the registry entry for the quorum register with locks.
pub fn algorithm() -> Algorithm {
    Algorithm::new("quorum_locking")
        .family("register")
        .summary("atomic register by two-phase locking of quorums; a crash can block it")
        .cases(Systems::all())
        .conformance("QuorumLocking.tla", suite)
        .known_as("quorum register with locking", &["locked"])
}

const THREE: Scripts = &[&[Write(1), Read], &[Write(2)], &[Read, Read]];
const DESCENDING: Scripts = &[&[Write(4), Write(1), Read], &[Write(3), Read], &[Write(2)]];

systems! {
    /// majority quorums of three processes; two write and two read
    majority_quorums: verified(2_329, doing(checked(3, 2), THREE));
    /// as `majority_quorums`, but a read locks one replica and a write locks all
    read_one_write_all: verified(822, doing(checked(3, 1), THREE));
    /// majority quorums; three processes write decreasing values: all operations eventually complete
    decreasing_values: verified(9_621, live(doing(checked(3, 2), DESCENDING)));
    /// a write quorum is one replica, but every operation must lock all: two processes queue behind a lock's holder
    read_all_write_one: verified(5_900, doing(checked(3, 3), THREE));
    /// two processes write and read, and any one may crash: completed operations are atomic
    crash: verified(1_050, doing(checked(3, 2), TWO_WRITERS).crash_stop(1).without_property("termination"));
    /// a request arrives while another is pending
    overlapping_requests: verified(11, hurried(checked(2, 1)));
    /// the writer crashes while holding a lock: expects that a read never completes, although its quorum is up
    holder_crashes: violated(
        42, "termination", 4, doing(checked(3, 2), PAIR).crash_stop(Faults::at_most(1).among([0])),
    );
    /// three of five processes read and write at random, with read quorums of two; one may crash
    soak: soak(runs::soak_blocking(checked(5, 2)));
}

/// Returns the checks of conformance to the protocol, and of the indications to `Histories.tla`.
pub fn suite() -> Suite {
    let problem = Suite::of(
        held(ATOMIC, recording(group(3, 1), TWO_READERS)).taking(113),
        held(ATOMIC, recording(group(5, 3), THREE)),
    );
    let sampled = |read| {
        protocol(read, THREE)
            .constant("Script", script(THREE))
            .constant("ReadQuorum", number(read))
            .constant("WriteQuorum", number(4 - read))
    };
    Suite::in_full_view(protocol(2, PAIR).taking(316), sampled(1)).sample(sampled(2)).sample(sampled(3)).and(problem)
}

/// Maps three processes with read quorums of size `read` to `tla/register/QuorumLocking.tla`.
fn protocol(read: usize, scripts: Scripts) -> Conformance {
    Conformance::new("QuorumLocking", "MCQuorumLocking", recording(group(3, read), scripts), |view| {
        let state = |id: Id| view.processes.get(id).state().expect("no process crashes");
        let operation = |id| state(id).operation.as_ref();
        let messages = view.messages.iter().map(|sent| match &sent.message {
            Message::Lock => addressed("lock", sent, None),
            Message::Granted(it) => addressed("granted", sent, Some(("version", version(it.as_ref())))),
            Message::Release(it) => addressed("release", sent, Some(("version", version(it.as_ref())))),
        });
        let protocol = variables([
            ("stored", each(3, &|id| version(state(id).version.as_ref()))),
            ("queue", each(3, &|id| tuple(state(id).queue.iter().copied().map(process)))),
            ("locked", each(3, &|id| set(operation(id).map(|it| it.locked).unwrap_or_default().iter().map(process)))),
            ("latest", each(3, &|id| version(operation(id).and_then(|it| it.latest.as_ref())))),
            ("msgs", set(messages)),
        ]);
        with_history(protocol, view.history)
    })
    .with_delayed_self_messages()
}

/// Returns `n` processes with read quorums of size `read`.
fn group(n: usize, read: usize) -> Vec<QuorumLocking<Value, ReadWrite>> {
    vec![QuorumLocking::new(quorums(n, read)); n]
}

fn quorums(n: usize, read: usize) -> ReadWrite {
    ReadWrite::new(n, read, n + 1 - read).expect("the quorums meet")
}

/// Creates a system of [`group`] with all invariants.
fn checked(n: usize, read: usize) -> System<QuorumLocking<Value, ReadWrite>, Atomic> {
    let quorums = quorums(n, read);
    new_reads(atomic(group(n, read)), move |p| {
        let unlocked = || p.states().filter(|(_, state)| state.queue.is_empty());
        let is_latest_of_a_quorum = |latest| {
            let members = unlocked().filter(|(_, state)| timestamp(&state.version) <= timestamp(latest));
            quorums.is_read_quorum(members.map(|(id, _)| id).collect())
        };
        let readable = unlocked().map(|(_, state)| &state.version).filter(|version| is_latest_of_a_quorum(version));
        readable.map(|version| version.as_ref().map(|version| version.value)).collect()
    })
    .always("an operation holds the locks that it was granted")
    .processes(|p| {
        p.states().all(|(id, state)| {
            let locked = state.operation.iter().flat_map(|operation| operation.locked.iter());
            locked.filter_map(|replica| p.get(replica).state()).all(|replica| replica.queue.front() == Some(&id))
        })
    })
    .always("no lock outlives its operation")
    .everything(|view| {
        let is_idle = view.spent.stops == 0 && view.messages.count() == 0 && view.history.judge.is_idle();
        !is_idle || view.processes.states().all(|(_, state)| state.queue.is_empty())
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cost::{Cost, Measure};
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

//! The systems of [`synod::register::masking`].

mod protocol;

use super::abd::invariants::{Replicated, checked_with};
use super::abd::properties::resumes;
use super::lies::{self, INVENTED};
use super::properties::live;
use super::runs::{DESCENDING, PAIR, Scripts, TWICE, doing, hurried, read_only, restarted_reader, restarted_writer};
use super::spec::{SAFE, held, recording};
use super::{Operations, Value, regular, safe};
use crate::runs;
use stateright::actor::Id;
use synod::consistency::Operation::{Read, Write};
use synod::consistency::Safe;
use synod::event::Data;
use synod::quorum::Byzantine;
use synod::register::abd::{self, Phase};
use synod::register::masking::Masking;
use synod::system::{Faults, Network, System};
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;
use synod_testkit::soak;

/// Returns the registry entry for the masking quorum register.
pub fn algorithm() -> Algorithm {
    Algorithm::new("masking")
        .family("register")
        .summary("safe register without signatures, if fewer than a quarter of the replicas are Byzantine")
        .cases(Systems::all())
        .conformance("Masking.tla", suite)
        .known_as("Byzantine register with masking quorums", &["masking-quorums"])
}

/// The writer reads its own write.
const ALONE: Scripts = &[&[Write(1), Read]];
/// A slow replica and the Byzantine process can both report the first version.
const REWRITTEN: Scripts = &[&[Write(1), Write(2), Read]];

systems! {
    /// five processes: one writes and then reads, and one is Byzantine
    byzantine_write_then_read: verified(4_384, checked(lying(doing(safe(group(5)), ALONE))));
    /// as `byzantine_write_then_read`, but a different process reads, at any time
    byzantine_concurrent_read: verified(134_124, checked(lying(doing(safe(group(5)), PAIR))));
    /// three processes, none Byzantine; the reader restarts, with loss and duplication
    restarted_reader: verified(11_064, checked(restarted_reader(safe(group(3)))));
    /// as `byzantine_write_then_read`, with two writes
    byzantine_two_writes: verified(35_655, checked(lying(doing(safe(group(5)), REWRITTEN))));
    /// as `byzantine_write_then_read`, but the read comes first, on FIFO links: both operations eventually complete
    read_before_first_write: verified(
        985, checked(live(lying(doing(safe(group(5)), &[&[Read, Write(1)]])).network(Network::fifo()))),
    );
    /// three processes, none Byzantine; the writer reads its own writes, whose values decrease
    decreasing_values: verified(2_797, checked(doing(safe(group(3)), &DESCENDING[..1])));
    /// the writer of two processes restarts twice, and writes and reads after each restart
    restarted_writer: verified(254, checked(resumes(restarted_writer(safe(group(2))))));
    /// a request arrives while another is pending
    overlapping_requests: verified(10, checked(hurried(safe(group(2)))));
    /// a process that is not the writer rejects a write, and a read while it is busy
    write_by_reader: verified(11, checked(read_only(safe(group(2)), 1)));
    /// the register is not regular: expects that a read during the second write sees no version twice and returns
    /// nothing
    not_regular: violated(
        278_917, "regularity", 15,
        lying(doing(regular(group(5)), &[&[Write(1), Write(2)], &[Read]])).network(Network::fifo()),
    );
    /// one of four processes is Byzantine: expects that a read returns its forged value
    one_byzantine_of_four_forges_value: violated(777, "safeness", 5, lying(doing(safe(group(4)), PAIR)));
    /// a writer and two readers make random operations, and one of five processes is Byzantine, with duplication
    soak: soak(checked(lying(runs::soak(safe(group(5)), 1))).network(soak::duplicating()));
    /// a writer and two readers make random operations, with restarts, loss and duplication; safety only
    soak_restarts: soak(checked(runs::soak_restarts(safe(group(5)), 1)));
}

/// Returns the checks of conformance to the protocol, and of the indications to `Histories.tla`.
pub fn suite() -> Suite {
    let five = |scripts| held(SAFE, lying(recording(group(5), scripts)));
    let problem = Suite::of(five(ALONE).taking(4), five(TWICE));
    protocol::suite().and(problem)
}

/// Returns `n` processes configured for the most Byzantine processes that they can tolerate.
fn group(n: usize) -> Vec<Masking<Value>> {
    vec![Masking::new(n, (n - 1) / 4, Id::from(0)).expect("less than a quarter"); n]
}

/// The last process is Byzantine. It reports the writer's first version, or a forged later one.
fn lying<H: Data>(system: System<Masking<Value>, H>) -> System<Masking<Value>, H> {
    let n = system.process_count();
    system.byzantine(Faults::at_most(1).among([n - 1]), move |liar| {
        lies::about(&[1, INVENTED].map(lies::version), n, liar)
    })
}

type Checked = System<Masking<Value>, Operations<Safe<Value>>>;

/// Adds all invariants: those of ABD, and that a read keeps its replies sorted, and no others.
fn checked(system: Checked) -> Checked {
    let n = system.process_count();
    let quorums = Byzantine::masking(n, (n - 1) / 4).expect("less than a quarter");
    checked_with(quorums, system).always("a read keeps at most one version for each reply").processes(|p| {
        p.states().all(|(_, state)| {
            let replies = match state.register.operation.as_ref().map(|operation| &operation.phase) {
                Some(Phase::Asking { answers }) => answers.from.len(),
                _ => 0,
            };
            state.told.len() <= replies && state.told.is_sorted()
        })
    })
}

impl Replicated for Masking<Value> {
    type Payload = Value;

    fn register(state: &Self::State) -> Option<&abd::State<Self::Payload>> {
        Some(&state.register)
    }

    fn replica(storage: &Self::Storage) -> Option<&abd::Replica<Self::Payload>> {
        Some(storage)
    }

    fn message(wire: &Self::Wire) -> Option<&abd::Message<Self::Payload>> {
        Some(wire)
    }

    fn value(value: &Self::Payload) -> Value {
        *value
    }
}

//! The systems of [`synod::broadcast::full_history`].

use super::{
    Broadcasting, Deliveries, Payload, agreement, broadcasting, delivery, happens, ordered_system, runs, validity,
};
use synod::broadcast::Message;
use synod::broadcast::best_effort::BestEffort;
use synod::broadcast::eager::Eager;
use synod::broadcast::full_history::FullHistory;
use synod::stack::Stack;
use synod::system::System;
use synod_models_common::pictures::vector_clock;
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;
use synod_testkit::live::any_network;
use synod_testkit::view::Picture;

/// Returns the registry entry for causal broadcast by full history.
pub fn algorithm() -> Algorithm {
    Algorithm::new("full_history")
        .family("broadcast")
        .summary("causal order without waiting: each message carries all that happened before it")
        .cases(Systems::all())
        .conformance("Delivery.tla", suite)
        .known_as("causal broadcast by full history", &["no-waiting-causal-broadcast"])
        .view(|p| vector_clock(Picture::new("member"), "delivered", p.get("delivered"), p.count()).rows(p, &["past"]))
}

systems! {
    /// three processes over best-effort broadcast; one broadcasts twice, another once, and any two may crash: validity
    /// holds without agreement below
    over_best_effort: verified(1_618, three_messages(validity(ordered_system(best_effort(3)))).crash_stop(2));
    /// as `over_best_effort`, without crashes and with unlimited loss and duplication: causal order still holds
    loss_and_duplication: verified(177, three_messages(ordered_system(best_effort(3))).network(any_network()));
    /// three processes over eager broadcast; two broadcast, and any two may crash: agreement is preserved
    over_eager_broadcast: verified(513, runs::two_senders(agreement(validity(ordered_system(eager(3)))), 2));
    /// liveness: one of two processes broadcasts three times and the other once
    burst_liveness: verified(127, runs::burst(validity(ordered_system(best_effort(2)))));
    /// the same payload is broadcast three times, and is delivered three times
    equal_payloads: verified(36, runs::repeated(best_effort(2)));
    /// each of three processes broadcasts: a history passes on messages that its sender learned from a history
    three_senders: verified(564, three_senders(validity(ordered_system(best_effort(3)))));
    /// a sender crashes during a best-effort broadcast: expects that only one of the others delivers the message
    sender_crash_breaks_agreement: violated(
        383, "agreement", 4, three_messages(agreement(ordered_system(best_effort(3)))).crash_stop(1),
    );
    /// four processes broadcast six messages each, with duplication and three crashes
    soak: soak(runs::soak_with_duplicates(agreement(validity(ordered_system(eager(4)))), 3));
    /// one of three processes may crash: the others eventually deliver every message
    crash_liveness: verified(498, runs::crash_liveness(validity(ordered_system(best_effort(3)))));
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    let held = |n, scripts| delivery::broadcasting("MCDeliveryCausal", best_effort(n), 1, scripts);
    Suite::in_full_view(held(3, &[&[1, 3], &[2], &[]]).taking(2_060), held(4, &[&[1, 3], &[2, 5], &[], &[4]]))
}

type History = Vec<Message<Payload>>;

fn best_effort(n: usize) -> Vec<Stack<FullHistory<Payload>, BestEffort<History>>> {
    vec![Stack::new(FullHistory::new(), BestEffort::new(n)); n]
}

fn eager(n: usize) -> Vec<Stack<FullHistory<Payload>, Eager<History>>> {
    vec![Stack::new(FullHistory::new(), Eager::new(n)); n]
}

fn three_messages<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(broadcasting(system, 0, [1, 3]), 1, [2]), 3)
}

fn three_senders<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(broadcasting(broadcasting(system, 0, [1]), 1, [2]), 2, [3]), 3)
}

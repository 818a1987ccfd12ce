//! The systems of [`synod::broadcast::full_history`].

use super::{
    Broadcasting, Deliveries, Payload, agreement, broadcasting, happens, ordered_system, runs, uniform_agreement,
    validity,
};
use crate::logs::{self, Logs};
use crate::spec::crashed;
use synod::broadcast::Message;
use synod::broadcast::best_effort::BestEffort;
use synod::broadcast::eager::Eager;
use synod::broadcast::full_history::FullHistory;
use synod::broadcast::uniform::Uniform;
use synod::quorum::Majority;
use synod::stack::Stack;
use synod::system::{System, View};
use synod_models_common::pictures::vector_clock;
use synod_testkit::Algorithm;
use synod_testkit::conformance::{Conformance, Suite, value::*};
use synod_testkit::live::any_network;
use synod_testkit::view::Picture;
use tla_eval::State;

/// Returns the registry entry for causal broadcast by full history.
pub fn algorithm() -> Algorithm {
    Algorithm::new("full_history")
        .family("broadcast")
        .summary("causal order without waiting: each message carries all that happened before it")
        .cases(Systems::all())
        .conformance("FullHistory.tla", suite)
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
    /// three processes over uniform broadcast; two broadcast, and any one may crash: uniform agreement is preserved
    over_uniform_broadcast: verified(666, uniformly(validity(ordered_system(uniform(3)))));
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
    let check = |messages: &[Payload]| {
        let system = logs::system(best_effort(messages.len()), any_network(), messages);
        Conformance::new("FullHistory", "MCFullHistory", system, state)
    };
    let larger = [2, 2, 0, 1];
    Suite::in_full_view(check(&[2, 1, 0]).taking(2_363), logs::resized(check(&larger), &larger))
}

type History = Vec<Message<Payload>>;

fn best_effort(n: usize) -> Vec<Stack<FullHistory<Payload>, BestEffort<History>>> {
    vec![Stack::new(FullHistory::new(), BestEffort::new(n)); n]
}

fn eager(n: usize) -> Vec<Stack<FullHistory<Payload>, Eager<History>>> {
    vec![Stack::new(FullHistory::new(), Eager::new(n)); n]
}

fn uniform(n: usize) -> Vec<Stack<FullHistory<Payload>, Uniform<History>>> {
    vec![Stack::new(FullHistory::new(), Uniform::new(Majority::new(n))); n]
}

fn uniformly<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::who_delivered_stops(runs::two_senders(uniform_agreement(system), 1))
}

fn three_messages<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(broadcasting(system, 0, [1, 3]), 1, [2]), 3)
}

fn three_senders<A: Broadcasting>(system: System<A, Deliveries>) -> System<A, Deliveries> {
    happens::everything_arrives(broadcasting(broadcasting(broadcasting(system, 0, [1]), 1, [2]), 2, [3]), 3)
}

/// The refinement mapping to `tla/broadcast/FullHistory.tla`. The past of a process shows in its messages.
fn state(view: View<'_, Stack<FullHistory<Payload>, BestEffort<History>>, Logs>) -> State {
    let entry = |message: &Message<Payload>| tuple([process(message.sender), number(message.sequence + 1)]);
    let msgs = view
        .messages
        .iter()
        .map(|sent| addressed("data", sent, [("history", tuple(sent.message.0.iter().map(entry)))]));
    variables([
        ("msgs", set(msgs)),
        ("sent", view.history.sent()),
        ("delivered", view.history.delivered()),
        ("crashed", crashed(&view)),
    ])
}

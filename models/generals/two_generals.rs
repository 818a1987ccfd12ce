//! The systems of [`synod::generals::two_generals`].

use synod::generals::two_generals::{General, Message};
use synod::system::{Envelope, Network, System, View};
use synod_models_common::broadcast::{Deliveries, Messages, Payload, broadcasting, system, validity};
use synod_testkit::Algorithm;
use synod_testkit::conformance::value::*;
use synod_testkit::conformance::{Conformance, SpecState, Suite};
use synod_testkit::view::Picture;

/// Returns the registry entry for the two generals problem.
pub fn algorithm() -> Algorithm {
    Algorithm::new("two_generals")
        .family("generals")
        .summary("two generals problem: no number of acknowledgements ensures agreement over lossy links")
        .cases(Systems::all())
        .conformance("TwoGenerals.tla", suite)
        .known_as("two generals problem", &["coordinated-attack"])
        .view(|_| Picture::new("general").row("goal", "attack together"))
}

const TOGETHER: &str = "all generals attack, or none";

systems! {
    /// two generals exchange three messages, and one may be lost: expects that the sender of the last attacks alone
    lost_message_breaks_agreement: violated(7, TOGETHER, 4, together(proposing(2, 3, 1)));
    /// two generals exchange three messages, and none is lost: one state before the proposal, and one after each step
    reliable_network: verified(5, validity(together(proposing(2, 3, 0))));
    /// three generals pass four messages around, for each of two proposals
    three_generals: verified(36, validity(together(broadcasting(proposing(3, 4, 0), 1, [2]))));
    /// liveness of `reliable_network`: both generals eventually attack
    liveness: verified(5, proposing(2, 3, 0).eventually("all generals attack (liveness)").history(all_attack));
    /// a message may be lost and a general may crash: no general attacks twice, or without a proposal
    loss_and_crash: verified(23, proposing(2, 3, 1).crash_stop(1));
    /// three generals propose three plans each, with loss and a crash; without faults, all attack
    soak: soak(soaked());
}

/// Returns the suite that checks conformance to the TLA+ specification.
pub fn suite() -> Suite {
    Suite::in_full_view(conformance(2, 3, 2).taking(388), conformance(4, 5, 1))
}

/// Each general proposes one plan. There are up to `faults` losses, and as many crashes.
fn conformance(generals: usize, messages: usize, faults: u8) -> Conformance {
    let system = proposing(generals, messages, faults).crash_stop(faults);
    let system = (1..generals).fold(system, |system, id| broadcasting(system, id, [1]));
    Conformance::new("TwoGenerals", "MCTwoGenerals", system, state)
        .constant("N", number(generals))
        .constant("Length", number(messages))
}

/// The refinement mapping. A plan is named after its proposer.
fn state(view: View<'_, General<Payload>, Deliveries>) -> SpecState {
    let plans = |all: &Messages| set(all.keys().map(|(proposer, _)| process(*proposer)));
    let message = |Envelope { to, message, .. }: &Envelope<Message<Payload>>| {
        record([("to", process(*to)), ("plan", process(message.proposer)), ("number", number(message.number))])
    };
    variables([
        ("proposed", plans(&view.history.broadcast)),
        ("attacks", by_process(view.history.delivered.iter().map(plans))),
        ("msgs", set(view.messages.iter().map(message))),
        ("crashed", set(view.history.crashed.iter().map(process))),
    ])
}

type Generals = System<General<Payload>, Deliveries>;

/// General 0 proposes a plan, and the network loses at most `losses` messages.
fn proposing(generals: usize, messages: usize, losses: u8) -> Generals {
    let system = system(vec![General::new(generals, messages); generals]).network(Network::unordered().loss(losses));
    broadcasting(system, 0, [1]).sometimes("all generals attack").history(all_attack)
}

fn all_attack(seen: &Deliveries) -> bool {
    seen.delivered.iter().all(|plans| !plans.is_empty())
}

fn together(system: Generals) -> Generals {
    system.finally(TOGETHER).history(|seen| seen.delivered.windows(2).all(|two| two[0] == two[1]))
}

fn soaked() -> Generals {
    let system = system(vec![General::new(3, 5); 3]).network(Network::unordered().loss(3)).crash_stop(1);
    (0..3)
        .fold(system, |system, id| broadcasting(system, id, [1, 2, 3]))
        .finally("without faults, all generals attack")
        .everything(|view| {
            view.spent.losses + view.spent.stops > 0 || view.history.delivered_by_the_correct(&view.history.broadcast)
        })
}

#[cfg(test)]
mod tests {
    use super::*;
    use synod::check::check;

    #[test]
    fn no_number_of_acknowledgements_survives_one_loss() {
        for messages in 1..=6 {
            check(&together(proposing(2, messages, 0))).verified();
            // The proposal, the delivery of every message but the last, and the loss of the last.
            check(&together(proposing(2, messages, 1))).violates(TOGETHER, messages + 1);
        }
    }

    #[test]
    #[should_panic = "messages (1) must be at least the number of generals (3) minus 1"]
    fn too_few_messages_are_rejected() {
        General::<Payload>::new(3, 1);
    }
}

//! The systems of [`synod::generals::two_generals`].

use synod::generals::two_generals::General;
use synod::system::{Network, System};
use synod_models_common::broadcast::{Deliveries, Payload, broadcasting, delivery, system, validity};
use synod_testkit::Algorithm;
use synod_testkit::conformance::Suite;
use synod_testkit::view::Picture;

/// Returns the registry entry for the two generals problem.
pub fn algorithm() -> Algorithm {
    Algorithm::new("two_generals")
        .family("generals")
        .summary("two generals problem: no number of acknowledgements ensures agreement over lossy links")
        .cases(Systems::all())
        .conformance("Delivery.tla", suite)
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
    let held = |generals, messages, losses| {
        let system = broadcasting(proposing(generals, messages, losses), 1, [2]);
        delivery::conformance("MCDelivery", system.crash_stop(1))
    };
    Suite::of(held(2, 3, 1).taking(92), held(4, 5, 0))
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
